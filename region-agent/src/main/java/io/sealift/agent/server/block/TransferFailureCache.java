package io.sealift.agent.server.block;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/**
 * Remembers why sending a segment was aborted. A response that has already started cannot carry an
 * error, so the next request for that segment receives it. Each reason is returned only once, so
 * that a repaired segment is served again. Thread-safe.
 */
public final class TransferFailureCache {
  private static final int MAX_REASONS = 1000;

  private final Cache<Segment, String> reasons =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_REASONS).build();

  private record Segment(SnapshotId snapshot, int number) {}

  /** Records why sending this segment was aborted. If the cache is full, one entry is evicted. */
  public void put(SnapshotId snapshot, int segment, String reason) {
    reasons.put(new Segment(snapshot, segment), reason);
  }

  /** Returns and removes the reason, if the last transfer of the segment was interrupted. */
  public Optional<String> take(SnapshotId snapshot, int segment) {
    return Optional.ofNullable(reasons.asMap().remove(new Segment(snapshot, segment)));
  }
}
