package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.kafka.Topics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The command in a failure's message repeats it in a new JVM, where {@code Set.of} and identity
 * hashes give another order, and where no other seed has run before.
 */
class RepeatableSeedsIT {
  private static final long SEED = Long.getLong("sealift.simulation.seed", 3);

  /** Writes the trace of a seed into a file. */
  public static void main(String[] arguments) throws IOException {
    Files.write(Path.of(arguments[1]), MixedWorkload.run(Long.parseLong(arguments[0])).trace());
  }

  @Test
  @Timeout(value = 5, unit = TimeUnit.MINUTES)
  void anotherJvmGivesTheSameTrace(@TempDir Path work) throws Exception {
    Path file = work.resolve("trace");
    Path log = work.resolve("log");
    Process other =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:ActiveProcessorCount=1",
                "-Xmx1g",
                "-Duser.timezone=Asia/Kolkata",
                "-cp",
                System.getProperty("java.class.path"),
                RepeatableSeedsIT.class.getName(),
                Long.toString(SEED),
                file.toString())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      List<String> ofOtherSeed = MixedWorkload.run(SEED - 1).trace();
      Path own = work.resolve("own");
      main(new String[] {Long.toString(SEED), own.toString()});

      assertThat(other.waitFor()).as("%s", Files.readString(log)).isZero();
      assertThat(Files.readAllLines(own))
          .isNotEqualTo(ofOtherSeed)
          .anyMatch(line -> line.contains(Topics.DEFAULT.journal()));
      assertThat(file).hasSameTextualContentAs(own);
    } finally {
      other.destroyForcibly();
    }
  }
}
