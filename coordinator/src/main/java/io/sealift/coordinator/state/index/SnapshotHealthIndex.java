package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.DiskDigest;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Indexes snapshots for scrubbing and repair. For each region, it lists the snapshots to scrub,
 * oldest first, and the damaged snapshots. It also groups the finished copies of each imported
 * disk, as sources for repairs.
 */
public final class SnapshotHealthIndex {
  private static final Comparator<Snapshot> OLDEST_FIRST =
      Comparator.comparing(Snapshot::createdAt).thenComparing(Snapshot::snapshotId);

  private record ContentKey(SnapshotId origin, DiskDigest digest, AccountId account) {
    static ContentKey of(Snapshot snapshot) {
      return new ContentKey(snapshot.origin(), snapshot.digest(), snapshot.account());
    }
  }

  private final EntityLookup state;
  private final Map<RegionId, ChunkedSortedSet<Snapshot>> scrubbable = new HashMap<>();
  private final Map<RegionId, NavigableSet<SnapshotId>> damaged = new HashMap<>();

  private final Map<ContentKey, Set<SnapshotId>> copies = new HashMap<>();

  SnapshotHealthIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof Snapshot snapshot) {
      remove(snapshot);
    }
    if (after instanceof Snapshot snapshot) {
      add(snapshot);
    }
  }

  private void remove(Snapshot snapshot) {
    SetMultimaps.removeAdded(copies, ContentKey.of(snapshot), snapshot.snapshotId());
    SetMultimaps.remove(scrubbable, snapshot.region(), snapshot);
    SetMultimaps.remove(damaged, snapshot.region(), snapshot.snapshotId());
  }

  private void add(Snapshot snapshot) {
    if (snapshot.committed().isPresent()) {
      SetMultimaps.add(copies, ContentKey.of(snapshot), snapshot.snapshotId());
    }
    if (snapshot.status() == Snapshot.Status.AVAILABLE
        || snapshot.status() == Snapshot.Status.DAMAGED) {
      scrubbable
          .computeIfAbsent(snapshot.region(), region -> new ChunkedSortedSet<>(OLDEST_FIRST))
          .add(snapshot);
    }
    if (snapshot.status() == Snapshot.Status.DAMAGED) {
      damaged
          .computeIfAbsent(snapshot.region(), region -> new TreeSet<>())
          .add(snapshot.snapshotId());
    }
  }

  public Optional<Snapshot> oldest(RegionId region) {
    return first(region, snapshot -> true);
  }

  /**
   * Returns the snapshot at which a scrub continues from this cursor: the cursor's own snapshot if
   * it has segments left, or else the next one by creation time.
   */
  public Optional<Snapshot> atScrubPosition(RegionId region, Scrub.Position position) {
    return first(
        region,
        snapshot -> {
          int byAge = snapshot.createdAt().compareTo(position.createdAt());
          int order = byAge == 0 ? snapshot.snapshotId().compareTo(position.snapshotId()) : byAge;
          return order > 0
              || (order == 0 && position.segment() < snapshot.geometry().segmentCount());
        });
  }

  private Optional<Snapshot> first(RegionId region, Predicate<Snapshot> isReached) {
    return Optional.ofNullable(scrubbable.get(region))
        .flatMap(snapshots -> snapshots.first(isReached));
  }

  /** Returns the region's damaged snapshots. The set is a live view. */
  public NavigableSet<SnapshotId> damaged(RegionId region) {
    return Collections.unmodifiableNavigableSet(
        damaged.getOrDefault(region, Collections.emptyNavigableSet()));
  }

  /**
   * Returns the account's other snapshots that have this status and descend from the same imported
   * disk.
   *
   * <p>Matching by digest would be unsafe: a malicious importer and region could claim the digest
   * of an image that they may not read, and then receive its data through a repair.
   */
  public Stream<Snapshot> copiesOf(Snapshot snapshot, Snapshot.Status status) {
    return SetMultimaps.of(copies, ContentKey.of(snapshot)).stream()
        .filter(id -> !id.equals(snapshot.snapshotId()))
        .flatMap(id -> state.snapshot(id).stream())
        .filter(other -> other.status() == status);
  }

  /**
   * Returns when the current or next scrub pass is due to start. Empty if scrubbing is off, or the
   * region has no snapshots.
   */
  public Optional<Instant> dueAt(Scrub scrub) {
    if (scrub.everySeconds() <= 0) {
      return Optional.empty();
    }
    return oldest(scrub.region())
        .map(Snapshot::filesCheckedAt)
        .map(created ->
            scrub
                .last()
                .map(Scrub.FinishedPass::startedAt)
                .filter(created::isBefore)
                .orElse(created))
        .map(since -> since.plusSeconds(scrub.everySeconds()));
  }
}
