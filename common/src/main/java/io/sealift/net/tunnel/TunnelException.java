package io.sealift.net.tunnel;

import io.sealift.net.dial.HttpProxy;
import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathFault.Cause;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.ProxyException;
import io.sealift.net.http.AccessGates;
import io.sealift.net.http.ClientWebSocket;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** Thrown if a tunnel does not open. The message names the cause and a remedy. */
public final class TunnelException extends IOException {
  private static final long serialVersionUID = 1L;
  private static final int TOO_MANY_REQUESTS = 429;
  private static final int SERVER_ERROR = 500;
  private final transient NetworkPathFault fault;

  TunnelException(Endpoint headOffice, NetworkPathFault fault, @Nullable IOException cause) {
    super("no tunnel through %s: %s".formatted(headOffice, fault), cause);
    this.fault = fault;
  }

  static TunnelException of(Endpoint headOffice, Optional<HttpProxy> proxy, IOException cause) {
    NetworkPathFault fault = faultOf(cause);
    String proxySuffix =
        proxy
            .filter(any -> fault.cause() != Cause.PROXY)
            .map(" behind the proxy %s"::formatted)
            .orElse("");
    return new TunnelException(
        headOffice, new NetworkPathFault(fault.cause(), fault.finding() + proxySuffix), cause);
  }

  private static NetworkPathFault faultOf(IOException cause) {
    String reason = String.valueOf(cause.getMessage());
    if (cause instanceof ProxyException) {
      return new NetworkPathFault(Cause.PROXY, reason);
    }
    if (cause instanceof ClientWebSocket.UpgradeRefusedException refusal) {
      return refusal.status() >= SERVER_ERROR || refusal.status() == TOO_MANY_REQUESTS
          ? new NetworkPathFault(
              Cause.TUNNEL_FAILED,
              "a proxy does not reach the coordinator, or limits requests (%s)".formatted(reason))
          : new NetworkPathFault(
              Cause.NO_WEBSOCKETS,
              "%s (%s)"
                  .formatted(
                      AccessGates.describe(refusal.status()).orElse("a proxy refuses WebSockets"),
                      reason));
    }
    if (TlsErrorClassifier.isUntrusted(cause)) {
      return NetworkPathFault.otherMachine(
          "its certificate is not from the cluster; a proxy that ends TLS needs one that this"
              + " machine trusts");
    }
    if (cause instanceof SSLException) {
      return TlsErrorClassifier.of(cause)
          .map(problem ->
              new NetworkPathFault(Cause.CERTIFICATE_DATES, "its certificate " + problem))
          .orElseGet(() ->
              new NetworkPathFault(
                  TlsErrorClassifier.hasWrongName(cause) ? Cause.OTHER_MACHINE : Cause.SILENT,
                  reason));
    }
    return NetworkPathProbe.connectFault(cause);
  }

  public NetworkPathFault fault() {
    return fault;
  }

  /**
   * Whether the head office or a proxy has answered. The network then works, and each retry costs
   * traffic.
   */
  public boolean isAnswered() {
    return Set.of(Cause.PROXY, Cause.NO_WEBSOCKETS, Cause.TUNNEL_FAILED, Cause.NOT_ADMITTED)
        .contains(fault.cause());
  }

  /**
   * The pauses before further attempts. They are short for an outage, so that sites return before
   * they count as absent.
   */
  public Backoff backoff() {
    return isRefusal() ? Backoff.REFUSAL : Backoff.CONNECTION;
  }

  /** Whether the tunnel is forbidden, so that a retry helps only after a person has acted. */
  public boolean isRefusal() {
    return fault.cause() == Cause.NO_WEBSOCKETS
        || fault.cause() == Cause.NOT_ADMITTED
        || (getCause() instanceof ProxyException proxy && proxy.isRefusal());
  }
}
