package io.sealift.client;

import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.PathFaultDetector;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.http.HttpTarget;
import io.sealift.security.tls.ServerCertificateProbe;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Diagnoses faults in the network path to the coordinator's API. */
public final class ApiConnectionDiagnosis {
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
    var anybody =
        Optional.of(ServerCertificateProbe.trustingAll(Optional.empty()).getSocketFactory());
    Optional<String> fault = fault(HttpTarget.of(api, anybody, new ProxySettings(environment)));
    if (fault.isPresent()) {
      throw new NoCoordinatorException(
          "cannot reach %s: %s".formatted(api, fault.get()), Optional.empty(), failure);
    }
  }

  /**
   * Describes a fault in the network path to the API, if one is found. Does not check plain HTTP
   * addresses, which more likely fail because of a wrong URL scheme.
   */
  static Optional<String> fault(HttpTarget api) {
    return api.trust()
        .flatMap(tls -> PathFaultDetector.of(api.dialer(), PortKind.API, api.trust()))
        .map(NetworkPathFault::toString);
  }
}
