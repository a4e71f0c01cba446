package io.sealift.coordinator.engine;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;

/**
 * The messages that follow from journal records. Messages and input offsets are committed together
 * with the records. Tasks are sent after the records are durable. They contain only data that the
 * journal has. If a task is lost, it is published again because no agent starts it.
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
