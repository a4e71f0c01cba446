package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("quick")
class DemoIT {
  @TempDir Path work;

  @Test
  void theDemoReplicatesTwoVersionsOfAUsersFileAndRollsBack() {
    Path disk = DiskImages.write(work.resolve("mine.raw"), 24, 9);

    Terminal.Ended demo =
        new Terminal(work, Map.of())
            .run(
                "demo",
                "--json",
                "--dir",
                work.resolve("cluster").toString(),
                "--image",
                disk.toString());

    JsonNode outcome = demo.json();
    assertThat(outcome.path("exports").findValuesAsText("version")).containsExactly("1", "2", "1");
    assertThat(outcome.path("copies"))
        .hasSize(3)
        .allSatisfy(copy ->
            assertThat(copy.path("bytesTransferred").asLong())
                .isBetween(1L, copy.path("bytesTotal").asLong() / 4));
    assertThat(demo.err())
        .contains("web:1 is up to date", "web:2 is released", "2 (withdrawn)", "1 (latest)");
    // Only a slow machine prints progress.
    assertThat(demo.err().lines().filter(line -> !line.contains("%  "))).hasSizeLessThan(42);
    assertThat(work.resolve("config")).as("the saved logins").doesNotExist();
    DiskImages.assertSame(disk, DiskImages.write(work.resolve("unchanged.raw"), 24, 9));
  }
}
