package io.sealift.runtime.schedule;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

/** Blocking wait methods that a {@link StopSignal} or a thread interrupt can cancel. */
public final class InterruptibleWaits {
  private InterruptibleWaits() {}

  /**
   * Converts an interrupt into an {@code AGENT_STOPPING} failure, and restores the thread's
   * interrupt flag.
   */
  public static FailureException agentStopping(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new FailureException(FailureCode.AGENT_STOPPING, "the agent stops", cause);
  }

  /**
   * A blocking wait with a timeout, such as for a lock. It is called repeatedly, and the stop
   * signal is checked between the calls.
   */
  @FunctionalInterface
  public interface Event {
    /** Waits for at most this many milliseconds. Returns whether the event has happened. */
    boolean await(long millis) throws InterruptedException;
  }

  /**
   * Waits for the event, and checks the signal meanwhile.
   *
   * @throws FailureException with the stop signal's code, or with {@code AGENT_STOPPING} after an
   *     interrupt
   */
  public static void await(Event event, StopSignal stop) throws FailureException {
    try {
      while (!event.await(StopSignal.CHECK_MILLIS)) {
        stop.check();
      }
    } catch (InterruptedException e) {
      throw agentStopping(e);
    }
  }

  /**
   * Takes the lock, which the caller must release.
   *
   * @throws FailureException with the stop signal's code, or with {@code AGENT_STOPPING} after an
   *     interrupt
   */
  public static void lock(Lock lock, StopSignal stop) throws FailureException {
    await(millis -> lock.tryLock(millis, TimeUnit.MILLISECONDS), stop);
  }
}
