package io.sealift.net.kafka;

import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Config;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;

/** Waits for the answers of Kafka's admin client. */
public final class AdminFutures {
  private static final Duration PROPAGATION_TIMEOUT = Duration.ofSeconds(30);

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

  /** A condition that is evaluated by querying the brokers. */
  interface Condition {
    boolean isTrue() throws InterruptedException, IOException;
  }

  /**
   * Waits until a change has reached the brokers, which enforce it. Kafka's controller confirms the
   * change before that.
   */
  static void awaitBrokers(String change, Condition isPropagated)
      throws InterruptedException, IOException {
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, PROPAGATION_TIMEOUT);
    while (!isPropagated.isTrue()) {
      if (retries.isTimedOut()) {
        throw new IOException(
            "%s, but the brokers do not know it after %d s"
                .formatted(change, PROPAGATION_TIMEOUT.toSeconds()));
      }
      retries.pause();
    }
  }

  /** Returns why a call has failed. Kafka wraps the reason if it cannot even create a client. */
  public static String reasonOf(RuntimeException failure) {
    Throwable cause = failure;
    while (cause.getClass() == KafkaException.class && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return String.valueOf(cause.getMessage()).replaceAll("\\s+", " ");
  }
}
