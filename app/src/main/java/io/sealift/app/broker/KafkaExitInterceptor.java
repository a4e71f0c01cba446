package io.sealift.app.broker;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.utils.internals.Exit;

/**
 * Stops Kafka from silently terminating the JVM after a disk failure. Instead, only the failing
 * thread ends, and the embedded brokers of this process are notified.
 */
final class KafkaExitInterceptor {
  private static final Set<Runnable> LISTENERS = new CopyOnWriteArraySet<>();

  static {
    // Kafka documents these two methods for tests only, but there is no other way.
    Exit.setHaltProcedure((status, message) -> onExitAttempt());
    Exit.setExitProcedure((status, message) -> onExitAttempt());
  }

  private KafkaExitInterceptor() {}

  /**
   * Registers a listener that runs whenever Kafka tries to exit the process. The listener must
   * return quickly.
   */
  static void addListener(Runnable listener) {
    LISTENERS.add(listener);
  }

  static void removeListener(Runnable listener) {
    LISTENERS.remove(listener);
  }

  // Called when Kafka tries to exit the JVM. Kafka does not say which broker has failed, so all
  // brokers in this process are notified and restart, even healthy ones.
  private static void onExitAttempt() {
    LISTENERS.forEach(Runnable::run);
    throw new KafkaException("the broker has failed");
  }
}
