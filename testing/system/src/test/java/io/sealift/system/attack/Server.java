package io.sealift.system.attack;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.sealift.client.ClientSettings;
import io.sealift.security.tls.LeafCertificateChecker;
import io.sealift.security.tls.TrustedAuthorities;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import javax.net.SocketFactory;
import javax.net.ssl.SSLContext;
import org.awaitility.Awaitility;

/** A server that gets each byte of a request as an attacker writes it. */
record Server(URI address, SocketFactory sockets) {
  private static final int TIMEOUT_MILLIS = 20_000;

  /** The API of a coordinator. */
  static Server of(ClientSettings settings) throws IOException, NoSuchAlgorithmException {
    URI address = settings.endpoint();
    if (!"https".equals(address.getScheme())) {
      return new Server(address, SocketFactory.getDefault());
    }
    SSLContext tls =
        settings.authorities().isPresent()
            ? TrustedAuthorities.context(settings.authorities().get())
            : SSLContext.getDefault();
    return new Server(address, tls.getSocketFactory());
  }

  /** The control port of an agent. */
  static Server pinned(String endpoint, String sha256) {
    return new Server(
        URI.create("https://" + endpoint),
        LeafCertificateChecker.pinned(sha256).getSocketFactory());
  }

  Socket connect() throws IOException {
    int standard = "https".equals(address.getScheme()) ? 443 : 80;
    int port = address.getPort() < 0 ? standard : address.getPort();
    Socket socket = sockets.createSocket(address.getHost(), port);
    socket.setSoTimeout(TIMEOUT_MILLIS);
    return socket;
  }

  /** Sends a request and reads until the server closes the connection or is silent for so long. */
  Answer send(String request, int silenceMillis) throws IOException {
    try (Socket socket = connect()) {
      socket.setSoTimeout(silenceMillis);
      try {
        socket.getOutputStream().write(request.getBytes(ISO_8859_1));
      } catch (SocketException e) {
        // A server may answer and close before it has read a bad request.
      }
      return new Answer(readAll(socket.getInputStream()));
    }
  }

  Answer send(String request) throws IOException {
    return send(request, TIMEOUT_MILLIS);
  }

  /**
   * While a burst of connections arrives, the server refuses further ones from the same address.
   * This waits for less time than it takes to cut the burst's connections for their silence.
   */
  void awaitPlace() {
    Awaitility.await()
        .atMost(Duration.ofSeconds(9))
        .ignoreExceptions()
        .until(() -> send("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n").status() != 0);
  }

  private static String readAll(InputStream input) throws IOException {
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    byte[] buffer = new byte[1 << 16];
    try {
      for (int n = input.read(buffer); n >= 0; n = input.read(buffer)) {
        read.write(buffer, 0, n);
      }
    } catch (SocketTimeoutException | SocketException e) {
      // What arrived before counts.
    }
    return read.toString(ISO_8859_1);
  }
}
