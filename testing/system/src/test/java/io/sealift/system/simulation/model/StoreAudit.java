package io.sealift.system.simulation.model;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.WrappedKey;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Compares the files in the stores with the journal. */
final class StoreAudit {
  private final CheckedCluster cluster;
  private final ClusterState view;
  private final Map<SnapshotId, UserDisk> plain;
  private final Set<Path> decrypted = new HashSet<>();

  private final Set<SegmentReceipt.File> rottenFiles = new HashSet<>();

  /** The snapshots that use a head or a frame in which a bit has flipped. */
  final Set<SnapshotId> rotten = new HashSet<>();

  StoreAudit(CheckedCluster cluster, ClusterState view, Map<SnapshotId, UserDisk> plain) {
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

  private UserDisk disk(SnapshotId id) {
    return Objects.requireNonNull(plain.get(id), id::value);
  }

  /**
   * The named attempt's file is there, holds the right blocks, and opens with the snapshot's data
   * key.
   */
  void requireSealed(SealedSegment sealed) {
    if (view.find(Snapshot.KIND + sealed.snapshotId()).isEmpty()) {
      return; // Sealed and deleted in one batch.
    }
    requireFile(snapshot(sealed.snapshotId()), sealed.receipt());
  }

  private void requireFile(Snapshot snapshot, SegmentReceipt receipt) {
    SiteFiles files = cluster.files(snapshot.region());
    for (SegmentReceipt.File file : receipt.files()) {
      Path path = files.file(snapshot.snapshotId(), file);
      require(Files.exists(path), "R8: not in the store", path);
    }
    if (decrypted.add(files.file(snapshot.snapshotId(), receipt.file()))) {
      decrypt(snapshot, receipt);
    }
  }

  private void decrypt(Snapshot snapshot, SegmentReceipt receipt) {
    if (!cluster
        .files(snapshot.region())
        .isIntact(snapshot, receipt, disk(snapshot.snapshotId()))) {
      require(
          !Collections.disjoint(receipt.files(), rottenFiles),
          "R22: does not open with its data key",
          snapshot);
      rotten.add(snapshot.snapshotId());
    }
  }

  /** Notes a flipped bit, and finds all snapshots that it damages. Later ones may inherit it. */
  void flipped(RegionId region, SegmentReceipt.File file) {
    rottenFiles.add(file);
    for (Snapshot snapshot : cluster.model.all(Snapshot.class, Snapshot.KIND).toList()) {
      if (snapshot.region().equals(region)) {
        receipts(snapshot).stream()
            .filter(receipt -> receipt.files().contains(file))
            .forEach(receipt -> decrypt(snapshot, receipt));
      }
    }
  }

  /** Returns the segments that count for a snapshot, whether it is finished or not. */
  List<SegmentReceipt> receipts(Snapshot snapshot) {
    return snapshot.committed().isPresent()
        ? cluster.files(snapshot.region()).manifest(snapshot.snapshotId()).segments()
        : List.copyOf(view.segments().of(snapshot.snapshotId()).values());
  }

  /** A file is decrypted only once, to save time. After this call, each is decrypted again. */
  void forgetDecrypted() {
    decrypted.clear();
  }

  /** Every block of an available snapshot is there, and nothing is that should not be. */
  void requireWhole(SnapshotId id) {
    if (rotten.contains(id)) {
      return;
    }
    Snapshot snapshot = snapshot(id);
    require(snapshot.status() == Snapshot.Status.AVAILABLE, "R5: not available", snapshot);
    SiteFiles files = cluster.files(snapshot.region());
    PreparedSnapshot prepared = snapshot.prepared().orElseThrow();
    CommittedSnapshot committed = snapshot.committed().orElseThrow();
    var manifest = files.manifest(id);
    require(
        manifest.committedAs(files.manifestFile(id), true).equals(committed),
        "R5: another manifest",
        manifest);
    require(manifest.sealId().equals(prepared.sealId()), "R5: another data key", manifest);
    List<Integer> wanted = disk(id).segments();
    require(
        manifest.segments().stream().map(SegmentReceipt::segment).toList().equals(wanted),
        "R6: other segments",
        manifest);
    require(
        committed.segments().stream().boxed().toList().equals(wanted),
        "R6: other segments",
        snapshot);
    require(view.segments().of(id).isEmpty(), "the journal still has segments", snapshot);
    manifest.segments().forEach(receipt -> requireFile(snapshot, receipt));
  }

  void requireSameBytes(SnapshotId old, SnapshotId made) {
    require(Objects.equals(plain.get(old), plain.get(made)), "a repair has other blocks", made);
    requireWhole(made);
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
      SiteFiles files = cluster.files(region);
      for (SnapshotId id : files.snapshots()) {
        if (view.snapshot(id).isEmpty() && (known || files.isCommitted(id))) {
          strays.add("R10: orphan " + id + " in " + region);
        } else if (files.isCommitted(id)
            && files.segmentFiles(id).size() > files.manifest(id).files().size()) {
          strays.add("R10: orphans among " + files.segmentFiles(id));
        }
      }
      Map<KeyId, KeyState> ring = files.keyStates();
      view.all(RegionKey.class, RegionKey.KIND).stream()
          .map(RegionKey::description)
          .filter(key -> key.region().equals(region) && key.state() != ring.get(key.keyId()))
          .forEach(key -> strays.add("key is " + ring.get(key.keyId()) + " and not " + key));
    }
    return strays;
  }

  /** No two snapshots share a data key, and no two regions a key that wraps them. */
  void requireOwnKeys(Map<SnapshotId, PreparedSnapshot> prepared) {
    Set<KeyId> keys = new HashSet<>();
    cluster.size.regions().stream()
        .flatMap(region -> cluster.files(region).keyStates().keySet().stream())
        .forEach(key -> require(keys.add(key), "R25: a key of two regions", key));
    Map<String, Snapshot> owners = new HashMap<>();
    for (SnapshotId id : prepared.keySet()) {
      Optional<Snapshot> found = view.find(Snapshot.class, Snapshot.KIND + id);
      if (found.isPresent()) {
        String key =
            cluster
                .files(found.get().region())
                .dataKey(found.get().prepared().orElseThrow())
                .withBytes(Hashes::sha256Hex);

        Snapshot other = owners.putIfAbsent(key, found.get());
        require(other == null, "R22: a shared data key " + other, found.get());
      }
    }
  }

  /** Snapshots share a file only as hard links, and only under one version of one key. */
  void requireSharingWithinKeys() {
    Map<SegmentReceipt.File, Snapshot> firstUsers = new HashMap<>();
    for (Snapshot snapshot : cluster.model.all(Snapshot.class, Snapshot.KIND).toList()) {
      for (SegmentReceipt receipt : receipts(snapshot)) {
        for (SegmentReceipt.File file : receipt.files()) {
          Snapshot first = firstUsers.computeIfAbsent(file, _ -> snapshot);
          require(scope(first).equals(scope(snapshot)), "shares a file with " + first, snapshot);
          require(
              cluster
                  .files(snapshot.region())
                  .isSameFile(first.snapshotId(), snapshot.snapshotId(), file),
              "a copy in place of a link to " + file,
              snapshot);
        }
      }
    }
  }

  private static List<Object> scope(Snapshot snapshot) {
    WrappedKey key = snapshot.prepared().orElseThrow().wrappedKey();
    return List.of(snapshot.region(), snapshot.account(), key.keyId(), key.keyVersion());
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
