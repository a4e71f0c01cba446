package io.sealift.agent.attempt;

import io.sealift.model.CopyJobId;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A fair semaphore that limits how many attempts run at once. Two kinds of attempts do not count:
 * hung ones that were abandoned, and up to {@code mostBeside} attempts of jobs with a bandwidth
 * limit, which mostly wait. So setting or removing a running job's bandwidth limit can change the
 * number of free slots. Slots are granted in the order of the requests. Safe for use by many
 * threads.
 */
public final class CopySlots {
  private final Time time;
  private final int capacity;
  private final int maxExempt;
  private final Predicate<CopyJobId> isLimited;
  private final List<Holder> holders = new ArrayList<>();
  private final Queue<Thread> waiters = new ArrayDeque<>();

  private record Holder(CopyJobId job, StopSignal stop) {}

  /**
   * Creates one or more slots.
   *
   * @param maxExempt how many rate-limited attempts may run without using a slot
   * @param isLimited whether a job has a rate limit now; must not block
   */
  public CopySlots(Time time, int capacity, int maxExempt, Predicate<CopyJobId> isLimited) {
    this.time = time;
    if (capacity < 1) {
      throw new IllegalArgumentException("copy slots must be at least 1: " + capacity);
    }
    this.capacity = capacity;
    this.maxExempt = maxExempt;
    this.isLimited = isLimited;
  }

  /**
   * Returns the number of free slots. It can be negative: attempts of a rate-limited job can run
   * without a slot, but count as soon as the rate limit is removed.
   */
  public synchronized int free() {
    long exempt = activeJobs().filter(isLimited).limit(maxExempt).count();
    return capacity + (int) exempt - held();
  }

  private Stream<CopyJobId> activeJobs() {
    return holders.stream().filter(holder -> !holder.stop().isAbandoned()).map(Holder::job);
  }

  /**
   * Returns the number of running attempts, including rate-limited ones that use no slot. Abandoned
   * hung attempts do not count.
   */
  public synchronized int held() {
    return (int) activeJobs().count();
  }

  /**
   * Returns whether a slot is free. If none is, first waits this long for an attempt to end.
   *
   * @param borrowedSlots counted in addition to the capacity
   */
  public synchronized boolean awaitFree(Duration timeout, int borrowedSlots)
      throws InterruptedException {
    if (free() + borrowedSlots <= 0) {
      time.waitOn(this, timeout);
    }
    return free() + borrowedSlots > 0;
  }

  /**
   * Takes a slot without waiting, after {@link #awaitFree}. The caller must {@link #release} it.
   */
  public synchronized void take(CopyJobId job, StopSignal stop) {
    holders.add(new Holder(job, stop));
  }

  /**
   * Waits for a slot, which the caller must {@link #release}.
   *
   * @throws FailureException if the attempt must stop before it gets a slot; nothing needs to be
   *     released in that case
   */
  public synchronized void acquire(CopyJobId job, StopSignal stop) throws FailureException {
    Thread self = Thread.currentThread();
    waiters.add(self);
    try {
      while (free() <= 0 || !self.equals(waiters.peek())) {
        stop.check();
        time.waitOn(this, StopSignal.CHECK_INTERVAL);
      }
      take(job, stop);
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    } finally {
      waiters.remove(self);
      notifyAll();
    }
  }

  /** Frees the slot that was taken with the same arguments. */
  public synchronized void release(CopyJobId job, StopSignal stop) {
    holders.remove(new Holder(job, stop));
    notifyAll();
  }
}
