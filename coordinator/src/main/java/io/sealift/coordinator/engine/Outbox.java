package io.sealift.coordinator.engine;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The Kafka records to send along with one batch of journal records. {@code messages} and {@code
 * offsets} are committed in the batch's transaction. {@code tasks} are sent after it, so a crash
 * can lose them. The engine then sees that no agent starts them, and builds them again from the
 * journal.
 *
 * @param offsets the offsets of the input topics to commit; may be empty
 * @param deadline the latest time, by the brokers' clock, at which the transaction may begin
 */
public record Outbox(
    List<ProducerRecord<String, byte[]>> messages,
    List<ProducerRecord<String, byte[]>> tasks,
    Map<TopicPartition, OffsetAndMetadata> offsets,
    Instant deadline) {
  public static final Outbox EMPTY = new Outbox(List.of(), List.of(), Map.of(), Instant.MAX);

  public Outbox {
    messages = List.copyOf(messages);
    tasks = List.copyOf(tasks);
    offsets = Map.copyOf(offsets);
  }
}
