package io.sealift.net.kafka;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Opens a role's writers and readers of topics: Kafka's clients in production, and lists in a
 * simulation. Thread-safe.
 */
public interface TopicClients {
  /** The names of the installation's topics. */
  Topics topics();

  /**
   * Opens a writer.
   *
   * @param overrides Kafka producer properties, such as timeouts, that replace the usual ones
   */
  TopicWriter writer(Map<String, Object> overrides);

  /**
   * Starts to read a changing list of topics. A change is noticed within two seconds.
   *
   * @param since the time of the first record; empty for the beginning
   */
  TopicSubscription read(
      Supplier<List<String>> topics, Optional<Instant> since, RecordHandler handler);

  /** Starts to read one topic from its beginning. */
  default TopicSubscription read(String topic, RecordHandler handler) {
    return read(() -> List.of(topic), Optional.empty(), handler);
  }
}
