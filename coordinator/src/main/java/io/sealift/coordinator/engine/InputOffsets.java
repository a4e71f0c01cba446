package io.sealift.coordinator.engine;

import io.sealift.net.kafka.KafkaSettings;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListConsumerGroupOffsetsOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the positions from which a new owner reads its inputs: the committed offsets of the
 * consumer group.
 *
 * <p>Kafka does not return offsets that belong to an open transaction. If Kafka has failed to end
 * that transaction (see {@link KafkaJournal}), the consumer would wait forever and the engine would
 * decide nothing. In this case, reading starts at the offsets committed before. The previous
 * owner's last decisions are then made again, without any effect. Confined to the engine's thread.
 */
record InputOffsets(KafkaSettings settings) {
  private static final Logger LOGGER = LoggerFactory.getLogger(InputOffsets.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(3);
  private static final long ADMIN_TIMEOUT_SECONDS = 30;

  /**
   * Sets the consumer to the committed offsets of all its partitions. Call this only after all
   * earlier owners are fenced. Records polled before this call may already have been processed by
   * an earlier owner.
   *
   * @return normally an empty map. If Kafka did not return the committed offsets in time, the
   *     earlier offsets used instead, which the next batch must commit
   */
  Map<TopicPartition, OffsetAndMetadata> seekToCommitted(Consumer<String, byte[]> consumer) {
    try {
      seek(consumer, consumer.committed(consumer.assignment(), TIMEOUT));
      return Map.of();
    } catch (TimeoutException e) {
      LOGGER
          .atWarn()
          .addKeyValue("reason", e.getMessage())
          .log("committed offsets are not available, reading inputs from earlier ones");
    }
    seek(consumer, unstableOffsets());
    Map<TopicPartition, OffsetAndMetadata> positions = new HashMap<>();
    for (TopicPartition input : consumer.assignment()) {
      positions.put(input, new OffsetAndMetadata(consumer.position(input, TIMEOUT)));
    }
    return Map.copyOf(positions);
  }

  private static void seek(
      Consumer<String, byte[]> consumer, Map<TopicPartition, OffsetAndMetadata> committed) {
    for (TopicPartition input : consumer.assignment()) {
      @Nullable OffsetAndMetadata offset = committed.get(input);
      if (offset == null) {
        consumer.seekToBeginning(List.of(input));
      } else {
        consumer.seek(input, offset.offset());
      }
    }
  }

  private Map<TopicPartition, OffsetAndMetadata> unstableOffsets() {
    try (Admin admin = Admin.create(settings.admin())) {
      return admin
          .listConsumerGroupOffsets(
              settings.topics().engineGroup(),
              new ListConsumerGroupOffsetsOptions().requireStable(false))
          .partitionsToOffsetAndMetadata()
          .get(ADMIN_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    } catch (ExecutionException | java.util.concurrent.TimeoutException e) {
      throw new KafkaException("cannot read the offsets of " + settings.topics().engineGroup(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new KafkaException("interrupted", e);
    }
  }
}
