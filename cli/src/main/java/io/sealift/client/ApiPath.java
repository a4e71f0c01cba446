package io.sealift.client;

import io.sealift.net.dial.HiddenFaults;
import io.sealift.net.dial.PathFault;
import io.sealift.net.dial.PortKind;
import io.sealift.net.dial.Proxies;
import io.sealift.net.http.HttpTarget;
import io.sealift.security.tls.ShownCertificate;
import java.io.IOException;
import java.net.URI;
import java.util.Map;
import java.util.Optional;

/** Names a bad path to the API. */
public final class ApiPath {
  private ApiPath() {}

  /**
   * For a command that sets up a machine. It may take its time, while others must end within
   * seconds if the head office is silent. The check sends no secret, so it trusts any certificate.
   */
  public static void requireGood(URI api, Map<String, String> environment, IOException failure)
      throws IOException {
    var anybody = Optional.of(ShownCertificate.trustingAll(Optional.empty()).getSocketFactory());
    Optional<String> fault = fault(HttpTarget.of(api, anybody, new Proxies(environment)));
    if (fault.isPresent()) {
      throw new NoCoordinatorException(
          "cannot reach %s: %s".formatted(api, fault.get()), Optional.empty(), failure);
    }
  }

  /** Without TLS, the likelier mistake is an address that lacks the s of https. */
  static Optional<String> fault(HttpTarget api) {
    return api.trust()
        .flatMap(tls -> HiddenFaults.of(api.dialer(), PortKind.API, api.trust()))
        .map(PathFault::toString);
  }
}
