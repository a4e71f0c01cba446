package io.sealift.app.broker;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MonotonicKafkaTimeTest {
  @Test
  void aJumpStaysUnconfirmedAcrossRestarts(@TempDir Path data) throws Exception {
    Instant lastRun = Instant.now().minus(Duration.ofDays(180));
    Files.setLastModifiedTime(
        Files.createFile(data.resolve("meta.properties")), FileTime.from(lastRun));
    // The kernel dates the files that a running broker writes by the wrong clock.
    Files.createFile(data.resolve("replication-offset-checkpoint"));

    for (int start = 0; start < 2; start++) {
      assertThat(Instant.ofEpochMilli(new MonotonicKafkaTime(data).milliseconds()))
          .isBefore(lastRun.plus(Duration.ofDays(1)));
    }
  }
}
