package io.sealift.coordinator.state.index;

import java.time.Instant;
import java.util.Collection;
import java.util.stream.Stream;

/**
 * An id with a timestamp, ordered by time and then by id. A sorted set of these serves as a queue
 * of deadlines, with the earliest first.
 */
public record TimestampedId<K extends Comparable<? super K>>(Instant at, K id)
    implements Comparable<TimestampedId<K>> {
  /** Returns the leading entries of a sorted queue that have a timestamp before {@code time}. */
  public static <K extends Comparable<? super K>> Stream<TimestampedId<K>> before(
      Collection<TimestampedId<K>> queue, Instant time) {
    return queue.stream().takeWhile(entry -> entry.at().isBefore(time));
  }

  @Override
  public int compareTo(TimestampedId<K> other) {
    int byTime = at.compareTo(other.at);
    return byTime != 0 ? byTime : id.compareTo(other.id);
  }
}
