package io.sealift.coordinator.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the console's code for sealed frames in Node.js, against the golden files of the agent's
 * side.
 */
final class ConsoleFramesTest {
  private static final Path GOLDEN = Path.of("../common/src/test/resources/golden/browser-upload");

  @Test
  void theConsoleWritesTheGoldenRequestsAndReadsTheGoldenAnswers(@TempDir Path directory)
      throws Exception {
    copy("/io/sealift/coordinator/console/import/frames.js", directory.resolve("frames.mjs"));
    Path script = copy("frames-test.mjs", directory.resolve("test.mjs"));

    Process node = start(script);
    String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

    assertThat(node.waitFor()).as(output).isZero();
  }

  private static Process start(Path script) {
    try {
      return new ProcessBuilder("node", script.toString(), GOLDEN.toString())
          .redirectErrorStream(true)
          .start();
    } catch (IOException e) {
      return abort("Node.js is not installed");
    }
  }

  private static Path copy(String resource, Path target) throws IOException {
    try (InputStream bytes = ConsoleFramesTest.class.getResourceAsStream(resource)) {
      Files.copy(bytes, target);
    }
    return target;
  }
}
