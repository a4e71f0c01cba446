package io.sealift.system.container;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/** Records a network interface with tcpdump. */
final class Capture {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String PROGRAM = "tcpdump";

  private Capture() {}

  /** Records into a file all that passes while something is done, and gives what that gives. */
  static <T> T during(String networkInterface, Path file, Supplier<T> deed)
      throws IOException, InterruptedException {
    requirePrograms(PROGRAM);
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can capture packets");
    Files.deleteIfExists(file);
    Path said = Files.createTempFile(PROGRAM, ".txt");
    Process process =
        new ProcessBuilder(
                PROGRAM, "-i", networkInterface, "-B", "65536", "-Z", "root", "-w", file.toString())
            .redirectErrorStream(true)
            .redirectOutput(said.toFile())
            .start();
    try {
      Awaitility.await(PROGRAM)
          .atMost(TIMEOUT)
          .until(() -> Files.readString(said).contains("listening on"));
      return deed.get();
    } finally {
      process.destroy();
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
      }
      Files.delete(said);
    }
  }
}
