package io.sealift.system.simulation;

import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.system.simulation.network.SimulatedNetwork;
import io.sealift.system.simulation.office.SimulatedHeadOffice;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * A head office and its sites in one simulation. The roles and their files are real; Kafka and the
 * network are in memory. The first site runs on the head office's machine. The trace has a line for
 * each record.
 */
public final class SimulatedCluster implements AutoCloseable {
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);

  private final Simulation simulation;
  private final MemoryBroker broker;
  private final SimulatedNetwork network;
  private final SimulatedHeadOffice office;
  private final SimulationLog log;
  private final Path directory = createDirectory();
  private final Map<RegionId, SimulatedSite> sites = new LinkedHashMap<>();

  /** Creates a cluster in which nothing runs yet. */
  public SimulatedCluster(long seed, String... regions) {
    this.simulation = new Simulation(seed);
    this.broker = new MemoryBroker(simulation, new SimulatedMachine("office"));

    this.office =
        new SimulatedHeadOffice(
            simulation,
            broker,
            directory.resolve("office"),
            Stream.of(regions).map(RegionId::new).toList());
    this.network = new SimulatedNetwork(simulation, broker.machine(), office::isReady);
    this.log = new SimulationLog(simulation);
    broker.observe(record -> simulation.note(record.topic() + " " + record.key()));
    Stream.of(regions).forEach(this::addSite);
    log.start();
  }

  /** Prefers a file system in memory, because the roles wait for the disk after each write. */
  private static Path createDirectory() {
    Path memory = Path.of("/dev/shm");
    try {
      return Files.isWritable(memory) && memory.toFile().getUsableSpace() > 1L << 30
          ? Files.createTempDirectory(memory, "sealift-simulation")
          : Files.createTempDirectory("sealift-simulation");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts all roles that do not run, and returns when they are ready. */
  public void start() {
    office.start();
    sites().forEach(SimulatedSite::start);
    await(
        "all roles are ready",
        () -> office.isReady() && sites().stream().allMatch(SimulatedSite::isReady),
        START_TIMEOUT);
    run(Duration.ofSeconds(3)); // The first heartbeats reach the head office.
  }

  public Simulation simulation() {
    return simulation;
  }

  public MemoryBroker broker() {
    return broker;
  }

  public SimulatedNetwork network() {
    return network;
  }

  public SimulatedHeadOffice office() {
    return office;
  }

  /** Returns a directory that is deleted with the cluster. */
  public Path directory() {
    return directory;
  }

  public List<SimulatedSite> sites() {
    return List.copyOf(sites.values());
  }

  public SimulatedSite site(String region) {
    return site(new RegionId(region));
  }

  public SimulatedSite site(RegionId region) {
    return Objects.requireNonNull(sites.get(region), region.value());
  }

  /** Adds a stopped site, without adding its region at the head office. */
  public SimulatedSite addSite(String region) {
    var site =
        new SimulatedSite(
            simulation,
            broker,
            network,
            new RegionId(region),
            sites.isEmpty() ? broker.machine() : new SimulatedMachine(region),
            directory.resolve("sites").resolve(region));
    sites.put(site.region(), site);
    return site;
  }

  public void run(Duration time) {
    simulation.run(time);
  }

  /** Runs until the condition holds, and fails if that takes longer than {@code limit}. */
  public void await(String what, BooleanSupplier condition, Duration limit) {
    if (!simulation.runUntil(condition, limit)) {
      throw new AssertionError(
          "not within %s: %s; head office: %s; agents that are not ready: %s"
              .formatted(
                  limit,
                  what,
                  office.isReady() ? office.problems() : office.failure().orElse("not ready"),
                  sites().stream()
                      .flatMap(site -> site.agents().stream())
                      .filter(agent -> !agent.isReady())
                      .toList()));
    }
  }

  /**
   * Lets hours or days pass in which no work runs, and then a good minute in which it does. Each
   * healthy site is heard in that minute, even if it rests, so only the others count as absent.
   * Running tasks experience the time as a stall.
   */
  public void skipIdle(Duration time) {
    office.skipIdle(time);
    run(AgentMessage.RESTING_HEARTBEAT_INTERVAL.plusSeconds(5));
  }

  /** Allows log lines of level ERROR that contain {@code part}. Any other one fails the run. */
  public void expectError(String part) {
    log.expect(part);
  }

  @Override
  public void close() {
    try (simulation) {
      sites().forEach(SimulatedSite::kill);
      office.kill();
    } finally {
      log.stop();
      deleteDirectory();
    }
  }

  private void deleteDirectory() {
    try {
      Directories.delete(directory);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
