package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.TrialCluster;
import java.nio.file.Path;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Copies between sites that do not know each other, because the cluster is too large for that. */
class PeersIT {
  @TempDir Path work;

  @Test
  void branchesMeetForACopyAndThroughAHub() throws Exception {
    Path disk = DiskImages.write(work.resolve("disk.raw"), 1, 1);
    try (TrialCluster cluster = TrialCluster.open(work.resolve("cluster"), work, "a,b,c,d,e")) {
      Terminal terminal = cluster.terminal();
      awaitOpenLinks(terminal, 8);

      for (String line :
          List.of(
              "image import " + disk + " --region a --name web",
              "image copy web --to b,e --wait",
              "image copy web --region b --to c --wait",
              "region set d --via c",
              "image copy web --region a --to d --wait")) {
        terminal.here(line.split(" ", -1));
      }

      terminal.assertExportIsSame("web", "d", disk);
      awaitOpenLinks(terminal, 9);
    }
  }

  private static void awaitOpenLinks(Terminal terminal, int count) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(() ->
            assertThat(terminal.get("/v1/links").findValuesAsText("state"))
                .hasSize(count)
                .containsOnly("OPEN"));
  }
}
