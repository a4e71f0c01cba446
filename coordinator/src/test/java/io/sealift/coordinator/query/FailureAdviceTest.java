package io.sealift.coordinator.query;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.FailureCode;
import io.sealift.protocol.api.JobKind;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FailureAdviceTest {
  @ParameterizedTest
  @EnumSource(FailureCode.class)
  void noRetryIsAdvisedThatWouldBeRefused(FailureCode code) {
    assertThat(FailureAdvice.of(code, JobKind.SNAPSHOT_COPY)).doesNotContainIgnoringCase("retry");
  }
}
