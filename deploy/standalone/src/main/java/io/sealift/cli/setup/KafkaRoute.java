package io.sealift.cli.setup;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;

/** Tests the way from this machine to Kafka. */
final class KafkaRoute {
  private static final int PATIENCE_MILLIS = 10_000;

  private KafkaRoute() {}

  /**
   * Returns this machine's address on a connection to the first broker that accepts one.
   *
   * @param servers {@code host:port}, separated by commas
   * @throws IOException if none does
   */
  static String ownAddress(String servers) throws IOException {
    String reason = "";
    for (String server : servers.split(",", -1)) {
      int colon = server.lastIndexOf(':');
      try (Socket socket = new Socket()) {
        socket.connect(
            new InetSocketAddress(
                server.substring(0, colon).strip(),
                Integer.parseInt(server.substring(colon + 1).strip())),
            PATIENCE_MILLIS);
        return socket.getLocalAddress().getHostAddress();
      } catch (UnknownHostException e) {
        reason = "the name is unknown here; add it to DNS or /etc/hosts";
      } catch (IOException e) {
        reason = "%s; open this port for this machine".formatted(e.getMessage());
      }
    }
    throw new IOException("cannot reach Kafka at %s: %s".formatted(servers, reason));
  }
}
