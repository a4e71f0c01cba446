package io.sealift.agent.membership;

import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.server.BlockingFutures;
import io.sealift.agent.server.LocalAddressResolver;
import io.sealift.agent.server.block.BlockServer;
import io.sealift.agent.server.control.ControlServer;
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
public final class AgentEndpoints {
  /** How often {@link #refresh} must be called to detect a change of the machine's IP addresses. */
  public static final Duration REFRESH_INTERVAL = Duration.ofSeconds(5);

  private static final Logger LOGGER = LoggerFactory.getLogger(AgentEndpoints.class);
  private static final Set<String> WILDCARD_ADDRESSES = Set.of("0.0.0.0", "::", "[::]");

  private final Supplier<List<String>> addressSupplier;
  private final RegionAgentSettings settings;
  private volatile String primaryAddress;
  private volatile List<String> machineAddresses;
  private volatile int blockPort;
  private volatile int controlPort;

  public AgentEndpoints(Supplier<List<String>> addressSupplier, RegionAgentSettings settings) {
    this.addressSupplier = addressSupplier;
    this.machineAddresses = addressSupplier.get();
    this.settings = settings;
    this.primaryAddress = settings.bindHost();
  }

  /** Makes the block server and the control server listen on their configured ports. */
  public void open(BlockServer blocks, ControlServer control) {
    blockPort = open(blocks::listen, settings.ports().block());
    controlPort = open(control::listen, settings.ports().control());
  }

  private int open(BiFunction<String, Integer, Future<Integer>> listen, int port) {
    return BlockingFutures.await(listen.apply(settings.bindHost(), port), "open port " + port);
  }

  /** Refreshes this machine's network addresses, and returns whether any has changed. */
  public boolean refresh() {
    List<String> before = machineAddresses;
    machineAddresses = addressSupplier.get();
    return refreshPrimaryAddress() || !before.equals(machineAddresses);
  }

  /**
   * Refreshes the machine's primary address, and returns whether it has changed. To save traffic,
   * the network lookup runs only if the machine no longer has the previous address.
   */
  private boolean refreshPrimaryAddress() {
    if (!WILDCARD_ADDRESSES.contains(settings.bindHost()) || hasAddress()) {
      return false;
    }
    try {
      primaryAddress = KafkaReachability.localAddress(settings.kafka());
      if (settings.kafka().tunnel().isPresent() && Loopback.isLoopback(primaryAddress)) {
        // The proxy runs on this machine. Its address would hide the agent from the site's hosts.
        primaryAddress = machineAddresses.stream().findFirst().orElse(primaryAddress);
      }
    } catch (IOException | IllegalArgumentException e) {
      // Log only at debug level, because the agent's status already shows that Kafka is
      // unreachable.
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("own address not found");
      return false;
    }
    LOGGER.atInfo().addKeyValue("address", primaryAddress).log("own address found");
    return true;
  }

  private boolean hasAddress() {
    try {
      return !LocalAddressResolver.resolve(primaryAddress).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }

  public String host() {
    return WILDCARD_ADDRESSES.contains(settings.advertisedHost())
        ? primaryAddress
        : settings.advertisedHost();
  }

  public Endpoint block() {
    return Endpoint.of(host(), settings.ports().advertisedBlock().orElse(blockPort));
  }

  public Endpoint control() {
    return Endpoint.of(host(), settings.ports().advertisedControl().orElse(controlPort));
  }

  /**
   * Returns the addresses to advertise. If the first one is a loopback address, the agent serves
   * only this machine, so the others are omitted.
   */
  public AgentDialers dialers() {
    Endpoint primary = control();
    String bindHost = Endpoint.toUrlHost(settings.bindHost());
    List<String> hosts =
        machineAddresses.stream()
            .filter(host -> WILDCARD_ADDRESSES.contains(bindHost) || host.equals(bindHost))
            .filter(host -> !new Endpoint(host, controlPort).equals(primary))
            .limit(OtherAddresses.MAX_HOSTS)
            .toList();
    if (hosts.isEmpty() || Loopback.isLoopback(primary.host())) {
      return new AgentDialers(primary, Optional.empty());
    }
    return new AgentDialers(
        primary,
        Optional.of(
            new OtherAddresses(
                hosts,
                Optional.of(controlPort).filter(port -> port != primary.port()),
                Optional.of(blockPort).filter(port -> port != block().port()))));
  }

  /**
   * Returns the control port's endpoint at the machine's local address, ignoring the advertised
   * host and port in the settings.
   */
  public Endpoint localControl() {
    return Endpoint.of(primaryAddress, controlPort);
  }

  /** Returns the address at which the block port or the control port is bound. */
  public Endpoint listener(boolean isBlockPort) {
    return Endpoint.of(settings.bindHost(), isBlockPort ? blockPort : controlPort);
  }
}
