package io.sealift.coordinator.simulation;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.DataKeyId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.SegmentReceipt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Compares the files in the stores with the journal. */
final class StoreAudit {
  private final Cluster cluster;
  private final ClusterState view;
  private final Map<SnapshotId, NavigableMap<Integer, String>> plain;

  /** The snapshots in which a bit has flipped. */
  final Set<SnapshotId> rotten = new HashSet<>();

  StoreAudit(
      Cluster cluster, ClusterState view, Map<SnapshotId, NavigableMap<Integer, String>> plain) {
    this.cluster = cluster;
    this.view = view;
    this.plain = plain;
  }

  private static void require(boolean holds, String fact, Object about) {
    if (!holds) {
      throw new AssertionError(fact + ": " + about);
    }
  }

  private Snapshot snapshot(SnapshotId id) {
    return view.find(Snapshot.class, Snapshot.KIND + id)
        .orElseThrow(() -> new AssertionError("R5: no snapshot " + id));
  }

  private SimulatedStore.Directory directory(Snapshot snapshot) {
    return Optional.ofNullable(
            cluster.region(snapshot.region()).store.directories.get(snapshot.snapshotId()))
        .orElseThrow(() -> new AssertionError("R8: not in the store: " + snapshot));
  }

  /**
   * The named attempt's file is there, holds the right blocks, and opens with the snapshot's data
   * key.
   */
  void requireSealed(SealedSegment sealed) {
    if (view.find(Snapshot.KIND + sealed.snapshotId()).isEmpty()) {
      return; // Sealed and deleted in one batch.
    }
    Snapshot snapshot = snapshot(sealed.snapshotId());
    SegmentReceipt receipt = sealed.receipt();
    SimulatedStore.Content content =
        requireFile(
            snapshot,
            directory(snapshot),
            new SegmentFileName(receipt.segment(), receipt.attempt()));
    require(content.digest().equals(receipt.digest()), "R5: another digest", receipt);
  }

  private SimulatedStore.Content requireFile(
      Snapshot snapshot, SimulatedStore.Directory directory, SegmentFileName name) {
    SimulatedStore.Content content = directory.files.get(name);
    if (content == null || !content.complete()) {
      throw new AssertionError("R8: " + name + " is not in the store: " + snapshot);
    }
    require(
        content
            .plain()
            .equals(plain.getOrDefault(snapshot.snapshotId(), new TreeMap<>()).get(name.segment())),
        "R5: other blocks",
        name);
    require(
        content.dataKey().equals(snapshot.prepared().orElseThrow().sealId()),
        "R22: another data key",
        snapshot);
    return content;
  }

  /** Every block of an available snapshot is there, and nothing is that should not be. */
  void requireWhole(SnapshotId id) {
    if (rotten.contains(id)) {
      return;
    }
    Snapshot snapshot = snapshot(id);
    require(snapshot.status() == Snapshot.Status.AVAILABLE, "R5: not available", snapshot);
    SimulatedStore.Directory directory = directory(snapshot);
    PreparedSnapshot prepared = snapshot.prepared().orElseThrow();
    CommittedSnapshot committed = snapshot.committed().orElseThrow();
    SimulatedStore.Manifest manifest = directory.manifest.orElseThrow();
    require(manifest.digest().equals(committed.manifestDigest()), "R5: another manifest", manifest);
    require(manifest.dataKey().equals(prepared.sealId()), "R5: another data key", manifest);
    Set<Integer> wanted = plain.getOrDefault(id, new TreeMap<>()).keySet();
    require(
        manifest.segments().stream()
            .map(SegmentFileName::segment)
            .toList()
            .equals(List.copyOf(wanted)),
        "R6: other segments",
        manifest);
    require(
        committed.segments().stream().boxed().toList().equals(List.copyOf(wanted)),
        "R6: other segments",
        snapshot);
    require(view.segments().of(id).isEmpty(), "the journal still has segments", snapshot);
    manifest.segments().forEach(name -> requireFile(snapshot, directory, name));
    try {
      DataKeyId key = cluster.region(snapshot.region()).keys.dataKey(prepared.wrappedKey());
      require(key.equals(prepared.sealId()), "R25: wraps another data key", snapshot);
    } catch (SimulatedFailure e) {
      throw new AssertionError("R25: cannot be opened in its region: " + snapshot, e);
    }
    cluster.size.regions().stream()
        .filter(region -> !region.equals(snapshot.region()))
        .forEach(region -> requireForeign(region, prepared));
  }

  void requireSameBytes(SnapshotId old, SnapshotId made) {
    require(Objects.equals(plain.get(old), plain.get(made)), "a repair has other blocks", made);
    requireWhole(made);
  }

  private void requireForeign(RegionId region, PreparedSnapshot prepared) {
    try {
      DataKeyId opened = cluster.region(region).keys.dataKey(prepared.wrappedKey());
      throw new AssertionError("R25: " + region + " opens " + prepared + " as " + opened);
    } catch (SimulatedFailure e) {
      require(e.code == FailureCode.KEY_NOT_FOUND, "R25: refused as " + e.code, prepared);
    }
  }

  /** Returns the files that no available snapshot needs. */
  List<String> strays() {
    List<String> strays = new ArrayList<>();
    for (var region : cluster.size.regions()) {
      // Where the journal knows no snapshot, it may be the journal that is lost: nothing is
      // garbage.
      boolean known =
          view.all(Snapshot.class, Snapshot.KIND).stream()
              .anyMatch(snapshot -> snapshot.region().equals(region));
      cluster
          .region(region)
          .store
          .directories
          .forEach(
              (id, directory) -> {
                if (view.find(Snapshot.KIND + id).isEmpty()
                    && (known || directory.manifest.isPresent())) {
                  strays.add("R10: orphan " + id + " in " + region + " " + directory.manifest);
                }
                directory.manifest.ifPresent(
                    manifest ->
                        directory.files.keySet().stream()
                            .filter(file -> !manifest.segments().contains(file))
                            .forEach(file -> strays.add("R10: orphan " + file + " of " + id)));
              });
    }
    view.all(RegionKey.class, RegionKey.KIND)
        .forEach(
            key -> {
              var there =
                  cluster.region(key.description().region()).keys.state(key.description().keyId());
              if (there != key.description().state()) {
                strays.add("key is " + there + " and not " + key);
              }
            });
    return strays;
  }

  /** No two snapshots share a data key. */
  void requireOwnKeys(Map<SnapshotId, PreparedSnapshot> prepared) {
    Map<DataKeyId, Snapshot> owners = new HashMap<>();
    for (SnapshotId id : prepared.keySet()) {
      Optional<Snapshot> found = view.find(Snapshot.class, Snapshot.KIND + id);
      if (found.isPresent()) {
        DataKeyId key = found.get().prepared().orElseThrow().sealId();

        Snapshot other = owners.putIfAbsent(key, found.get());
        require(other == null, "R22: a shared data key " + other, found.get());
      }
    }
  }

  void requireSame(ClusterState claimed) {
    require(users(claimed).equals(users(view)), "R17: another state after replay", claimed);
  }

  private static Map<String, Entity> users(ClusterState state) {
    Map<String, Entity> users = new TreeMap<>(state.entities());
    users.keySet().removeIf(key -> key.startsWith("engine/"));
    return users;
  }
}
