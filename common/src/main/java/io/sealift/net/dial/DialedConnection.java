package io.sealift.net.dial;

import java.io.IOException;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLSocket;

/**
 * An open connection.
 *
 * @param channel the TCP connection, in blocking mode
 * @param socket for reading and writing; with TLS if that was asked for
 * @param roundTripNanos how long it took to connect, without TLS
 */
public record DialedConnection(
    DialRoute route, SocketChannel channel, Socket socket, long roundTripNanos)
    implements AutoCloseable {
  /** The server's certificate on a connection with TLS. */
  public X509Certificate certificate() throws IOException {
    return (X509Certificate) ((SSLSocket) socket).getSession().getPeerCertificates()[0];
  }

  /**
   * Closes the TCP connection without waiting for the server. This also ends the reads and writes
   * of other threads.
   */
  @Override
  public void close() {
    close(channel);
  }

  static void close(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      // The file descriptor is released even if closing fails.
    }
  }
}
