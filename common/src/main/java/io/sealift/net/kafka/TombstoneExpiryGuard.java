package io.sealift.net.kafka;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a reader of a compacted topic has lagged for so long that Kafka may have removed
 * tombstones, so that the reader would miss deletions. Confined to the reader's thread.
 *
 * <p>The lag is measured with the monotonic clock, the wall clock and the records' broker
 * timestamps. All three are needed: the monotonic clock stops while a machine sleeps, and the wall
 * clock of a restored virtual machine can be behind.
 */
final class TombstoneExpiryGuard {
  /** How long the journal keeps tombstones, at least. */
  static final Duration TOMBSTONE_RETENTION = Duration.ofDays(1);

  private static final Duration MAX_LAG = TOMBSTONE_RETENTION.dividedBy(2);

  /** How often the reader asks Kafka for the end offsets. */
  private static final Duration QUERY_INTERVAL = Duration.ofMinutes(10);

  private record Moment(long nanos, Instant wallTime) {}

  /** The topics' end offsets, and the time just before they were requested from Kafka. */
  private record EndOffsets(Moment requestedAt, Map<TopicPartition, Long> offsets) {}

  private final InstantSource wallClock;
  private final LongSupplier nanoClock;
  private Moment lastCaughtUp;
  private @Nullable EndOffsets pendingEndOffsets;

  /**
   * True until the reader first reaches the end of the topic. Until then it reads old records, so a
   * large gap between their timestamps does not mean that it has lagged.
   */
  private boolean isStarting = true;

  private Instant newestRecordTime = Instant.EPOCH;

  TombstoneExpiryGuard(InstantSource wallClock, LongSupplier nanoClock) {
    this.wallClock = wallClock;
    this.nanoClock = nanoClock;
    this.lastCaughtUp = now();
  }

  private Moment now() {
    return new Moment(nanoClock.getAsLong(), wallClock.instant());
  }

  /**
   * Returns whether the reader has lagged so long (12 hours) that Kafka might have removed
   * tombstones that it has not read. If so, the reader must discard {@code fetched}, and read the
   * topic from the start.
   */
  boolean hasLaggedTooLong(Iterable<? extends ConsumerRecord<?, ?>> fetched) {
    Instant previousTime =
        newestRecordTime.isAfter(lastCaughtUp.wallTime())
            ? newestRecordTime
            : lastCaughtUp.wallTime();
    for (ConsumerRecord<?, ?> record : fetched) {
      newestRecordTime = Instant.ofEpochMilli(record.timestamp());
    }
    boolean hasTimestampGap = !isStarting && newestRecordTime.isAfter(previousTime.plus(MAX_LAG));
    if (!hasTimestampGap && !lagExceeds(MAX_LAG)) {
      return false;
    }
    lastCaughtUp = now();
    pendingEndOffsets = null;
    isStarting = true;
    return true;
  }

  private boolean lagExceeds(Duration limit) {
    Moment now = now();
    return now.nanos() - lastCaughtUp.nanos() > limit.toNanos()
        || now.wallTime().isAfter(lastCaughtUp.wallTime().plus(limit));
  }

  /**
   * Returns whether the reader has just caught up with the topic. Fetches the end offsets from
   * {@code endOffsetSupplier} every ten minutes, and returns true once when they are reached. An
   * empty poll would not prove this, because a broker that does not respond gives the same result.
   */
  boolean reachedEnd(
      Supplier<Map<TopicPartition, Long>> endOffsetSupplier,
      Predicate<Map<TopicPartition, Long>> hasReached) {
    if (pendingEndOffsets == null && (isStarting || lagExceeds(QUERY_INTERVAL))) {
      pendingEndOffsets = new EndOffsets(now(), endOffsetSupplier.get());
    }
    if (pendingEndOffsets == null
        || lagExceeds(MAX_LAG)
        || !hasReached.test(pendingEndOffsets.offsets())) {
      return false;
    }
    lastCaughtUp = pendingEndOffsets.requestedAt();
    pendingEndOffsets = null;
    isStarting = false;
    return true;
  }
}
