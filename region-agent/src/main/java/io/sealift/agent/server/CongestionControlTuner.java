package io.sealift.agent.server;

import io.netty.channel.Channel;
import io.netty.channel.ChannelException;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.unix.RawUnixChannelOption;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Turns off BBR congestion control on connections with a short round-trip time, where BBR's pacing
 * timers cost more CPU time than the sending itself. Other connections keep the system's setting.
 * Does nothing without Netty's native transport.
 */
public final class CongestionControlTuner {
  /** The round-trip time in microseconds below which BBR is turned off. */
  private static final long SHORT_RTT_MICROS = 1_000;

  private static final Logger LOGGER = LoggerFactory.getLogger(CongestionControlTuner.class);
  private static final String BBR = "bbr";
  private static final String CUBIC = "cubic";
  // The next three values are from Linux's netinet/in.h, linux/tcp.h and net/tcp.h.
  private static final int IPPROTO_TCP = 6;
  private static final int TCP_CONGESTION = 13;
  private static final int NAME_BYTES = 16;
  private static final RawUnixChannelOption GET_ALGORITHM_OPTION = option(NAME_BYTES);
  private static final RawUnixChannelOption SET_ALGORITHM_OPTION = option(CUBIC.length());

  private CongestionControlTuner() {}

  private static RawUnixChannelOption option(int bytes) {
    return new RawUnixChannelOption("TCP_CONGESTION", IPPROTO_TCP, TCP_CONGESTION, bytes);
  }

  /**
   * Switches a newly accepted connection from BBR to CUBIC if its round trip is short. Must be
   * called on its event loop.
   */
  public static void tune(HttpConnection connection) {
    if (connection instanceof ConnectionBase base) {
      tune(base.channel());
    }
  }

  static void tune(Channel channel) {
    if (!(channel instanceof EpollSocketChannel socket)) {
      return;
    }
    try {
      if (socket.tcpInfo().rtt() < SHORT_RTT_MICROS && algorithm(socket).equals(BBR)) {
        socket
            .config()
            .setOption(
                SET_ALGORITHM_OPTION, ByteBuffer.wrap(CUBIC.getBytes(StandardCharsets.US_ASCII)));
      }
    } catch (ChannelException e) {
      // The connection was closed, or the system does not allow the change. Leave it as it is.
      LOGGER.atDebug().setCause(e).log("congestion control left as it is");
    }
  }

  /** The name of the connection's congestion control algorithm. */
  static String algorithm(EpollSocketChannel socket) {
    return Optional.ofNullable(socket.config().getOption(GET_ALGORITHM_OPTION))
        .map(name -> StandardCharsets.US_ASCII.decode(name).toString().replace("\0", ""))
        .orElse("");
  }
}
