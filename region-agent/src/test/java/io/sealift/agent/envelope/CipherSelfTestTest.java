package io.sealift.agent.envelope;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.security.cipher.AeadEngine;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("gate")
class CipherSelfTestTest {
  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void theSelfTestMeasuresEveryEngine(AeadEngine engine) {
    CipherSelfTest result = CipherSelfTest.run(engine);

    assertThat(result.engineName()).isNotBlank();
    assertThat(result.bytesPerSecond()).isPositive();
  }
}
