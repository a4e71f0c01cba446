package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.CommittedSnapshot;
import io.sealift.protocol.message.SegmentReceipt;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the finished segments of each snapshot that is being created, in ascending order,
 * and their total sizes. The sizes of committed snapshots come from their own records.
 */
public final class SegmentIndex {
  private static final class SegmentTotals {
    static final SegmentTotals NONE = new SegmentTotals();
    final TreeMap<Integer, SegmentReceipt> receipts = new TreeMap<>();
    long plainBytes;
    long storedBytes;
    long transferredBytes;
  }

  private final EntityLookup state;
  private final Map<SnapshotId, SegmentTotals> totalsBySnapshot = new HashMap<>();

  SegmentIndex(EntityLookup state) {
    this.state = state;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    if (before instanceof SealedSegment removed) {
      remove(removed);
    }
    if (after instanceof SealedSegment added) {
      SegmentTotals totals =
          totalsBySnapshot.computeIfAbsent(added.snapshotId(), id -> new SegmentTotals());
      totals.receipts.put(added.receipt().segment(), added.receipt());
      totals.plainBytes += added.receipt().plainBytes();
      totals.storedBytes += added.receipt().storedBytes();
      totals.transferredBytes += added.transferredBytes();
    }
  }

  private void remove(SealedSegment removed) {
    @Nullable SegmentTotals totals = totalsBySnapshot.get(removed.snapshotId());
    if (totals == null) {
      return;
    }
    totals.receipts.remove(removed.receipt().segment());
    totals.plainBytes -= removed.receipt().plainBytes();
    totals.storedBytes -= removed.receipt().storedBytes();
    totals.transferredBytes -= removed.transferredBytes();
    if (totals.receipts.isEmpty()) {
      totalsBySnapshot.remove(removed.snapshotId());
    }
  }

  /**
   * Returns the agents' receipts for a snapshot's finished segments, by segment number. Segments
   * without data have no receipt. The map is empty once the snapshot is committed.
   */
  public NavigableMap<Integer, SegmentReceipt> of(SnapshotId snapshotId) {
    @Nullable SegmentTotals totals = totalsBySnapshot.get(snapshotId);
    return totals == null
        ? Collections.emptyNavigableMap()
        : Collections.unmodifiableNavigableMap(totals.receipts);
  }

  public long plainBytes(Collection<SnapshotId> ids) {
    return ids.stream().mapToLong(this::plainBytes).sum();
  }

  public long plainBytes(SnapshotId snapshotId) {
    return committed(snapshotId)
        .map(CommittedSnapshot::plainBytes)
        .orElseGet(() -> totalsOf(snapshotId).plainBytes);
  }

  public long storedBytes(SnapshotId snapshotId) {
    return committed(snapshotId)
        .map(CommittedSnapshot::storedBytes)
        .orElseGet(() -> totalsOf(snapshotId).storedBytes);
  }

  /**
   * Returns the snapshot's stored bytes, even if its record has just been removed from the state.
   */
  long storedBytesOf(Snapshot snapshot) {
    return snapshot
        .committed()
        .map(CommittedSnapshot::storedBytes)
        .orElseGet(() -> totalsOf(snapshot.snapshotId()).storedBytes);
  }

  /** Sums the sizes of these snapshots' files, in bytes, as if they shared none. */
  public long totalStoredBytes(Collection<Snapshot> disks) {
    return disks.stream().mapToLong(this::storedBytesOf).sum();
  }

  /** Returns the total number of bytes that were transferred to create these snapshots. */
  public long transferredBytes(Collection<SnapshotId> ids) {
    return ids.stream().mapToLong(this::transferredBytes).sum();
  }

  public long transferredBytes(SnapshotId snapshotId) {
    return state
        .snapshot(snapshotId)
        .filter(snapshot -> snapshot.committed().isPresent())
        .map(Snapshot::transferredBytes)
        .orElseGet(() -> totalsOf(snapshotId).transferredBytes);
  }

  private SegmentTotals totalsOf(SnapshotId snapshotId) {
    return totalsBySnapshot.getOrDefault(snapshotId, SegmentTotals.NONE);
  }

  /**
   * Returns the summary of the snapshot's manifest, if it is committed. Its sizes take precedence
   * over segment records that have not been removed yet.
   */
  private Optional<CommittedSnapshot> committed(SnapshotId snapshotId) {
    return state.snapshot(snapshotId).flatMap(Snapshot::committed);
  }

  /**
   * Returns the bytes that a running copy has received for a snapshot; 0 for an import. These bytes
   * are not yet in the region's monthly traffic total, which is updated when the copy succeeds or
   * fails.
   */
  public long uncountedTraffic(SnapshotId snapshotId) {
    boolean isRunningCopy =
        !of(snapshotId).isEmpty()
            && state.snapshot(snapshotId).flatMap(Snapshot::source).isPresent();
    return isRunningCopy ? transferredBytes(List.of(snapshotId)) : 0;
  }
}
