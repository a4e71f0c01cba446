package io.sealift.system.simulation.site;

import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.kms.ExternalMasterKey;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.dial.ProxySettings;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.tunnel.TunnelClient;
import io.sealift.net.tunnel.TunnelCredentials;
import io.sealift.runtime.config.ConfigException;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.ManualRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.system.simulation.network.SimulatedDisk;
import io.sealift.system.simulation.network.SimulatedNetwork;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** A region with its store, its key ring and its real agents. A verb applies to all its agents. */
public final class SimulatedSite {
  /** Makes an agent register its tunnel. It is never dialed, because the network is simulated. */
  private static final TunnelClient TUNNEL =
      TunnelClient.of(
          URI.create("https://office"), List.of(), ProxySettings.NONE, TunnelCredentials.NONE);

  private final Simulation simulation;
  private final MemoryBroker broker;
  private final SimulatedNetwork network;
  private final RegionId region;
  private final SimulatedMachine machine;
  private final Path directory;
  private final SimulatedDisk disk;
  private final SimulatedDisk keyDisk;
  private MemoryShareGroup tasks;
  private final MemoryVault vault = new MemoryVault();
  private final Map<String, String> config = new TreeMap<>();
  private final List<SimulatedAgent> agents = new ArrayList<>();
  private int installations;

  /** Creates a site with one agent, which does not run yet. */
  public SimulatedSite(
      Simulation simulation,
      MemoryBroker broker,
      SimulatedNetwork network,
      RegionId region,
      SimulatedMachine machine,
      Path directory) {
    this.simulation = simulation;
    this.broker = broker;
    this.network = network;
    this.region = region;
    this.machine = machine;
    this.directory = directory;
    this.disk = new SimulatedDisk(simulation);
    this.keyDisk = new SimulatedDisk(simulation);
    this.tasks = new MemoryShareGroup(simulation, broker, region);
    set("agent.region", region.value());
    set("kafka.bootstrap-servers", "127.0.0.1:9092");
    set("agent.store-directory", storeDirectory().toString());
    set("agent.key-ring-directory", keyDirectory().toString());
    set("agent.slots", "2"); // The default depends on the processors.
    set("agent.control-port", "7401");
    set("agent.block-port", "7402");
    wipe();
  }

  public RegionId region() {
    return region;
  }

  /** Returns the machine of the first agent. */
  public SimulatedMachine machine() {
    return machine;
  }

  public Path directory() {
    return directory;
  }

  public Path storeDirectory() {
    return directory.resolve("store");
  }

  public Path keyDirectory() {
    return directory.resolve("keys");
  }

  /** Returns the disk of the store. */
  public SimulatedDisk disk() {
    return disk;
  }

  /** Returns the disk of the key ring, which also holds the backups of the head office. */
  public SimulatedDisk keyDisk() {
    return keyDisk;
  }

  public List<SimulatedAgent> agents() {
    return List.copyOf(agents);
  }

  /** Adds a stopped agent on a separate machine. It shares the store and the key ring. */
  public SimulatedAgent addAgent() {
    return install(new SimulatedMachine(region + "-" + (installations + 1)));
  }

  /**
   * Copies the site's files to another machine, so two agents use the same id. The caller must kill
   * it.
   */
  public SimulatedSite cloneTo(SimulatedMachine other) throws IOException {
    var clone =
        new SimulatedSite(
            simulation, broker, network, region, other, directory.resolveSibling(other.name()));
    clone.tasks = tasks;
    clone.set("agent.id", agents.get(0).id().value());
    Directories.delete(clone.directory);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.toList()) {
        Files.copy(
            file,
            clone.directory.resolve(directory.relativize(file)),
            StandardCopyOption.COPY_ATTRIBUTES);
      }
    }
    return clone;
  }

  private SimulatedAgent install(SimulatedMachine host) {
    installations++;
    var agent =
        new SimulatedAgent(
            simulation, this, host, new AgentId("agent-" + region + "-" + installations));
    agents.add(agent);
    return agent;
  }

  /** Changes a setting, such as {@code agent.slots}, for the next start. */
  public void set(String key, String value) {
    config.put(variable(key), value);
  }

  private static String variable(String key) {
    return "SEALIFT_" + key.toUpperCase(Locale.ROOT).replace('.', '_').replace('-', '_');
  }

  /** Returns the settings of the first agent. */
  public RegionAgentSettings settings() {
    return agents.get(0).settings();
  }

  RegionAgentSettings settingsOf(SimulatedAgent agent) {
    Map<String, String> all = new TreeMap<>(config);
    all.putIfAbsent(variable("agent.id"), agent.id().value());
    all.put(variable("agent.bind-host"), agent.machine().name());
    try {
      return RegionAgentConfig.of(RegionAgentConfig.read(Optional.empty(), all))
          .withHeadOffice(Optional.of(TUNNEL).filter(any -> network.hasTunnel(agent.machine())))
          .withAtHeadOffice(agent.machine().equals(broker.machine()));
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.problems().toString(), e);
    }
  }

  AgentEnvironment environment(SimulatedProcess process, RoleMetricsRegistry metrics) {
    var kafka = new MemoryAgentKafka(broker, process, region, tasks);
    return new AgentEnvironment(
        process,
        new KafkaHealth(metrics.registry(), process),
        broker.clients(process),
        kafka,
        masterKey(),
        kafka,
        network.attach(process),
        SimulatedNetwork.HARDWARE);
  }

  /** Puts the site's keys under a Vault in memory, from the next start on. */
  public void useVault() {
    set("keys.vault.url", "https://vault.example");
    set("keys.vault.key", "transit/" + region);
    set("keys.vault.token.file", directory.resolve("token").toString());
  }

  public boolean hasVault() {
    return config.containsKey(variable("keys.vault.url"));
  }

  private Optional<ExternalMasterKey> masterKey() {
    return hasVault() ? Optional.of(vault) : Optional.empty();
  }

  /** Starts or ends an outage of Vault. A site without Vault does not notice it. */
  public void setKeyServiceDown(boolean isDown) {
    vault.setDown(isDown);
  }

  /** Locates the key ring as a command on the site's machine does. */
  public KeyRingLocator keyRingLocator() {
    return new KeyRingLocator(
        settings().keys(),
        Optional::empty,
        masterKey(),
        new ManualRuntime(simulation::now, simulation::now));
  }

  /**
   * Loses this share of the queue's deliveries and acknowledgements, so tasks come late or twice.
   */
  public void setTaskFaultPercent(double percent) {
    tasks.setLossPercent(percent);
  }

  /** Starts the agents that do not run, and returns at once. */
  public void start() {
    agents.forEach(SimulatedAgent::start);
  }

  /** Stops the agents in an orderly way, and returns when they have ended. */
  public void stop() {
    agents().forEach(SimulatedAgent::stop);
  }

  public void kill() {
    agents.forEach(SimulatedAgent::kill);
  }

  public void pause(boolean isPaused) {
    agents.forEach(agent -> agent.pause(isPaused));
  }

  /** Loses all files and agents. An empty store and one stopped agent with a new id remain. */
  public void wipe() {
    kill();
    agents.clear();
    try {
      Directories.delete(directory);
      Files.createDirectories(storeDirectory());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    var _ = install(machine);
  }

  /** Whether any agent runs. */
  public boolean isRunning() {
    return agents.stream().anyMatch(SimulatedAgent::isRunning);
  }

  /** Whether all agents take tasks. */
  public boolean isReady() {
    return agents.stream().allMatch(SimulatedAgent::isReady);
  }

  /** Returns why an agent has refused to start, or has ended by itself. */
  public Optional<String> failure() {
    return agents.stream().flatMap(agent -> agent.failure().stream()).findFirst();
  }

  @Override
  public String toString() {
    return region.value();
  }
}
