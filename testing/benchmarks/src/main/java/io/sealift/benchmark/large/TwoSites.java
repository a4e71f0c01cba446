package io.sealift.benchmark.large;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.benchmark.fleet.NetworkHost;
import io.sealift.benchmark.peer.Programs;
import io.sealift.benchmark.product.UserCommands;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A head office and a branch with a replication rule, and a host with the imitation of Proxmox at
 * the branch. Their link has no limit until {@link #limitLink}. Each role and each command is a
 * process of {@code ./sealift} that inherits this process's environment. Needs root. Confined to
 * one thread.
 */
public final class TwoSites implements AutoCloseable {
  public static final String CLIENT = "client";
  public static final String BRANCH = "branch";
  public static final String OFFICE = "head office's agent";
  private static final String CONTROL = "Kafka and coordinator";

  private static final String IMPORT = "image import --name web --region north --wait --timeout 1h";
  private static final String FOLLOW =
      "image follow web --region shop --once --disk-reserve 1GiB --keep 1 --into proxmox:local-lvm";
  static final String BRANCH_ADDRESS = "10.216.2.2";
  private static final long POLL_MILLIS = 20;

  private static final String OFFICE_ADDRESS = "10.216.2.1";
  private static final Duration TIMEOUT = Duration.ofHours(1);
  private static final Duration WAIT_TIMEOUT = Duration.ofMinutes(5);

  /** Below this share of a core, an agent counts as idle. */
  private static final double IDLE_LOAD = 0.1;

  /** With the same boot id, the two sites would count as one machine. */
  private static final String WITH_BOOT_ID =
      "mount --bind \"$0\" /proc/sys/kernel/random/boot_id && exec \"$@\"";

  /** Shows the host's command the imitation's /etc/pve. */
  private static final String WITH_PROXMOX =
      "mount -t overlay pve -o lowerdir=pve/etc:/etc /etc && mount --bind pve/etc/pve /etc/pve &&"
          + " IMITATED_ROOT=$PWD/pve PATH=$PWD/pve:$PATH exec \"$@\"";

  /** Inverts the exit code, and removes the line about it from the report of {@code time}. */
  private static final List<String> MUST_FAIL =
      List.of("sh", "-c", "! \"$@\" && sed -i /^Command/d usage", "sh");

  private final Path directory;
  private final Site office = new Site("north", new NetworkHost());
  private final Site branch = new Site("shop", new NetworkHost());
  private final Map<String, List<Process>> servers = new LinkedHashMap<>();

  private final StoredFiles branchFiles = new StoredFiles();

  private boolean hasRule;

  /** The end of a phase that something outside the command shows. */
  private record Milestone(String phase, Condition isReached) {}

  private interface Step {
    Usage run(Timeline timeline) throws IOException, InterruptedException;
  }

  private record Site(String region, NetworkHost host) {}

  private interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  /**
   * Takes an empty directory. Only root may own it and its parents, because it gets programs that
   * root runs.
   */
  public TwoSites(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
  }

  /** Why the sites cannot run on this machine. Empty if they can. */
  public static Optional<String> missing() throws IOException, InterruptedException {
    if (!NetworkHost.isPermitted()) {
      return Optional.of("only root can create networks");
    }
    return Programs.missing("ip", "iproute2")
        .or(() -> Programs.missing("time", "time"))
        .or(() -> Programs.missing("qemu-img", "qemu-utils"));
  }

  /** Sets both sites up, and returns when their agents are online. */
  public void open() throws IOException, InterruptedException {
    office.host().shell("ip link add wan type veth peer wan netns " + branch.host().id());
    configure(office, OFFICE_ADDRESS);
    configure(branch, BRANCH_ADDRESS);
    DelayedLink.connect(office.host(), branch.host());
    run(
        office,
        "server init --json --region north --dir north --set agent.bind-host=0.0.0.0 --host "
            + OFFICE_ADDRESS);
    startServer(OFFICE, office, "region-agent");
    startServer(CONTROL, office, "kafka");
    startServer(CONTROL, office, "coordinator");
    await("the API", () -> !office.host().shell("ss -Hltn sport = 9104").isBlank());
    await("the head office's agent", () -> onlineRegions() == 1);
    String join = json("region add shop").required("command").asText();
    run(branch, join.substring(join.indexOf("join ")) + " --dir shop");
    startServer(BRANCH, branch, "region-agent");
    await("the branch's agent", () -> onlineRegions() == 2);

    branch
        .host()
        .shell(
            "cd '%s'; mkdir -p pve/etc; install '%s' pve; ln -s qm pve/pvesh; IMITATED_ROOT=$PWD/pve pve/qm imitate cluster"
                .formatted(directory, UserCommands.testScript("platforms/qm")));
  }

  NetworkHost officeHost() {
    return office.host();
  }

  NetworkHost branchHost() {
    return branch.host();
  }

  /** Sends all further packets, also those of open connections, over a {@link DelayedLink}. */
  public void limitLink() throws IOException, InterruptedException {
    office
        .host()
        .shell(
            "ip route add %s/32 dev %s src %s"
                .formatted(BRANCH_ADDRESS, DelayedLink.DEVICE, OFFICE_ADDRESS));
    branch
        .host()
        .shell(
            "ip route add %s/32 dev %s src %s"
                .formatted(OFFICE_ADDRESS, DelayedLink.DEVICE, BRANCH_ADDRESS));
  }

  /** Runs a command at the head office, or else at the branch, and returns its seconds. */
  public double time(boolean isAtOffice, String line, Path... files)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    run(isAtOffice ? office : branch, line, files);
    return (System.nanoTime() - start) / 1e9;
  }

  /**
   * Deletes the segment files of the branch's newest image, which must have this name. Returns the
   * seconds in which a check finds the damage and a repair fetches all segments again.
   */
  public double timeRepair(String name) throws IOException, InterruptedException {
    branch
        .host()
        .shell(
            "cd '%s/shop/store/snapshots'; rm \"$(ls -t | head -1)\"/*.seg".formatted(directory));
    String verify = "image verify %s --region shop".formatted(name);
    long start = System.nanoTime();
    run(office, MUST_FAIL, verify, new Timeline(), List.of());
    run(office, "image repair %s --region shop".formatted(name));
    double seconds = (System.nanoTime() - start) / 1e9;
    run(office, verify);
    return seconds;
  }

  private void configure(Site site, String address) throws IOException, InterruptedException {
    site.host()
        .shell(
            "ip link set lo up; ip link set wan up; ip address add %s/24 dev wan"
                .formatted(address));
    Files.writeString(directory.resolve(site.region() + ".boot-id"), UUID.randomUUID().toString());
  }

  private long onlineRegions() throws IOException, InterruptedException {
    return json("region list").findValues("agents").stream()
        .filter(agents -> agents.asInt() > 0)
        .count();
  }

  /** Imports the next version at the head office, and waits until the branch has it too. */
  public StepCost release(Path disk) throws IOException, InterruptedException {
    if (hasRule) {
      return measure(
          CLIENT,
          timeline -> {
            Usage client =
                run(
                    office,
                    List.of(),
                    IMPORT,
                    timeline,
                    List.of(
                        new Milestone("the client hashes", () -> versionsAt(office) > 1),
                        new Milestone(
                            "the head office stores the version", () -> versionsAt(branch) > 1)),
                    disk);
            timeline.lap("the branch stores the version");
            return client;
          });
    }
    // A rule needs an image, so the first copy is started by hand.
    StepCost first =
        measure(
            CLIENT,
            timeline -> {
              Usage client = run(office, IMPORT, disk);
              run(office, "image copy web --to shop --wait");
              return client;
            });
    // To save space, each store has at most two versions at a time.
    run(office, "image replicate web --to shop --keep 1 --grace 0s");
    hasRule = true;
    return first;
  }

  /** Fetches the latest version to a host at the branch. */
  public StepCost follow() throws IOException, InterruptedException {
    Condition isCached = () -> Files.readString(directory.resolve("errors")).contains("giving web");
    StepCost all =
        measure(
            "host",
            timeline -> {
              Usage host =
                  run(
                      branch,
                      List.of("sh", "-c", WITH_PROXMOX, "sh"),
                      FOLLOW,
                      timeline,
                      List.of(new Milestone("the host updates its cache", isCached)));
              timeline.lap("the imitation of Proxmox copies the disk");
              return host;
            });
    Map<String, Usage> roles = new LinkedHashMap<>(all.roles());
    roles.keySet().removeAll(List.of(OFFICE, CONTROL));
    return new StepCost(all.seconds(), all.linkBytes(), roles, all.phases());
  }

  /** Fails unless the host's disk has the same content as this raw file. */
  public void verifyHost(Path disk) throws IOException, InterruptedException {
    Programs.run(
        directory,
        List.of(
            "sh",
            "-c",
            "qemu-img compare -f qcow2 -F raw pve/var/lib/imitated-pve/*/base-*-disk-0 \"$0\"",
            disk.toString()),
        TIMEOUT);
  }

  /** The time ends with the command. The servers' usage includes their work after it. */
  private StepCost measure(String role, Step step) throws IOException, InterruptedException {
    Map<String, Usage> before = serverUsage();
    long linkBefore = linkBytes();
    long start = System.nanoTime();
    Timeline timeline = new Timeline();
    Usage command = step.run(timeline);
    double seconds = (System.nanoTime() - start) / 1e9;
    long link = linkBytes() - linkBefore;
    await(
        "the deletion of the previous version",
        () -> versionsAt(office) == 1 && versionsAt(branch) == 1);
    await("idle agents", this::areAgentsIdle);
    branchFiles.addFrom(snapshots(branch));

    Map<String, Usage> roles = new LinkedHashMap<>();
    roles.put(role, command);
    roles.putAll(serverUsage());
    before.forEach((server, earlier) -> roles.merge(server, earlier, Usage::since));
    return new StepCost(seconds, link, roles, timeline.phases());
  }

  private Map<String, Usage> serverUsage() throws IOException {
    Map<String, Usage> usage = new LinkedHashMap<>();
    for (Map.Entry<String, List<Process>> role : servers.entrySet()) {
      usage.put(role.getKey(), Usage.readAndResetPeak(role.getValue()));
    }
    return usage;
  }

  private long linkBytes() throws IOException, InterruptedException {
    long bytes = 0;
    for (JsonNode link :
        StrictJson.mapper().readTree(branch.host().shell("ip -json -stats link show"))) {
      if (!link.required("ifname").asText().equals("lo")) {
        bytes +=
            link.requiredAt("/stats64/rx/bytes").asLong()
                + link.requiredAt("/stats64/tx/bytes").asLong();
      }
    }
    return bytes;
  }

  private int versionsAt(Site site) throws IOException {
    return Directories.list(snapshots(site)).size();
  }

  private Path snapshots(Site site) {
    return directory.resolve(site.region()).resolve("store/snapshots");
  }

  /** Returns the space that the branch would need to keep all versions released so far. */
  public long bytesOfAllVersions() {
    return branchFiles.bytes();
  }

  private boolean areAgentsIdle() throws InterruptedException {
    List<Process> agents =
        Stream.of(OFFICE, BRANCH)
            .flatMap(role -> servers.getOrDefault(role, List.of()).stream())
            .toList();
    double before = Usage.cpuSecondsOf(agents);
    TimeUnit.SECONDS.sleep(1);
    return Usage.cpuSecondsOf(agents) - before < IDLE_LOAD * agents.size();
  }

  /** A failed check counts as "not yet", because a server may be starting. */
  private static void await(String what, Condition condition)
      throws IOException, InterruptedException {
    IOException failure = null;
    for (long end = System.nanoTime() + WAIT_TIMEOUT.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        if (condition.holds()) {
          return;
        }
      } catch (IOException e) {
        failure = e;
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new IOException("timed out waiting for " + what, failure);
  }

  private void startServer(String role, Site site, String program)
      throws IOException, InterruptedException {
    String files = directory.resolve(site.region()).resolve(program).toString();
    ProcessBuilder server =
        processAt(
                site, List.of(UserCommands.launcher(), program, "--config", files + ".properties"))
            .redirectErrorStream(true)
            .redirectOutput(Path.of(files + ".log").toFile());
    servers.computeIfAbsent(role, _ -> new ArrayList<>()).add(site.host().spawn(server));
  }

  private JsonNode json(String line) throws IOException, InterruptedException {
    run(office, line + " --json");
    String output = Files.readString(directory.resolve("output"));
    // A profiler may print lines before and after the JSON.
    return StrictJson.mapper().readTree(output.replaceFirst("(?s)[^{]*(.*}).*", "$1"));
  }

  /** Runs a command, which must succeed. The files are its last arguments. */
  private Usage run(Site site, String line, Path... files)
      throws IOException, InterruptedException {
    return run(site, List.of(), line, new Timeline(), List.of(), files);
  }

  /**
   * Runs a command, and ends a phase of the timeline at each milestone.
   *
   * @param wrapper a program that gets the command as its arguments; may be empty
   */
  private Usage run(
      Site site,
      List<String> wrapper,
      String line,
      Timeline timeline,
      List<Milestone> milestones,
      Path... files)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(wrapper);
    command.addAll(List.of("time", "-o", "usage", "-f", Usage.TIME_FORMAT));
    command.addAll(List.of("setpriv", "--pdeathsig", "KILL", UserCommands.launcher()));
    command.addAll(List.of(line.split(" ", -1)));
    Stream.of(files).map(Path::toString).forEach(command::add);
    Path output = directory.resolve("output");
    Path errors = directory.resolve("errors");
    Process process =
        site.host()
            .spawn(
                processAt(site, command)
                    .redirectOutput(output.toFile())
                    .redirectError(errors.toFile()));
    for (Milestone milestone : milestones) {
      while (process.isAlive() && !milestone.isReached().holds()) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
      timeline.lap(milestone.phase());
    }
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS) || process.exitValue() != 0) {
      process.destroyForcibly();
      throw new IOException(
          "sealift %s failed: %s%s"
              .formatted(line, Files.readString(output), Files.readString(errors)));
    }
    return Usage.parse(Files.readString(directory.resolve("usage")));
  }

  private ProcessBuilder processAt(Site site, List<String> command) {
    ProcessBuilder process =
        new ProcessBuilder(
            "unshare", "--mount", "sh", "-c", WITH_BOOT_ID, site.region() + ".boot-id");
    process.command().addAll(command);
    for (String home : List.of("XDG_CONFIG_HOME", "XDG_CACHE_HOME")) {
      process.environment().put(home, directory.resolve(home.toLowerCase(Locale.ROOT)).toString());
    }
    return process.directory(directory.toFile());
  }

  /** Lets the servers shut down, so that a profiler can write its results. Kafka is the last. */
  @Override
  public void close() {
    for (String role : List.of(BRANCH, OFFICE, CONTROL)) {
      List<Process> processes = new ArrayList<>(servers.getOrDefault(role, List.of()));
      Collections.reverse(processes);
      for (Process process : processes) {
        process.destroy();
        process.onExit().completeOnTimeout(process, 10, TimeUnit.SECONDS).join();
        process.destroyForcibly().onExit().join();
      }
    }
    try {
      office.host().shell("ip link delete " + DelayedLink.DEVICE);
      branch.host().shell("ip link delete " + DelayedLink.DEVICE);
    } catch (IOException e) {
      // The sites were never opened, so they have no link.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    office.host().close();
    branch.host().close();
  }
}
