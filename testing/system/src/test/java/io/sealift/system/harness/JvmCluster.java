package io.sealift.system.cluster;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.RegionAgentSettings;
import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeySettings;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.app.trial.AllAtOnce;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.MetricsAddress;
import io.sealift.coordinator.account.OldSignature;
import io.sealift.coordinator.rules.CatalogPolicy;
import io.sealift.coordinator.rules.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.rules.TransferRule;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.protocol.message.Transfer;
import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.telemetry.Telemetry;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * A cluster like that of {@code sealift up}: a broker, a coordinator, and agents of three regions
 * in one directory. Tests can stop and start the coordinator and each agent.
 */
public final class InProcessCluster implements AutoCloseable {
  public static final String NORTH = "north";
  public static final String SOUTH = "south";
  public static final String WEST = "west";

  private static final String HOST = "127.0.0.1";
  static final Set<RegionId> REGIONS =
      Set.of(new RegionId(NORTH), new RegionId(SOUTH), new RegionId(WEST));
  private static final int MAX_TARGETS = 5;

  private final Path directory;
  private final int runningPerRegion;
  private final CatalogPolicy catalog;
  private final TestKafka kafka;
  private final Map<String, RunningAgent> agents = new ConcurrentSkipListMap<>();
  private Optional<RunningCoordinator> coordinator = Optional.empty();
  private int coordinatorPort;

  /** A part that runs, with its metrics. */
  private record RunningAgent(RegionAgent agent, Telemetry telemetry) {
    void close() {
      agent.close();
      telemetry.close();
    }
  }

  private record RunningCoordinator(Coordinator coordinator, Telemetry telemetry) {}

  private Duration archiveAfter = Duration.ofDays(30);

  /** For agents that start from now on. */
  Duration stallTimeout = RegionAgentSettings.Limits.DEFAULT.stallTimeout();

  Duration restAfter = RegionAgentSettings.Limits.DEFAULT.restAfter();

  /** Whether they may start without joining the cluster, as after a power cut. */
  boolean startsAlone;

  /** The regions whose agents use a bucket from their next start on. */
  final Map<String, BucketSettings> buckets = new ConcurrentHashMap<>();

  /** The same for other settings of keys. */
  final Map<String, KeySettings> keys = new ConcurrentHashMap<>();

  /** The same for a wrapper around their reports. */
  final Map<String, UnaryOperator<Reporter>> reports = new ConcurrentHashMap<>();

  private InProcessCluster(
      TestKafka kafka, Path directory, int runningPerRegion, CatalogPolicy catalog) {
    this.kafka = kafka;
    this.directory = directory;
    this.runningPerRegion = runningPerRegion;
    this.catalog = catalog;
  }

  private static TestKafka ownKafka(Path directory) throws IOException {
    return new ClearKafka(directory.resolve("kafka"));
  }

  /** The same on a broker that the cluster closes when it is closed itself. */
  static InProcessCluster startOn(TestKafka kafka, Path directory)
      throws IOException, InterruptedException, TimeoutException {
    return start(new InProcessCluster(kafka, directory, MAX_TARGETS, policy(2L << 40, 100_000)));
  }

  /** A cluster of three regions with an agent in each. */
  public static InProcessCluster start(Path directory)
      throws IOException, InterruptedException, TimeoutException {
    return start(directory, MAX_TARGETS);
  }

  /** The same, in which copies and imports use older versions. */
  public static InProcessCluster startWithOlderVersions(Path directory)
      throws IOException, InterruptedException, TimeoutException {
    return startWithOlderVersions(ownKafka(directory), directory);
  }

  static InProcessCluster startWithOlderVersions(TestKafka kafka, Path directory)
      throws IOException, InterruptedException, TimeoutException {
    return start(new InProcessCluster(kafka, directory, MAX_TARGETS, CatalogPolicy.DEFAULTS));
  }

  /** The same, in which these regions have their stores in buckets. */
  static InProcessCluster startInBuckets(Path directory, Map<String, BucketSettings> buckets)
      throws IOException, InterruptedException, TimeoutException {
    InProcessCluster cluster =
        new InProcessCluster(ownKafka(directory), directory, MAX_TARGETS, CatalogPolicy.DEFAULTS);
    cluster.buckets.putAll(buckets);
    return start(cluster);
  }

  /** The same, with another limit on the targets that run at once in a region. */
  public static InProcessCluster start(Path directory, int runningPerRegion)
      throws IOException, InterruptedException, TimeoutException {
    return start(
        new InProcessCluster(
            ownKafka(directory), directory, runningPerRegion, policy(2L << 40, 100_000)));
  }

  /** The same, in which images may be that large, and that many for an account in a region. */
  static InProcessCluster startLimited(Path directory, long maxImageBytes, int maxImages)
      throws IOException, InterruptedException, TimeoutException {
    return start(
        new InProcessCluster(
            ownKafka(directory), directory, MAX_TARGETS, policy(maxImageBytes, maxImages)));
  }

  /** A second copy to a region must take as long as the first one, so all copies are full. */
  private static CatalogPolicy policy(long maxImageBytes, int maxImages) {
    TransferRule full = new TransferRule(Optional.empty(), Optional.empty(), Transfer.FULL);
    return new CatalogPolicy(
        TagInheritance.INHERITED, maxImageBytes, maxImages, 50, Set.of(), List.of(full));
  }

  private static InProcessCluster start(InProcessCluster cluster)
      throws IOException, InterruptedException, TimeoutException {
    boolean started = false;
    try {
      cluster.startCoordinator();
      AllAtOnce.run(
          REGIONS.stream()
              .<Runnable>map(region -> () -> cluster.startFirstAgent(region.value()))
              .toList());
      started = true;
      return cluster;
    } finally {
      if (!started) {
        cluster.close();
      }
    }
  }

  /** Starts the coordinator, on the same port and data as the one before it. */
  public void startCoordinator() throws IOException, InterruptedException, TimeoutException {
    Telemetry telemetry = new Telemetry();
    Coordinator started =
        Coordinator.start(
            new CoordinatorSettings(
                Optional.empty(),
                REGIONS,
                kafka.clientOf(Principals.COORDINATOR),
                Files.createDirectories(directory.resolve("coordinator")),
                Optional.empty(),
                HOST,
                coordinatorPort,
                Optional.empty(),
                MetricsAddress.LOCAL,
                MAX_TARGETS,
                runningPerRegion,
                1,
                new ByteSize(0),
                archiveAfter,
                catalog,
                OldSignature.ACCEPTED,
                Optional.empty(),
                kafka.certificateOf(Principals.COORDINATOR),
                Optional.empty(),
                new AuditSettings(
                    Optional.of(audit("coordinator")),
                    AuditSettings.IN_LOG.size(),
                    AuditSettings.IN_LOG.kept())),
            telemetry);
    coordinatorPort = started.port();
    coordinator = Optional.of(new RunningCoordinator(started, telemetry));
  }

  /** From the next start of the coordinator on, ended jobs move to the archive after this time. */
  public void archiveAfter(Duration time) {
    archiveAfter = time;
  }

  public void stopCoordinator() {
    coordinator.ifPresent(
        running -> {
          running.coordinator().close();
          running.telemetry().close();
        });
    coordinator = Optional.empty();
  }

  private void startFirstAgent(String region) {
    try {
      startAgent(region, 1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Starts an agent; the same number takes the place of the one that was stopped. */
  public void startAgent(String region, int number) throws IOException {
    startAgent(region, number, Duration.ZERO);
  }

  /** The same; when it is stopped, the agent has so long for what it has begun. */
  void startAgent(String region, int number, Duration stopGrace) throws IOException {
    startAgent(region, number, stopGrace, HOST, RegionAgentSettings.Ports.ANY);
  }

  /** The same on these ports, which others reach at another address. */
  void startAgent(String region, int number, String advertisedHost, RegionAgentSettings.Ports ports)
      throws IOException {
    startAgent(region, number, Duration.ZERO, advertisedHost, ports);
  }

  private void startAgent(
      String region,
      int number,
      Duration stopGrace,
      String advertisedHost,
      RegionAgentSettings.Ports ports)
      throws IOException {
    Telemetry telemetry = new Telemetry();
    RegionAgentSettings settings =
        new RegionAgentSettings(
            new AgentId(agentName(region, number)),
            new RegionId(region),
            kafka.clientOf(Principals.agent(new RegionId(region))),
            Files.createDirectories(store(region)),
            Optional.ofNullable(buckets.get(region)),
            keys.getOrDefault(region, KeySettings.in(Files.createDirectories(keyRing(region)))),
            HOST,
            advertisedHost,
            ports,
            new RegionAgentSettings.Limits(
                2,
                Duration.ofSeconds(5),
                Duration.ofMinutes(10),
                stopGrace,
                0,
                stallTimeout,
                restAfter),
            new RegionAgentSettings.Management(
                HOST, kafka.certificateOf(Principals.agent(new RegionId(region)))),
            new AuditSettings(
                Optional.of(audit(agentName(region, number))),
                AuditSettings.IN_LOG.size(),
                AuditSettings.IN_LOG.kept()));
    try {
      RegionAgent agent =
          startsAlone
              ? RegionAgent.startAlone(settings, telemetry, line -> {}, line -> {})
              : RegionAgent.start(settings, telemetry, reports.getOrDefault(region, real -> real));
      agents.put(agentName(region, number), new RunningAgent(agent, telemetry));
    } catch (StoreException | KmsException e) {
      throw new IOException("cannot start the agent of " + region, e);
    }
  }

  public void stopAgent(String region, int number) {
    RunningAgent running = agents.remove(agentName(region, number));
    if (running != null) {
      running.close();
    }
  }

  /** The administrator's key. */
  public AccessKey administratorKey() {
    return running().coordinator().administratorKey();
  }

  /** A client with the administrator's key. */
  public ClusterClient client() {
    return new ClusterClient(
        new ClientSettings(
            endpoint(), running().coordinator().administratorKey(), kafka.authorities()));
  }

  /** Where the API is served. */
  public URI endpoint() {
    return URI.create("%s://%s:%d/".formatted(scheme(), HOST, coordinatorPort));
  }

  URI metricsEndpoint() {
    return URI.create(
        "%s://%s:%d/".formatted(scheme(), HOST, running().coordinator().metricsPort()));
  }

  String kafkaServers() {
    return kafka.bootstrapServers();
  }

  TopicRecords records(String topic) {
    return TopicRecords.read(kafka.clientOf(Principals.ADMIN), topic);
  }

  /** Where an agent serves its metrics and health. */
  URI management(String region, int number) {
    RunningAgent running = agents.get(agentName(region, number));
    if (running == null) {
      throw new IllegalStateException("no such agent runs");
    }
    return URI.create("%s://%s/".formatted(scheme(), running.agent().managementEndpoint()));
  }

  private String scheme() {
    return kafka.authorities().isPresent() ? "https" : "http";
  }

  /** Whether an agent says that it takes tasks. */
  boolean isReady(String region, int number) {
    RunningAgent running = agents.get(agentName(region, number));
    return running != null && running.agent().isReady();
  }

  /** What the coordinator counts now. */
  Scrape coordinatorMetrics() {
    return Scrape.of(running().telemetry().scrape());
  }

  /** What an agent counts now. */
  Scrape metrics(String region, int number) {
    RunningAgent running = agents.get(agentName(region, number));
    if (running == null) {
      throw new IllegalStateException("no such agent runs");
    }
    return Scrape.of(running.telemetry().scrape());
  }

  Path directory() {
    return directory;
  }

  /** The audit log of the coordinator, or of the agent of that name. */
  Path audit(String role) {
    return directory.resolve("logs").resolve("audit-" + role + ".jsonl");
  }

  Path store(String region) {
    return directory.resolve("regions").resolve(region).resolve("store");
  }

  Path keyRing(String region) {
    return directory.resolve("regions").resolve(region).resolve("keyring");
  }

  /** The files of one snapshot. */
  SnapshotFiles files(String region, String snapshotId) {
    return new SnapshotFiles(store(region).resolve("snapshots").resolve(snapshotId));
  }

  private RunningCoordinator running() {
    return coordinator.orElseThrow(() -> new IllegalStateException("no coordinator runs"));
  }

  static String agentName(String region, int number) {
    return region + "-" + number;
  }

  @Override
  public void close() {
    AllAtOnce.run(agents.values().stream().<Runnable>map(agent -> agent::close).toList());
    agents.clear();
    stopCoordinator();
    kafka.close();
  }
}
