package io.sealift.app.setup;

import io.sealift.client.ApiClient;
import io.sealift.client.ApiConnectionDiagnosis;
import io.sealift.client.PinnedCoordinatorEndpoint;
import io.sealift.client.report.CommandFailure;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.SiteApi;
import io.sealift.protocol.api.SiteApi.JoinStatusJson;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.security.authority.JoinToken;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.tls.ClusterSocketFactory;
import io.sealift.security.tls.Pem;
import io.sealift.security.tls.TlsCertificate;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Calls the coordinator's API for a machine that joins the cluster. The join token pins a
 * certificate authority, and is sent only to a server that this authority has certified.
 *
 * @param authorities the certificate authorities that the cluster trusts
 * @param key this machine's key; only its public half is sent
 * @param login the request for the user's access key. It is sent with each use of the token,
 *     because only the first use can create the access key
 */
record JoinClient(
    ApiClient client,
    List<X509Certificate> authorities,
    JoinToken token,
    TlsCertificate key,
    Optional<SiteApi.JoiningLogin> login) {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  /**
   * Connects to the coordinator, and checks that its CA certificate is the one pinned in the join
   * token.
   */
  static JoinClient connect(
      URI url, JoinToken token, TlsCertificate key, Map<String, String> environment)
      throws IOException, InterruptedException, CommandFailure {
    try {
      PinnedCoordinatorEndpoint cluster =
          PinnedCoordinatorEndpoint.at(url, token::pins, environment)
              .orElseThrow(() -> authorityMismatch(url));
      return new JoinClient(
          cluster.client().withTimeout(TIMEOUT),
          cluster.authorities(),
          token,
          key,
          Optional.empty());
    } catch (IOException e) {
      ApiConnectionDiagnosis.requireNoFault(url, environment, e);
      throw explainFailure(url, e);
    }
  }

  /**
   * Fetches Kafka's address and the public recovery key from the coordinator.
   *
   * @param trusted the CA certificates for verifying the coordinator
   */
  static SiteApi.AuthorityJson fetchClusterInfo(
      URI url, List<X509Certificate> trusted, Map<String, String> environment)
      throws IOException, InterruptedException, CommandFailure {
    try {
      return ApiClient.anonymous(url, Optional.of(new ClusterSocketFactory(trusted)), Duration.ZERO)
          .withProxyOf(environment)
          .call(SiteApi.GET_AUTHORITY);
    } catch (IOException e) {
      if (TlsErrorClassifier.isUntrusted(e.getCause())) {
        throw CommandFailure.refused(
            "%s has no certificate of this site's cluster for that name; copy the line that the server has printed; if a proxy ends TLS, add its authority to this machine's trust store"
                .formatted(url),
            e);
      }
      ApiConnectionDiagnosis.requireNoFault(url, environment, e);
      throw explainFailure(url, e);
    }
  }

  private static IOException explainFailure(URI url, IOException e) {
    if (e.getCause() instanceof SocketException
        || e.getCause() instanceof SocketTimeoutException
        || e.getCause() instanceof UnknownHostException) {
      return new IOException(
          "cannot reach %s: check the name, and open this port for this machine; if it needs a proxy, set HTTPS_PROXY, after sudo if you use that"
              .formatted(url),
          e);
    }
    return e;
  }

  private static CommandFailure authorityMismatch(URI url) {
    return CommandFailure.refused(
        "%s has another authority than the token names, so the token was not sent; copy the whole line of 'sealift region add' again"
            .formatted(url));
  }

  JoinClient withLogin(SiteApi.JoiningLogin requestedLogin) {
    return new JoinClient(client, authorities, token, key, Optional.of(requestedLogin));
  }

  /** Redeems the token, and returns the id of the access key that it grants this user, if any. */
  Optional<String> accessKeyId() throws IOException, InterruptedException {
    return client.call(SiteApi.JOIN, request()).accessKeyId();
  }

  /** Checks the token without using it up. */
  JoinStatusJson status() throws IOException, InterruptedException {
    return client.call(SiteApi.GET_JOIN_STATUS, request());
  }

  /** Redeems the token for the agent's certificate. Idempotent for the same key. */
  TlsCertificate requestCertificate() throws IOException, InterruptedException {
    return new TlsCertificate(
        Pem.certificates(
            client.endpoint().toString(), client.call(SiteApi.JOIN, request()).certificate()),
        key.key());
  }

  SiteApi.AuthorityJson fetchClusterInfo() throws IOException, InterruptedException {
    return client.call(SiteApi.GET_AUTHORITY);
  }

  /**
   * Redeems the join token, and decrypts the key ring in the response.
   *
   * @param oneTimeKey the one-time key from the {@code sealift join} command line
   */
  BackupContents fetchKeyRing(RecoveryKey oneTimeKey)
      throws IOException, InterruptedException, CommandFailure {
    SiteApi.JoinedJson joined = client.call(SiteApi.JOIN, request());
    String encodedRing =
        joined
            .keyRing()
            .orElseThrow(() ->
                CommandFailure.refused("the server no longer has the keys for this line")
                    .with(
                        Remedy.of(
                            "for a new line, run at the head office",
                            "region add",
                            joined.region(),
                            "--recovery-key",
                            "KEYFILE")));
    return ForwardCompatibleJson.read(
        SealedBackup.decode("the region's key ring", encodedRing)
            .content(oneTimeKey, oneTimeKey.publicHalf().headOffice()),
        BackupContents.class);
  }

  private SiteApi.Joining request() {
    byte[] publicKey = key.certificate().getPublicKey().getEncoded();
    return new SiteApi.Joining(token.text(), Base64.getEncoder().encodeToString(publicKey), login);
  }

  static boolean isAgentAlive(List<AgentJson> agents, String agentId) {
    return agents.stream()
        .anyMatch(agent -> agent.alive() && agent.agentId().value().equals(agentId));
  }
}
