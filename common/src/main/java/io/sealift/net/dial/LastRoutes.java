package io.sealift.net.dial;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The last route that worked for each server. It is tried first, so a process waits only once for a
 * dead address. Safe for use by many threads.
 */
final class LastRoutes {
  private static final int MAX_REMEMBERED = 1024;

  /** After this time, direct routes are tried before a tunnel again, because they are cheaper. */
  private static final Duration TUNNEL_REMEMBERED = Duration.ofMinutes(5);

  private record Winner(DialRoute way, long sinceNanos) {}

  private final Map<Dialer, Winner> winners = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;

  LastRoutes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns the route to try first, or empty if there is none or it is an expired tunnel. */
  Optional<DialRoute> of(Dialer server) {
    return Optional.ofNullable(winners.get(server)).filter(this::isCurrent).map(Winner::way);
  }

  /**
   * Records a successful connection.
   *
   * @param preferred what {@link #of} returned when the attempt began
   * @param way the route that connected
   */
  void connected(Dialer server, Optional<DialRoute> preferred, DialRoute way) {
    // A preferred tunnel wins without a contest, so its success says nothing about direct routes.
    if (way.tunnel().isPresent() && preferred.equals(Optional.of(way))) {
      return;
    }
    if (winners.size() >= MAX_REMEMBERED) {
      winners.clear();
    }
    if (!of(server).equals(Optional.of(way))) {
      winners.put(server, new Winner(way, nanoTime.getAsLong()));
    }
  }

  private boolean isCurrent(Winner winner) {
    return winner.way().tunnel().isEmpty()
        || nanoTime.getAsLong() - winner.sinceNanos() < TUNNEL_REMEMBERED.toNanos();
  }
}
