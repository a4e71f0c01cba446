package io.sealift.net.dial;

import io.sealift.model.Causes;
import io.sealift.net.dial.NetworkPathFault.Cause;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Finds out why a port cannot be used. It connects directly, sends no secret, and needs neither
 * root nor ICMP. Probing a healthy path takes one connection and about 10 KB.
 *
 * <p>The check sends a large request with a large answer. If that stalls, it sends a small request
 * through a tiny receive window, which makes the server answer in small packets. The packet size is
 * blamed only if this works quickly, and the large request then stalls again. A slow or hung server
 * does not behave like that.
 *
 * @param tls a socket factory that trusts the expected server; empty for a port without TLS. Kafka
 *     answers only a client with a certificate, and others get the fault {@link
 *     Cause#NOT_ADMITTED}.
 * @param timeout the timeout for connecting and for each response; probing a faulty path takes
 *     about twice as long
 */
public record NetworkPathProbe(
    Endpoint server, PortKind kind, Optional<SSLSocketFactory> tls, Duration timeout) {
  private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);

  /** Matches host names. TLS allows a name in SNI, but no IP address. */
  private static final Pattern HOST_NAME = Pattern.compile("(?=.*[A-Za-z])[A-Za-z0-9.-]+");

  /**
   * A port that no real server uses. If a connection to it succeeds, a device on the path is
   * assumed to accept connections on every port.
   */
  private static final int UNUSED_PORT = 4;

  /**
   * The deadline for a whole probe connection, as a multiple of the timeout. It applies even if
   * bytes still trickle in.
   */
  private static final int DEADLINE_MULTIPLIER = 3;

  private static final NetworkPathFault STALLED =
      new NetworkPathFault(Cause.SILENT, "it accepts the connection, but does not answer");

  public NetworkPathProbe(Endpoint server, PortKind kind, Optional<SSLSocketFactory> tls) {
    this(server, kind, tls, DEFAULT_TIMEOUT);
  }

  /**
   * Probes each address of the server. Returns empty if any address works. Otherwise returns the
   * fault of the probe that came closest to succeeding.
   */
  public Optional<NetworkPathFault> findFault() {
    try {
      return findFault(List.of(InetAddress.getAllByName(server.host())));
    } catch (UnknownHostException e) {
      return Optional.of(connectFault(e));
    }
  }

  Optional<NetworkPathFault> findFault(List<InetAddress> addresses) {
    List<NetworkPathFault> faults = new ArrayList<>();
    for (InetAddress address : addresses) {
      Optional<NetworkPathFault> fault = probeAddress(address);
      if (fault.isPresent()) {
        faults.add(fault.get());
      } else if (kind == PortKind.KAFKA && address.getClass() != addresses.get(0).getClass()) {

        faults.add(
            new NetworkPathFault(
                Cause.ONLY_OTHER_IP_VERSION,
                "only %s answers, and Kafka's clients try only the name's other IP version"
                    .formatted(address.getHostAddress())));
      } else {
        return Optional.empty();
      }
    }
    return faults.stream().max(Comparator.comparing(NetworkPathFault::cause));
  }

  private Optional<NetworkPathFault> probeAddress(InetAddress address) {
    Optional<NetworkPathFault> fault = exchange(address, true);
    if (fault.equals(Optional.of(STALLED))) {
      fault =
          new NetworkPathProbe(server, kind, tls, timeout.dividedBy(2)).exchange(address, false);
      if (fault.isEmpty()) {
        NetworkPathFault packetLossFault =
            new NetworkPathFault(Cause.LARGE_PACKETS_LOST, "the path loses large packets");
        return exchange(address, true)
            .map(repeatedFault -> repeatedFault.equals(STALLED) ? packetLossFault : repeatedFault);
      }
    }
    return fault.map(detectedFault ->
        detectedFault.cause() == Cause.SILENT && acceptsEveryPort(address)
            ? NetworkPathFault.otherMachine("it accepts connections on every port")
            : detectedFault);
  }

  private Optional<NetworkPathFault> exchange(InetAddress address, boolean isLarge) {
    Socket socket;
    try {
      socket = connect(address, server.port(), isLarge);
    } catch (IOException e) {
      return Optional.of(connectFault(e));
    }
    boolean isSecured = false;
    try (socket) {
      Socket probeSocket = tls.isPresent() ? startTls(socket, tls.get()) : socket;
      isSecured = tls.isPresent();
      return kind.probe(probeSocket, server, isLarge).map(NetworkPathFault::otherMachine);
    } catch (IOException e) {
      // Count an error after the handshake as a refused certificate too: TLS 1.3 reports it late.
      boolean isRefused =
          kind == PortKind.KAFKA
              && (isSecured
                  || String.valueOf(e.getMessage()).matches(".*fatal alert: .*certificate.*"))
              && !Causes.hasAny(e, SocketTimeoutException.class);
      return Optional.of(
          isRefused
              ? new NetworkPathFault(
                  Cause.NOT_ADMITTED,
                  "it ends the connection, as it does for a certificate that it refuses")
              : exchangeFault(address, e));
    }
  }

  /** Converts the exception from a failed connection attempt into a network fault. */
  public static NetworkPathFault connectFault(IOException e) {
    if (e instanceof UnknownHostException) {
      return new NetworkPathFault(Cause.UNKNOWN_NAME, "the name is unknown here");
    }
    // Check the message too, because Java also throws ConnectException for a missing route.
    return e instanceof ConnectException && String.valueOf(e.getMessage()).contains("refused")
        ? new NetworkPathFault(Cause.REFUSED, "connection refused")
        : new NetworkPathFault(
            Cause.NO_ANSWER, e instanceof SocketTimeoutException ? "no answer" : "no route");
  }

  private NetworkPathFault exchangeFault(InetAddress address, IOException e) {
    if (Causes.hasAny(e, SocketTimeoutException.class)) {
      return STALLED;
    } else if (Causes.hasAny(e, CertificateExpiredException.class)) {
      return new NetworkPathFault(Cause.CERTIFICATE_DATES, "its certificate has expired");
    } else if (Causes.hasAny(e, CertificateNotYetValidException.class)) {
      return new NetworkPathFault(Cause.CERTIFICATE_DATES, "its certificate is not valid yet");
    } else if (Causes.hasAny(e, CertificateException.class)) {
      return NetworkPathFault.otherMachine(
          "its certificate is from " + new IssuerRecorder().readIssuer(this, address));
    } else if (e instanceof SSLException
        && String.valueOf(e.getMessage()).matches("(?i).*unrecognized (SSL|record).*")) {
      return NetworkPathFault.otherMachine("it has no TLS");
    }
    return new NetworkPathFault(Cause.SILENT, "it accepts the connection, and closes it");
  }

  private boolean acceptsEveryPort(InetAddress address) {
    try (Socket socket = connect(address, UNUSED_PORT, true)) {
      return socket.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private Socket connect(InetAddress address, int port, boolean isLarge) throws IOException {
    int timeoutMillis = Math.toIntExact(timeout.toMillis());
    Socket socket = new Socket();
    CompletableFuture.delayedExecutor(
            DEADLINE_MULTIPLIER * timeout.toMillis(), TimeUnit.MILLISECONDS, Runnable::run)
        .execute(() -> close(socket));
    if (!isLarge) {
      // Force the server to send small packets. Linux rounds this up to a receive window of about 1
      // KB, and each packet fills at most half of that window.
      socket.setReceiveBufferSize(1);
    }
    socket.setTcpNoDelay(true);
    socket.setSoTimeout(timeoutMillis);
    socket.connect(new InetSocketAddress(address, port), timeoutMillis);
    return socket;
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException ignored) {
      // A failed close does not change the result of the check.
    }
  }

  private Socket startTls(Socket socket, SSLSocketFactory socketFactory) throws IOException {
    // A unique peer name prevents TLS session resumption, which would begin with a large packet.
    SSLSocket tlsSocket =
        (SSLSocket)
            socketFactory.createSocket(socket, "check" + System.nanoTime(), server.port(), true);
    if (HOST_NAME.matcher(server.host()).matches()) {
      SSLParameters parameters = tlsSocket.getSSLParameters();
      parameters.setServerNames(List.of(new SNIHostName(server.host().replaceFirst("\\.$", ""))));
      tlsSocket.setSSLParameters(parameters);
    }
    tlsSocket.startHandshake();
    return tlsSocket;
  }

  /**
   * A trust manager that records the issuer of the server's certificate, and then rejects the
   * certificate.
   */
  private static final class IssuerRecorder implements X509TrustManager {
    private String issuerName = "an unknown authority";

    String readIssuer(NetworkPathProbe probe, InetAddress address) {
      try (Socket socket = probe.connect(address, probe.server.port(), true)) {
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, new TrustManager[] {this}, null);
        probe.startTls(socket, context.getSocketFactory()).close();
      } catch (IOException | GeneralSecurityException expected) {
        // Expected: this trust manager rejects the certificate after recording its issuer.
      }
      return issuerName;
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      issuerName = PortKind.quote(chain[0].getIssuerX500Principal().getName());
      throw new CertificateException("only read");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
        throws CertificateException {
      throw new CertificateException("not a server");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
      return new X509Certificate[0];
    }
  }
}
