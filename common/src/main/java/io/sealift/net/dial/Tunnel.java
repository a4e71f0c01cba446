package io.sealift.net.dial;

import java.io.IOException;
import java.nio.channels.SocketChannel;

/**
 * A route to one port that leads through another server. Dialers are compared by their routes, so
 * implement it as a record. Thread-safe.
 */
public interface Tunnel {
  /**
   * Connects a new, blocking channel to the port at the tunnel's end. Closing the channel closes
   * the tunnel.
   *
   * @return the round-trip time of the whole path, in nanoseconds
   * @throws IOException if the tunnel does not open in time
   */
  long connect(SocketChannel channel) throws IOException;
}
