package io.sealift.net.kafka;

import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/** Waits for the answers of Kafka's admin client. */
public final class AdminFutures {
  private AdminFutures() {}

  /**
   * Waits for the answer and returns it.
   *
   * @throws KafkaException if Kafka refuses or does not answer
   * @throws InterruptedException if the thread is interrupted, even if the future is complete,
   *     because a shutdown may be what failed the call
   */
  public static <T> T await(KafkaFuture<T> future) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    try {
      return future.get();
    } catch (ExecutionException e) {
      throw e.getCause() instanceof KafkaException kafkaException
          ? kafkaException
          : new KafkaException(e.getCause());
    }
  }

  /**
   * Converts a broker's or topic's configuration to a map from name to value, without the entries
   * whose value is null.
   */
  static Map<String, String> settings(Config config) {
    return config.entries().stream()
        .filter(entry -> entry.value() != null)
        .collect(Collectors.toMap(ConfigEntry::name, ConfigEntry::value));
  }
}
