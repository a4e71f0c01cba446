package io.sealift.benchmark.fleet;

import static io.sealift.benchmark.fleet.FleetNetwork.HEAD_OFFICE;
import static io.sealift.benchmark.fleet.FleetNetwork.HEAD_OFFICE_ADDRESS;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.app.Sealift;
import io.sealift.app.layout.Role;
import io.sealift.app.trial.ParallelTasks;
import io.sealift.benchmark.product.ScrapedMetrics;
import io.sealift.client.ApiClient;
import io.sealift.client.ClusterFinder;
import io.sealift.coordinator.problem.ProblemCode;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.tunnel.KafkaForwarder;
import io.sealift.protocol.api.RegionApi;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A head office from {@code server init}, and branches from {@code join}, on a {@link
 * FleetNetwork}. The branches' agents and all commands run in this JVM. Confined to one thread.
 */
final class Fleet implements AutoCloseable {

  private static final Duration TIMEOUT = Duration.ofMinutes(8);

  final FleetNetwork network = new FleetNetwork();
  final HeadOffice headOffice;

  private final Path directory;
  private final Map<String, RegionAgent> agents = new ConcurrentSkipListMap<>();
  private final Queue<KafkaForwarder> forwarders = new ConcurrentLinkedQueue<>();
  private final Map<Path, Long> backupSizes = new HashMap<>();
  private final Set<String> seenProblems = new TreeSet<>();
  private @Nullable ApiClient api;

  /** The result of a command. Its text has both output streams, as a CI job's log does. */
  record Output(int exitCode, String text) {
    Output succeeded() throws IOException {
      if (exitCode != 0) {
        throw new IOException("sealift ended with %d: %s".formatted(exitCode, text));
      }
      return this;
    }

    /** The lines that the text needs in a terminal of 80 columns. */
    int lines() {
      return text.lines().mapToInt(line -> Math.max(1, (line.length() + 79) / 80)).sum();
    }
  }

  interface Condition {
    boolean holds() throws IOException, InterruptedException;
  }

  Fleet(Path directory) throws IOException, InterruptedException {
    this.directory = directory;
    this.headOffice = new HeadOffice(network.host(HEAD_OFFICE), directory.resolve(HEAD_OFFICE));
  }

  /** Sets the head office up, and returns when its agent is online. */
  void open() throws IOException, InterruptedException {
    String init =
        "server init --json --host %s --region %s --set agent.bind-host=0.0.0.0 --dir"
            .formatted(HEAD_OFFICE_ADDRESS, HEAD_OFFICE);
    run(init, directory.resolve(HEAD_OFFICE));
    headOffice.start();
    ClusterFinder logins = new ClusterFinder(environment(HEAD_OFFICE));
    api =
        network
            .host(HEAD_OFFICE)
            .call(() ->
                new ApiClient(
                    logins.find(Optional.empty(), Optional.empty()).settings(),
                    Duration.ofSeconds(30)));
    awaitAgents();
  }

  /** Joins further branches, and returns when this many are online. */
  void growTo(int branches) throws IOException, InterruptedException {
    List<Future<?>> starts = new ArrayList<>();
    for (int number = agents.size() + 1; number <= branches; number++) {
      String site = "shop-%02d".formatted(number);
      network.addBranch(site);
      String join =
          StrictJson.mapper()
              .readTree(run("region add --json " + site).text())
              .required("command")
              .asText();
      Path settings = directory.resolve(site);
      NetworkHost.await(
              start(site, site, join.substring(join.indexOf("join ")) + " --dir", settings))
          .succeeded();
      starts.add(network.host(site).start(() -> startAgent(site)));
    }
    for (Future<?> start : starts) {
      await("the start of an agent", start::isDone);
      NetworkHost.await(start);
    }
    awaitAgents();
  }

  /** Must run on the site's host, because the agent's threads inherit its network. */
  private RegionAgent startAgent(String site) throws Exception {
    Path file = Role.AGENT.fileIn(directory.resolve(site));
    RegionAgentSettings settings =
        RegionAgentConfig.of(RegionAgentConfig.read(Optional.of(file), Map.of()))
            .withoutStopGrace();
    KafkaSettings kafka = settings.kafka();
    forwarders.addAll(KafkaForwarder.start(kafka.tunnel().orElseThrow(), kafka.bootstrapServers()));
    RegionAgent agent = RegionAgent.start(settings, new RoleMetricsRegistry());
    agents.put(site, agent);
    return agent;
  }

  void awaitAgents() throws IOException, InterruptedException {
    await(
        "all agents",
        () ->
            ask(api -> api.call(RegionApi.LIST_REGIONS)).regions().stream()
                    .filter(region -> region.agents() > 0)
                    .count()
                > agents.size());
  }

  List<String> branches() {
    return List.copyOf(agents.keySet());
  }

  /** Runs a command at the head office, which must succeed. The files are its last arguments. */
  Output run(String line, Path... files) throws IOException, InterruptedException {
    return NetworkHost.await(start(HEAD_OFFICE, line, files)).succeeded();
  }

  /** Starts a command at a site, with the administrator's login. */
  Future<Output> start(String site, String line, Path... files) {
    return start(site, HEAD_OFFICE, line, files);
  }

  private Future<Output> start(String site, String user, String line, Path... files) {
    String[] words =
        Stream.concat(Stream.of(line.split(" ")), Stream.of(files).map(Path::toString))
            .toArray(String[]::new);
    return network
        .host(site)
        .start(() -> {
          StringWriter text = new StringWriter();
          PrintWriter out = new PrintWriter(text);
          int code =
              Sealift.programFor(environment(user), InputStream.nullInputStream(), words)
                  .setOut(out)
                  .setErr(out)
                  .execute(words);
          return new Output(code, text.toString());
        });
  }

  private Map<String, String> environment(String user) {
    return Map.of(
        "XDG_CONFIG_HOME", directory.resolve("logins").resolve(user).toString(), "COLUMNS", "80");
  }

  private interface Request<T> {
    T send(ApiClient api) throws IOException, InterruptedException;
  }

  private <T> T ask(Request<T> request) throws IOException, InterruptedException {
    return network.host(HEAD_OFFICE).call(() -> request.send(Objects.requireNonNull(api)));
  }

  /**
   * The current problems, as {@code CODE SUBJECT}, without the reminder to check the recovery key.
   */
  List<String> problems() throws IOException, InterruptedException {
    return ask(api -> api.call(RegionApi.LIST_PROBLEMS)).problems().stream()
        .filter(problem -> !problem.code().equals(ProblemCode.RECOVERY_KEY_UNCHECKED.name()))
        .map(problem -> problem.code() + " " + problem.subject())
        .toList();
  }

  /**
   * Returns the milliseconds of one request from the head office, so without the uplink's queue.
   */
  double timeRequest() throws IOException, InterruptedException {
    return ask(api -> {
      long start = System.nanoTime();
      api.call(RegionApi.LIST_REGIONS);
      return (System.nanoTime() - start) / 1e6;
    });
  }

  /** Returns the problems that {@link #await} has seen since the last call. */
  List<String> takeSeenProblems() {
    List<String> seen = List.copyOf(seenProblems);
    seenProblems.clear();
    return seen;
  }

  /** Returns the sum of all series of one of the coordinator's metrics. */
  long metric(String name) throws IOException, InterruptedException {
    URI address = URI.create("https://127.0.0.1:9104/metrics");
    return (long) ask(api -> ScrapedMetrics.read(address, api.settings())).sum(name, "");
  }

  /** The size of all backups that each branch had at any call of this method. */
  SiteBytes receivedBackups() throws IOException {
    Map<String, Long> bySite = new HashMap<>();
    for (String site : agents.keySet()) {
      Path backups = directory.resolve(site).resolve("keys/backups");
      for (Path file : Files.exists(backups) ? Directories.list(backups) : List.<Path>of()) {
        if (file.toString().endsWith(".backup")) {
          backupSizes.putIfAbsent(file, file.toFile().length());
        }
      }
      bySite.put(
          site,
          backupSizes.entrySet().stream()
              .filter(file -> file.getKey().startsWith(backups))
              .mapToLong(Map.Entry::getValue)
              .sum());
    }
    return new SiteBytes(bySite);
  }

  /**
   * Checks a condition every second, and records the problems of that time. A failed request counts
   * as "not yet", because the head office may be starting.
   *
   * @throws IOException after eight minutes
   */
  void await(String what, Condition condition) throws IOException, InterruptedException {
    IOException failure = null;
    for (long end = System.nanoTime() + TIMEOUT.toNanos(); System.nanoTime() - end < 0; ) {
      try {
        seenProblems.addAll(problems());
        if (condition.holds()) {
          return;
        }
      } catch (IOException e) {
        failure = e;
      }
      TimeUnit.SECONDS.sleep(1);
    }
    throw new IOException(
        "timed out waiting for %s; problems: %s; errors: %s"
            .formatted(what, seenProblems, headOffice.errors()),
        failure);
  }

  void pass(Duration time) throws IOException, InterruptedException {
    long end = System.nanoTime() + time.toNanos();
    await("the API", () -> System.nanoTime() - end >= 0);
  }

  @Override
  public void close() {
    try (network;
        headOffice) {
      ParallelTasks.run(agents.values().stream().<Runnable>map(agent -> agent::close).toList());
      forwarders.forEach(KafkaForwarder::close);
    }
  }
}
