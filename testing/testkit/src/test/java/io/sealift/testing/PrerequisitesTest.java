package io.sealift.testing;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class PrerequisitesTest {
  private static final String SKIP = "org.opentest4j.TestAbortedException: Assumption failed: ";

  private final String before = System.getProperty(Prerequisites.STRICT, "false");

  @AfterEach
  void restoreTheMode() {
    System.setProperty(Prerequisites.STRICT, before);
  }

  @Test
  void aMissingProgramSkipsADevelopersTestByName() {
    System.setProperty(Prerequisites.STRICT, "false");

    assertThatThrownBy(() -> Prerequisites.requirePrograms("sh", "no-such-program"))
        .hasToString(SKIP + "no-such-program is not installed");
  }

  @Test
  void aMissingProgramFailsInCi() {
    System.setProperty(Prerequisites.STRICT, "true");

    assertThatCode(() -> Prerequisites.requirePrograms("sh")).doesNotThrowAnyException();
    assertThatThrownBy(() -> Prerequisites.requirePrograms("no-such-program"))
        .isInstanceOf(AssertionError.class)
        .hasMessageStartingWith("no-such-program is not installed");
  }

  @Test
  void aLimitOfTheMachineSkipsATestAlsoInCi() {
    System.setProperty(Prerequisites.STRICT, "true");

    assertThatThrownBy(() -> Prerequisites.assumeMachine(false, "needs root"))
        .hasToString(SKIP + "needs root");
  }
}
