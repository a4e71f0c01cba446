package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.process.DiskImages;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** An upgrade of the containers, as docs/guides/containers.md says, while a copy runs. */
@OnContainers
class ComposeReplaceIT {
  private static final int MEBIBYTES = 160;
  // A copy at this rate outlasts the upgrade; afterwards it goes as fast as it can.
  private static final long RATE = 256 << 10;

  @Test
  void aCopyGoesOnWhileContainersOfEveryKindAreReplaced(ComposeCluster cluster) {
    Path disk = DiskImages.write(cluster.files().resolve("upgraded.raw"), MEBIBYTES, 93);
    ClusterUser user = new ClusterUser(cluster);
    String imageId = user.importImage("north", disk);
    String jobId = user.copy(imageId, RATE, "south=alias/acs/ecs");

    for (String service : List.of("agent-south", "coordinator-1", "kafka-2")) {
      List<String> before = cluster.containers(service);
      cluster.replace(service);
      assertThat(cluster.containers(service))
          .as(service)
          .hasSameSizeAs(before)
          .doesNotContainAnyElementsOf(before);
    }

    ClusterUser again = new ClusterUser(cluster);
    assertThat(again.client().job(jobId).path("state").asText()).isEqualTo("RUNNING");
    again.unlimit(jobId);
    again.assertCopiesEqual(again.client().awaitSucceeded(jobId), disk);
  }
}
