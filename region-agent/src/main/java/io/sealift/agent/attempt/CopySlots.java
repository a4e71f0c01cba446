package io.sealift.agent.attempt;

import io.sealift.agent.transfer.StopSignal;
import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Limits how many attempts do something at once. Some attempts with a rate limit do not count. A
 * job's limit may change while its attempts hold slots. Slots are granted in the order of the
 * requests. Safe for use by many threads.
 */
public final class CopySlots {
  private final int count;
  private final int mostBeside;
  private final Predicate<CopyJobId> isLimited;
  private final List<CopyJobId> holders = new ArrayList<>();
  private final Queue<Thread> waiting = new ArrayDeque<>();

  /** Creates slots for which all attempts count. */
  public CopySlots(int count) {
    this(count, 0, job -> false);
  }

  /**
   * Creates one or more slots.
   *
   * @param mostBeside how many attempts with a rate limit do not count
   * @param isLimited whether a job has a rate limit now; must not block
   */
  public CopySlots(int count, int mostBeside, Predicate<CopyJobId> isLimited) {
    if (count < 1) {
      throw new IllegalArgumentException("copy slots must be at least 1: " + count);
    }
    this.count = count;
    this.mostBeside = mostBeside;
    this.isLimited = isLimited;
  }

  /** Returns the number of free slots. It is negative for a while after a limit was removed. */
  public synchronized int free() {
    long beside = holders.stream().filter(isLimited).limit(mostBeside).count();
    return count + (int) beside - holders.size();
  }

  /** Returns the number of all attempts, with and without a rate limit. */
  public synchronized int held() {
    return holders.size();
  }

  /** Returns whether a slot is free. If none is, first waits this long for an attempt to end. */
  public synchronized boolean awaitFree(Duration patience) throws InterruptedException {
    if (free() <= 0) {
      TimeUnit.NANOSECONDS.timedWait(this, patience.toNanos());
    }
    return free() > 0;
  }

  /** Takes a slot without waiting, after {@link #awaitFree}. The caller must {@link #end} it. */
  public synchronized void take(CopyJobId job) {
    holders.add(job);
  }

  /**
   * Waits for a slot, which the caller must {@link #end}.
   *
   * @throws FailureException if the attempt must stop before it gets a slot; then there is no slot
   *     to end
   */
  synchronized void begin(CopyJobId job, StopSignal stop) throws FailureException {
    Thread self = Thread.currentThread();
    waiting.add(self);
    try {
      while (free() <= 0 || !self.equals(waiting.peek())) {
        stop.check();
        wait(StopSignal.CHECK_MILLIS);
      }
      take(job);
    } catch (InterruptedException e) {
      self.interrupt();
      throw new FailureException(FailureCode.AGENT_STOPPING, "cannot go on: the agent stops", e);
    } finally {
      waiting.remove(self);
      notifyAll();
    }
  }

  /** Frees one slot of the job. */
  public synchronized void end(CopyJobId job) {
    holders.remove(job);
    notifyAll();
  }
}
