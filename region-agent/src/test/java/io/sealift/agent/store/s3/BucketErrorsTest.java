package io.sealift.agent.store.s3;

import static org.assertj.core.api.Assertions.assertThat;

import javax.net.ssl.SSLException;
import org.junit.jupiter.api.Test;

class BucketErrorsTest {
  @Test
  void aPortWithoutTlsIsAMistakeButABrokenConnectionIsNot() {
    assertThat(
            BucketErrors.permanentProblem(
                new SSLException("Unsupported or unrecognized SSL message")))
        .isPresent();
    assertThat(BucketErrors.permanentProblem(new SSLException("Connection reset"))).isEmpty();
  }
}
