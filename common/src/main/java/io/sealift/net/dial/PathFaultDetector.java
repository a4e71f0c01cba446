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
 * Diagnoses network faults that look like a server failure, such as lost large packets or a wrong
 * machine at the address. A result is cached, because many workers fail together, and then retry.
 * Thread-safe.
 */
public final class PathFaultDetector {
  private static final long CACHE_TTL_NANOS = Duration.ofSeconds(30).toNanos();
  private static final Map<Endpoint, Result> CACHE = new ConcurrentHashMap<>();

  private record Result(Optional<NetworkPathFault> fault, long atNanos) {}

  private PathFaultDetector() {}

  /**
   * Probes the network path to the server, and returns the fault if it finds one. Uses the last
   * working route, or else the first route, and may take 15 seconds. Returns empty for a loopback
   * address or a route through a proxy or a tunnel.
   */
  public static Optional<NetworkPathFault> detect(
      Dialer dialer, PortKind kind, Optional<SSLSocketFactory> tls) {
    DialRoute route =
        dialer
            .lastRoute()
            .or(() ->
                dialer.routes().stream()
                    .filter(candidate -> candidate.tunnel().isPresent())
                    .findAny())
            .orElse(dialer.routes().get(0));
    if (!route.isDirect()
        || Loopback.isLoopback(route.endpoint().host())
        || Thread.currentThread().isInterrupted()) {
      return Optional.empty();
    }
    CACHE.values().removeIf(cached -> System.nanoTime() - cached.atNanos() > CACHE_TTL_NANOS);
    return CACHE
        .computeIfAbsent(
            route.endpoint(),
            endpoint ->
                new Result(
                    new NetworkPathProbe(endpoint, kind, tls).findFault(), System.nanoTime()))
        .fault()
        .filter(NetworkPathFault::isHidden);
  }

  /**
   * Probes the network path to the server after a request has failed with {@code failure}. Throws a
   * more helpful exception if the path is at fault, and otherwise returns.
   *
   * @throws IOException if a fault is found; it is an {@code SSLException} if {@code failure} is an
   *     {@code SSLException}
   */
  public static void throwIfFaulty(
      Exception failure, Dialer dialer, PortKind kind, Optional<SSLSocketFactory> tls)
      throws IOException {
    Optional<NetworkPathFault> fault = detect(dialer, kind, tls);
    if (fault.isPresent()) {
      String message = "cannot reach %s: %s".formatted(dialer.endpoint(), fault.get());
      // Keep the exception's type, because callers give up sooner after a TLS failure.
      throw failure instanceof SSLException
          ? new SSLException(message, failure)
          : new IOException(message, failure);
    }
  }
}
