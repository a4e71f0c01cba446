package io.sealift.kafka;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;

/**
 * The topics that a reader reads. All given names must exist. Topics with the prefix may be added
 * and deleted, but at least one must exist.
 */
record TopicChoice(Supplier<List<String>> current, Optional<String> prefix) {
  private static final Duration TIMEOUT = Duration.ofSeconds(3);

  static TopicChoice named(Collection<String> names) {
    List<String> fixed = List.copyOf(names);
    return changing(() -> fixed);
  }

  static TopicChoice changing(Supplier<List<String>> names) {
    return new TopicChoice(names, Optional.empty());
  }

  List<String> names() {
    return current.get();
  }

  static TopicChoice startingWith(String prefix) {
    return new TopicChoice(List::of, Optional.of(prefix));
  }

  boolean includes(String topic) {
    return prefix.map(topic::startsWith).orElseGet(() -> names().contains(topic));
  }

  /**
   * Returns all partitions of the topics.
   *
   * @throws KafkaException if Kafka does not answer, or if a topic is missing
   */
  Set<TopicPartition> partitions(KafkaConsumer<?, ?> consumer) {
    List<List<PartitionInfo>> topics =
        prefix.isEmpty()
            ? names().stream().map(consumer::partitionsFor).toList()
            : consumer.listTopics(TIMEOUT).entrySet().stream()
                .filter(topic -> includes(topic.getKey()))
                .map(Map.Entry::getValue)
                .toList();
    if (topics.isEmpty() || topics.stream().anyMatch(found -> found == null || found.isEmpty())) {
      throw new KafkaException("not all topics exist");
    }
    return topics.stream()
        .flatMap(List::stream)
        .map(info -> new TopicPartition(info.topic(), info.partition()))
        .collect(Collectors.toSet());
  }

  @Override
  public String toString() {
    return prefix.map(start -> start + "*").orElseGet(() -> String.join(", ", names()));
  }
}
