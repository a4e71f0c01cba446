package io.sealift.site.standalone;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.audit.AuditSettings;
import io.sealift.client.ClusterSignal;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.MetricsAddress;
import io.sealift.copy.AgentId;
import io.sealift.copy.RegionId;
import io.sealift.kafka.KafkaSettings;
import io.sealift.signature.AccessKey;
import io.sealift.telemetry.Telemetry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A whole cluster in this process: a broker, a coordinator and the agents of all regions, with one
 * directory for everything. If it is started again in this directory, it has its previous state,
 * also after {@code kill -9}.
 */
public final class StandaloneCluster implements AutoCloseable {
  private static final String HOST = "127.0.0.1";
  private static final int MAX_TARGETS = 5;
  private static final int RUNNING_PER_REGION = 5;

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final Map<AgentId, RegionAgent> agents = new ConcurrentHashMap<>();
  private final ClusterDirectory directory;
  private final KafkaSettings kafka;
  private final Coordinator coordinator;
  private final Consumer<String> notices;
  private final Set<RegionId> stopped = ConcurrentHashMap.newKeySet();
  private final WaitingRegions waiting;

  private StandaloneCluster(
      ClusterSettings settings,
      Map<RegionId, StoreChange> changes,
      Runnable onLocked,
      Consumer<String> notices)
      throws IOException, InterruptedException, TimeoutException {
    this.notices = notices;
    this.waiting = new WaitingRegions(notices, this::regionStopped);
    boolean started = false;
    try {
      directory = opened(ClusterDirectory.open(settings.directory()));
      onLocked.run();
      FreePort.require(settings.port());
      directory.settle(settings.regions());
      for (Map.Entry<RegionId, StoreChange> change : changes.entrySet()) {
        SavedRegion saved = directory.files().saved(change.getKey());
        saved.save(change.getValue());
        change.getValue().notice(saved.directory()).ifPresent(notices);
      }
      kafka =
          settings.kafkaServers().isPresent()
              ? directory.useKafka(settings.kafkaServers().get())
              : opened(directory.startKafka()).settings();
      coordinator = opened(startCoordinator(settings, directory));
      opened(ClusterSignal.listening(settings.directory(), URI.create(endpoint()).getPort()).set());
      startAgents(settings, directory);
      directory.writeClientEnvironment(endpoint(), coordinator.administratorKey());
      started = true;
    } finally {
      if (!started) {
        close();
      }
    }
  }

  /**
   * Starts the cluster, and returns when its API is available. If a region's store or key ring is
   * missing, the region has no agents, and the other regions work without it. If its S3 server or
   * Vault fails, its agents start as soon as the server works.
   *
   * @param changes new settings of regions; the directory remembers them
   * @param onLocked runs once the directory is private and locked, so a log may be opened there
   * @param notices receives one line when a region has no agents, at the start or later, and one
   *     when its wait ends; on any thread
   */
  public static StandaloneCluster start(
      ClusterSettings settings,
      Map<RegionId, StoreChange> changes,
      Runnable onLocked,
      Consumer<String> notices)
      throws IOException, InterruptedException, TimeoutException {
    return new StandaloneCluster(settings, changes, onLocked, notices);
  }

  /**
   * The regions that have no agents because their stores or key rings are missing or unavailable.
   */
  public Set<RegionId> stoppedRegions() {
    Set<RegionId> all = new HashSet<>(waiting.regions());
    all.addAll(stopped);
    return all;
  }

  /** Makes the current state durable, so that the cluster starts again after a power cut. */
  public void sync() throws IOException {
    directory.sync();
  }

  /** The address of the API, as {@code http://host:port}. */
  public String endpoint() {
    return "http://%s:%d".formatted(HOST, coordinator.port());
  }

  /** The address of the coordinator's metrics. It stays the same after a restart, if it is free. */
  public String metrics() {
    return "http://%s:%d/metrics".formatted(HOST, coordinator.metricsPort());
  }

  /** The address of a running agent's metrics. */
  public String metrics(AgentId agent) {
    return "http://%s/metrics"
        .formatted(Objects.requireNonNull(agents.get(agent), agent.value()).managementEndpoint());
  }

  /** Stops a running agent, so that another process can take its place. */
  public void stopAgent(AgentId agent) {
    Objects.requireNonNull(agents.remove(agent), agent.value()).close();
  }

  public String kafkaServers() {
    return kafka.bootstrapServers();
  }

  public AccessKey administratorKey() {
    return coordinator.administratorKey();
  }

  private Coordinator startCoordinator(ClusterSettings settings, ClusterDirectory directory)
      throws IOException, InterruptedException, TimeoutException {
    Path data = directory.coordinator();
    int port = settings.port() == 0 ? apiPort(data.resolve("port")) : settings.port();
    int metricsPort = FreePort.remembered(data.resolve("metrics-port"));
    Telemetry telemetry = opened(new Telemetry());
    return Coordinator.start(
        new CoordinatorSettings(
                Optional.empty(),
                Set.copyOf(settings.regions()),
                kafka,
                data,
                HOST,
                port,
                MAX_TARGETS,
                RUNNING_PER_REGION,
                1)
            .with(
                settings.diskReserve(),
                audit(settings.directory(), "coordinator"),
                new MetricsAddress(HOST, metricsPort == port ? 0 : metricsPort)),
        telemetry);
  }

  private int apiPort(Path file) throws IOException {
    int before = FreePort.read(file);
    int port = FreePort.remembered(file);
    if (before != 0 && port != before) {
      notices.accept(
          "another program has port %d, so the cluster now uses %d: restart running commands such as image serve, and log in again"
              .formatted(before, port));
    }
    return port;
  }

  private void startAgents(ClusterSettings settings, ClusterDirectory directory)
      throws IOException {

    List<WaitingRegions.Start> regions = new ArrayList<>();
    for (RegionId region : settings.regions()) {
      StoreAndKeySettings own = directory.files().saved(region).read();
      List<Runnable> ofRegion = new ArrayList<>();
      for (int number = 1; number <= settings.agentsPerRegion(); number++) {
        int ordinal = number;
        Telemetry telemetry = opened(new Telemetry());
        ofRegion.add(
            () ->
                startAgent(settings, own, region, ordinal, telemetry)
                    .ifPresent(agent -> agents.put(AgentId.of(region, ordinal), agent)));
      }
      regions.add(new WaitingRegions.Start(region, own, ofRegion));
    }
    parts.push(
        () ->
            AllAtOnce.run(agents.values().stream().<Runnable>map(agent -> agent::close).toList()));
    // Closed before the agents, so that none starts after them.
    parts.push(waiting);
    List<Runnable> starts = new ArrayList<>();
    for (WaitingRegions.Start region : regions) {
      starts.add(() -> AllAtOnce.run(waiting.canStartNow(region) ? region.agents() : List.of()));
    }
    try {
      AllAtOnce.run(starts);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  private Optional<RegionAgent> startAgent(
      ClusterSettings settings,
      StoreAndKeySettings own,
      RegionId region,
      int number,
      Telemetry telemetry) {
    ClusterFiles files = directory.files();
    RegionAgentSettings agent =
        new RegionAgentSettings(
            AgentId.of(region, number),
            region,
            kafka,
            own.bucket().isPresent() ? files.scratch(region, number) : files.store(region),
            own.bucket(),
            own.keys(files.keyRing(region)),
            HOST,
            HOST,
            RegionAgentSettings.Ports.ANY,
            limits(settings),
            new RegionAgentSettings.Management(HOST, Optional.empty()),
            audit(settings.directory(), AgentId.of(region, number).value()));
    try {
      RegionAgent started = RegionAgent.start(agent, telemetry);
      started.failure().thenAccept(reason -> regionStopped(region, reason));
      return Optional.of(started);
    } catch (StoreException | KmsException e) {
      regionStopped(region, String.valueOf(e.getMessage()));
      return Optional.empty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reports a region once, not for each of its agents. */
  private void regionStopped(RegionId region, String reason) {
    if (stopped.add(region)) {
      notices.accept("region %s has no agent: %s".formatted(region, reason));
    }
  }

  // All agents stop together, so none needs to finish its work for another one.
  private static RegionAgentSettings.Limits limits(ClusterSettings settings) {
    return new RegionAgentSettings.Limits(
        RegionAgentSettings.Limits.DEFAULT.slots(),
        Duration.ofSeconds(20),
        Duration.ofMinutes(10),
        Duration.ZERO,
        settings.diskReserve().bytes(),
        RegionAgentSettings.Limits.DEFAULT.stallTimeout());
  }

  /** Each role has a separate audit log. */
  private static AuditSettings audit(Path directory, String role) {
    return AuditSettings.into(directory.resolve("logs").resolve("audit-" + role + ".jsonl"));
  }

  private <T extends AutoCloseable> T opened(T part) {
    parts.push(part);
    return part;
  }

  /** Stops the agents first and the broker last. */
  @Override
  @SuppressWarnings(
      "IllegalCatch") // AutoCloseable declares no narrower type, and all parts must be closed.
  public void close() throws IOException {
    IOException failure = null;
    while (!parts.isEmpty()) {
      try {
        parts.pop().close();
      } catch (Exception e) {
        if (failure == null) {
          failure = new IOException("cannot stop the cluster: " + e.getMessage(), e);
        } else {
          failure.addSuppressed(e);
        }
      }
    }
    if (failure != null) {
      throw failure;
    }
  }
}
