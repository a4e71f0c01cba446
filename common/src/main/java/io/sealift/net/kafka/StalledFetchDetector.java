package io.sealift.net.kafka;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Polls Kafka consumers, and detects when existing records are not delivered. This happens when a
 * broker cannot read its disk. Kafka's client does not report that clearly: it either retries
 * silently hundreds of times a second, or fails with an internal error. Confined to the consumers'
 * thread.
 */
public final class StalledFetchDetector {
  private static final long INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  // This many fetches per second without records indicate a retry loop, because a normal empty
  // fetch waits at least half a second.
  private static final double MANY_FETCHES = 20;

  private @Nullable Consumer<?, ?> watched;
  private List<? extends Metric> counters = List.of();
  private double fetches;
  private Map<TopicPartition, Long> behind = Map.of();
  private long checkedAt = System.nanoTime();

  /**
   * Polls the consumer, and checks that its fetches make progress. Calls may pass different
   * consumers.
   *
   * @throws KafkaException also if existing records are not delivered after many requests, or if
   *     the client does not understand the broker's answer
   */
  public <K, V> ConsumerRecords<K, V> poll(Consumer<K, V> consumer, Duration timeout) {
    ConsumerRecords<K, V> records;
    try {
      records = consumer.poll(timeout);
    } catch (IllegalStateException e) {
      throw new KafkaException(String.valueOf(e.getMessage()), e);
    }
    if (records.isEmpty() && System.nanoTime() - checkedAt > INTERVAL_NANOS) {
      check(consumer);
    }
    return records;
  }

  private void check(Consumer<?, ?> consumer) {
    checkedAt = System.nanoTime();
    if (!consumer.equals(watched)) {
      watched = consumer;
      counters = counters(consumer);
      fetches = 0;
    }
    double before = fetches;
    fetches = counters.stream().mapToDouble(metric -> (Double) metric.metricValue()).sum();
    try {
      behind = fetches - before < MANY_FETCHES ? Map.of() : behind(consumer);
    } catch (TimeoutException e) {
      // Ignore the timeout, because TopicMonitor reports an unreachable Kafka.
      behind = Map.of();
    }
  }

  private static List<? extends Metric> counters(Consumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("fetch-total"))
        .toList();
  }

  private Map<TopicPartition, Long> behind(Consumer<?, ?> consumer) {
    Map<TopicPartition, Long> found = new HashMap<>();
    consumer
        .endOffsets(consumer.assignment(), TIMEOUT)
        .forEach(
            (partition, end) -> {
              long position = consumer.position(partition, TIMEOUT);
              if (position < end) {
                found.put(partition, position);
                refuse(partition, position, end);
              }
            });
    return found;
  }

  private void refuse(TopicPartition partition, long position, long end) {
    if (behind.getOrDefault(partition, -1L) == position) {
      throw new KafkaException(
          "%s has records from offset %d to %d, but Kafka does not deliver them"
              .formatted(partition, position, end));
    }
  }
}
