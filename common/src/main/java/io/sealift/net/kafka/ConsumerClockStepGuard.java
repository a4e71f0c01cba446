package io.sealift.net.kafka;

import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.WakeupException;

/**
 * Aborts a Kafka consumer's poll when the {@link ClockStepDetector} sees the wall clock jump
 * backward. Kafka measures timeouts with that clock, so after a jump of an hour the poll would
 * block for an hour. Each consumer needs a separate guard.
 */
public final class ConsumerClockStepGuard implements AutoCloseable {
  private final ClockStepDetector detector;
  private final Runnable wakeup;
  private final int initialBackwardSteps;

  /**
   * Creates the guard of a consumer that was just created.
   *
   * @param wakeup ends the consumer's current or next call with a {@link WakeupException}
   */
  public ConsumerClockStepGuard(Runnable wakeup) {
    this(wakeup, ClockStepDetector.SYSTEM);
  }

  ConsumerClockStepGuard(Runnable wakeup, ClockStepDetector detector) {
    this.detector = detector;
    this.wakeup = wakeup;
    this.initialBackwardSteps = detector.backwardSteps();
    detector.addListener(wakeup);
  }

  /**
   * Runs a poll of the consumer.
   *
   * @throws KafkaException if the wall clock went back, before or during the poll
   */
  public <R> R poll(Supplier<R> poll) {
    try {
      requireNoClockStep();
      return poll.get();
    } catch (WakeupException e) {
      requireNoClockStep();
      throw e;
    }
  }

  private void requireNoClockStep() {
    if (detector.backwardSteps() != initialBackwardSteps) {
      throw new KafkaException("the wall clock went back: a new client is needed");
    }
  }

  @Override
  public void close() {
    detector.removeListener(wakeup);
  }
}
