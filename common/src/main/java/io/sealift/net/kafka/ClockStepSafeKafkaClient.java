package io.sealift.net.kafka;

import java.time.Duration;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A Kafka client that is replaced when the {@link ClockStepDetector} sees the clock step back.
 * Unfinished work of the old client fails at once. Safe for use by many threads.
 */
public final class ClockStepSafeKafkaClient<C> {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClockStepSafeKafkaClient.class);

  private final Supplier<C> factory;
  private final BiConsumer<C, Duration> closer;
  private final ClockStepDetector detector;
  private final Runnable clockStepListener = this::discard;
  private @Nullable C client;

  ClockStepSafeKafkaClient(
      Supplier<C> factory, BiConsumer<C, Duration> closer, ClockStepDetector detector) {
    this.factory = factory;
    this.closer = closer;
    this.detector = detector;
    detector.addListener(clockStepListener);
  }

  /**
   * Creates a Kafka producer now, unlike {@link #lazyProducer}. The properties must not have a
   * transactional id.
   */
  public static <V extends @Nullable Object>
      ClockStepSafeKafkaClient<KafkaProducer<String, V>> producer(Map<String, Object> properties) {
    ClockStepSafeKafkaClient<KafkaProducer<String, V>> producer = lazyProducer(properties);
    var _ = producer.get();
    return producer;
  }

  /**
   * Returns a non-transactional producer that is created at its first use, so the brokers' names
   * need not resolve before then.
   */
  public static <V extends @Nullable Object>
      ClockStepSafeKafkaClient<KafkaProducer<String, V>> lazyProducer(
          Map<String, Object> properties) {
    return new ClockStepSafeKafkaClient<>(
        () -> new KafkaProducer<>(properties), KafkaProducer::close, ClockStepDetector.SYSTEM);
  }

  public static ClockStepSafeKafkaClient<Admin> admin(Map<String, Object> properties) {
    return new ClockStepSafeKafkaClient<>(
        () -> Admin.create(properties), Admin::close, ClockStepDetector.SYSTEM);
  }

  /**
   * Returns the current client. Call this again before each use.
   *
   * @throws KafkaException if a new client is needed, but no broker's host name resolves
   */
  public synchronized C get() {
    C current = client;
    if (current == null) {
      current = factory.get();
      client = current;
    }
    return current;
  }

  private synchronized void discard() {
    if (client != null) {
      C oldClient = client;
      client = null;
      try {
        closer.accept(oldClient, Duration.ZERO);
      } catch (KafkaException e) {
        LOGGER.atDebug().addKeyValue("reason", e.toString()).log("old client not closed");
      }
    }
  }

  /** Closes the client. It may take up to {@code timeout} to finish its work. */
  public synchronized void close(Duration timeout) {
    detector.removeListener(clockStepListener);
    if (client != null) {
      closer.accept(client, timeout);
    }
  }
}
