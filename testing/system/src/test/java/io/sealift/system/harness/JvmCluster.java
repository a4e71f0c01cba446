package io.sealift.system.harness;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.RegionAgent;
import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.s3.BucketSettings;
import io.sealift.app.trial.ParallelTasks;
import io.sealift.client.ClientSettings;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.MetricsAddress;
import io.sealift.coordinator.account.LegacySignaturePolicy;
import io.sealift.coordinator.policy.CatalogPolicy;
import io.sealift.coordinator.policy.CatalogPolicy.TagInheritance;
import io.sealift.coordinator.policy.TransferModeSetting;
import io.sealift.coordinator.tunnel.LocalTargets;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Principals;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.config.ByteSize;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.cluster.ClearKafka;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.Relay;
import io.sealift.system.cluster.Scrape;
import io.sealift.system.cluster.SnapshotFiles;
import io.sealift.system.cluster.TestKafka;
import io.sealift.system.cluster.TopicRecords;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.UnaryOperator;

/**
 * The driver that runs a broker, a coordinator and the agents of three regions in the test's JVM.
 * Only the coordinator and the agents can be stopped.
 */
public final class JvmCluster implements Cluster {
  public static final String NORTH = "north";
  public static final String SOUTH = "south";
  public static final String WEST = "west";

  private static final String HOST = "127.0.0.1";
  public static final Set<RegionId> REGIONS =
      Set.of(new RegionId(NORTH), new RegionId(SOUTH), new RegionId(WEST));
  private static final int MAX_TARGETS = 5;

  private final Path directory;
  private final Options options;
  private final TestKafka kafka;
  private final Map<String, RunningAgent> agents = new ConcurrentSkipListMap<>();
  private Optional<RunningCoordinator> coordinator = Optional.empty();
  private Optional<Relays> relays = Optional.empty();
  private int coordinatorPort;

  /** A part that runs, with its metrics. */
  private record RunningAgent(RegionAgent agent, RoleMetricsRegistry metrics) {
    void close() {
      agent.close();
      metrics.close();
    }
  }

  private record RunningCoordinator(Coordinator coordinator, RoleMetricsRegistry metrics) {}

  private Duration archiveAfter = Duration.ofDays(30);

  /** For agents that start from now on. */
  public Duration stallTimeout = RegionAgentSettings.Limits.DEFAULT.stallTimeout();

  public Duration restAfter = RegionAgentSettings.Limits.DEFAULT.restAfter();

  /** Whether they may start without joining the cluster, as after a power cut. */
  public boolean startsAlone;

  /** The regions whose agents use a bucket from their next start on. */
  public final Map<String, BucketSettings> buckets = new ConcurrentHashMap<>();

  /** The same for other settings of keys. */
  public final Map<String, KeyRingSettings> keys = new ConcurrentHashMap<>();

  /** The same for a wrapper around their reports. */
  public final Map<String, UnaryOperator<Reporter>> reports = new ConcurrentHashMap<>();

  /** The relays through which everybody reaches the first agent of the north. */
  public record Relays(Relay blockPort, Relay controlPort) {}

  /** The differences from the default cluster. */
  public static final class Options {
    private Optional<TestKafka> kafka = Optional.empty();
    private CatalogPolicy catalog = policy(2L << 40, 100_000);
    private int runningPerRegion = MAX_TARGETS;
    private Map<String, BucketSettings> buckets = Map.of();
    private boolean relays;

    /** Uses this broker, and closes it with the cluster. */
    public Options kafka(TestKafka broker) {
      kafka = Optional.of(broker);
      return this;
    }

    /** Lets copies and imports use older versions. Replaces {@link #imageLimits}. */
    public Options olderVersions() {
      catalog = CatalogPolicy.DEFAULTS;
      return this;
    }

    public Options imageLimits(long maxBytes, int maxPerAccountAndRegion) {
      catalog = policy(maxBytes, maxPerAccountAndRegion);
      return this;
    }

    public Options runningPerRegion(int targets) {
      runningPerRegion = targets;
      return this;
    }

    public Options buckets(Map<String, BucketSettings> byRegion) {
      buckets = byRegion;
      return this;
    }

    /** Adds {@link Relays}, which can tap, change or cut a link. */
    public Options relays() {
      relays = true;
      return this;
    }

    public JvmCluster open(Path directory) throws IOException {
      return new JvmCluster(directory, this);
    }
  }

  public static Options with() {
    return new Options();
  }

  /** Starts the default cluster, which has one agent in each region, and no TLS. */
  public static JvmCluster open(Path directory) throws IOException {
    return with().open(directory);
  }

  private JvmCluster(Path directory, Options options) throws IOException {
    this.directory = directory;
    this.options = options;
    kafka =
        options.kafka.isPresent()
            ? options.kafka.get()
            : new ClearKafka(directory.resolve("kafka"));
    buckets.putAll(options.buckets);
    boolean started = false;
    try {
      start(Role.COORDINATOR);
      ParallelTasks.run(
          REGIONS.stream()
              .map(region -> Role.agent(region.value()))
              .<Runnable>map(agent -> () -> Unchecked.run(() -> start(agent)))
              .toList());
      if (options.relays) {
        relays = Optional.of(new Relays(new Relay(), new Relay()));
        stop(Role.agent(NORTH));
        start(Role.agent(NORTH));
      }
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
  }

  /** A second copy to a region must take as long as the first one, so all copies are full. */
  private static CatalogPolicy policy(long maxImageBytes, int maxImages) {
    TransferModeSetting full =
        new TransferModeSetting(Optional.empty(), Optional.empty(), TransferMode.FULL);
    return new CatalogPolicy(
        TagInheritance.INHERITED, maxImageBytes, maxImages, 50, Set.of(), List.of(full));
  }

  @Override
  public void start(Role... roles) throws IOException {
    for (Role role : roles) {
      try {
        if (role.equals(Role.COORDINATOR)) {
          startCoordinator();
        } else {
          startAgent(role, Duration.ZERO);
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new IllegalStateException("interrupted", e);
      } catch (TimeoutException e) {
        throw new IllegalStateException(role.name() + " does not start", e);
      }
    }
  }

  @Override
  public void stop(Role... roles) {
    for (Role role : roles) {
      if (role.equals(Role.COORDINATOR)) {
        stopCoordinator();
      } else {
        RunningAgent running = agents.remove(agentName(role));
        if (running != null) {
          running.close();
        }
      }
    }
  }

  @Override
  public void kill(Role... roles) {
    throw new UnsupportedOperationException("threads cannot be killed; use a ProcessCluster");
  }

  @Override
  public JsonNode run(String... arguments) {
    return terminal(directory).here(arguments);
  }

  /** Returns the administrator's terminal. */
  public Terminal terminal(Path outputs) {
    return new Terminal(outputs, client().environment());
  }

  public Relays relays() {
    return relays.orElseThrow();
  }

  /** Starts the coordinator, on the same port and data as the one before it. */
  private void startCoordinator() throws IOException, InterruptedException, TimeoutException {
    RoleMetricsRegistry metrics = new RoleMetricsRegistry();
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
                options.runningPerRegion,
                1,
                new ByteSize(0),
                archiveAfter,
                options.catalog,
                LegacySignaturePolicy.ACCEPTED,
                Optional.empty(),
                kafka.certificateOf(Principals.COORDINATOR),
                Optional.empty(),
                auditSettings("coordinator"),
                LocalTargets.NONE,
                false),
            metrics);
    coordinatorPort = started.port();
    coordinator = Optional.of(new RunningCoordinator(started, metrics));
  }

  /** From the next start of the coordinator on, ended jobs move to the archive after this time. */
  public void archiveAfter(Duration time) {
    archiveAfter = time;
  }

  private void stopCoordinator() {
    coordinator.ifPresent(running -> {
      running.coordinator().close();
      running.metrics().close();
    });
    coordinator = Optional.empty();
  }

  /** Starts an agent that gets this time to finish its tasks when it is stopped. */
  public void startAgent(Role role, Duration stopGrace) throws IOException {
    if (relays.isPresent() && role.equals(Role.agent(NORTH))) {
      int block = relays().blockPort().port();
      int control = relays().controlPort().port();
      var ports =
          new RegionAgentSettings.Ports(block, control, 0, Optional.empty(), Optional.empty());
      startAgent(role, stopGrace, Relay.HOST, ports);
    } else {
      startAgent(role, stopGrace, HOST, RegionAgentSettings.Ports.ANY);
    }
  }

  public void startAgent(Role role, RegionAgentSettings.Ports ports) throws IOException {
    startAgent(role, Duration.ZERO, HOST, ports);
  }

  private void startAgent(
      Role role, Duration stopGrace, String advertisedHost, RegionAgentSettings.Ports ports)
      throws IOException {
    String region = role.site();
    RoleMetricsRegistry metrics = new RoleMetricsRegistry();
    RegionAgentSettings settings =
        new RegionAgentSettings(
            new AgentId(agentName(role)),
            new RegionId(region),
            kafka.clientOf(Principals.agent(new RegionId(region))),
            Files.createDirectories(store(region)),
            Optional.ofNullable(buckets.get(region)),
            keys.getOrDefault(region, KeyRingSettings.in(Files.createDirectories(keyRing(region)))),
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
            auditSettings(agentName(role)),
            Optional.empty(),
            false);
    try {
      RegionAgent agent =
          startsAlone
              ? RegionAgent.startAllowingOffline(settings, metrics, line -> {}, line -> {})
              : RegionAgent.start(settings, metrics, reports.getOrDefault(region, real -> real));
      agents.put(agentName(role), new RunningAgent(agent, metrics));
    } catch (StoreException | KmsException e) {
      throw new IOException("cannot start the agent of " + region, e);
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

  public URI metricsEndpoint() {
    return URI.create(
        "%s://%s:%d/".formatted(scheme(), HOST, running().coordinator().metricsPort()));
  }

  public String kafkaServers() {
    return kafka.bootstrapServers();
  }

  public TopicRecords records(String topic) {
    return TopicRecords.read(kafka.clientOf(Principals.ADMIN), topic);
  }

  /** Where an agent serves its metrics and health. */
  public URI management(String region, int number) {
    return URI.create(
        "%s://%s/".formatted(scheme(), running(region, number).agent().managementEndpoint()));
  }

  private AuditSettings auditSettings(String role) {
    return new AuditSettings(
        Optional.of(audit(role)),
        AuditSettings.IN_LOG.size(),
        AuditSettings.IN_LOG.maxRotatedFiles());
  }

  private String scheme() {
    return kafka.authorities().isPresent() ? "https" : "http";
  }

  /** Whether an agent says that it takes tasks. */
  public boolean isReady(String region, int number) {
    RunningAgent running = agents.get(Role.agent(region, number).name());
    return running != null && running.agent().isReady();
  }

  /** What the coordinator counts now. */
  public Scrape coordinatorMetrics() {
    return Scrape.of(running().metrics().scrape());
  }

  /** What an agent counts now. */
  public Scrape metrics(String region, int number) {
    return Scrape.of(running(region, number).metrics().scrape());
  }

  public Path directory() {
    return directory;
  }

  /** The audit log of the coordinator, or of the agent of that name. */
  public Path audit(String role) {
    return directory.resolve("logs").resolve("audit-" + role + ".jsonl");
  }

  public Path store(String region) {
    return directory.resolve("regions").resolve(region).resolve("store");
  }

  public Path keyRing(String region) {
    return directory.resolve("regions").resolve(region).resolve("keyring");
  }

  /** The files of one snapshot. */
  public SnapshotFiles files(String region, String snapshotId) {
    return new SnapshotFiles(store(region).resolve("snapshots").resolve(snapshotId));
  }

  private RunningCoordinator running() {
    return coordinator.orElseThrow(() -> new IllegalStateException("no coordinator runs"));
  }

  private RunningAgent running(String region, int number) {
    return Objects.requireNonNull(agents.get(Role.agent(region, number).name()), "no such agent");
  }

  private static String agentName(Role role) {
    assertThat(role).as("only agents and the coordinator restart").matches(Role::isAgent);
    return role.name();
  }

  @Override
  public void close() {
    ParallelTasks.run(agents.values().stream().<Runnable>map(agent -> agent::close).toList());
    agents.clear();
    stopCoordinator();
    kafka.close();
    if (relays.isPresent()) {
      relays().blockPort().close();
      relays().controlPort().close();
    }
  }
}
