package io.sealift.system.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.runtime.file.Directories;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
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
  void twoAgentsOfASiteRestAndWakeForATask() throws Exception {
    try (var cluster = new SimulatedCluster(1, "north")) {
      RegionId north = new RegionId("north");
      String second = cluster.site(north).addAgent().id().value();
      cluster.start();
      cluster.run(Duration.ofMinutes(3));
      List<String> keys = new ArrayList<>();
      cluster.broker().observe(record -> keys.add(record.key()));
      cluster.run(Duration.ofMinutes(3));
      assertThat(keys).as("heartbeats at rest").filteredOn(second::equals).hasSize(3);

      Instant start = cluster.simulation().now();
      byte[] disk = new byte[4096];
      disk[0] = 1;
      var _ = new SimulatedImages(cluster).importDisk("web", north, disk);

      assertThat(cluster.simulation().now()).isBefore(start.plusSeconds(3));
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

  @Test
  void anErrorInARolesLogFailsTheRun() throws IOException {
    try (var cluster = new SimulatedCluster(1, "north")) {
      cluster.start();
      Directories.delete(cluster.site("north").keyDirectory());

      assertThatThrownBy(() -> cluster.run(Duration.ofMinutes(1)))
          .hasMessageContaining("key ring is missing");
    }
  }

  /** A search runs thousands of clusters in one JVM. A thread that is left keeps its simulation. */
  @Test
  void aClosedClusterLeavesNothingBehind() {
    WeakReference<Simulation> simulation = runAndClose();

    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> {
          System.gc();
          return simulation.get() == null;
        });
  }

  private static WeakReference<Simulation> runAndClose() {
    var cluster = new SimulatedCluster(1, "north", "south");
    try (cluster) {
      cluster.start();
      cluster.office().kill();
      cluster.site("south").kill();
      cluster.site("south").start();
      cluster.site("north").pause(true);
      cluster.run(Duration.ofSeconds(5));
    }
    assertThat(cluster.directory()).doesNotExist();
    return new WeakReference<>(cluster.simulation());
  }

  private static List<String> absent(SimulatedCluster cluster) {
    return cluster.sites().stream()
        .filter(site -> RegionAbsence.of(cluster.office().state(), site.region()).isPresent())
        .map(String::valueOf)
        .toList();
  }
}
