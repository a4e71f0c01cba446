package io.sealift.net.kafka;

import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** Finds the offset in each Kafka partition at which a {@link TopicReader} starts to read. */
final class StartOffsets {
  private StartOffsets() {}

  /**
   * Returns each partition's first offset at or after {@code since}. If {@code since} is empty,
   * returns the beginning offsets.
   */
  static Map<TopicPartition, Long> of(
      KafkaConsumer<?, ?> consumer, List<TopicPartition> partitions, Optional<Instant> since) {
    if (since.isEmpty()) {
      return consumer.beginningOffsets(partitions);
    }
    Map<TopicPartition, Long> startOffsets = new HashMap<>(consumer.endOffsets(partitions));
    Map<TopicPartition, Long> timestamps = new HashMap<>();
    partitions.forEach(partition -> timestamps.put(partition, since.get().toEpochMilli()));
    Map<TopicPartition, @Nullable OffsetAndTimestamp> offsetsByTime =
        consumer.offsetsForTimes(timestamps);
    offsetsByTime.forEach((partition, offset) -> {
      if (offset != null) {
        startOffsets.put(partition, offset.offset());
      }
    });
    return startOffsets;
  }
}
