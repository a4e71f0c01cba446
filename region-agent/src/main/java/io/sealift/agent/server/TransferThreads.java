package io.sealift.agent.server;

import io.sealift.net.server.FairPlaces;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs users' transfers on a limited number of threads. A user who sends or reads slowly keeps a
 * thread for a long time, so the transfers of one user leave threads for others. Transfers without
 * a thread wait. Safe for use by many threads.
 */
final class TransferThreads implements AutoCloseable {
  private static final int MAX_WAITING = 64;

  private record Waiting(Object user, Runnable transfer) {}

  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "user-transfer"));
  private final FairPlaces<Object> runningPlaces;
  private final FairPlaces<Object> waitingPlaces = new FairPlaces<>(MAX_WAITING);
  private final List<Waiting> waiting = new ArrayList<>();
  private final List<Waiting> running = new ArrayList<>();

  TransferThreads(int most) {
    this.runningPlaces = new FairPlaces<>(most);
  }

  /** Runs a transfer, now or later. Throws if too many are waiting. */
  synchronized void execute(Object user, Runnable transfer) {
    if (!waitingPlaces.take(user)) {
      throw new RejectedExecutionException("too many transfers at once");
    }
    waiting.add(new Waiting(user, transfer));
    startWaiting();
  }

  /** Takes a transfer out of the queue. Returns false if it has started. */
  synchronized boolean withdraw(Object user, Runnable transfer) {
    boolean waited = waiting.remove(new Waiting(user, transfer));
    if (waited) {
      waitingPlaces.free(user);
    }
    return waited;
  }

  private void startWaiting() {
    Iterator<Waiting> oldest = waiting.iterator();
    while (oldest.hasNext()) {
      Waiting next = oldest.next();
      if (runningPlaces.take(next.user())) {
        oldest.remove();
        waitingPlaces.free(next.user());
        running.add(next);
        threads.execute(() -> run(next));
      }
    }
  }

  private void run(Waiting started) {
    try {
      started.transfer().run();
    } finally {
      release(started.user(), started.transfer());
    }
  }

  /**
   * Frees the slot of a started transfer, also if its thread still waits for a disk that hangs.
   */
  synchronized void release(Object user, Runnable transfer) {
    if (!running.remove(new Waiting(user, transfer))) {
      return;
    }
    runningPlaces.free(user);
    if (!threads.isShutdown()) {
      startWaiting();
    }
  }

  /** Interrupts the running transfers. */
  @Override
  public void close() {
    threads.shutdownNow();
  }
}
