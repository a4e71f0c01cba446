package io.sealift.kafka;

import io.sealift.protocol.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.stream.Stream;

/** Tests the connection from this machine to Kafka. Thread-safe. */
public final class KafkaRoute {
  private static final int TIMEOUT_MILLIS = 10_000;

  private KafkaRoute() {}

  /**
   * Returns this machine's address on a connection to the first broker that accepts one.
   *
   * @param servers {@code host:port}, separated by commas
   * @throws IllegalArgumentException if one of them has another form
   * @throws IOException if none accepts a connection
   */
  public static String ownAddress(String servers) throws IOException {
    String reason = "";
    for (Endpoint server :
        Stream.of(servers.split(",", -1)).map(String::strip).map(Endpoint::parse).toList()) {
      try {
        return connect(server);
      } catch (UnknownHostException e) {
        reason = "the name is unknown here; add it to DNS or /etc/hosts";
      } catch (IOException e) {
        reason = "%s; start it, or open its port for this machine".formatted(e.getMessage());
      }
    }
    throw new IOException("cannot reach Kafka at %s: %s".formatted(servers, reason));
  }

  private static String connect(Endpoint server) throws IOException {
    IOException failure = new UnknownHostException(server.host());
    for (InetAddress address : InetAddress.getAllByName(server.host())) {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, server.port()), TIMEOUT_MILLIS);
        return socket.getLocalAddress().getHostAddress();
      } catch (IOException e) {
        failure = e;
      }
    }
    throw failure;
  }
}
