package io.sealift.system.fault;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.local.KeySettings;
import io.sealift.runtime.file.Directories;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.process.ClusterLayout;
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
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/**
 * A cluster of real processes on a small disk, and all that a fault may touch. A process that ends
 * is started again, as a service manager does it. Safe for use by many threads.
 */
final class FaultyCluster implements AutoCloseable {
  private static final Duration START = Duration.ofMinutes(3);
  private static final String ADVICE = "start the agent again";

  private final ClusterLayout layout;
  private final Optional<RegionServers> servers;
  private final SmallDisk disk;
  private final Path directory;
  private final Path outputs;
  private final RunLog log;
  private final WallClocks clocks;
  private final Clients clients = new Clients();
  private final KnownImages images = new KnownImages();
  private final AtomicInteger restores = new AtomicInteger();
  private final Map<String, SealiftProcess> processes = new TreeMap<>();
  private final Map<String, String> lastWords = new HashMap<>();
  private final Set<String> held = new HashSet<>();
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
    List<String> agents =
        List.of("a-1", "b-1", "b-2", "b-3").subList(0, servers.isPresent() ? 4 : 3);
    layout =
        plan.separateRoles() || servers.isPresent()
            ? ClusterLayout.separateRoles(directory, outputs, agents)
            : ClusterLayout.oneProcess(directory, outputs);
    if (servers.isPresent()) {
      for (String name : agents.subList(1, agents.size())) {
        servers
            .get()
            .configure(
                outputs.resolve(name + ".properties"), directory.resolve("agents").resolve(name));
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
    processes.keySet().stream().filter(name -> !name.matches("[ab]-\\d")).forEach(this::kill);
    Path server = isTrial() ? store(ClusterLayout.REGIONS.get(0)).resolveSibling("") : directory;
    Directories.delete(server.resolve("kafka"));
    if (processes.containsKey("kafka")) {
      startAgain("kafka");
      String unused = process("kafka").awaitLine("ready ");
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
    clientEnvironment = layout.client();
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
    layout
        .starts()
        .forEach(
            (name, launch) -> {
              SealiftProcess process = processes.get(name);
              if (powered && !held.contains(name) && (process == null || !process.isAlive())) {
                processes.put(name, launch.apply(clocks.environment(name)));
              }
            });
  }

  /** Restarts processes that ended by themselves. They must have given a reason. */
  synchronized void supervise() {
    processes.forEach(
        (name, process) -> {
          if (powered && !held.contains(name) && !process.isAlive()) {
            String reason = process.err().strip();
            if (!reason.equals(lastWords.put(name, reason))) {
              log.note("%s has ended: %s".formatted(name, reason));
            }
            if (reason.isEmpty()) {
              log.problem(name + " ended without a word on its standard error");
            }
          }
        });
    start();
  }

  void awaitReady() {
    Awaitility.await("every process is ready")
        .atMost(START)
        .pollInterval(Duration.ofMillis(200))
        .until(this::isReady);
    log.note("every process is ready");
    if (clientEnvironment.isEmpty()) {
      clientEnvironment = layout.client();
      recoveryKey = isTrial() ? outputOfTrial() : terminal().here("backup", "new-key").toString();
    }
  }

  private synchronized String outputOfTrial() {
    return process("cluster").out();
  }

  /** A text with the key. The cluster has it from its first start, so faults also meet backups. */
  String recoveryKey() {
    return recoveryKey;
  }

  /** Restarts processes that ask for it, as an operator does after the repair of a store. */
  synchronized void followAdvice() {
    processes.forEach(
        (name, process) -> {
          if (process.isAlive() && process.err().contains(ADVICE)) {
            log.note("%s asks for a restart: %s".formatted(name, process.err().strip()));
            process.signal("TERM");
            int unused = process.awaitExit();
          }
        });
    start();
  }

  private synchronized boolean isReady() {
    followAdvice();
    return processes.values().stream()
        .allMatch(
            process ->
                process.isAlive()
                    && (process.hasLine("ready ") || process.hasLine(SealiftProcess.READY)));
  }

  String anyProcess(SplittableRandom random) {
    return Fault.any(List.copyOf(new TreeMap<>(layout.starts()).keySet()), random);
  }

  Path store(String region) {
    return directory.resolve("regions").resolve(region).resolve("store");
  }

  KeySettings keyRing(String region) {
    Path site = store(region).resolveSibling("");
    return isTrial()
        ? new KeySettings(
            site.resolve("keys"),
            site.resolve("key-ring/password"),
            Optional.empty(),
            Optional.empty(),
            Optional.empty())
        : KeySettings.in(site.resolve("keyring"));
  }

  private boolean isTrial() {
    return !layout.starts().containsKey("kafka");
  }

  Path anyStore(SplittableRandom random) {
    Path store = store(Fault.any(ClusterLayout.REGIONS, random));
    log.fault("it is " + directory.relativize(store));
    return store;
  }

  /** {@code kill -9} of a process that stays away until it is started again. */
  synchronized void kill(String name) {
    log.fault("kill " + name);
    held.add(name);
    process(name).kill();
  }

  synchronized void startAgain(String name) {
    held.remove(name);
    start();
  }

  synchronized void signal(String name, String signal) {
    log.fault("%s %s".formatted(signal, name));
    process(name).signal(signal);
  }

  private SealiftProcess process(String name) {
    return java.util.Objects.requireNonNull(processes.get(name), name);
  }

  void setClock(String name, Duration ahead) {
    log.fault("the clock of %s is %s ahead".formatted(name, ahead));
    clocks.set(name, ahead);
  }

  /** All processes end with the power. */
  synchronized void cutPower() {
    powered = false;
    disk.cutPower();
    processes.values().forEach(SealiftProcess::kill);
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
    Map<String, SealiftProcess> roles = new TreeMap<>(processes);
    // The others need the broker for an orderly stop.
    roles.remove("kafka");
    roles.values().forEach(process -> process.signal("TERM"));
    roles.forEach(
        (name, process) ->
            assertThat(process.awaitExit()).as("%s: %s", name, process.err()).isZero());
  }

  /** Writes the stacks of all threads beside the outputs of the processes. */
  synchronized void writeStacks() throws IOException {
    for (Map.Entry<String, SealiftProcess> entry : processes.entrySet()) {
      if (entry.getValue().isAlive()) {
        Files.writeString(
            outputs.resolve(entry.getKey() + ".stacks"), entry.getValue().stackOf(""));
      }
    }
  }

  /** Also runs when the tests are killed, because mounts and processes would stay. */
  private synchronized void end() {
    powered = false;
    clients.kill();
    processes.values().forEach(SealiftProcess::close);
    disk.close();
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(end);
    end();
  }
}
