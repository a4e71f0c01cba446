package io.sealift.runtime.privilege;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SubprocessesTest {
  @Test
  void aSystemToolGetsNothingOfTheUser() throws IOException {
    assertThat(System.getenv()).containsKey("HOME");
    assertThat(Subprocesses.systemTool(List.of("env")).environment())
        .containsKey("PATH")
        .doesNotContainKey("HOME");
  }

  @Test
  void otherProgramsLoseTheSecrets() throws IOException {
    Map<String, String> environment =
        Map.of(
            "DISPLAY",
            ":0",
            "SEALIFT_LOGIN",
            "x",
            "SEALIFT_ACCESS_KEY_SECRET",
            "x",
            "AWS_SECRET_ACCESS_KEY",
            "x",
            "VAULT_TOKEN",
            "x",
            "OS_PASSWORD",
            "x");

    Process env =
        Subprocesses.builder(List.of("env"), environment, name -> !Subprocesses.isSecret(name))
            .start();

    assertThat(env.getInputStream()).hasContent("DISPLAY=:0\n");
  }
}
