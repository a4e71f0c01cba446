package io.sealift.coordinator.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clusters with replication rules under faults, one for each seed. Each odd seed also restores an
 * older backup. The properties of {@link CopySimulationTest} choose the seeds.
 */
class VersionSimulationTest {
  static final int PER_TEST = 50;
  private static final Cluster.Size SIZE =
      new Cluster.Size(Cluster.Size.USUAL.regions(), 2, 4, 1_500, 12, 0, 0);

  static LongStream firstSeeds() {
    return Long.getLong("sealift.simulation.seed") != null
        ? LongStream.empty()
        : LongStream.iterate(
            0,
            seed -> seed < Long.getLong("sealift.simulation.seeds", PER_TEST),
            seed -> seed + PER_TEST);
  }

  @ParameterizedTest(name = "seeds from {0}", allowZeroInvocations = true)
  @MethodSource("firstSeeds")
  @Tag("gate")
  void noInvariantOfVersionsBreaks(long first) {
    Set<VersionModel.Seen> seen = EnumSet.noneOf(VersionModel.Seen.class);
    for (long seed = first; seed < first + PER_TEST; seed++) {
      seen.addAll(run(seed));
    }

    assertThat(seen).containsExactly(VersionModel.Seen.values());
  }

  @Test
  void theSeedThatWasAskedForBreaksNoInvariant() {
    var unused = run(Long.getLong("sealift.simulation.seed", 701L));
  }

  static Set<VersionModel.Seen> run(long seed) {
    Cluster cluster = new Cluster(seed, SIZE);
    VersionModel model = new VersionModel(cluster, VersionUsers.NAMES);
    Supplier<List<String>> work =
        seed % 2 == 0 ? cluster.model::unfinished : new Disaster(cluster)::unfinished;
    VersionUsers unused = new VersionUsers(cluster);
    if (seed % 17 == 0) {
      cluster.checkIncrementalState();
    }
    CopySimulationTest.run(
        cluster,
        seed,
        () -> {
          cluster.runUntilDone(
              () -> Stream.concat(work.get().stream(), model.unfinished().stream()).toList());
          if (!cluster.model.isRestored()) {
            cluster.model.requireWhole();
          }
          requireExactStores(cluster, model);
        });
    return model.seen;
  }

  /** Users may delete an image and keep its snapshots. */
  private static void requireExactStores(Cluster cluster, VersionModel model) {
    ClusterState view = cluster.model.view;
    Map<SnapshotId, VersionId> wanted = new TreeMap<>();
    VersionUsers.NAMES.stream()
        .flatMap(id -> NameFacts.of(view, id).images().stream())
        .filter(image -> image.status() == ImageStatus.AVAILABLE)
        .forEach(image -> image.snapshots().forEach(disk -> wanted.put(disk, image.version())));
    wanted.keySet().forEach(cluster.model.audit::requireWhole);
    Map<SnapshotId, VersionId> stored = model.inStores();
    stored
        .keySet()
        .removeIf(
            disk ->
                !wanted.containsKey(disk)
                    && (view.snapshot(disk).isPresent() || model.isUnknown(disk)));

    assertThat(stored).as("the versions in the stores").isEqualTo(wanted);
  }
}
