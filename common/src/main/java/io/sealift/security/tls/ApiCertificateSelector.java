package io.sealift.security.tls;

import io.sealift.runtime.config.IpLiterals;
import java.io.IOException;
import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.net.ssl.ExtendedSSLSession;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the server certificate for each API connection. The default is the configured
 * certificate, which may come from a public CA. The cluster's own certificate is used if the client
 * requests it through {@link ClusterSocketFactory}, or if the configured certificate does not cover
 * the requested host name. Thread-safe.
 */
public final class ApiCertificateSelector extends X509ExtendedKeyManager {
  private final Supplier<TlsCertificate> configured;
  private final Supplier<TlsCertificate> clusterIssued;

  /**
   * The chosen certificates by alias. They are remembered because Java requests the key and the
   * chain separately, and the certificate may be renewed between the two calls.
   */
  private final Map<String, TlsCertificate> certificatesByAlias = new ConcurrentHashMap<>();

  public ApiCertificateSelector(
      Supplier<TlsCertificate> configured, Supplier<TlsCertificate> clusterIssued) {
    this.configured = configured;
    this.clusterIssued = clusterIssued;
  }

  /**
   * Returns a key manager that shows only the cluster's certificate, for a port where all clients
   * trust the cluster's authority.
   */
  public ApiCertificateSelector clusterOnly() {
    return new ApiCertificateSelector(this::clusterCertificate, this::clusterCertificate);
  }

  /**
   * Returns the certificate for clients that trust the cluster's authority: the operator's
   * configured certificate if that authority has issued it, or else the coordinator's own.
   */
  private TlsCertificate clusterCertificate() {
    TlsCertificate configuredCertificate = configured.get();
    TlsCertificate clusterCertificate = clusterIssued.get();
    return authorityOf(configuredCertificate).equals(authorityOf(clusterCertificate))
        ? configuredCertificate
        : clusterCertificate;
  }

  private static Optional<String> authorityOf(TlsCertificate certificate) {
    return ClusterSocketFactory.authorityName(certificate.certificate());
  }

  /**
   * Sets the ALPN protocols by which a client asks for the cluster's certificate. Call it for each
   * new {@link SSLEngine} before its handshake.
   */
  public void prepare(SSLEngine engine) {
    // Use a fixed protocol list, because TLS 1.2 would call an ALPN selector only after choosing
    // the certificate.
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(
        Stream.concat(authorityOf(clusterCertificate()).stream(), Stream.of("http/1.1", "http/1.0"))
            .toArray(String[]::new));
    engine.setSSLParameters(parameters);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    TlsCertificate configuredCertificate = configured.get();
    boolean asksForCluster =
        String.valueOf(engine.getHandshakeApplicationProtocol())
            .startsWith(ClusterSocketFactory.AUTHORITY_PREFIX);
    TlsCertificate selected =
        asksForCluster || !mayMatchRequestedHost(configuredCertificate, engine)
            ? clusterCertificate()
            : configuredCertificate;
    if (!selected.key().getAlgorithm().equals(keyType)) {
      return null;
    }
    String alias = selected.sha256();
    certificatesByAlias.put(alias, selected);
    return alias;
  }

  private static boolean mayMatchRequestedHost(TlsCertificate certificate, SSLEngine engine) {
    var names = ((ExtendedSSLSession) engine.getHandshakeSession()).getRequestedServerNames();
    try {
      Set<String> hosts = TlsCertificate.hostsOf(certificate.certificate());
      if (!names.isEmpty() && names.get(0) instanceof SNIHostName sniName) {
        String name = sniName.getAsciiName();
        String wildcard = name.replaceFirst("^[^.]+", "*");
        return hosts.isEmpty()
            || hosts.stream()
                .anyMatch(host -> host.equalsIgnoreCase(name) || host.equalsIgnoreCase(wildcard));
      }
      // Clients omit SNI for an IP address or (in Java) a dotless name, so look for such a host.
      return hosts.stream()
          .anyMatch(host -> !host.contains(".") || IpLiterals.parse(host).isPresent());
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return Objects.requireNonNull(certificatesByAlias.get(alias))
        .chain()
        .toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return Objects.requireNonNull(certificatesByAlias.get(alias)).key();
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return null;
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return null;
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    return new String[0];
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    return new String[0];
  }
}
