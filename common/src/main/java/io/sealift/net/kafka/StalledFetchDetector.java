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
  private static final double RETRY_LOOP_FETCH_THRESHOLD = 20;

  private @Nullable Consumer<?, ?> watchedConsumer;
  private List<? extends Metric> fetchCounters = List.of();
  private double fetchCount;
  private Map<TopicPartition, Long> laggingPositions = Map.of();
  private long checkedAtNanos = System.nanoTime();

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
    if (records.isEmpty() && System.nanoTime() - checkedAtNanos > INTERVAL_NANOS) {
      check(consumer);
    }
    return records;
  }

  private void check(Consumer<?, ?> consumer) {
    checkedAtNanos = System.nanoTime();
    if (!consumer.equals(watchedConsumer)) {
      watchedConsumer = consumer;
      fetchCounters = fetchCounters(consumer);
      fetchCount = 0;
    }
    double previousFetchCount = fetchCount;
    fetchCount = fetchCounters.stream().mapToDouble(metric -> (Double) metric.metricValue()).sum();
    try {
      laggingPositions =
          fetchCount - previousFetchCount < RETRY_LOOP_FETCH_THRESHOLD
              ? Map.of()
              : findLaggingPositions(consumer);
    } catch (TimeoutException e) {
      // Ignore the timeout, because TopicMonitor reports an unreachable Kafka.
      laggingPositions = Map.of();
    }
  }

  private static List<? extends Metric> fetchCounters(Consumer<?, ?> consumer) {
    return consumer.metrics().values().stream()
        .filter(metric -> metric.metricName().name().equals("fetch-total"))
        .toList();
  }

  private Map<TopicPartition, Long> findLaggingPositions(Consumer<?, ?> consumer) {
    Map<TopicPartition, Long> positions = new HashMap<>();
    consumer
        .endOffsets(consumer.assignment(), TIMEOUT)
        .forEach((partition, endOffset) -> {
          long position = consumer.position(partition, TIMEOUT);
          if (position < endOffset) {
            positions.put(partition, position);
            failIfStalled(partition, position, endOffset);
          }
        });
    return positions;
  }

  private void failIfStalled(TopicPartition partition, long position, long endOffset) {
    if (laggingPositions.getOrDefault(partition, -1L) == position) {
      throw new KafkaException(
          "%s has records from offset %d to %d, but Kafka does not deliver them"
              .formatted(partition, position, endOffset));
    }
  }
}
