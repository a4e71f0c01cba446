package io.sealift.net.http;

import io.sealift.net.dial.Dialed;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Keeps connections for the next request to the same server. Safe for use by many threads. */
final class IdleConnections {
  private static final int MAX_KEPT = 64;

  /** So short that no router forgets a connection meanwhile. */
  private static final Executor LATER =
      CompletableFuture.delayedExecutor(5, TimeUnit.SECONDS, Runnable::run);

  private record Kept(WebRequest.Server server, Dialed connection, long number) {}

  private final Deque<Kept> kept = new ArrayDeque<>();
  private long count;

  synchronized Optional<Dialed> take(WebRequest.Server server) {
    Optional<Kept> found = kept.stream().filter(each -> each.server().equals(server)).findFirst();
    found.ifPresent(kept::remove);
    return found.map(Kept::connection);
  }

  synchronized void keep(WebRequest.Server server, Dialed connection) {
    long number = ++count;
    kept.addFirst(new Kept(server, connection, number));
    closeUpTo(0);
    LATER.execute(() -> closeUpTo(number));
  }

  private synchronized void closeUpTo(long number) {
    while (kept.size() > MAX_KEPT || (!kept.isEmpty() && kept.getLast().number() <= number)) {
      kept.removeLast().connection().close();
    }
  }
}
