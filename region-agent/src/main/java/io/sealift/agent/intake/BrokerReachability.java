package io.sealift.agent.intake;

import java.time.Duration;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.Metric;

/**
 * Detects whether a share consumer is connected to any broker. Without a connection, the client
 * (seen in 4.3.1) loops on its own thread at full speed until it is closed. Confined to a slot's
 * thread.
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
