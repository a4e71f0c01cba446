package io.sealift.client;

import io.sealift.net.dial.HiddenFaults;
import io.sealift.net.dial.PathFault;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.Proxies;
import io.sealift.net.http.WebRequest;
import io.sealift.security.tls.ShownCertificate;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Diagnoses faults in the network path to the coordinator's API. */
public final class ApiPath {
  private ApiPath() {}

  /** Diagnoses a failed connection. This is slow, so only setup commands use it. It sends no secret, and so trusts any certificate.
 *
 * @throws NoCoordinatorException if it finds a fault in the network path */
  public static void requireGood(URI api, Map<String, String> environment, IOException failure)
      throws IOException {
    var anybody = Optional.of(ShownCertificate.trustingAll(Optional.empty()).getSocketFactory());
    Optional<String> fault = fault(WebRequest.Server.of(api, anybody, new Proxies(environment)));
    if (fault.isPresent()) {
      throw new NoCoordinatorException(
          "cannot reach %s: %s".formatted(api, fault.get()), Optional.empty(), failure);
    }
  }

  /** Describes a fault in the path, if any. Skips plain HTTP, where a wrong URL scheme is the likelier cause. */
  static Optional<String> fault(WebRequest.Server api) {
    return api.trust()
        .flatMap(tls -> HiddenFaults.of(api.dialer(), PortKind.API, api.trust()))
        .map(PathFault::toString);
  }
}
