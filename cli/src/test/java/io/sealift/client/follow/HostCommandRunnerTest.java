package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class HostCommandRunnerTest {
  private HostCommandRunner runner;

  @BeforeEach
  void useThePathOfCron(@TempDir Path directory) {
    runner = new HostCommandRunner(directory, Map.of("PATH", "/usr/bin:/bin::."));
  }

  @Test
  void programsAlsoGetTheSystemsFoldersAndNoRelativeOnes() throws Exception {
    assertThat(runner.run("sh", "-c", "echo $PATH").strip().split(":", -1))
        .contains("/usr/sbin")
        .allMatch(folder -> folder.startsWith("/"));
  }

  @Test
  void aMissingProgramIsNamed() {
    assertThatThrownBy(() -> runner.run("no-such-qm", "list"))
        .hasMessageStartingWith("no-such-qm is not installed");
  }

  @Test
  void anErrorHasTheCauseBeforeTheUsage() {
    assertThatThrownBy(() ->
            runner.run("sh", "-c", "echo noise; printf 'cause\\n400\\n\\nusage\\n' >&2; exit 255"))
        .hasMessage("sh -c has failed with exit code 255: cause | 400 | usage");
  }

  @Test
  void withoutErrorsTheOutputIsQuotedWithoutItsProgress() {
    assertThatThrownBy(
            () -> runner.run("sh", "-c", "echo cause; yes 'transferred 1 B' | head -99; exit 2"))
        .hasMessageEndingWith("exit code 2: cause");
  }

  @Test
  void aFloodOnBothPipesNeitherBlocksNorFillsTheMessage() {
    assertThatThrownBy(() ->
            runner.run(
                "sh", "-c", "yes | head -c 300000; yes | tr -d '\\n' | head -c 300000 >&2; exit 1"))
        .hasMessageMatching("(?s).*exit code 1: .{1,900}");
  }

  @Test
  void aProgramThatAsksGetsNoInput() throws Exception {
    assertThat(runner.run("sh", "-c", "read answer || echo none")).isEqualTo("none\n");
  }
}
