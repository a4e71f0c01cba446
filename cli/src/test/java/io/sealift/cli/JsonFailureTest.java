package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A script that asks for JSON gets one object, also after a failure. */
class JsonFailureTest extends WithCoordinator {
  @Test
  void eachKindOfFailureIsOneObject(@TempDir Path empty) {
    for (String line :
        List.of(
            "status --dir " + empty,
            "image show web",
            "account list",
            "image pin",
            "status --nonsense",
            "image replicate web --grace soon")) {
      CliRun run = run(line + " --json");

      assertThat(run.out()).as(line).hasLineCount(1);
      assertThat(run.json().at("/error/exitCode").asInt()).isPositive().isEqualTo(run.exitCode());
      assertThat(run.json().at("/error/message").asText().lines())
          .isNotEmpty()
          .allMatch(run.err()::contains);
      assertThat(run(line).out()).isEmpty();
    }
  }
}
