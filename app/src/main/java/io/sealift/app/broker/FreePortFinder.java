package io.sealift.app.broker;

import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.file.AtomicFile;
import java.io.IOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;

/** Finds free TCP ports on the loopback address, and can remember a port across restarts. */
public final class FreePortFinder {
  // Stay below the ephemeral port ranges of Linux, macOS and Windows. Otherwise an outgoing
  // connection could take the chosen port before the server binds it.
  private static final int MIN_PORT = 20_000;
  private static final int MAX_PORT = 32_000;
  private static final int MAX_ATTEMPTS = 100;

  private FreePortFinder() {}

  /**
   * Returns a free port below the ephemeral port range, and reserves it for a minute, even against
   * other processes that call this method. The server must bind with {@code SO_REUSEADDR}, as Java
   * does.
   */
  public static int any() throws IOException {
    for (int attempt = 1; ; attempt++) {
      int port = ThreadLocalRandom.current().nextInt(MIN_PORT, MAX_PORT);
      try {
        reserve(port);
        return port;
      } catch (BindException e) {
        if (attempt == MAX_ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /**
   * Reserves the port by leaving a connection in TIME_WAIT on it. Linux then refuses binds without
   * {@code SO_REUSEADDR}.
   */
  @SuppressWarnings("try") // The client only has to be open.
  static void reserve(int port) throws IOException {
    try (ServerSocket server = bind(port, false)) {
      server.setReuseAddress(true);
      try (Socket client = new Socket(server.getInetAddress(), port)) {
        // Close the server's end first, so that TIME_WAIT blocks its port and not the client's.
        server.accept().close();
      }
    }
  }

  /**
   * Returns a free port other than {@code excludedPort}. That port is one that the caller has
   * picked but not bound yet, so it still looks free.
   */
  public static int anyBut(int excludedPort) throws IOException {
    int port = any();
    while (port == excludedPort) {
      port = any();
    }
    return port;
  }

  /** Returns the port if it is free, otherwise any free port. 0 means any port. */
  public static int preferredOrAny(int port) throws IOException {
    try (ServerSocket socket = bind(port, true)) {
      return port == 0 ? any() : socket.getLocalPort();
    } catch (BindException e) {
      return any();
    }
  }

  /**
   * Returns the port saved in the file if it is free. Otherwise saves and returns another free
   * port.
   */
  static int savedOrAny(Path file) throws IOException {
    String savedPort =
        Files.exists(file) ? Files.readString(file, StandardCharsets.ISO_8859_1) : "";
    int port = preferredOrAny(parse(savedPort));
    if (port != parse(savedPort)) {
      AtomicFile.writePrivate(file, Integer.toString(port));
    }
    return port;
  }

  /** Parses a port number, or returns 0 if the text is not a valid port. */
  public static int parse(String text) {
    return text.matches("[0-9]{1,5}") && Integer.parseInt(text) < (1 << 16)
        ? Integer.parseInt(text)
        : 0;
  }

  /**
   * Checks a port that the user chose.
   *
   * @throws IOException if the port cannot be bound
   */
  public static void requireFree(int port) throws IOException {
    try {
      bind(port, true).close();
    } catch (BindException e) {
      throw new IOException(
          "cannot listen on port %d: %s; choose another with --port"
              .formatted(port, e.getMessage()),
          e);
    }
  }

  private static ServerSocket bind(int port, boolean reuse) throws IOException {
    ServerSocket socket = new ServerSocket();
    try {
      socket.setReuseAddress(reuse);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Whether a server could listen on this port now. */
  public static boolean isFree(int port) throws IOException {
    try (ServerSocket socket = new ServerSocket(port)) {
      return socket.isBound();
    } catch (BindException e) {
      return false;
    }
  }

  /** Whether a server accepts connections on this port of the loopback address. */
  public static boolean hasListener(int port) {
    try (DialedConnection server =
        Dialer.of(new Endpoint("127.0.0.1", port)).open(Duration.ofSeconds(2))) {
      return server.socket().isConnected();
    } catch (IOException e) {
      return false;
    }
  }
}
