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
 * @param trust the TLS socket factory; empty for plain HTTP
 * @param forwarder the forward proxy for plain HTTP requests, if any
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
   * Returns the target for a URL's server. If {@code trust} is empty, certificates are verified
   * against the system's trust store.
   *
   * @throws IOException if the URL's host or the proxy's address is malformed
   */
  public static HttpTarget of(URI url, Optional<SSLSocketFactory> trust, ProxySettings proxies)
      throws IOException {
    Dialer dialer = Dialer.of(url, proxies);
    if (url.getScheme().equals("https")) {
      return new HttpTarget(dialer, trust.orElseGet(() -> SystemTrust.SOCKETS));
    }
    Optional<HttpProxy> proxy = proxies.proxyFor(url);
    return new HttpTarget(dialer, Optional.empty(), proxy, List.of(dialer, proxy));
  }

  /**
   * Returns a copy of this target that trusts only what {@code stricter} trusts, typically one
   * pinned certificate. The copy reuses this target's pooled connections, which saves a TLS
   * handshake. The caller must have verified those connections' certificates, and must not use this
   * target again.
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
