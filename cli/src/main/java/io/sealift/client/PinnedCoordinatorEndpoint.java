package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.net.dial.ServerCertificateProbe;
import io.sealift.protocol.api.SiteApi;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLSocketFactory;

/**
 * A coordinator that was authenticated by certificate pinning: the client knew only its CA's
 * fingerprint. The system's trust store is not used.
 *
 * @param client an anonymous client for the coordinator
 * @param authorities all CA certificates that the cluster trusts, as in its {@code ca.pem}
 */
public record PinnedCoordinatorEndpoint(ApiClient client, List<X509Certificate> authorities) {
  /**
   * Fetches the server's CA certificate, checks it against the pinned fingerprint, and uses it to
   * authenticate the server. Sends no secret.
   *
   * @param isPinned recognizes the authority by its fingerprint
   * @return empty if the server belongs to another cluster
   * @throws CommandFailure if the server presents the pinned CA certificate but fails the TLS
   *     check, as a man in the middle would
   */
  public static Optional<PinnedCoordinatorEndpoint> at(
      URI url, Predicate<X509Certificate> isPinned, Map<String, String> environment)
      throws IOException, InterruptedException, CommandFailure {
    SSLSocketFactory trustAllFactory =
        ServerCertificateProbe.trustingAll(Optional.empty()).getSocketFactory();
    List<X509Certificate> pinned =
        fetchAuthorities(client(url, trustAllFactory, environment)).stream()
            .filter(isPinned)
            .toList();
    if (pinned.isEmpty()) {
      return Optional.empty();
    }
    ApiClient client = client(url, new ClusterSocketFactory(pinned), environment);
    try {
      // Anyone can present the public CA certificate. Repeat the request over TLS verified against
      // that CA, which proves that the server belongs to the cluster.
      return Optional.of(new PinnedCoordinatorEndpoint(client, fetchAuthorities(client)));
    } catch (IOException e) {
      if (TlsErrorClassifier.isUntrusted(e.getCause())) {
        throw CommandFailure.refused(
            "%s answers for the cluster with a certificate of another authority, so no secret was sent: a proxy or firewall ends TLS; add its authority to this machine's trust store, or let TLS pass unchanged"
                .formatted(url),
            e);
      }
      throw e;
    }
  }

  private static ApiClient client(
      URI url, SSLSocketFactory socketFactory, Map<String, String> environment) {
    return ApiClient.anonymous(url, Optional.of(socketFactory), Duration.ZERO)
        .withProxyOf(environment);
  }

  private static List<X509Certificate> fetchAuthorities(ApiClient client)
      throws IOException, InterruptedException {
    return Pem.certificates(
        client.endpoint().toString(), client.call(SiteApi.GET_AUTHORITY).certificates());
  }
}
