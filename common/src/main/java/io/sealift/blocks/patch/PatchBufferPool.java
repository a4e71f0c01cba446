package io.sealift.blocks.patch;

import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.Time;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Consumer;

/**
 * Limits how many patch windows are made or applied at once, because each needs much memory and a
 * whole processor. Waiting callers get buffers in FIFO order. Safe for use by many threads.
 */
public final class PatchBufferPool {
  private final Time time;
  private final int capacity;
  private final Deque<PatchBuffers> idleBuffers = new ArrayDeque<>();
  private final Map<PatchBuffers, StopSignal> leased = new HashMap<>();
  private final Queue<Thread> waiters = new ArrayDeque<>();

  /**
   * Creates a pool with one set of buffers per processor, or fewer if they would exceed {@code
   * memoryBytes}.
   */
  public PatchBufferPool(Time time, long memoryBytes) {
    this.time = time;
    this.capacity =
        (int)
            Math.max(
                1,
                Math.min(
                    Runtime.getRuntime().availableProcessors(),
                    memoryBytes / PatchBuffers.MAX_BYTES));
  }

  /** The number of patch windows that can be worked on at once. */
  public int capacity() {
    return capacity;
  }

  /**
   * Returns the handle through which one transfer borrows buffers from this pool. If {@code stop}
   * reports that the transfer hung and was abandoned, its buffers no longer count against the
   * pool's limit.
   */
  public PatchBuffers.Lender lenderFor(StopSignal stop) {
    return work -> {
      PatchBuffers buffers = borrow(stop);
      try {
        buffers.lend(work);
      } finally {
        release(buffers);
      }
    };
  }

  /**
   * Like {@link #lenderFor(StopSignal)}, but a transfer first passes turnstiles: pools with one
   * place each, which it holds only until it has its buffers. So a group of transfers has at most
   * one waiter in this pool's queue, and can still use all buffers that no others want.
   *
   * @param onShared gets true when the transfer has passed the turnstiles, and so blocks others,
   *     and false when it has returned its buffers
   */
  public PatchBuffers.Lender lenderFor(
      StopSignal stop, List<PatchBufferPool> turnstiles, Consumer<Boolean> onShared) {
    return work -> {
      try {
        PatchBuffers buffers = borrowBehind(turnstiles, stop, onShared);
        try {
          buffers.lend(work);
        } finally {
          release(buffers);
        }
      } finally {
        onShared.accept(false);
      }
    };
  }

  private PatchBuffers borrowBehind(
      List<PatchBufferPool> turnstiles, StopSignal stop, Consumer<Boolean> onShared)
      throws FailureException {
    if (turnstiles.isEmpty()) {
      onShared.accept(true);
      return borrow(stop);
    }
    PatchBuffers place = turnstiles.get(0).borrow(stop);
    try {
      return borrowBehind(turnstiles.subList(1, turnstiles.size()), stop, onShared);
    } finally {
      turnstiles.get(0).release(place);
    }
  }

  private PatchBuffers borrow(StopSignal stop) throws FailureException {
    enqueue();
    try {
      // Check the stop signal without holding the pool's lock, because the check may send a
      // keep-alive over the network.
      for (Optional<PatchBuffers> polled = poll(stop); ; polled = poll(stop)) {
        if (polled.isPresent()) {
          return polled.get();
        }
        stop.check();
      }
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    } finally {
      dequeue();
    }
  }

  private synchronized void enqueue() {
    waiters.add(Thread.currentThread());
  }

  private synchronized void dequeue() {
    waiters.remove(Thread.currentThread());
    notifyAll();
  }

  private synchronized Optional<PatchBuffers> poll(StopSignal stop) throws InterruptedException {
    if (Thread.currentThread().equals(waiters.peek())
        && leased.values().stream().filter(holder -> !holder.isAbandoned()).count() < capacity) {
      PatchBuffers buffers = idleBuffers.isEmpty() ? new PatchBuffers() : idleBuffers.pop();
      leased.put(buffers, stop);
      return Optional.of(buffers);
    }
    time.waitOn(this, StopSignal.CHECK_INTERVAL);
    return Optional.empty();
  }

  private synchronized void release(PatchBuffers buffers) {
    leased.remove(buffers);
    if (idleBuffers.size() < capacity) {
      idleBuffers.push(buffers);
    }
    notifyAll();
  }
}
