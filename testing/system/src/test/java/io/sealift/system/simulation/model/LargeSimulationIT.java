package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.Image;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/**
 * Clusters of 30 regions under faults. For more of them: {@code -Dsealift.simulation.seeds=N}; at
 * full size: {@code -Dsealift.simulation.waiting=100000 -Dsealift.simulation.images=1000000
 * -Dsealift.simulation.agents=33}.
 */
class LargeSimulationIT {
  private static final List<RegionId> REGIONS =
      IntStream.range(0, 30).mapToObj(i -> new RegionId("region-" + i)).toList();

  private static final CheckedCluster.Size LARGE =
      new CheckedCluster.Size(
          REGIONS,
          Integer.getInteger("sealift.simulation.agents", 1),
          2,
          200,
          Integer.getInteger("sealift.simulation.waiting", 2_000),
          Integer.getInteger("sealift.simulation.images", 10_000));

  @Test
  void everyPromiseIsKeptInALargeCluster() {
    Seeds.run(
        1,
        LARGE,
        Set.of(),
        (cluster, seed) -> {
          run(cluster, seed);
          return Set.of();
        });
  }

  private static void run(CheckedCluster cluster, long seed) {
    // Slow links keep most of the copies waiting. The first region is their source.
    cluster.roles.sites().stream()
        .skip(1)
        .flatMap(site -> site.agents().stream())
        .forEach(agent ->
            cluster.roles.network().setLink(agent.machine(), Duration.ofSeconds(1), 1L << 30));
    var crowd = new SimulatedCrowd(cluster);
    cluster.every(1_000, crowd::act);
    cluster.run();

    // Faults can delay the crowd until the end. The first seed must reach the size.
    if (seed == 0) {
      assertThat(crowd.openTargets).isGreaterThan(LARGE.waiting() * 3 / 4);
      assertThat(cluster.model.view.all(Image.class, Image.KIND).size())
          .isGreaterThan(LARGE.images());
    }
  }

  @Test
  void everyPromiseIsKeptWithManyAgentsInEachRegion() {
    var size = new CheckedCluster.Size(CheckedCluster.Size.USUAL.regions(), 12, 2, 400, 0, 0);
    Seeds.run(1, size, Set.of(), CopySimulationTest::run);
  }
}
