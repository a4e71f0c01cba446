package io.sealift.net.kafka;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/** Appends records to topics, in the order of the calls. Thread-safe. */
public interface TopicWriter {
  /**
   * Sends a record. This may block while the topic is unknown, but it never throws.
   *
   * @return completes when the record is durable. After a failure, the record may still arrive
   */
  CompletableFuture<RecordMetadata> send(ProducerRecord<String, byte[]> record);

  /** Waits at most this long for unsent records, and fails the rest. */
  void close(Duration timeout);

  /** Connects now instead of with the first record. Use it if records have a deadline. */
  default void connect() {}
}
