package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Quota;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountApi.StorageUsage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Derived index: the bytes that each account stores in each region. The finished segments of
 * running jobs count, and lost snapshots do not. The totals do not depend on the order in which
 * journal records are replayed.
 */
public final class StorageUsageIndex {

  private record Key(AccountId account, RegionId region) {}

  private final EntityLookup state;
  private final SegmentIndex segmentIndex;
  private final Map<Key, Long> storedBytes = new HashMap<>();

  StorageUsageIndex(EntityLookup state, SegmentIndex segmentIndex) {
    this.state = state;
    this.segmentIndex = segmentIndex;
  }

  void onChange(@Nullable Entity before, @Nullable Entity after) {
    count(before, -1);
    count(after, 1);
  }

  private void count(@Nullable Entity entity, int sign) {
    if (entity instanceof Snapshot snapshot) {
      add(snapshot, sign * segmentIndex.storedBytesOf(snapshot));
    } else if (entity instanceof SealedSegment segment) {
      state
          .snapshot(segment.snapshotId())
          .filter(snapshot -> snapshot.committed().isEmpty())
          .ifPresent(snapshot -> add(snapshot, sign * segment.receipt().storedBytes()));
    }
  }

  private void add(Snapshot snapshot, long bytes) {
    if (bytes != 0 && !snapshot.isLost()) {
      Key key = new Key(snapshot.account(), snapshot.region());
      if (storedBytes.merge(key, bytes, Long::sum) == 0) {
        storedBytes.remove(key);
      }
    }
  }

  public long storedBytes(AccountId account, RegionId region) {
    return storedBytes.getOrDefault(new Key(account, region), 0L);
  }

  public StorageUsage of(AccountId account, RegionId region) {
    return new StorageUsage(
        account,
        region,
        storedBytes(account, region),
        Quota.of(state, account, region).map(Quota::bytes));
  }

  /**
   * Returns a row for each account and region with data or a quota, ordered by both. It scans all
   * rows, so the engine's decisions must not call it.
   */
  public List<StorageUsage> all() {
    return Stream.concat(
            storedBytes.keySet().stream(),
            state.all(Quota.class, Quota.KIND).stream()
                .map(quota -> new Key(quota.account(), quota.region())))
        .distinct()
        .sorted(Comparator.comparing(Key::account).thenComparing(Key::region))
        .map(key -> of(key.account(), key.region()))
        .toList();
  }
}
