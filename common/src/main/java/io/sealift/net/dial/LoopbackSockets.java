package io.sealift.net.dial;

import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.StandardSocketOptions;
import java.net.UnknownHostException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/** The connections between the end of a tunnel and a port of the same machine. Thread-safe. */
public final class LoopbackSockets {
  /**
   * The size of their socket buffers. The default of several MiB would hide a slow or dead peer.
   */
  public static final int BUFFER_BYTES = 64 << 10;

  private static final int LOOPBACK_NETWORK = 127;
  private static final int RANGE_BITS = 6;

  /**
   * Each kind of caller has its own quarter of 127.0.0.0/8, so that a stranger cannot get a site's
   * address.
   */
  public enum CallerKind {
    SITE(1),
    USER(2),
    STRANGER(3);

    private final int quarter;

    CallerKind(int quarter) {
      this.quarter = quarter;
    }
  }

  private LoopbackSockets() {}

  /**
   * Returns the source address of a caller's connections, which is the same after a restart.
   * Servers limit clients by address, so they can then tell callers apart.
   */
  public static String addressOf(CallerKind kind, String caller) {
    byte[] hash = Hashes.newSha256().digest(caller.getBytes(StandardCharsets.UTF_8));
    // An even last byte is never the broadcast address.
    return "127.%d.%d.%d"
        .formatted((kind.quarter << RANGE_BITS) | (hash[0] & 0x3f), hash[1] & 0xff, hash[2] & 0xfe);
  }

  /** Whether a connection from this address comes out of a tunnel. */
  public static boolean isCallerAddress(InetAddress address) {
    byte[] bytes = address.getAddress();
    return address instanceof Inet4Address
        && bytes[0] == LOOPBACK_NETWORK
        && (bytes[1] & 0xff) >> RANGE_BITS != 0;
  }

  /**
   * Returns the address at which this machine reaches its own listener, which may be bound to all
   * addresses.
   */
  public static InetSocketAddress listenerAddress(Endpoint boundEndpoint)
      throws UnknownHostException {
    InetAddress host = InetAddress.getByName(boundEndpoint.host());
    return host.isAnyLocalAddress()
        ? loopbackAddress(boundEndpoint.port())
        : new InetSocketAddress(host, boundEndpoint.port());
  }

  /**
   * Returns the address to bind before connecting to the listener. Callers share one address if the
   * listener is on another machine, or uses IPv6, which has only one loopback address.
   */
  public static InetSocketAddress sourceFor(InetSocketAddress listener, String callerAddress) {
    return listener.getAddress() instanceof Inet4Address && isLocalAddress(listener.getAddress())
        ? new InetSocketAddress(callerAddress, 0)
        : new InetSocketAddress(0);
  }

  private static boolean isLocalAddress(InetAddress address) {
    try {
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return false;
    }
  }

  /** Returns a port of 127.0.0.1. */
  @SuppressWarnings("AddressSelection") // Only IPv4 has a loopback address for each caller.
  public static InetSocketAddress loopbackAddress(int port) {
    return new InetSocketAddress("127.0.0.1", port);
  }

  /** Connects to a listener of this machine, from a caller's address. */
  public static SocketChannel connect(Endpoint listener, String callerAddress) throws IOException {
    InetSocketAddress target = listenerAddress(listener);
    SocketChannel channel = SocketChannel.open();
    try {
      configure(channel).bind(sourceFor(target, callerAddress)).connect(target);
      return channel;
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  /** Gives the channel small buffers, and makes it send at once. */
  public static SocketChannel configure(SocketChannel channel) throws IOException {
    return channel
        .setOption(StandardSocketOptions.TCP_NODELAY, true)
        .setOption(StandardSocketOptions.SO_SNDBUF, BUFFER_BYTES)
        .setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES);
  }

  /** Connects the channel to a new one, and returns that. Java has no {@code socketpair}. */
  public static SocketChannel connectPair(SocketChannel channel) throws IOException {
    try (ServerSocketChannel listener = ServerSocketChannel.open()) {
      listener.setOption(StandardSocketOptions.SO_RCVBUF, BUFFER_BYTES).bind(loopbackAddress(0));
      configure(channel).connect(listener.getLocalAddress());
      SocketAddress localAddress = channel.getLocalAddress();
      while (true) {
        SocketChannel accepted = listener.accept();
        if (accepted.getRemoteAddress().equals(localAddress)) {
          return configure(accepted);
        }
        accepted.close(); // Another program of this machine was faster.
      }
    }
  }
}
