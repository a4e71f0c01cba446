package io.sealift.net.server;

import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the TCP sockets of this process for bad routers. Kafka's clients, Java's HTTP client and
 * the SDK for S3 hide their sockets, and Java has no option for the packet size. So this class
 * finds the sockets by their file descriptors. Without Linux, it does nothing. Thread-safe.
 */
public final class OwnSockets {
  /** The time between two calls of {@link #keepAlive}. */
  static final Duration PERIOD = Duration.ofSeconds(10);

  /** Some routers forget a connection after 30 seconds. Each one costs 11 MB a month. */
  private static final int IDLE_SECONDS = 25;

  /** For packets of 1,280 bytes, which pass every usual tunnel. It adds 0.7 % of headers. */
  private static final int SEGMENT_BYTES = 1_240;

  // Linux: <asm-generic/socket.h>, <netinet/in.h> and <linux/tcp.h>.
  private static final int SOL_SOCKET = 1;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_MAXSEG = 2;
  private static final int TCP_KEEPIDLE = 4;
  private static final int TCP_KEEPINTVL = 5;
  private static final int TCP_KEEPCNT = 6;
  private static final int SO_ACCEPTCONN = 30;
  private static final int SO_PROTOCOL = 38;

  /** A lost probe is repeated before the router forgets. */
  private static final int REPEAT_SECONDS = 2;

  /** Four minutes, so that the timeouts of each protocol still decide when a connection is dead. */
  private static final int REPEATS = 120;

  private static final Logger LOGGER = LoggerFactory.getLogger(OwnSockets.class);
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private OwnSockets() {}

  /** Must not close the socket. It may have been closed meanwhile, and its number used again. */
  @FunctionalInterface
  private interface Change {
    void of(Socket socket) throws IOException;
  }

  /** Lets each connection to another machine send a tiny packet while it is idle. */
  static void keepAlive() {
    change(
        socket -> {
          if (socket.getIntOpt(IPPROTO_TCP, TCP_KEEPIDLE) != IDLE_SECONDS
              && isOutside(socket.remoteAddress())) {
            socket.setIntOpt(IPPROTO_TCP, TCP_KEEPIDLE, IDLE_SECONDS);
            socket.setIntOpt(IPPROTO_TCP, TCP_KEEPINTVL, REPEAT_SECONDS);
            socket.setIntOpt(IPPROTO_TCP, TCP_KEEPCNT, REPEATS);
          }
          // A library may turn it off while it prepares a new connection.
          if (!socket.isKeepAlive() && isOutside(socket.remoteAddress())) {
            socket.setKeepAlive(true);
          }
        });
  }

  /**
   * Makes both sides of each new connection to this port send small packets. A path that cannot
   * carry large ones should say so by ICMP, but many firewalls drop that message.
   *
   * @return the port
   */
  public static int limitPackets(int port) {
    change(
        socket -> {
          InetSocketAddress own = socket.localAddress();
          if (isOutside(own)
              && own.getPort() == port
              && socket.getIntOpt(SOL_SOCKET, SO_ACCEPTCONN) != 0) {
            socket.setIntOpt(IPPROTO_TCP, TCP_MAXSEG, SEGMENT_BYTES);
          }
        });
    return port;
  }

  private static boolean isOutside(@Nullable InetSocketAddress address) {
    return address != null && !address.getAddress().isLoopbackAddress();
  }

  private static void change(Change change) {
    if (!Epoll.isAvailable()) {
      return;
    }
    for (String number : Objects.requireNonNullElse(DESCRIPTORS.toFile().list(), new String[0])) {
      try {
        if (Files.readSymbolicLink(DESCRIPTORS.resolve(number)).toString().startsWith("socket:")) {
          Socket socket = new Socket(Integer.parseInt(number));
          if (socket.getIntOpt(SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP) {
            change.of(socket);
          }
        }
      } catch (IOException | ChannelException e) {
        LOGGER.atTrace().setCause(e).log("a socket was closed meanwhile");
      }
    }
  }

  /** Loads the library that the other methods would load at their first call. */
  public static void loadNativeCode() {
    boolean unused = Epoll.isAvailable();
  }
}
