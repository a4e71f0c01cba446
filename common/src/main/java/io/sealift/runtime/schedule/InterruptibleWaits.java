package io.sealift.runtime.schedule;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import java.util.concurrent.CompletableFuture;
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
   * Waits for the event, and checks the signal meanwhile.
   *
   * @throws FailureException with the stop signal's code, or with {@code AGENT_STOPPING} after an
   *     interrupt
   */
  public static void await(Time time, Time.TimedWait event, StopSignal stop)
      throws FailureException {
    try {
      while (!time.await(event, StopSignal.CHECK_INTERVAL)) {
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
  public static void lock(Time time, Lock lock, StopSignal stop) throws FailureException {
    await(time, lock::tryLock, stop);
  }

  /** Waits until {@code result} has ended in any way, or until {@code stop} ends the wait. */
  public static void awaitEnd(Time time, CompletableFuture<?> result, StopSignal stop)
      throws FailureException {
    try {
      while (!time.awaitDone(result, StopSignal.CHECK_INTERVAL)) {
        stop.check();
      }
    } catch (InterruptedException e) {
      throw agentStopping(e);
    }
  }
}
