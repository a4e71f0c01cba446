package io.sealift.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class SimulatedClusterTest {
  @Test
  void aSiteReturnsAfterEachKindOfEnd() {
    try (var cluster = new SimulatedCluster(1, "north", "south", "west")) {
      cluster.site("west").useVault();
      cluster.start();
      cluster.site("south").stop();
      cluster.site("west").kill();
      cluster.run(Duration.ofMinutes(5));
      assertThat(absent(cluster)).containsExactly("south", "west");

      cluster.start();
      cluster.await("both are back", () -> absent(cluster).isEmpty(), Duration.ofMinutes(1));
    }
  }

  @Test
  void skippedTimeCountsOnlyAgainstASiteThatIsAway() {
    try (var cluster = new SimulatedCluster(1, "north", "south", "west")) {
      Set<String> everAbsent = new TreeSet<>();
      cluster.start();
      cluster.office().observe(batch -> everAbsent.addAll(absent(cluster)));
      cluster.site("west").kill();
      cluster.run(Duration.ofMinutes(5));

      for (int day = 0; day < 13; day++) {
        cluster.skipIdle(Duration.ofDays(1));
      }

      ClusterState state = cluster.office().state();
      assertThat(everAbsent).containsExactly("west");
      assertThat(RegionAbsence.of(state, new RegionId("west")).orElseThrow().seconds(state))
          .isGreaterThan(Duration.ofDays(13).toSeconds());
    }
  }

  private static List<String> absent(SimulatedCluster cluster) {
    return cluster.sites().stream()
        .filter(site -> RegionAbsence.of(cluster.office().state(), site.region()).isPresent())
        .map(String::valueOf)
        .toList();
  }
}
