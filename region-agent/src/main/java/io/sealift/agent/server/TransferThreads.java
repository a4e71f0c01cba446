package io.sealift.agent.server;

import io.sealift.connection.FairPlaces;
import io.sealift.copy.AccountId;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;

/**
 * Runs users' transfers on a limited number of threads. A user who sends or reads slowly keeps a
 * thread for a long time, so the transfers of one account leave threads for others. Transfers
 * without a thread wait. Safe for use by many threads.
 */
final class TransferThreads implements AutoCloseable {
  private static final int MAX_WAITING = 64;

  private record Waiting(AccountId account, Runnable transfer) {}

  private final ExecutorService threads =
      Executors.newCachedThreadPool(task -> new Thread(task, "user-transfer"));
  private final FairPlaces<AccountId> runningPlaces;
  private final FairPlaces<AccountId> waitingPlaces = new FairPlaces<>(MAX_WAITING);
  private final List<Waiting> waiting = new ArrayList<>();

  /** Runs up to {@code most} transfers at once. */
  TransferThreads(int most) {
    this.runningPlaces = new FairPlaces<>(most);
  }

  /** Runs a transfer, now or later. Throws if too many are waiting. */
  synchronized void execute(AccountId account, Runnable transfer) {
    if (!waitingPlaces.take(account)) {
      throw new RejectedExecutionException("too many transfers at once");
    }
    waiting.add(new Waiting(account, transfer));
    startWaiting();
  }

  /** Takes a transfer out of the queue. Returns false if it has started. */
  synchronized boolean withdraw(AccountId account, Runnable transfer) {
    boolean waited = waiting.remove(new Waiting(account, transfer));
    if (waited) {
      waitingPlaces.free(account);
    }
    return waited;
  }

  private void startWaiting() {
    Iterator<Waiting> oldest = waiting.iterator();
    while (oldest.hasNext()) {
      Waiting next = oldest.next();
      if (runningPlaces.take(next.account())) {
        oldest.remove();
        waitingPlaces.free(next.account());
        threads.execute(() -> run(next));
      }
    }
  }

  private void run(Waiting started) {
    try {
      started.transfer().run();
    } finally {
      ended(started.account());
    }
  }

  private synchronized void ended(AccountId account) {
    runningPlaces.free(account);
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
