package io.sealift.security.tls;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Creates TLS sockets for the API that trust only the given authorities. The handshake names the
 * cluster's authority, so that {@link ApiCertificateSelector} presents the cluster's certificate
 * instead of a public one. That name is sent as an application protocol (ALPN), which other servers
 * ignore. The server name (SNI) is left unchanged, because firewalls and load balancers route by
 * it. Thread-safe.
 */
public final class ClusterSocketFactory extends SSLSocketFactory {
  /**
   * The prefix of the name of every cluster's certificate authority. It is followed by a number.
   */
  public static final String AUTHORITY_PREFIX = "sealift-ca-";

  private final List<X509Certificate> authorities;
  private final SSLSocketFactory delegate;
  private final List<String> protocols = new ArrayList<>(List.of("http/1.1"));

  public ClusterSocketFactory(List<X509Certificate> authorities) throws IOException {
    this(authorities, TrustedAuthorities.context(authorities));
  }

  private ClusterSocketFactory(List<X509Certificate> authorities, SSLContext context) {
    this.authorities = List.copyOf(authorities);
    delegate = context.getSocketFactory();
    for (X509Certificate authority : authorities) {
      authorityName(authority).ifPresent(protocols::add);
    }
  }

  /** Returns a factory that also trusts this machine's store, so that a proxy may end TLS. */
  public static ClusterSocketFactory orSystem(List<X509Certificate> authorities) {
    SystemTrustStore systemStore = SystemTrustStore.ofProcess();
    // For a cluster's certificate, report why the cluster's authority refuses it, such as its
    // dates.
    var trustStore =
        new ReloadingTrustStore(
            chain -> authorities,
            chain -> isIssuedBy(authorities, chain) ? List.of() : systemStore.issuersOf(chain),
            chain ->
                isIssuedBy(authorities, chain) ? List.of() : systemStore.allAuthoritiesFor(chain));
    return new ClusterSocketFactory(authorities, TrustedAuthorities.context(trustStore));
  }

  private static boolean isIssuedBy(
      List<X509Certificate> authorities, List<X509Certificate> chain) {
    return TlsCertificate.isSignedBy(chain.get(0), authorities);
  }

  /**
   * Whether a coordinator itself has answered the handshake of one of these sockets, and no proxy.
   */
  public static boolean endsAtCoordinator(SSLSocket socket) {
    return String.valueOf(socket.getApplicationProtocol()).startsWith(AUTHORITY_PREFIX);
  }

  /**
   * The name of the certificate's issuer, if that is a cluster's authority. The signature is not
   * checked.
   */
  public static Optional<String> authorityName(X509Certificate certificate) {
    String issuer = certificate.getIssuerX500Principal().getName();
    return issuer.startsWith("CN=" + AUTHORITY_PREFIX)
        ? Optional.of(issuer.substring("CN=".length()))
        : Optional.empty();
  }

  public List<X509Certificate> authorities() {
    return authorities;
  }

  private Socket withAlpnProtocols(Socket socket) {
    SSLSocket sslSocket = (SSLSocket) socket;
    SSLParameters parameters = sslSocket.getSSLParameters();
    parameters.setApplicationProtocols(protocols.toArray(new String[0]));
    sslSocket.setSSLParameters(parameters);
    return sslSocket;
  }

  @Override
  public Socket createSocket() throws IOException {
    return withAlpnProtocols(delegate.createSocket());
  }

  @Override
  public Socket createSocket(Socket socket, String host, int port, boolean autoClose)
      throws IOException {
    return withAlpnProtocols(delegate.createSocket(socket, host, port, autoClose));
  }

  @Override
  public Socket createSocket(String host, int port) throws IOException {
    return withAlpnProtocols(delegate.createSocket(host, port));
  }

  @Override
  public Socket createSocket(InetAddress host, int port) throws IOException {
    return withAlpnProtocols(delegate.createSocket(host, port));
  }

  @Override
  public Socket createSocket(String host, int port, InetAddress localAddress, int localPort)
      throws IOException {
    return withAlpnProtocols(delegate.createSocket(host, port, localAddress, localPort));
  }

  @Override
  public Socket createSocket(InetAddress host, int port, InetAddress localAddress, int localPort)
      throws IOException {
    return withAlpnProtocols(delegate.createSocket(host, port, localAddress, localPort));
  }

  @Override
  public String[] getDefaultCipherSuites() {
    return delegate.getDefaultCipherSuites();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return delegate.getSupportedCipherSuites();
  }
}
