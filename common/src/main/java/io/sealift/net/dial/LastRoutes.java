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
  private static final int MAX_ENTRIES = 1024;

  /** After this time, direct routes are tried before a tunnel again, because they are cheaper. */
  private static final Duration TUNNEL_TTL = Duration.ofMinutes(5);

  private record Winner(DialRoute route, long sinceNanos) {}

  private final Map<Dialer, Winner> lastRoutes = new ConcurrentHashMap<>();
  private final LongSupplier nanoTime;

  LastRoutes(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns the route to try first, or empty if there is none or it is an expired tunnel. */
  Optional<DialRoute> find(Dialer dialer) {
    return Optional.ofNullable(lastRoutes.get(dialer)).filter(this::isCurrent).map(Winner::route);
  }

  /**
   * Records a successful connection.
   *
   * @param preferred what {@link #find} returned when the attempt began
   * @param route the route that connected
   */
  void recordSuccess(Dialer dialer, Optional<DialRoute> preferred, DialRoute route) {
    // A preferred tunnel wins without a contest, so its success says nothing about direct routes.
    if (route.tunnel().isPresent() && preferred.equals(Optional.of(route))) {
      return;
    }
    if (lastRoutes.size() >= MAX_ENTRIES) {
      lastRoutes.clear();
    }
    if (!find(dialer).equals(Optional.of(route))) {
      lastRoutes.put(dialer, new Winner(route, nanoTime.getAsLong()));
    }
  }

  private boolean isCurrent(Winner entry) {
    return entry.route().tunnel().isEmpty()
        || nanoTime.getAsLong() - entry.sinceNanos() < TUNNEL_TTL.toNanos();
  }
}
