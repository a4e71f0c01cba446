package io.sealift.net.kafka;

import io.sealift.net.dial.NetworkPathFault;
import io.sealift.net.dial.NetworkPathProbe;
import io.sealift.net.dial.PortKind;
import io.sealift.net.tunnel.TunnelTarget;
import io.sealift.protocol.message.Endpoint;
import java.util.Locale;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.AdminClientConfig;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.security.ssl.DefaultSslEngineFactory;

/** Checks the path to Kafka, with the certificates that Kafka's clients use. */
public final class KafkaPathProbe {
  private KafkaPathProbe() {}

  /**
   * Probes the network path to the brokers, and returns its fault; empty if any broker is
   * reachable.
   *
   * @throws KafkaException if the certificates cannot be read
   */
  public static Optional<NetworkPathFault> findFault(KafkaSettings kafka) {
    if (kafka.tunnel().isEmpty()) {
      return directFault(kafka);
    }
    // The local port is closed while the agent is stopped. Only another program there is a fault.
    return kafka
        .tunnel()
        .get()
        .findFault(TunnelTarget.KAFKA)
        .or(() ->
            directFault(kafka)
                .filter(NetworkPathFault::isHidden)
                .map(any ->
                    NetworkPathFault.otherMachine(
                        "it holds %s, which the agent needs".formatted(kafka.bootstrapServers()))));
  }

  private static Optional<NetworkPathFault> directFault(KafkaSettings kafka) {
    Optional<SSLSocketFactory> tls =
        kafka.hasTls() ? Optional.of(socketFactory(kafka)) : Optional.empty();
    Optional<NetworkPathFault> fault = Optional.empty();
    for (String server : kafka.bootstrapServers().split(",", -1)) {
      fault = new NetworkPathProbe(Endpoint.parse(server.strip()), PortKind.KAFKA, tls).findFault();
      if (fault.isEmpty()) {
        break;
      }
    }
    return requiresSasl(kafka) ? fault.filter(directFault -> !directFault.isUnanswered()) : fault;
  }

  /**
   * Whether the brokers require SASL authentication. The path probe does not authenticate, so such
   * brokers never answer it.
   */
  public static boolean requiresSasl(KafkaSettings kafka) {
    return String.valueOf(kafka.admin().get("security.protocol"))
        .toUpperCase(Locale.ROOT)
        .startsWith("SASL");
  }

  /**
   * Probes the network path to Kafka. Returns an error message only for a fault that would
   * otherwise look like a broker outage, such as the loss of large packets.
   */
  public static Optional<String> hiddenFault(KafkaSettings kafka) {
    try {
      return findFault(kafka)
          .filter(NetworkPathFault::isHidden)
          .map(fault -> "cannot reach Kafka at %s: %s".formatted(kafka.address(), fault));
    } catch (KafkaException unreadableCertificate) {
      return Optional.empty();
    }
  }

  private static SSLSocketFactory socketFactory(KafkaSettings kafka) {
    try (DefaultSslEngineFactory engineFactory = new DefaultSslEngineFactory()) {
      engineFactory.configure(AdminClientConfig.configDef().parse(kafka.admin()));
      return engineFactory.sslContext().getSocketFactory();
    }
  }
}
