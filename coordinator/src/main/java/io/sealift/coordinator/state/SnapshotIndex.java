package io.sealift.coordinator.state;

import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the snapshots of each account in a region by age, and the copies of snapshots
 * within their own region.
 */
public final class SnapshotIndex {
  /** The order of lists: newest first, then by id. */
  public static final Comparator<Snapshot> NEWEST_FIRST =
      Comparator.comparing(Snapshot::createdAt).reversed().thenComparing(Snapshot::snapshotId);

  // New snapshots mostly go to the end, where an array list adds them without moving others.
  private static final Comparator<Snapshot> OLDEST_FIRST = NEWEST_FIRST.reversed();

  private final ClusterState state;
  private final Map<RegionId, Map<AccountId, List<Snapshot>>> regions = new HashMap<>();
  private final Map<SnapshotId, TreeSet<SnapshotId>> copies = new HashMap<>();

  SnapshotIndex(ClusterState state) {
    this.state = state;
  }

  void changed(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Snapshot old
        && after instanceof Snapshot changed
        && isSame(old, changed)) {
      List<Snapshot> snapshots = of(old);
      snapshots.set(place(snapshots, old), changed);
      return;
    }
    if (before instanceof Snapshot snapshot) {
      remove(snapshot);
    }
    if (after instanceof Snapshot snapshot) {
      Groups.insert(of(snapshot), snapshot, OLDEST_FIRST);
      source(snapshot)
          .forEach(
              id -> copies.computeIfAbsent(id, key -> new TreeSet<>()).add(snapshot.snapshotId()));
    }
  }

  /** Whether both have the same place in this index. */
  private static boolean isSame(Snapshot one, Snapshot other) {
    return one.createdAt().equals(other.createdAt())
        && one.account().equals(other.account())
        && one.region().equals(other.region())
        && one.source().equals(other.source());
  }

  private List<Snapshot> of(Snapshot snapshot) {
    return regions
        .computeIfAbsent(snapshot.region(), region -> new HashMap<>())
        .computeIfAbsent(snapshot.account(), account -> new ArrayList<>());
  }

  private static int place(List<Snapshot> snapshots, Snapshot snapshot) {
    return Collections.binarySearch(snapshots, snapshot, OLDEST_FIRST);
  }

  private void remove(Snapshot snapshot) {
    List<Snapshot> snapshots = of(snapshot);
    snapshots.remove(place(snapshots, snapshot));
    if (snapshots.isEmpty()) {
      regions.computeIfPresent(
          snapshot.region(),
          (region, accounts) -> {
            accounts.remove(snapshot.account());
            return accounts.isEmpty() ? null : accounts;
          });
    }
    source(snapshot).forEach(id -> Groups.remove(copies, id, snapshot.snapshotId()));
  }

  /** Returns the source of a copy within its own region. */
  private static Stream<SnapshotId> source(Snapshot snapshot) {
    return snapshot.source().stream()
        .filter(source -> source.region().equals(snapshot.region()))
        .map(source -> source.snapshotId());
  }

  /** Whether the journal knows no snapshot at all. */
  public boolean isEmpty() {
    return regions.isEmpty();
  }

  /** Whether the journal knows no snapshot of the region. */
  public boolean isEmpty(RegionId region) {
    return !regions.containsKey(region);
  }

  /**
   * Returns the account's snapshots in a region, newest first. Do not keep the list after the read.
   */
  public List<Snapshot> newest(AccountId account, RegionId region) {
    return new ReversedList<>(
        regions.getOrDefault(region, Map.of()).getOrDefault(account, List.of()), same -> same);
  }

  /**
   * Returns the account's snapshots in all regions, newest first. Do not keep the list after the
   * read.
   */
  public List<Snapshot> newest(AccountId account) {
    return new MergedList<>(
        regions.keySet().stream().map(region -> newest(account, region)).toList(), NEWEST_FIRST);
  }

  /** Returns the copies of a snapshot within its own region, ordered by id. */
  public Stream<Snapshot> copiesInRegion(SnapshotId source) {
    return copies.getOrDefault(source, new TreeSet<>()).stream()
        .flatMap(id -> state.snapshot(id).stream());
  }
}
