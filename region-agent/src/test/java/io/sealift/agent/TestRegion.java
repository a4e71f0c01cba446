package io.sealift.agent;

import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.MonitoredKms;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.membership.OpenedStore;
import io.sealift.agent.server.HostApiHandler;
import io.sealift.agent.site.HostAuthorizer;
import io.sealift.agent.testing.LoneKms;
import io.sealift.agent.transfer.SentBytes;
import io.sealift.model.AgentId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.operations.audit.AuditSettings;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.tls.LeafCertificateChecker;
import java.io.File;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** One region with one agent, without Kafka: tasks are handed in and reports are kept. */
public final class TestRegion implements AutoCloseable {
  private static final TraceParent TRACE =
      new TraceParent("4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7", true);

  public final RegionId region;
  final Path directory;
  public final RecordingReporter reporter = new RecordingReporter();
  public final RoleMetricsRegistry metrics = new RoleMetricsRegistry();
  final CacheKey cacheKey = new CacheKey(DataKey.generate(new SecureRandom()));
  public final Kms kms;
  private final AuditTrail audit;
  final AgentServices services;
  public final HostAuthorizer authorizer;
  public final List<String> auditLines = new CopyOnWriteArrayList<>();

  /** Trusts the agent's certificate. */
  final HttpClient client;

  TestRegion(String name, Path root) throws Exception {
    this(name, root, KeyRingLocator.in(root.resolve(name).resolve("keys")));
  }

  TestRegion(String name, Path root, KeyRingLocator locator) throws Exception {
    this.region = new RegionId(name);
    this.directory = root.resolve(name);
    Kms local = LoneKms.ring(locator, region, Clock.systemUTC()).keyService();
    this.audit =
        new AuditTrail(
            new AuditTrail.Destinations(auditLines::add),
            name,
            metrics.registry(),
            new RandomIdSource(),
            Clock.systemUTC());
    this.kms = new MonitoredKms(local, region, audit, metrics.registry(), duration -> {});
    RegionAgentSettings settings =
        new RegionAgentSettings(
            new AgentId("agent-" + name),
            region,
            KafkaSettings.of("unused:9092"),
            directory.resolve("store"),
            Optional.empty(),
            KeyRingSettings.in(directory.resolve("keys")),
            "127.0.0.1",
            "127.0.0.1",
            RegionAgentSettings.Ports.ANY,
            RegionAgentSettings.Limits.DEFAULT,
            new RegionAgentSettings.Management("127.0.0.1", Optional.empty()),
            AuditSettings.IN_LOG,
            Optional.empty(),
            false);
    OpenedStore store =
        OpenedStore.open(
            new RandomIdSource(), settings.storeLocation(new SimpleMeterRegistry()), settings);
    this.authorizer =
        new HostAuthorizer(
            region,
            new CoordinatorTimeEstimator(Clock.systemUTC(), SystemRuntime.INSTANCE.monotonic()),
            SystemRuntime.INSTANCE.monotonic());
    var parts =
        new AgentServices.Dependencies(
            kms,
            reporter,
            new HostApiHandler(authorizer, kms, audit, metrics.registry()),
            () -> Optional.of(cacheKey));
    this.services =
        new AgentServices(settings, environment(settings), store, parts, metrics, Optional::empty);
    this.client =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(LeafCertificateChecker.pinned(registration().certificateSha256()))
            .build();
  }

  public AgentRegistered registration() {
    return services.registration(0, StoreStatus.directory("store"), KeyProtection.DEFAULT);
  }

  /** Makes the agents of both regions known to each other. */
  public void meet(AgentRegistered agent) {
    services.sources().agents().recordRegistration(agent, Instant.now());
  }

  /** The segment files of a snapshot, also the unfinished ones. */
  public List<String> segmentFiles(String snapshot) {
    String[] names = directory.resolve("store/snapshots").resolve(snapshot).toFile().list();
    return names == null
        ? List.of()
        : Stream.of(names).filter(name -> name.contains(".seg")).toList();
  }

  /** The patches and the files of interrupted attempts whose names start so. */
  List<Path> spareFiles(String prefix) {
    return Stream.ofNullable(directory.resolve("store/spare").toFile().listFiles())
        .flatMap(Stream::of)
        .filter(file -> file.getName().startsWith(prefix))
        .map(File::toPath)
        .sorted()
        .toList();
  }

  /** For how many segments the agent has computed a patch. */
  long patchedSegments() {
    return (long) metrics.registry().counter(MetricNames.PATCH_SEGMENTS).count();
  }

  /** Waits until a running attempt says that it has written this many bytes. */
  void awaitDone(long bytes) {
    AgentId agent = registration().agentId();
    assertTimeoutPreemptively(
        Duration.ofSeconds(20),
        () -> {
          while (services.runner().running().progressMessage(agent, region).stream()
              .flatMap(running -> running.attempts().stream())
              .noneMatch(attempt -> attempt.bytesDone() == bytes)) {
            Thread.onSpinWait();
          }
        });
  }

  /** Runs the task and gives its result. */
  public ReportMessage run(TaskMessage task) throws ReportFailedException {
    services.runner().run(task, TRACE, () -> {});
    return reporter.last();
  }

  public double bytes(String path) {
    return metrics.registry().counter(MetricNames.BYTES, "path", path).count();
  }

  /** Waits until the region has sent this many bytes to others. */
  public void awaitSent(long bytes) {
    SentBytes.await(metrics.registry(), bytes);
  }

  /** How often a data key was unwrapped. */
  public long unwraps() {
    return metrics
        .registry()
        .timer(MetricNames.KMS_CALLS, "operation", "unwrap", "outcome", "ok")
        .count();
  }

  public double seconds(String stage) {
    return metrics.registry().get(MetricNames.STAGE_TIME).tag("stage", stage).counter().count();
  }

  public double stageSeconds() {
    return metrics.registry().get(MetricNames.STAGE_TIME).counters().stream()
        .mapToDouble(Counter::count)
        .sum();
  }

  @Override
  public void close() {
    services.close();
    audit.close();
    metrics.close();
  }

  /**
   * The environment tags its registry with the region, and these tests read metrics without that
   * tag.
   */
  private static AgentEnvironment environment(RegionAgentSettings settings) {
    try (var unread = new RoleMetricsRegistry()) {
      return AgentEnvironment.system(settings, unread);
    }
  }
}
