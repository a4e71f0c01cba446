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
  static final Duration TOMBSTONES = Duration.ofDays(1);

  private static final Duration LONGEST = TOMBSTONES.dividedBy(2);

  /** How often the reader asks Kafka for the end offsets. */
  private static final Duration QUERY_INTERVAL = Duration.ofMinutes(10);

  private record Moment(long nanos, Instant wall) {}

  /** The topics' end offsets, and the time just before they were requested from Kafka. */
  private record EndOffsets(Moment at, Map<TopicPartition, Long> ends) {}

  private final InstantSource wall;
  private final LongSupplier nanos;
  private Moment atEnd;
  private @Nullable EndOffsets open;

  /**
   * True until the reader first reaches the end of the topic. Until then it reads old records, so a
   * large gap between their timestamps does not mean that it has lagged.
   */
  private boolean isStarting = true;

  private Instant newestRecord = Instant.EPOCH;

  TombstoneExpiryGuard(InstantSource wall, LongSupplier nanos) {
    this.wall = wall;
    this.nanos = nanos;
    this.atEnd = now();
  }

  private Moment now() {
    return new Moment(nanos.getAsLong(), wall.instant());
  }

  /**
   * Returns whether the reader has lagged so long (12 hours) that Kafka might have removed
   * tombstones that it has not read. If so, the reader must discard {@code fetched}, and read the
   * topic from the start.
   */
  boolean wasTooLong(Iterable<? extends ConsumerRecord<?, ?>> fetched) {
    Instant before = newestRecord.isAfter(atEnd.wall()) ? newestRecord : atEnd.wall();
    for (ConsumerRecord<?, ?> record : fetched) {
      newestRecord = Instant.ofEpochMilli(record.timestamp());
    }
    boolean jumps = !isStarting && newestRecord.isAfter(before.plus(LONGEST));
    if (!jumps && !isOver(LONGEST)) {
      return false;
    }
    atEnd = now();
    open = null;
    isStarting = true;
    return true;
  }

  private boolean isOver(Duration time) {
    Moment now = now();
    return now.nanos() - atEnd.nanos() > time.toNanos()
        || now.wall().isAfter(atEnd.wall().plus(time));
  }

  /**
   * Returns whether the reader has just caught up with the topic. Fetches the end offsets from
   * {@code ends} every ten minutes, and returns true once when they are reached. An empty poll
   * would not prove this, because a broker that does not respond gives the same result.
   */
  boolean reachedEnd(
      Supplier<Map<TopicPartition, Long>> ends, Predicate<Map<TopicPartition, Long>> hasReached) {
    if (open == null && (isStarting || isOver(QUERY_INTERVAL))) {
      open = new EndOffsets(now(), ends.get());
    }
    if (open == null || isOver(LONGEST) || !hasReached.test(open.ends())) {
      return false;
    }
    atEnd = open.at();
    open = null;
    isStarting = false;
    return true;
  }
}
