package io.sealift.agent.server;

import io.sealift.net.server.FairShareLimiter;
import io.sealift.runtime.schedule.Scheduler;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs users' transfers on a bounded number of threads, and queues the rest. Each user may occupy
 * only some of the threads, so that a slow client cannot starve other users. Thread-safe.
 */
final class FairTransferExecutor implements AutoCloseable {
  private static final int MAX_WAITING = 64;

  private record QueuedTransfer(Object user, Runnable transfer) {}

  private final Executor threads;
  private final Set<Thread> busyThreads = new HashSet<>();
  private boolean isClosed;
  private final FairShareLimiter<Object> runningLimiter;
  private final FairShareLimiter<Object> waitingLimiter = new FairShareLimiter<>(MAX_WAITING);
  private final List<QueuedTransfer> waiting = new ArrayList<>();
  private final List<QueuedTransfer> running = new ArrayList<>();

  FairTransferExecutor(Scheduler scheduler, int maxThreads) {
    this.threads = scheduler.threads("user-transfer");
    this.runningLimiter = new FairShareLimiter<>(maxThreads);
  }

  /**
   * Queues a transfer, and starts it as soon as the user may have another thread. Throws {@link
   * RejectedExecutionException} if the user gets no place in the queue.
   *
   * @param user the key for per-user limits, such as an account id
   */
  synchronized void execute(Object user, Runnable transfer) {
    if (isClosed || !waitingLimiter.tryAcquire(user)) {
      throw new RejectedExecutionException("too many transfers at once");
    }
    waiting.add(new QueuedTransfer(user, transfer));
    startWaiting();
  }

  /** Takes a transfer out of the queue. Returns false if it has started. */
  synchronized boolean cancelQueued(Object user, Runnable transfer) {
    boolean wasQueued = waiting.remove(new QueuedTransfer(user, transfer));
    if (wasQueued) {
      waitingLimiter.release(user);
    }
    return wasQueued;
  }

  private void startWaiting() {
    Iterator<QueuedTransfer> iterator = waiting.iterator();
    while (iterator.hasNext()) {
      QueuedTransfer queued = iterator.next();
      if (runningLimiter.tryAcquire(queued.user())) {
        iterator.remove();
        waitingLimiter.release(queued.user());
        running.add(queued);
        threads.execute(() -> run(queued));
      }
    }
  }

  private void run(QueuedTransfer started) {
    setBusy(true);
    try {
      started.transfer().run();
    } finally {
      setBusy(false);
      release(started.user(), started.transfer());
    }
  }

  /** Frees the slot of a started transfer, also if its thread still waits for a disk that hangs. */
  synchronized void release(Object user, Runnable transfer) {
    if (!running.remove(new QueuedTransfer(user, transfer))) {
      return;
    }
    runningLimiter.release(user);
    if (!isClosed) {
      startWaiting();
    }
  }

  /** Interrupts the running transfers. */
  @Override
  public synchronized void close() {
    isClosed = true;
    busyThreads.forEach(Thread::interrupt);
  }

  private synchronized void setBusy(boolean isBusy) {
    var _ =
        isBusy
            ? busyThreads.add(Thread.currentThread())
            : busyThreads.remove(Thread.currentThread());
    if (isBusy && isClosed) {
      Thread.currentThread().interrupt();
    }
  }
}
