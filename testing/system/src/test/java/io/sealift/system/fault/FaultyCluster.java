package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.runtime.file.Directories;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.harness.ProcessCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.process.SavedBackup;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A cluster of real processes on a small disk, and all that a fault may touch. A process that ends
 * is started again, as a service manager does it. Safe for use by many threads.
 */
final class FaultyCluster implements AutoCloseable {
  static final List<String> REGIONS = List.of("a", "b");

  private static final Duration START = Duration.ofMinutes(3);
  private static final String ADVICE = "start the agent again";

  private final ProcessCluster cluster;
  private final List<Role> roles = new ArrayList<>();
  private final Optional<RegionServers> servers;
  private final SmallDisk disk;
  private final Path directory;
  private final Path outputs;
  private final RunLog log;
  private final WallClocks clocks;
  private final Clients clients = new Clients();
  private final KnownImages images = new KnownImages();
  private final AtomicInteger restores = new AtomicInteger();
  private final Map<Role, String> lastWords = new HashMap<>();
  private final Set<Role> held = new HashSet<>();
  private final Thread end = new Thread(this::end, "end of the cluster");
  private volatile String recoveryKey = "";
  private boolean powered = true;
  private volatile Map<String, String> clientEnvironment = Map.of();

  FaultyCluster(Path work, FaultPlan plan, RunLog log, Optional<RegionServers> servers)
      throws IOException, InterruptedException {
    this.servers = servers;
    this.log = log;
    disk = new SmallDisk(work);
    directory = disk.root().resolve("cluster");
    outputs = Files.createDirectories(work.resolve("outputs"));
    clocks = new WallClocks(outputs);
    List<Role> agents =
        List.of(Role.agent("a"), Role.agent("b"), Role.agent("b", 2), Role.agent("b", 3))
            .subList(0, servers.isPresent() ? 4 : 3);
    if (plan.separateRoles() || servers.isPresent()) {
      cluster = new SeparateRoles(directory, outputs, agents);
      roles.addAll(List.of(Role.KAFKA, Role.COORDINATOR, Role.COORDINATOR.withNumber(2)));
      roles.addAll(agents);
    } else {
      cluster = new TrialCluster(directory, outputs, String.join(",", REGIONS), List.of());
      roles.add(Role.ALL);
    }
    if (servers.isPresent()) {
      for (Role agent : agents.subList(1, agents.size())) {
        Path settings = outputs.resolve(agent.name() + ".properties");
        servers.get().configure(settings, directory.resolve("agents").resolve(agent.name()));
      }
    }
    // A power cut must not undo what an operator prepared.
    Shell.run("sync", "-f", disk.root().toString());
    Runtime.getRuntime().addShutdownHook(end);
  }

  Optional<RegionServers> servers() {
    return servers;
  }

  SmallDisk disk() {
    return disk;
  }

  Path directory() {
    return directory;
  }

  /** A user's terminal on another machine, which knows how to reach the cluster. */
  Terminal terminal() {
    return new Terminal(outputs, clientEnvironment);
  }

  /** The directory for files that are not on the cluster's disk. */
  Path outputs() {
    return outputs;
  }

  RunLog runLog() {
    return log;
  }

  KnownImages images() {
    return images;
  }

  /** Returns the options of {@code restore} that name all roles. */
  List<String> machine() {
    if (isTrial()) {
      return List.of("--dir", directory.toString());
    }
    return Stream.of("coordinator-1", "a-1", "b-1")
        .flatMap(role -> Stream.of("--config", outputs.resolve(role + ".properties").toString()))
        .toList();
  }

  /** Kills Kafka and the coordinators, and leaves an empty Kafka. Separate agents continue. */
  synchronized void loseKafka() throws IOException {
    cluster.processes().keySet().stream().filter(role -> !role.isAgent()).forEach(this::kill);
    Path server = isTrial() ? store(REGIONS.get(0)).resolveSibling("") : directory;
    Directories.delete(server.resolve("kafka"));
    if (!isTrial()) {
      startAgain(Role.KAFKA);
      var _ = cluster.process(Role.KAFKA).awaitLine("ready ");
    }
  }

  /** Starts the processes after a restore. Users get the administrator's new key. */
  void startRestored() {
    restores.incrementAndGet();
    synchronized (this) {
      held.clear();
      start();
    }
    awaitReady();
    clientEnvironment = readLogin();
  }

  /** How often the cluster has gone back to a backup. */
  int restores() {
    return restores.get();
  }

  /** What users run. */
  Clients clients() {
    return clients;
  }

  /** Starts every process that should run and does not. */
  synchronized void start() {
    for (Role role : roles) {
      SealiftProcess process = cluster.processes().get(role);
      if (powered && !held.contains(role) && (process == null || !process.isAlive())) {
        cluster.launch(role, clocks.environment(role.name()));
      }
    }
  }

  /** Restarts processes that ended by themselves. They must have given a reason. */
  synchronized void supervise() {
    for (Role role : cluster.processes().keySet()) {
      SealiftProcess process = cluster.process(role);
      if (powered && !held.contains(role) && !process.isAlive()) {
        String reason = process.err().strip();
        if (!reason.equals(lastWords.put(role, reason))) {
          log.note("%s has ended: %s".formatted(role.name(), reason));
        }
        if (reason.isEmpty()) {
          log.problem(role.name() + " ended without a word on its standard error");
        }
      }
    }
    start();
  }

  void awaitReady() {
    Awaitility.await("every process is ready")
        .atMost(START)
        .pollInterval(Duration.ofMillis(200))
        .until(this::isReady);
    log.note("every process is ready");
    if (clientEnvironment.isEmpty()) {
      clientEnvironment = readLogin();
      recoveryKey = SavedBackup.firstKey(terminal());
    }
  }

  private Map<String, String> readLogin() {
    return isTrial() ? Shell.variables(directory.resolve("client.env")) : cluster.environment();
  }

  /** A text with the key. The cluster has it from its first start, so faults also meet backups. */
  String recoveryKey() {
    return recoveryKey;
  }

  /** Restarts processes that ask for it, as an operator does after the repair of a store. */
  synchronized void followAdvice() {
    for (Role role : cluster.processes().keySet()) {
      SealiftProcess process = cluster.process(role);
      if (process.isAlive() && process.err().contains(ADVICE)) {
        log.note("%s asks for a restart: %s".formatted(role.name(), process.err().strip()));
        cluster.stop(role);
      }
    }
    start();
  }

  private synchronized boolean isReady() {
    followAdvice();
    return cluster.processes().values().stream()
        .allMatch(process ->
            process.isAlive()
                && (process.hasLine("ready ") || process.hasLine(SealiftProcess.READY)));
  }

  Role anyProcess(SplittableRandom random) {
    return Fault.any(roles.stream().sorted(Comparator.comparing(Role::name)).toList(), random);
  }

  Path store(String region) {
    return directory.resolve("regions").resolve(region).resolve("store");
  }

  KeyRingSettings keyRing(String region) {
    Path site = store(region).resolveSibling("");
    return isTrial()
        ? new KeyRingSettings(
            site.resolve("keys"),
            site.resolve("key-ring/password"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty())
        : KeyRingSettings.in(site.resolve("keyring"));
  }

  private boolean isTrial() {
    return roles.contains(Role.ALL);
  }

  Path anyStore(SplittableRandom random) {
    Path store = store(Fault.any(REGIONS, random));
    log.fault("it is " + directory.relativize(store));
    return store;
  }

  /** {@code kill -9} of a process that stays away until it is started again. */
  synchronized void kill(Role role) {
    log.fault("kill " + role.name());
    held.add(role);
    cluster.kill(role);
  }

  synchronized void startAgain(Role role) {
    held.remove(role);
    start();
  }

  synchronized void signal(Role role, String signal) {
    log.fault("%s %s".formatted(signal, role.name()));
    cluster.process(role).signal(signal);
  }

  void setClock(Role role, Duration ahead) {
    log.fault("the clock of %s is %s ahead".formatted(role.name(), ahead));
    clocks.set(role.name(), ahead);
  }

  /** All processes end with the power. */
  synchronized void cutPower() {
    powered = false;
    disk.cutPower();
    cluster.processes().values().forEach(SealiftProcess::kill);
  }

  synchronized void restorePower() throws IOException {
    disk.restorePower();
    powered = true;
    start();
  }

  /** Changes all segment files of a complete image until the repair. */
  Repair damageImage(SplittableRandom random, Consumer<List<byte[]>> damage) throws IOException {
    List<Path> manifests = files("manifest.json");
    if (manifests.isEmpty()) {
      log.fault("there is no complete image yet");
      return () -> {};
    }
    Path snapshot = Fault.any(manifests, random).resolveSibling("");
    log.fault("damage " + directory.relativize(snapshot));
    List<Path> segments = files(".seg").stream().filter(file -> file.startsWith(snapshot)).toList();
    List<byte[]> good = new ArrayList<>();
    for (Path segment : segments) {
      good.add(Files.readAllBytes(segment));
    }
    List<byte[]> bad = new ArrayList<>();
    good.forEach(bytes -> bad.add(bytes.clone()));
    damage.accept(bad);
    overwrite(segments, bad);
    return () -> {
      overwrite(segments, good);
      images.putBack(String.valueOf(snapshot.getFileName()));
    };
  }

  private List<Path> files(String end) {
    try (Stream<Path> files = FileTree.files(directory.resolve("regions"))) {
      return files.filter(file -> file.toString().endsWith(end)).sorted().toList();
    }
  }

  private static void overwrite(List<Path> files, List<byte[]> contents) throws IOException {
    for (int file = 0; file < files.size(); file++) {
      try {
        Files.write(
            files.get(file),
            contents.get(file),
            StandardOpenOption.WRITE,
            StandardOpenOption.TRUNCATE_EXISTING,
            StandardOpenOption.DSYNC);
      } catch (NoSuchFileException e) {
        // A repair has replaced the snapshot.
        return;
      }
    }
  }

  /** Tells all processes to stop, which they must do in order and soon. */
  synchronized void stop() {
    powered = false;
    // The others need the broker for an orderly stop.
    List<SealiftProcess> others =
        cluster.processes().keySet().stream()
            .filter(role -> !role.equals(Role.KAFKA))
            .map(cluster::process)
            .toList();
    others.forEach(process -> process.signal("TERM"));
    others.forEach(one -> assertThat(one.awaitExit()).as("%s: %s", one, one.err()).isZero());
  }

  /** Writes the stacks of all threads beside the outputs of the processes. */
  synchronized void writeStacks() throws IOException {
    for (Map.Entry<Role, SealiftProcess> entry : cluster.processes().entrySet()) {
      if (entry.getValue().isAlive()) {
        Files.writeString(
            outputs.resolve(entry.getKey().name() + ".stacks"), entry.getValue().stackOf(""));
      }
    }
  }

  /** Also runs when the tests are killed, because mounts and processes would stay. */
  private synchronized void end() {
    powered = false;
    clients.kill();
    cluster.close();
    disk.close();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(end);
    end();
  }
}
