package io.sealift.net.http;

import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.Proxies;
import io.sealift.security.tls.SystemTrustStore;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/**
 * How to reach an HTTP server, and which certificates to accept from it.
 *
 * @param trust empty for plain HTTP
 * @param forwarder the proxy that gets requests of plain HTTP in the server's place
 * @param poolKey requests share connections only if their keys are equal
 */
public record HttpTarget(
    Dialer dialer,
    Optional<SSLSocketFactory> trust,
    Optional<HttpProxy> forwarder,
    Object poolKey) {
  public HttpTarget(Dialer dialer, SSLSocketFactory trust) {
    this(dialer, Optional.of(trust), Optional.empty(), List.of(dialer, trust));
  }

  /**
   * Returns the server of a URL. Without {@code trust}, the system's trust store decides.
   *
   * @throws IOException if the URL's host or the proxy's address is malformed
   */
  public static HttpTarget of(URI url, Optional<SSLSocketFactory> trust, Proxies proxies)
      throws IOException {
    Dialer dialer = Dialer.of(url, proxies);
    if (url.getScheme().equals("https")) {
      return new HttpTarget(dialer, trust.orElseGet(() -> SystemTrust.SOCKETS));
    }
    Optional<HttpProxy> proxy = proxies.proxyFor(url);
    return new HttpTarget(dialer, Optional.empty(), proxy, List.of(dialer, proxy));
  }

  /**
   * Returns a target with stricter trust that inherits this target's idle connections. The caller
   * must have checked their certificates, and must not use this target again.
   */
  public HttpTarget pinnedTo(SSLSocketFactory stricter) {
    return new HttpTarget(dialer, Optional.of(stricter), forwarder, poolKey);
  }

  /**
   * Returns a target that also tries the loopback address. Without TLS, returns this target
   * unchanged, because the server's identity could not be verified.
   */
  public HttpTarget orThisMachine() {
    return trust.isPresent() ? new HttpTarget(dialer.orThisMachine(), trust.get()) : this;
  }

  /** Lazy holder of the system's trust store, which takes 70 ms to load. */
  private static final class SystemTrust {
    static final SSLSocketFactory SOCKETS =
        SystemTrustStore.ofProcess().context().getSocketFactory();
  }
}
