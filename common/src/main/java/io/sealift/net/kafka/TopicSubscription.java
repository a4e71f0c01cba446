package io.sealift.net.kafka;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeoutException;

/**
 * A running reader, which calls its {@link RecordHandler} on one thread and outlasts outages.
 * Thread-safe.
 */
public interface TopicSubscription extends AutoCloseable {

  /**
   * Waits until all records that were in the topics when the reader started have been handled.
   *
   * @throws TimeoutException if the reader handles no record in one period of {@code timeout}
   * @throws IllegalStateException if the reader stops earlier
   */
  void awaitCaughtUp(Duration timeout) throws InterruptedException, TimeoutException;

  /**
   * Must be called when a topic was deleted and created again. The reader then continues at the
   * topic's start, even if the new topic has records at the old position. Topics of other readers
   * are ignored.
   */
  void onTopicRecreated(String topic);

  /** The exception from the handler that stopped the reader, if any. */
  Optional<RuntimeException> failure();

  /**
   * Stops the reader, and returns when the current record is handled. Must not be called by the
   * handler.
   */
  @Override
  void close();
}
