package io.sealift.net.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.socket.nio.NioChannelOption;
import io.netty.channel.unix.Socket;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import jdk.net.ExtendedSocketOptions;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sets TCP keep-alive and the maximum segment size on this process's sockets, for routers that drop
 * idle connections or large packets. Kafka's clients, Java's HTTP client and the SDK for S3 hide
 * their sockets, and Java has no option for the packet size. So this class finds the sockets by
 * their file descriptors. Without Linux, it does nothing. Thread-safe.
 */
public final class TcpSocketTuning {
  /** The interval between calls to {@link #enableKeepAlive}. */
  static final Duration KEEP_ALIVE_SCAN_INTERVAL = Duration.ofSeconds(10);

  /**
   * The idle time before a TCP keep-alive probe, because some routers forget a connection after 30
   * seconds. The probes cost 11 MB a month for each connection.
   */
  private static final int IDLE_SECONDS = 25;

  /**
   * The idle time of a connection whose other end sends the probes. The value is unusual, so that
   * {@link #enableKeepAlive} can tell it from a machine's default.
   */
  private static final int PASSIVE_IDLE_SECONDS = 601;

  /**
   * The TCP maximum segment size (MSS). It keeps packets at 1,280 bytes, small enough for all
   * common tunnels, at the cost of 0.7 % more header overhead.
   */
  private static final int MAX_SEGMENT_BYTES = 1_240;

  // Linux constants from <asm-generic/socket.h>, <netinet/in.h> and <linux/tcp.h>.
  private static final int SOL_SOCKET = 1;
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_MAXSEG = 2;
  private static final int TCP_KEEPIDLE = 4;
  private static final int TCP_KEEPINTVL = 5;
  private static final int TCP_KEEPCNT = 6;
  private static final int SO_ACCEPTCONN = 30;
  private static final int SO_PROTOCOL = 38;

  /**
   * The time between unanswered keep-alive probes. It is short, so that a retry arrives before the
   * router forgets the connection.
   */
  private static final int PROBE_INTERVAL_SECONDS = 2;

  /**
   * The number of unanswered keep-alive probes after which TCP closes the connection. Together they
   * take four minutes, so that the timeouts of Kafka and HTTP clients fire first.
   */
  private static final int PROBE_COUNT = 120;

  private static final Logger LOGGER = LoggerFactory.getLogger(TcpSocketTuning.class);
  private static final Path DESCRIPTORS = Path.of("/proc/self/fd");

  private TcpSocketTuning() {}

  /**
   * Sets options on a socket that other code owns, found by its file descriptor. It must not close
   * the socket: the descriptor may belong to another file by now.
   */
  @FunctionalInterface
  private interface Change {
    void applyTo(Socket socket) throws IOException;
  }

  /** Turns on TCP keep-alive for each connection to another machine. */
  static void enableKeepAlive() {
    forEachTcpSocket(socket -> {
      int idleSeconds = socket.getIntOpt(IPPROTO_TCP, TCP_KEEPIDLE);
      if (idleSeconds != IDLE_SECONDS
          && idleSeconds != PASSIVE_IDLE_SECONDS
          && isNonLoopback(socket.remoteAddress())) {
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPIDLE, IDLE_SECONDS);
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPINTVL, PROBE_INTERVAL_SECONDS);
        socket.setIntOpt(IPPROTO_TCP, TCP_KEEPCNT, PROBE_COUNT);
      }
      // Check keep-alive each time: a library may turn it off while it sets up a connection.
      if (!socket.isKeepAlive() && isNonLoopback(socket.remoteAddress())) {
        socket.setKeepAlive(true);
      }
    });
  }

  /**
   * Leaves the frequent keep-alive probes of an NIO channel to the agent at its other end. A
   * received probe does not restart Linux's own timer, so the site would otherwise pay twice.
   */
  public static void leaveKeepAliveToPeer(Channel channel) {
    try {
      channel
          .config()
          .setOption(NioChannelOption.of(ExtendedSocketOptions.TCP_KEEPIDLE), PASSIVE_IDLE_SECONDS);
    } catch (ChannelException e) {
      LOGGER.atTrace().setCause(e).log("a socket was closed meanwhile");
    }
  }

  /**
   * Clamps the TCP maximum segment size (MSS) of a listening port, so that both sides of each new
   * connection send small packets. Path MTU discovery often fails, because many firewalls drop its
   * ICMP messages.
   *
   * @return the port
   */
  public static int clampSegmentSize(int port) {
    forEachTcpSocket(socket -> {
      InetSocketAddress localAddress = socket.localAddress();
      if (isNonLoopback(localAddress)
          && localAddress.getPort() == port
          && socket.getIntOpt(SOL_SOCKET, SO_ACCEPTCONN) != 0) {
        socket.setIntOpt(IPPROTO_TCP, TCP_MAXSEG, MAX_SEGMENT_BYTES);
      }
    });
    return port;
  }

  private static boolean isNonLoopback(@Nullable InetSocketAddress address) {
    return address != null && !address.getAddress().isLoopbackAddress();
  }

  private static void forEachTcpSocket(Change change) {
    if (!Epoll.isAvailable()) {
      return;
    }
    for (String descriptor :
        Objects.requireNonNullElse(DESCRIPTORS.toFile().list(), new String[0])) {
      try {
        if (Files.readSymbolicLink(DESCRIPTORS.resolve(descriptor))
            .toString()
            .startsWith("socket:")) {
          Socket socket = new Socket(Integer.parseInt(descriptor));
          if (socket.getIntOpt(SOL_SOCKET, SO_PROTOCOL) == IPPROTO_TCP) {
            change.applyTo(socket);
          }
        }
      } catch (IOException | ChannelException e) {
        LOGGER.atTrace().setCause(e).log("a socket was closed meanwhile");
      }
    }
  }

  /**
   * Preloads Netty's native epoll library, which the other methods would load at their first call.
   */
  public static void loadNativeCode() {
    var _ = Epoll.isAvailable();
  }
}
