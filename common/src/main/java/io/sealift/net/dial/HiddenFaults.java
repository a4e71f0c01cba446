package io.sealift.net.dial;

import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.Loopback;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocketFactory;

/**
 * Finds the cause of a failed connection if its error would wrongly blame the server. A result is
 * cached, because many workers fail together, and then retry. Thread-safe.
 */
public final class HiddenFaults {
  private static final long KEPT_NANOS = Duration.ofSeconds(30).toNanos();
  private static final Map<Endpoint, Result> RESULTS = new ConcurrentHashMap<>();

  private record Result(Optional<PathFault> fault, long atNanos) {}

  private HiddenFaults() {}

  /**
   * Checks the way that has worked last, or else the first. It may take 15 seconds. A proxy hides
   * the path behind it, and nothing lies between two programs of one machine.
   */
  public static Optional<PathFault> of(
      Dialer server, PortKind kind, Optional<SSLSocketFactory> tls) {
    Way way = server.lastWay().orElse(server.ways().get(0));
    if (way.proxy().isPresent()
        || Loopback.isLoopback(way.endpoint().host())
        || Thread.currentThread().isInterrupted()) {
      return Optional.empty();
    }
    RESULTS.values().removeIf(old -> System.nanoTime() - old.atNanos() > KEPT_NANOS);
    return RESULTS
        .computeIfAbsent(
            way.endpoint(),
            port -> new Result(new PathCheck(port, kind, tls).fault(), System.nanoTime()))
        .fault()
        .filter(PathFault::isHidden);
  }

  /** Replaces a failure with one that names the fault of the path, if there is one. */
  public static void requireNone(
      Exception failure, Dialer server, PortKind kind, Optional<SSLSocketFactory> tls)
      throws IOException {
    Optional<PathFault> fault = of(server, kind, tls);
    if (fault.isPresent()) {
      String message = "cannot reach %s: %s".formatted(server.endpoint(), fault.get());
      // Callers give up sooner after a failure of TLS.
      throw failure instanceof SSLException
          ? new SSLException(message, failure)
          : new IOException(message, failure);
    }
  }
}
