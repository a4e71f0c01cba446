package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.harness.TrialCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster gets a region and loses one, as docs/reference/operations.md has it. */
class RegionsIT {
  @TempDir Path work;

  @Test
  void aRegionIsAddedAndAnotherRemoved() throws IOException {
    Path directory = work.resolve("cluster");
    Path disk = DiskImages.write(work.resolve("disk.raw"), 3, 1);
    try (TrialCluster cluster = TrialCluster.open(directory, work, "a,b")) {
      Terminal terminal = cluster.terminal();
      String source =
          terminal
              .here("image", "import", "--region", "a", "--name", "web", disk.toString())
              .path("imageId")
              .asText();
      String leaving = copy(terminal, source, "b");

      stop(cluster);
      cluster.startAgainWith("a,b,c");

      String added = copy(terminal, source, "c");

      terminal.here("image", "delete", leaving);
      terminal.here("region", "remove", "b");
      stop(cluster);
      Files.move(directory.resolve("regions").resolve("b"), work.resolve("b"));
      cluster.startAgainWith("a,c");

      assertThat(ids(terminal.here("image", "list").path("images")))
          .containsExactlyInAnyOrder(source, added);
      Terminal.Ended gone =
          terminal.run("image", "copy", source, "--region", "a", "--to", "b", "--name", "again");
      assertThat(gone.exitCode()).isNotZero();
      assertThat(gone.err()).contains("--to b: unknown region \"b\"; there are: a, c");
      terminal.assertExportIsSame(source, "a", disk);
      terminal.assertExportIsSame(added, "c", disk);
    }
  }

  private static void stop(TrialCluster cluster) {
    cluster.process().signal("TERM");
    assertThat(cluster.process().awaitExit()).isZero();
  }

  private static String copy(Terminal terminal, String imageId, String region) {
    return terminal
        .here(
            "image",
            "copy",
            imageId,
            "--region",
            "a",
            "--to",
            region,
            "--name",
            "to-" + region,
            "--wait")
        .path("targets")
        .path(0)
        .path("imageId")
        .asText();
  }

  private static List<String> ids(JsonNode images) {
    return images.valueStream().map(image -> image.path("imageId").asText()).toList();
  }
}
