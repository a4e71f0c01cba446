package io.sealift.app.broker;

import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.file.ClasspathResources;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/** The settings of the embedded broker. It is a single node, both broker and controller. */
final class KafkaServerProperties {
  static final String CONTROLLER_LISTENER = "CONTROLLER";
  static final int NODE_ID = 1;
  static final String LOOPBACK = "127.0.0.1";

  private KafkaServerProperties() {}

  /**
   * Returns the settings of {@code broker.properties}, and those that depend on this start.
   *
   * @param host the name for clients. If it is not {@link #LOOPBACK}, the broker listens on all
   *     addresses of the machine. The controller never does, because only this process uses it.
   * @param bindHost the broker's only address, whatever its name
   */
  static Map<String, String> of(
      Path logDirectory, String host, Optional<String> bindHost, int brokerPort, int controllerPort)
      throws IOException {
    String address = bindHost.orElse(host.equals(LOOPBACK) ? LOOPBACK : "0.0.0.0");
    Properties defaults = new Properties();
    defaults.load(
        new StringReader(
            ClasspathResources.text(KafkaServerProperties.class, "broker.properties")));
    Map<String, String> settings = new LinkedHashMap<>();
    defaults.forEach((name, value) -> settings.put(name.toString(), value.toString()));
    settings.put("node.id", Integer.toString(NODE_ID));
    settings.put("log.dirs", logDirectory.toString());
    settings.put(
        "listeners",
        "PLAINTEXT://%s:%d,%s://%s:%d"
            .formatted(
                Endpoint.toUrlHost(address),
                brokerPort,
                CONTROLLER_LISTENER,
                LOOPBACK,
                controllerPort));
    settings.put("advertised.listeners", "PLAINTEXT://" + Endpoint.of(host, brokerPort));
    settings.put(
        "controller.quorum.voters", "%d@%s:%d".formatted(NODE_ID, LOOPBACK, controllerPort));
    return settings;
  }

  /**
   * Adds a loopback listener, so that this machine's own Kafka traffic does not pass the router.
   * With only the public listener, local clients and the broker itself would connect to its
   * advertised public address.
   */
  static void addLocalListener(Map<String, String> settings, int port) {
    settings.merge("listeners", ",LOCAL://" + LOOPBACK + ":" + port, String::concat);
    settings.merge("advertised.listeners", ",LOCAL://localhost:" + port, String::concat);
    settings.merge("listener.security.protocol.map", ",LOCAL:SSL", String::concat);
    settings.put("inter.broker.listener.name", "LOCAL");
  }
}
