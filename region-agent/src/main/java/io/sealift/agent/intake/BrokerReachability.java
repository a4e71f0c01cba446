package io.sealift.agent.intake;

import java.time.Duration;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.Metric;

/**
 * Detects whether a Kafka share consumer is connected to any broker. This is needed because a
 * disconnected client busy-loops until it is closed (seen in Kafka 4.3.1). Confined to the {@link
 * TaskFetcher}'s thread.
 */
final class BrokerReachability {
  /**
   * How long the consumer may have no connection. Connections are replaced from time to time, and a
   * new one takes a moment.
   */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Metric connections;
  private long seen = System.nanoTime();

  BrokerReachability(KafkaShareConsumer<?, ?> consumer) {
    this.connections =
        consumer.metrics().entrySet().stream()
            .filter(metric -> metric.getKey().name().equals("connection-count"))
            .findFirst()
            .orElseThrow()
            .getValue();
  }

  boolean isThere() {
    return ((Number) connections.metricValue()).doubleValue() > 0;
  }

  /**
   * Whether the consumer has had no broker connection for two seconds, as sampled by the calls of
   * this method.
   */
  boolean isLost() {
    long now = System.nanoTime();
    if (isThere()) {
      seen = now;
    }
    return now - seen > TIMEOUT.toNanos();
  }
}
