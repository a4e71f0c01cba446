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
  private final Map<TopicPartition, Long> endOffsets = new HashMap<>();

  public RecordAgeEstimator(InstantSource clock) {
    this.clock = clock;
  }

  /**
   * Records the end offsets, so that later records count as new. Must be called when the topic
   * reader starts.
   *
   * @param currentEndOffsets the current end of each partition
   */
  public void recordEndOffsets(Map<TopicPartition, Long> currentEndOffsets) {
    endOffsets.putAll(currentEndOffsets);
  }

  /** Must be called when a topic was truncated or recreated: all its records are new. */
  public void resetTopic(String topic) {
    endOffsets.keySet().removeIf(partition -> partition.topic().equals(topic));
  }

  /**
   * Whether the record was written after the reader started, judged by its offset and not by its
   * timestamp.
   */
  public boolean isNew(ConsumerRecord<?, ?> record) {
    return record.offset()
        >= endOffsets.getOrDefault(new TopicPartition(record.topic(), record.partition()), 0L);
  }

  /** The record's age, never negative. */
  public Duration ageOf(ConsumerRecord<?, ?> record) {
    if (isNew(record)) {
      return Duration.ZERO;
    }
    Duration age = Duration.between(Instant.ofEpochMilli(record.timestamp()), clock.instant());
    return age.isNegative() ? Duration.ZERO : age;
  }
}
