package io.sealift.model;

import java.time.Duration;

/**
 * Tells running work whether to continue. Code that waits or moves bytes must check it at least ten
 * times a second. Safe for use by many threads.
 */
@FunctionalInterface
public interface StopSignal {
  StopSignal NONE = () -> {};

  /** The longest wait between two checks, in milliseconds. */
  long CHECK_INTERVAL_MILLIS = 100;

  Duration CHECK_INTERVAL = Duration.ofMillis(CHECK_INTERVAL_MILLIS);

  /**
   * Returns normally if the work should continue, and throws otherwise.
   *
   * @throws FailureException if the work must stop, with a reason such as {@code CANCELLED}, {@code
   *     PAUSED} or {@code AGENT_STOPPING}
   */
  void check() throws FailureException;

  /**
   * Whether the agent has already reported this work as failed because it hangs. Other work can
   * then take its slots, although its thread has not ended.
   */
  default boolean isAbandoned() {
    return false;
  }

  /**
   * Marks the start or end of an upload to S3. If the work hangs in between, it fails with {@code
   * STORE_UNAVAILABLE} instead of {@code STALLED}.
   */
  default void setUploading(boolean isUploading) {}
}
