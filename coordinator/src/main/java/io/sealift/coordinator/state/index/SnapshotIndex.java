package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.SnapshotAttributes;
import io.sealift.model.AccountId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes snapshots by account and region, ordered by age, and by the disk that they were taken
 * from.
 */
public final class SnapshotIndex {
  public static final Comparator<Snapshot> NEWEST_FIRST =
      Comparator.comparing(Snapshot::createdAt).reversed().thenComparing(Snapshot::snapshotId);

  private static final Comparator<Snapshot> OLDEST_FIRST = NEWEST_FIRST.reversed();

  private final EntityLookup state;
  private final Map<RegionId, Map<AccountId, ChunkedSortedSet<Snapshot>>> snapshotsByRegion =
      new HashMap<>();

  /**
   * Maps an imported snapshot, which the ECS API shows as a disk, to the snapshots that {@code
   * CreateSnapshot} has taken of it.
   */
  private final Map<SnapshotId, Set<SnapshotId>> snapshotsByDisk = new HashMap<>();

  /**
   * The snapshots of images that were copied within one region. {@link #sourceDiskOf} needs them to
   * tell such copies from the results of {@code CreateSnapshot}.
   */
  private final Set<SnapshotId> copiedImageSnapshots = new HashSet<>();

  /** Has only customer keys, because a region's own keys cannot be disabled or deleted. */
  private final Map<KeyReference, Set<SnapshotId>> snapshotsByKey = new HashMap<>();

  SnapshotIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Snapshot snapshot) {
      SetMultimaps.remove(snapshotsByKey, snapshot.keyReference(), snapshot.snapshotId());
      snapshotsByRegion.computeIfPresent(
          snapshot.region(),
          (region, accounts) -> {
            SetMultimaps.remove(accounts, snapshot.account(), snapshot);
            return accounts.isEmpty() ? null : accounts;
          });
      sameRegionSource(snapshot)
          .ifPresent(id -> SetMultimaps.remove(snapshotsByDisk, id, snapshot.snapshotId()));
    }
    if (after instanceof Snapshot snapshot) {
      if (snapshot.keyReference().isCustomerKey()) {
        snapshotsByKey
            .computeIfAbsent(snapshot.keyReference(), _ -> new TreeSet<>())
            .add(snapshot.snapshotId());
      }
      snapshotsByRegion
          .computeIfAbsent(snapshot.region(), region -> new HashMap<>())
          .computeIfAbsent(snapshot.account(), account -> new ChunkedSortedSet<>(OLDEST_FIRST))
          .add(snapshot);
      indexByDisk(snapshot);
    }
    if ((after == null ? before : after) instanceof SnapshotAttributes attributes) {
      state.snapshot(attributes.snapshotId()).ifPresent(this::indexByDisk);
    }
    for (SnapshotId id : copiedInRegion(before)) {
      copiedImageSnapshots.remove(id);
      state.snapshot(id).ifPresent(this::indexByDisk);
    }
    for (SnapshotId id : copiedInRegion(after)) {
      copiedImageSnapshots.add(id);
      state.snapshot(id).ifPresent(this::indexByDisk);
    }
  }

  private static List<SnapshotId> copiedInRegion(@Nullable Entity entity) {
    return entity instanceof Image image
            && image.source().filter(source -> source.region().equals(image.region())).isPresent()
        ? image.snapshots()
        : List.of();
  }

  private void indexByDisk(Snapshot snapshot) {
    sameRegionSource(snapshot)
        .ifPresent(id -> SetMultimaps.remove(snapshotsByDisk, id, snapshot.snapshotId()));
    sourceDiskOf(snapshot)
        .ifPresent(id ->
            snapshotsByDisk.computeIfAbsent(id, key -> new TreeSet<>()).add(snapshot.snapshotId()));
  }

  /**
   * If the snapshot was created by the ECS action {@code CreateSnapshot}, returns its source. Such
   * snapshots have three traits: their source is in the same region, they have a {@link
   * SnapshotAttributes} record, and they are not part of a copied image.
   */
  public Optional<SnapshotId> sourceDiskOf(Snapshot snapshot) {
    Optional<SnapshotId> source = sameRegionSource(snapshot);
    if (source.isEmpty()
        || copiedImageSnapshots.contains(snapshot.snapshotId())
        || state.find(SnapshotAttributes.KIND + snapshot.snapshotId()).isEmpty()) {
      return Optional.empty();
    }
    return source;
  }

  /** Returns the snapshot that this one was copied from, if both are in the same region. */
  private static Optional<SnapshotId> sameRegionSource(Snapshot snapshot) {
    return snapshot
        .source()
        .filter(source -> source.region().equals(snapshot.region()))
        .map(source -> source.snapshotId());
  }

  public boolean isEmpty() {
    return snapshotsByRegion.isEmpty();
  }

  public boolean isEmpty(RegionId region) {
    return !snapshotsByRegion.containsKey(region);
  }

  /**
   * Returns the account's snapshots in a region, newest first. The list is valid only until the
   * state changes.
   */
  public List<Snapshot> newest(AccountId account, RegionId region) {
    @Nullable ChunkedSortedSet<Snapshot> snapshots =
        snapshotsByRegion.getOrDefault(region, Map.of()).get(account);
    return snapshots == null ? List.of() : snapshots.reversed(snapshot -> snapshot);
  }

  /**
   * Returns the account's snapshots in all regions, newest first. The list is valid only until the
   * state changes.
   */
  public List<Snapshot> newest(AccountId account) {
    return new MergedList<>(
        snapshotsByRegion.keySet().stream().map(region -> newest(account, region)).toList(),
        NEWEST_FIRST);
  }

  /** Returns the snapshots that a customer key encrypts, ordered by id. */
  public Stream<Snapshot> under(KeyId key) {
    return snapshotsByKey.getOrDefault(KeyReference.of(key), Set.of()).stream()
        .flatMap(id -> state.snapshot(id).stream());
  }

  /** Returns all snapshots of a region, ordered by id. */
  public List<Snapshot> in(RegionId region) {
    return snapshotsByRegion.getOrDefault(region, Map.of()).values().stream()
        .flatMap(ChunkedSortedSet::stream)
        .sorted(Comparator.comparing(Snapshot::snapshotId))
        .toList();
  }

  /**
   * Returns the snapshots that {@code CreateSnapshot} has taken of this imported disk, ordered by
   * id.
   */
  public Stream<Snapshot> ofDisk(SnapshotId imported) {
    return snapshotsByDisk.getOrDefault(imported, Set.of()).stream()
        .flatMap(id -> state.snapshot(id).stream());
  }
}
