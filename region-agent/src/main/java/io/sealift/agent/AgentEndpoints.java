package io.sealift.agent;

import io.sealift.agent.server.BlockServer;
import io.sealift.agent.server.BlockingFutures;
import io.sealift.agent.server.ControlServer;
import io.sealift.agent.server.LocalAddressResolver;
import io.sealift.net.dial.AgentDialers;
import io.sealift.net.kafka.KafkaReachability;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.OtherAddresses;
import io.sealift.runtime.config.Loopback;
import io.vertx.core.Future;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses that this agent advertises. Unless the settings name a host, the first one is the
 * local address of the machine's route to Kafka. The machine's other addresses follow. DHCP or a
 * VPN may change them at any time. Thread-safe.
 */
final class AgentEndpoints {
  /** How often {@link #follow} must be called to detect a change of the machine's IP addresses. */
  static final Duration PERIOD = Duration.ofSeconds(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(AgentEndpoints.class);
  private static final Set<String> ALL_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");

  private final Supplier<List<String>> addresses;
  private final RegionAgentSettings settings;
  private volatile String ownHost;
  private volatile List<String> machine;
  private volatile int blockPort;
  private volatile int controlPort;

  AgentEndpoints(Supplier<List<String>> addresses, RegionAgentSettings settings) {
    this.addresses = addresses;
    this.machine = addresses.get();
    this.settings = settings;
    this.ownHost = settings.bindHost();
  }

  /** Makes the block server and the control server listen on their configured ports. */
  void open(BlockServer blocks, ControlServer control) {
    blockPort = open(blocks::listen, settings.ports().block());
    controlPort = open(control::listen, settings.ports().control());
  }

  private int open(BiFunction<String, Integer, Future<Integer>> listen, int port) {
    return BlockingFutures.await(listen.apply(settings.bindHost(), port), "open port " + port);
  }

  /** Refreshes this machine's network addresses, and returns whether any has changed. */
  boolean follow() {
    List<String> before = machine;
    machine = addresses.get();
    return followFirst() || !before.equals(machine);
  }

  /**
   * Refreshes the machine's primary address, and returns whether it has changed. To save traffic,
   * the network lookup runs only if the machine no longer has the previous address.
   */
  private boolean followFirst() {
    if (!ALL_ADDRESSES.contains(settings.bindHost()) || hasAddress()) {
      return false;
    }
    try {
      ownHost = KafkaReachability.ownAddress(settings.kafka());
      if (settings.kafka().tunnel().isPresent() && Loopback.isLoopback(ownHost)) {
        // The proxy runs on this machine. Its address would hide the agent from the site's hosts.
        ownHost = machine.stream().findFirst().orElse(ownHost);
      }
    } catch (IOException | IllegalArgumentException e) {
      // Log only at debug level, because the agent's status already shows that Kafka is
      // unreachable.
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("own address not found");
      return false;
    }
    LOGGER.atInfo().addKeyValue("address", ownHost).log("own address found");
    return true;
  }

  private boolean hasAddress() {
    try {
      return !LocalAddressResolver.of(ownHost).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  String host() {
    return ALL_ADDRESSES.contains(settings.advertisedHost()) ? ownHost : settings.advertisedHost();
  }

  Endpoint block() {
    return Endpoint.of(host(), settings.ports().advertisedBlock().orElse(blockPort));
  }

  Endpoint control() {
    return Endpoint.of(host(), settings.ports().advertisedControl().orElse(controlPort));
  }

  /**
   * Returns the addresses to advertise. If the first one is a loopback address, the agent serves
   * only this machine, so the others are omitted.
   */
  AgentDialers ports() {
    Endpoint first = control();
    String bound = Endpoint.inUrl(settings.bindHost());
    List<String> hosts =
        machine.stream()
            .filter(host -> ALL_ADDRESSES.contains(bound) || host.equals(bound))
            .filter(host -> !new Endpoint(host, controlPort).equals(first))
            .limit(OtherAddresses.MAX_HOSTS)
            .toList();
    if (hosts.isEmpty() || Loopback.isLoopback(first.host())) {
      return new AgentDialers(first, Optional.empty());
    }
    return new AgentDialers(
        first,
        Optional.of(
            new OtherAddresses(
                hosts,
                Optional.of(controlPort).filter(port -> port != first.port()),
                Optional.of(blockPort).filter(port -> port != block().port()))));
  }

  /**
   * Returns the control port's endpoint at the machine's local address, ignoring the advertised
   * host and port in the settings.
   */
  Endpoint own() {
    return Endpoint.of(ownHost, controlPort);
  }

  /** Returns the address at which the block port or the control port is bound. */
  Endpoint listener(boolean isBlockPort) {
    return Endpoint.of(settings.bindHost(), isBlockPort ? blockPort : controlPort);
  }
}
