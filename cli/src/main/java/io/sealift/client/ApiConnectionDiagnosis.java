package io.sealift.client;

import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.net.dial.Urls;
import io.sealift.net.http.HttpTarget;
import io.sealift.net.http.NoResponseException;
import io.sealift.runtime.config.Loopback;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Diagnoses faults in the network path to the coordinator's API. */
public final class ApiConnectionDiagnosis {
  private static final String TRUST_PROXY_HINT =
      "; if a proxy ends TLS, add its authority to this machine's trust store";

  private ApiConnectionDiagnosis() {}

  /**
   * Probes the network path to {@code api} to explain {@code failure}, a failed connection. Returns
   * normally if it finds no fault. This is slow, so only setup commands use it. The probe sends no
   * secret, so it can accept any certificate.
   *
   * @throws NoCoordinatorException if it finds a fault in the network path
   */
  public static void requireNoFault(URI api, Map<String, String> environment, IOException failure)
      throws IOException {
    var trustAllFactory =
        Optional.of(ServerCertificateProbe.trustingAll(Optional.empty()).getSocketFactory());
    Optional<String> fault =
        findFault(HttpTarget.of(api, trustAllFactory, new ProxySettings(environment)));
    if (fault.isPresent()) {
      throw new NoCoordinatorException(
          "cannot reach %s: %s".formatted(api, fault.get()), Optional.empty(), failure);
    }
  }

  /**
   * Describes a fault in the network path to the API, if one is found. Does not check plain HTTP
   * addresses, which more likely fail because of a wrong URL scheme.
   */
  static Optional<String> findFault(HttpTarget api) {
    return api.tlsFactory()
        .flatMap(tls -> PathFaultDetector.detect(api.dialer(), PortKind.API, api.tlsFactory()))
        .map(NetworkPathFault::toString);
  }

  /** Explains a failed call from its exception alone. */
  static String reason(IOException e, ClientSettings settings, boolean hasAuthorities) {
    Optional<String> certificateProblem = TlsErrorClassifier.of(e);
    if (certificateProblem.isPresent()) {
      return "its certificate " + certificateProblem.get();
    }
    if (TlsErrorClassifier.isUntrusted(e) && !settings.certificates().isEmpty()) {
      return "its certificate is not from the authority in this login; if the cluster has a new"
          + " authority, get a new login with 'sealift account key-rotate'"
          + TRUST_PROXY_HINT;
    }
    if (TlsErrorClassifier.isUntrusted(e)) {
      return "its certificate is not trusted; name the cluster's ca.pem with 'sealift login --ca'"
          + " or SEALIFT_CA"
          + (hasAuthorities ? TRUST_PROXY_HINT : "");
    }
    if (TlsErrorClassifier.hasWrongName(e)) {
      return e.getMessage() + "; use the server's name in its certificate, as given with --host";
    }
    if (TlsErrorClassifier.isPlaintextPort(e)) {
      return Loopback.isLoopback(Urls.host(settings.endpoint()))
          ? "this port has no TLS; begin the address with http://"
          : "this port has no TLS; give the coordinator a certificate, or use its TLS proxy";
    }
    if (TlsErrorClassifier.isClosedEarly(e)) {
      return "it closed the connection before TLS began; if that is a proxy, no coordinator runs"
          + " behind it";
    }
    if (e instanceof NoResponseException && settings.endpoint().getScheme().equals("http")) {
      return e.getMessage() + "; the address of an installed cluster begins with https://";
    }
    return e.getMessage() == null ? e.getClass().getSimpleName() : e.getMessage();
  }
}
