package io.sealift.app;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.NativeTempDirectoryCheck;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

@EnabledOnOs(OS.LINUX)
class NativeCodeCheckTest {
  private static final int STARTED = 77;

  @TempDir Path directory;
  private final StringWriter errors = new StringWriter();
  private boolean isMounted;

  private int run(Path temporary, String line) {
    CommandLine program = Sealift.program(Map.of(), InputStream.nullInputStream());
    program.setErr(new PrintWriter(errors));
    program.setExecutionStrategy(new NativeTempDirectoryCheck(temporary, parsed -> STARTED));
    return program.execute(line.split(" ", -1));
  }

  private void mount(String options) throws Exception {
    isMounted = succeeds("mount -t tmpfs -o %s none \"$0\"".formatted(options));
    assumeMachine(isMounted, "only root can mount a directory");
  }

  private boolean succeeds(String script) throws Exception {
    return new ProcessBuilder("sh", "-c", script, directory.toString()).start().waitFor() == 0;
  }

  @AfterEach
  void unmount() throws Exception {
    if (isMounted) {
      assertThat(succeeds("umount \"$0\"")).isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "up",
        "demo",
        "image import web.raw --region north",
        "image follow web --into incus"
      })
  void aCommandWithNativeCodeIsRefusedInOneLine(String line) throws Exception {
    mount("noexec");

    assertThat(run(directory, line)).isEqualTo(2);
    assertThat(errors.toString()).hasLineCount(1).contains(directory + " (noexec)", "tmpdir");
  }

  @ParameterizedTest
  @ValueSource(strings = {"image list", "up --help", "up --version", "image follow web --stop"})
  void otherCommandsAndHelpNeedNoNativeCode(String line) {
    assertThat(run(directory.resolve("missing"), line)).isEqualTo(STARTED);
  }

  @Test
  void aFullDirectoryIsRefused() throws Exception {
    mount("size=64k");

    assertThat(run(directory, "up")).isEqualTo(1);
    assertThat(errors.toString()).hasLineCount(1).contains("cannot write to " + directory);
    assertThat(directory).isEmptyDirectory();
  }

  @Test
  void aMissingDirectoryIsRefused() {
    assertThat(run(directory.resolve("missing"), "up")).isEqualTo(2);
    assertThat(errors.toString()).hasLineCount(1).contains("missing is not a writable directory");
  }

  @Test
  void theCheckLeavesNoFile() {
    assertThat(run(directory, "up")).isEqualTo(STARTED);
    assertThat(directory).isEmptyDirectory();
  }
}
