package io.sealift.net.http;

import io.sealift.net.dial.Dialer;
import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.ProxySettings;
import io.sealift.security.tls.SystemTrustStore;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;

/**
 * How to reach an HTTP server, and which certificates to accept from it.
 *
 * @param tlsFactory the TLS socket factory; empty for plain HTTP
 * @param forwardProxy the forward proxy for plain HTTP requests, if any
 * @param poolKey requests share connections only if their keys are equal
 */
public record HttpTarget(
    Dialer dialer,
    Optional<SSLSocketFactory> tlsFactory,
    Optional<HttpProxy> forwardProxy,
    Object poolKey) {
  public HttpTarget(Dialer dialer, SSLSocketFactory tlsFactory) {
    this(dialer, Optional.of(tlsFactory), Optional.empty(), List.of(dialer, tlsFactory));
  }

  /**
   * Returns the target for a URL's server. If {@code tlsFactory} is empty, certificates are
   * verified against the system's trust store.
   *
   * @throws IOException if the URL's host or the proxy's address is malformed
   */
  public static HttpTarget of(URI url, Optional<SSLSocketFactory> tlsFactory, ProxySettings proxies)
      throws IOException {
    Dialer dialer = Dialer.of(url, proxies);
    if (url.getScheme().equals("https")) {
      return new HttpTarget(dialer, tlsFactory.orElseGet(() -> SystemTrust.SOCKET_FACTORY));
    }
    Optional<HttpProxy> proxy = proxies.proxyFor(url);
    return new HttpTarget(dialer, Optional.empty(), proxy, List.of(dialer, proxy));
  }

  /**
   * Returns a copy of this target that trusts only what {@code pinnedFactory} trusts, typically one
   * pinned certificate. The copy reuses this target's pooled connections, which saves a TLS
   * handshake. The caller must have verified those connections' certificates, and must not use this
   * target again.
   */
  public HttpTarget pinnedTo(SSLSocketFactory pinnedFactory) {
    return new HttpTarget(dialer, Optional.of(pinnedFactory), forwardProxy, poolKey);
  }

  /**
   * Returns a target that also tries the loopback address. Without TLS, returns this target
   * unchanged, because the server's identity could not be verified.
   */
  public HttpTarget withLoopbackFallback() {
    return tlsFactory.isPresent()
        ? new HttpTarget(dialer.withLoopbackFallback(), tlsFactory.get())
        : this;
  }

  /** Lazy holder of the system's trust store, which takes 70 ms to load. */
  private static final class SystemTrust {
    static final SSLSocketFactory SOCKET_FACTORY =
        SystemTrustStore.ofProcess().context().getSocketFactory();
  }
}
