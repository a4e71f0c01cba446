package io.sealift.coordinator.tunnel;

import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.Endpoint;
import io.sealift.runtime.config.ConfigKey;
import io.sealift.runtime.config.ConfigType;
import io.sealift.runtime.config.ConfigValues;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The ports of the head office to which the coordinator connects for a tunnel. They come from its
 * settings, and never from a request or a registration.
 *
 * @param brokers the listeners of the brokers. Each advertises its own port on {@code localhost}
 * @param agent the agent on this machine. Any other agent must dial back
 */
public record LocalTargets(List<Endpoint> brokers, Optional<Agent> agent) {
  public static final LocalTargets NONE = new LocalTargets(List.of(), Optional.empty());

  /** Names the brokers if they do not run beside the coordinator. */
  public static final ConfigKey<List<Endpoint>> BROKERS =
      ConfigKey.optional(
          "coordinator.tunnel-brokers",
          ConfigType.listOf(new ConfigType<>("host:port", Endpoint::parse)),
          "A listener of each Kafka broker, which sites then reach through the API's port. Each"
              + " listener needs its own port, and must advertise `localhost` with that port."
              + " Default: the broker of `sealift server init`.");

  public LocalTargets {
    brokers = List.copyOf(brokers);
  }

  /** Returns a problem if two brokers have the same port, because the port names the broker. */
  public static List<String> problems(ConfigValues values) {
    List<Integer> ports = NONE.withBrokersOf(values).brokerPorts();
    return Set.copyOf(ports).size() == ports.size()
        ? List.of()
        : List.of(BROKERS.name() + ": two brokers have the same port; give each its own");
  }

  /** Returns these targets with the brokers of {@link #BROKERS}, if that is set. */
  public LocalTargets withBrokersOf(ConfigValues values) {
    return new LocalTargets(values.find(BROKERS).orElse(brokers), agent);
  }

  /** Returns the ports of {@code localhost} that a site forwards to Kafka. */
  public List<Integer> brokerPorts() {
    return brokers.stream().map(Endpoint::port).toList();
  }

  /** The head office's agent, with the addresses that it binds. */
  public record Agent(QualifiedAgentId id, Endpoint control, Endpoint block) {}
}
