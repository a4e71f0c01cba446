package io.sealift.runtime.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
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

  private static ProcessBuilder shell(String script) throws IOException {
    return Subprocesses.systemTool(List.of("sh", "-c", script));
  }

  @Test
  void aRunReturnsTheExitCodeAndAllOutputOfBothPipes() throws Exception {
    Subprocesses.Result result =
        Subprocesses.run(
            shell("head -c 3000000 /dev/zero; cat >&2; exit 3"),
            "input".getBytes(StandardCharsets.UTF_8));

    assertThat(result.exitCode()).isEqualTo(3);
    assertThat(result.output()).hasSize(3_000_000);
    assertThat(result.errors()).isEqualTo("input");
  }

  @Test
  void aChildThatKeepsThePipeOpenDoesNotDelayTheResult() throws IOException {
    String pid = Subprocesses.run("sh", shell("sleep 60 & echo $!"), Duration.ofSeconds(30)).text();

    assertThat(ProcessHandle.of(Long.parseLong(pid.strip())).orElseThrow().destroy()).isTrue();
  }

  @Test
  void aProgramThatNeverStopsPrintingEndsAtItsTimeout() {
    assertThatThrownBy(() -> Subprocesses.run("the flood", shell("yes"), Duration.ofSeconds(1)))
        .hasMessage("the flood did not end within 1 s");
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
