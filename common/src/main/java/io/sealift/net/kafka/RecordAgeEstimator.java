package io.sealift.net.kafka;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * Estimates how long ago a record was written. Its timestamp comes from another machine's clock,
 * which may be wrong by hours. So a record that arrives while the reader runs is new, regardless of
 * its timestamp. For older records, the timestamp decides. Confined to the reader's thread.
 */
public final class RecordAgeEstimator {
  private final InstantSource clock;
  private final Map<TopicPartition, Long> ends = new HashMap<>();

  public RecordAgeEstimator(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Records the end offsets, so that later records count as new. Must be called when the topic
   * reader starts.
   *
   * @param topicEnds the current end of each partition
   */
  public void readingFrom(Map<TopicPartition, Long> topicEnds) {
    ends.putAll(topicEnds);
  }

  /** Must be called when a topic was truncated or recreated: all its records are new. */
  public void recreated(String topic) {
    ends.keySet().removeIf(partition -> partition.topic().equals(topic));
  }

  /**
   * Whether the record was written after the reader started, judged by its offset and not by its
   * timestamp.
   */
  public boolean isNew(ConsumerRecord<?, ?> record) {
    return record.offset()
        >= ends.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
  }

  /** The record's age, never negative. */
  public Duration of(ConsumerRecord<?, ?> record) {
    if (isNew(record)) {
      return Duration.ZERO;
    }
    Duration age = Duration.between(Instant.ofEpochMilli(record.timestamp()), clock.instant());
    return age.isNegative() ? Duration.ZERO : age;
  }
}
