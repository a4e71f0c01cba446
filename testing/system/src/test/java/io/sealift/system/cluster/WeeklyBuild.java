package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.DiskImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Two versions of a name. A rule brings them from the north to the south and the west. */
record WeeklyBuild(JvmCluster cluster, Path work, String name) {
  /** Each of them changes in the second version. */
  static final int SEGMENTS = 2;

  private static final int DATA_BYTES = 4 << 20;

  /**
   * Replicates both versions, and checks that the sites get the second one with few bytes. Its data
   * has moved, so no block is equal. Returns for how many segments each region has computed a
   * patch.
   */
  Map<String, Integer> replicate() throws IOException {
    ClusterClient client = cluster.client();
    Path older = disk(0).write(work.resolve(name + "-1.raw"));
    Path newer = disk(1_001).write(work.resolve(name + "-2.raw"));
    client.importImage(NORTH, name, older);
    client.output("image", "replicate", name, "--to", SOUTH + "," + WEST);
    client.importImage(NORTH, name, older, "--wait");
    Map<String, Integer> made = new HashMap<>();
    List.of(NORTH, SOUTH, WEST).forEach(region -> made.put(region, -madeIn(region)));

    client.importImage(NORTH, name, newer, "--wait");

    made.replaceAll((region, before) -> before + madeIn(region));
    for (String site : List.of(SOUTH, WEST)) {
      DiskImages.assertSame(
          client.exportImage(name + ":2", site, work.resolve(name + "-" + site)), newer);
    }
    assertThat(
            client
                .get("/v1/jobs")
                .path("jobs")
                .valueStream()
                .filter(job ->
                    job.path("kind").asText().equals("COPY")
                        && job.path("name").asText().equals(name)
                        && job.path("version").asInt() == 2)
                .flatMap(ClusterClient::targets))
        .hasSize(2)
        .allSatisfy(target ->
            assertThat(target.path("bytesTransferred").asLong()).isBetween(1L, DATA_BYTES / 20L));
    return made;
  }

  private SparseDisk disk(int shift) {
    SparseDisk disk = SparseDisk.empty(SEGMENTS * SparseDisk.SEGMENT);
    for (int segment = 0; segment < SEGMENTS; segment++) {
      disk =
          disk.with(
              segment * SparseDisk.SEGMENT + shift, DATA_BYTES, name.hashCode() * 31L + segment);
    }
    return disk;
  }

  private int madeIn(String region) {
    return (int) cluster.metrics(region, 1).value("sealift_agent_patch_segments_total");
  }
}
