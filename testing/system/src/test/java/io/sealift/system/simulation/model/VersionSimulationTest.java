package io.sealift.system.simulation.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clusters with replication rules under faults, one for each of the {@link Seeds}. Each odd seed
 * also restores an older backup.
 */
class VersionSimulationTest {

  static final CheckedCluster.Size SIZE =
      new CheckedCluster.Size(CheckedCluster.Size.USUAL.regions(), 2, 4, 1_500, 0, 0);

  @Test
  @Tag("gate")
  void noInvariantOfVersionsBreaks() {
    Seeds.run(
        3,
        SIZE,
        Set.of(VersionModel.Seen.RELEASE, VersionModel.Seen.ROLLBACK, VersionModel.Seen.RETENTION),
        VersionSimulationTest::run);
  }

  static Set<VersionModel.Seen> run(CheckedCluster cluster, long seed) {
    VersionModel model = new VersionModel(cluster, VersionUsers.NAMES);
    Optional<Disaster> disaster =
        seed % 2 == 0 ? Optional.empty() : Optional.of(new Disaster(cluster));
    Supplier<List<String>> work =
        () -> disaster.map(Disaster::unfinished).orElseGet(cluster.model::unfinished);
    var _ = new VersionUsers(cluster);
    if (seed % 17 == 0) {
      cluster.checkIncrementalState();
    }

    cluster.runUntilDone(
        () -> Stream.concat(work.get().stream(), model.unfinished().stream()).toList());
    if (!cluster.model.isRestored()) {
      cluster.model.requireWhole();
    }
    requireExactStores(cluster, model);
    return model.seen;
  }

  /** Users may delete an image and keep its snapshots. */
  private static void requireExactStores(CheckedCluster cluster, VersionModel model) {
    ClusterState view = cluster.model.view;
    Map<SnapshotId, VersionId> wanted = new TreeMap<>();
    VersionUsers.NAMES.stream()
        .flatMap(id -> NameFacts.of(view, id).images().stream())
        .filter(image -> image.status() == ImageStatus.AVAILABLE)
        .forEach(image -> image.snapshots().forEach(disk -> wanted.put(disk, image.version())));
    Map<SnapshotId, VersionId> stored = model.inStores();

    wanted.keySet().forEach(cluster.model.audit::requireWhole);
    stored.keySet().removeIf(disk -> !wanted.containsKey(disk) && view.snapshot(disk).isPresent());

    assertThat(stored).as("the versions in the stores").isEqualTo(wanted);
  }
}
