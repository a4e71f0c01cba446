package io.sealift.agent.store.s3;

import io.sealift.agent.store.StoreException;
import io.sealift.model.SnapshotId;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The total length of a bucket's snapshots, from the sweep's hourly listing. In between, it lists
 * the snapshots that this agent has committed or deleted. Only {@link #markChanged} is thread-safe.
 */
final class BucketUsage {
  /** Bounds the set in an agent that does not sweep. The next listing finds further changes. */
  private static final int MAX_CHANGED_SNAPSHOTS = 1000;

  /**
   * Only a listing shows what other agents have changed. So it is repeated after this time for each
   * 1,000 objects, which are one request.
   */
  private static final Duration INTERVAL_WITH_PEERS = Duration.ofMinutes(1);

  private final BucketClient bucket;
  private final Set<SnapshotId> changed = ConcurrentHashMap.newKeySet();
  private Map<SnapshotId, Long> bytes = new HashMap<>();
  private Optional<Instant> listedAt = Optional.empty();
  private long listedObjects;

  BucketUsage(BucketClient bucket) {
    this.bucket = bucket;
  }

  void markChanged(SnapshotId snapshot) {
    if (changed.size() < MAX_CHANGED_SNAPSHOTS) {
      changed.add(snapshot);
    }
  }

  /** Lists the whole bucket for the visitor, and measures it on the way. */
  void listAll(Instant now, BucketClient.Visitor visitor) throws StoreException {
    Map<SnapshotId, Long> listed = new HashMap<>();
    listedObjects = 0;
    bucket.list(
        "",
        entry -> {
          add(entry, listed);
          listedObjects++;
          visitor.visit(entry);
        });
    bytes = listed;
    listedAt = Optional.of(now);
  }

  void update(Instant now, boolean hasPeers) throws StoreException {
    Duration interval = INTERVAL_WITH_PEERS.multipliedBy(1 + listedObjects / 1000);
    if (listedAt
        .map(at -> hasPeers && Duration.between(at, now).abs().compareTo(interval) >= 0)
        .orElse(true)) {
      listAll(now, entry -> {});
    }
    for (SnapshotId snapshot : List.copyOf(changed)) {
      changed.remove(snapshot);
      Map<SnapshotId, Long> listed = new HashMap<>();
      bucket.list(ObjectNames.folder(snapshot), entry -> add(entry, listed));
      bytes.remove(snapshot);
      bytes.putAll(listed);
    }
  }

  private static void add(BucketClient.Entry entry, Map<SnapshotId, Long> sums) {
    ObjectNames.snapshotOf(entry.name()).ifPresent(id -> sums.merge(id, entry.bytes(), Long::sum));
  }

  Optional<Long> usedBytes() {
    return listedAt.map(at -> bytes.values().stream().mapToLong(Long::longValue).sum());
  }
}
