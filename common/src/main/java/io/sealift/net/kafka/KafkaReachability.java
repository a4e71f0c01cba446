package io.sealift.net.kafka;

import io.sealift.net.dial.DialedConnection;
import io.sealift.net.dial.Dialer;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.Endpoint;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** Tests the connection from this machine to Kafka. Thread-safe. */
public final class KafkaReachability {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Set<String> SERVERS_WITH_DEAD_ADDRESS = ConcurrentHashMap.newKeySet();

  private KafkaReachability() {}

  /** Returns this machine's address on its way to Kafka, which may lead through a tunnel. */
  public static String localAddress(KafkaSettings kafka) throws IOException {
    return kafka.tunnel().isPresent()
        ? kafka.tunnel().get().check(TunnelTarget.KAFKA).localAddress()
        : localAddress(kafka.bootstrapServers());
  }

  /**
   * Returns this machine's address on a connection to the first broker that accepts one.
   *
   * @param servers {@code host:port}, separated by commas
   * @throws IllegalArgumentException if one of them has another form
   * @throws IOException if none accepts a connection
   */
  public static String localAddress(String servers) throws IOException {
    List<Endpoint> brokers =
        Stream.of(servers.split(",", -1)).map(String::strip).map(Endpoint::parse).toList();
    try (DialedConnection connection = Dialer.of(brokers).open(TIMEOUT)) {
      if (!connection
          .socket()
          .getInetAddress()
          .equals(InetAddress.getByName(connection.route().endpoint().host()))) {
        SERVERS_WITH_DEAD_ADDRESS.add(servers);
      }
      return connection.socket().getLocalAddress().getHostAddress();
    } catch (IOException e) {
      String reason =
          e instanceof UnknownHostException
              ? "the name is unknown here; add it to DNS or /etc/hosts"
              : "%s; start it, or open its port for this machine".formatted(e.getMessage());
      throw new IOException("cannot reach Kafka at %s: %s".formatted(servers, reason), e);
    }
  }

  /**
   * Whether an earlier connection to these bootstrap servers found that the first IP address of a
   * broker's host name is unreachable, while another one works. Sends nothing.
   */
  static boolean hasDeadAddress(String servers) {
    return SERVERS_WITH_DEAD_ADDRESS.contains(servers);
  }
}
