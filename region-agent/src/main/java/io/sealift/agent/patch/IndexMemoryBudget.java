package io.sealift.agent.patch;

import io.sealift.blocks.patch.DeltaBaseIndex;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the heap used by the page indexes of older versions while patches are computed. A patch
 * waits until its whole index fits, because a smaller index finds fewer matches and so gives a
 * larger patch. Safe for use by many threads.
 */
final class IndexMemoryBudget {
  /** The maximum number of patches computed at once, because each needs buffers and threads. */
  private static final int MAX_PATCHES = 4;

  private static final int KIB = 1024;

  private final Time time;
  private final int totalKib;
  private final Semaphore freeKib;
  private final AtomicInteger waiterCount = new AtomicInteger();

  IndexMemoryBudget(Time time, long bytes) {
    this.time = time;
    this.totalKib = (int) Math.min(Integer.MAX_VALUE, bytes / KIB);
    this.freeKib = new Semaphore(totalKib);
  }

  /**
   * Returns the maximum size of one page index, in bytes. It is less than the whole budget, so that
   * a small disk can be indexed at the same time.
   */
  long maxBytes() {
    return (long) (totalKib - totalKib / MAX_PATCHES) * KIB;
  }

  /**
   * Blocks until the budget has room for the index of an older version with {@code dataBytes} of
   * data, and reserves that memory. Returns an idempotent action that releases the reservation.
   */
  Runnable reserve(long dataBytes, StopSignal stop) throws FailureException {
    int kib =
        (int)
            Math.max(
                totalKib / MAX_PATCHES,
                Math.min(maxBytes(), DeltaBaseIndex.bytesFor(dataBytes)) / KIB);
    waiterCount.incrementAndGet();
    try {
      InterruptibleWaits.await(
          time, (timeout, unit) -> freeKib.tryAcquire(kib, timeout, unit), stop);
    } finally {
      waiterCount.decrementAndGet();
    }
    AtomicInteger reservedKib = new AtomicInteger(kib);
    return () -> freeKib.release(reservedKib.getAndSet(0));
  }

  /** Whether any patch computation is blocked in {@link #reserve}, waiting for memory. */
  boolean hasWaiters() {
    return waiterCount.get() > 0;
  }
}
