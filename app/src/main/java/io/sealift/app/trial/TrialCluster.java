package io.sealift.app.trial;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.RegionAgentConfig;
import io.sealift.agent.RegionAgentSettings;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.app.broker.BrokerConfig;
import io.sealift.app.layout.BackedUpSiteFiles;
import io.sealift.app.layout.SettingsFile;
import io.sealift.app.layout.TrialClusterLayout;
import io.sealift.app.layout.TrialDirectoryGuard;
import io.sealift.app.setup.StoreSetup;
import io.sealift.client.ApiClient;
import io.sealift.client.ClientSettings;
import io.sealift.client.TrialClusterStartupLock;
import io.sealift.client.report.CommandFailure;
import io.sealift.coordinator.Coordinator;
import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.account.AccessKeyFile;
import io.sealift.coordinator.state.Region;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.RecoveryKey;
import io.sealift.protocol.api.RegionApi;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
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
 * Runs a trial cluster in this process: the broker, the coordinator and the agents. Its state is
 * kept in one directory, and survives restarts and {@code kill -9}.
 */
public final class TrialCluster implements AutoCloseable {
  static final Duration TIMEOUT = Duration.ofSeconds(60);

  private final Deque<AutoCloseable> parts = new ArrayDeque<>();
  private final Map<AgentId, RegionAgent> agents = new ConcurrentHashMap<>();
  private final Set<RegionId> stopped = ConcurrentHashMap.newKeySet();
  private final TrialClusterSettings settings;
  private final Consumer<String> notices;
  private final DeferredRegionStarter waiting;
  private final TrialSiteConfigurer sites;
  private final Coordinator coordinator;
  private final int loopbackPort;

  private TrialCluster(
      TrialClusterSettings settings,
      Map<String, String> environment,
      Runnable onLocked,
      Consumer<String> notices)
      throws IOException, InterruptedException, TimeoutException, CommandFailure {
    this.settings = settings;
    this.notices = notices;
    this.waiting = new DeferredRegionStarter(notices, this::regionStopped);
    boolean started = false;
    try {
      sites = lockAndPlan(environment);
      onLocked.run();
      sites.save(notices);
      if (sites.hasBroker()) {
        opened(BrokerConfig.of(sites.server().kafka().read(Map.of())).start());
      }
      CoordinatorSettings own = CoordinatorSettings.of(sites.server().coordinator().read(Map.of()));
      loopbackPort = own.loopbackPort().orElseThrow();
      coordinator =
          opened(
              Coordinator.start(
                  own,
                  opened(new RoleMetricsRegistry()),
                  reason -> {},
                  BackedUpSiteFiles.of(own, settings.layout())));
      opened(TrialClusterStartupLock.listening(settings.layout().root(), loopbackPort).set());
      startAgents();
      AtomicFile.writePrivate(
          settings.layout().clientFile(),
          ClientSettings.ENDPOINT
              + "="
              + endpoint()
              + "\n"
              + AccessKeyFile.lines(administratorKey()));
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
   * @param environment has the AWS variables for a new bucket
   * @param onLocked runs once the directory is private and locked, so a log may be opened there
   * @param notices receives lines for the user, at the start or later; on any thread
   * @throws IOException if the directory is another user's or in use, or a role cannot start
   * @throws CommandFailure with {@code USAGE} for invalid settings, or {@code REFUSED} if the
   *     authority is lost
   */
  public static TrialCluster start(
      TrialClusterSettings settings,
      Map<String, String> environment,
      Runnable onLocked,
      Consumer<String> notices)
      throws IOException, InterruptedException, TimeoutException, CommandFailure {
    return new TrialCluster(settings, environment, onLocked, notices);
  }

  /**
   * Locks the directory and prepares the sites' settings. For a new cluster, validates the options
   * before creating the lock, so that an invalid option leaves no files behind.
   */
  private TrialSiteConfigurer lockAndPlan(Map<String, String> environment)
      throws IOException, CommandFailure {
    TrialClusterLayout layout = settings.layout();
    TrialDirectoryGuard access = new TrialDirectoryGuard(layout);
    access.requireOwner();
    layout.requireCurrentFormat();
    if (layout.server().isEmpty()) {
      TrialSiteConfigurer planned = new TrialSiteConfigurer(settings, environment);
      opened(access.lock());
      return planned;
    }
    opened(access.lock());
    for (RegionId region : layout.regions()) {
      layout.site(region).updatePathsAfterMove();
    }
    return new TrialSiteConfigurer(settings, environment);
  }

  /**
   * Returns when every region has its agents, except the {@link #stoppedRegions}.
   *
   * @throws CommandFailure with {@code FAILED} if agents are still missing after a minute
   */
  public void awaitAgents() throws IOException, InterruptedException, CommandFailure {
    for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.NEARBY, TIMEOUT);
        !retries.isOver();
        retries.pause()) {
      Set<RegionId> missing = new HashSet<>(settings.regions());
      missing.removeAll(stoppedRegions());
      client().call(RegionApi.LIST_REGIONS).regions().stream()
          .filter(region -> region.agents() >= settings.agentsPerRegion())
          .forEach(region -> missing.remove(region.region()));
      if (missing.isEmpty()) {
        return;
      }
    }
    throw CommandFailure.failed(
        "not every region has its agents after %d s; see %s"
            .formatted(TIMEOUT.toSeconds(), settings.layout().logs()));
  }

  /** Returns an API client that uses the administrator's access key over plain HTTP. */
  public ApiClient client() {
    return new ApiClient(new ClientSettings(URI.create(endpoint()), administratorKey()), TIMEOUT);
  }

  /** The regions that have no agents, because they were removed or their storage fails. */
  public Set<RegionId> stoppedRegions() {
    Set<RegionId> all = new HashSet<>(waiting.regions());
    all.addAll(stopped);
    return all;
  }

  /**
   * Flushes Kafka's directories to disk, so that the cluster can restart after a power cut. Kafka
   * itself syncs only its records.
   */
  void sync() throws IOException {
    if (sites.hasBroker()) {
      for (Path directory : sites.server().kafka().directories()) {
        Directories.syncAll(directory);
      }
    }
  }

  /** The address of the API and the console without TLS, as {@code http://host:port}. */
  public String endpoint() {
    return "http://%s:%d".formatted(TrialSiteConfigurer.HOST, loopbackPort);
  }

  /** The administrator's login, with TLS. */
  public ClientSettings login() {
    return new ClientSettings(
        URI.create("https://%s:%d/".formatted(TrialSiteConfigurer.HOST, coordinator.port())),
        administratorKey(),
        Optional.of(sites.server().authorities()));
  }

  /**
   * The address of the coordinator's metrics. A restart reuses the same port if that is still free.
   */
  public String metrics() {
    return "http://%s:%d/metrics".formatted(TrialSiteConfigurer.HOST, coordinator.metricsPort());
  }

  /** The address of a running agent's metrics. */
  public String metrics(AgentId agent) {
    return "https://%s/metrics"
        .formatted(Objects.requireNonNull(agents.get(agent), agent.value()).managementEndpoint());
  }

  /** Stops a running agent, so that another process can take its place. */
  public void stopAgent(AgentId agent) {
    Objects.requireNonNull(agents.remove(agent), agent.value()).close();
  }

  String kafkaServers() throws IOException {
    return sites.kafkaServers();
  }

  public AccessKey administratorKey() {
    return coordinator.administratorKey();
  }

  /** Creates the recovery key, or returns empty if the cluster already has one. */
  Optional<RecoveryKey> createRecoveryKey() throws IOException {
    return sites.server().createRecoveryKey(false);
  }

  Path administratorKeyFile() throws IOException {
    return sites.server().administratorKey();
  }

  private void startAgents() throws IOException, CommandFailure {
    List<Runnable> starts = new ArrayList<>();
    for (RegionId region : settings.regions()) {
      Region known = coordinator.region(region);
      if (known.isRemoved()) {
        regionStopped(region, "it was removed; to add it again: sealift region add " + region);
        continue;
      }
      StoreSetup site = sites.agent(region);
      sites.server().certify(site.layout(), region, known.principal());
      List<Runnable> ofRegion = new ArrayList<>();
      for (int number = 1; number <= settings.agentsPerRegion(); number++) {
        RegionAgentSettings agent = agentSettings(site, region, number);
        RoleMetricsRegistry telemetry = opened(new RoleMetricsRegistry());
        ofRegion.add(() -> startAgent(agent, telemetry));
      }
      DeferredRegionStarter.RegionStart start =
          new DeferredRegionStarter.RegionStart(region, site.settings(), ofRegion);
      starts.add(() -> ParallelTasks.run(waiting.canStartNow(start) ? ofRegion : List.of()));
    }
    parts.push(
        () ->
            ParallelTasks.run(
                agents.values().stream().<Runnable>map(agent -> agent::close).toList()));
    // Cancel the deferred agent starts before closing the running agents, so that no agent starts
    // during the shutdown.
    parts.push(waiting);
    try {
      ParallelTasks.run(starts);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Returns the settings for one of a region's agents; {@code number} starts at 1. All agents share
   * one settings file, but each has a separate id, audit file and scratch directory.
   */
  private static RegionAgentSettings agentSettings(StoreSetup site, RegionId region, int number)
      throws CommandFailure {
    Map<String, String> own = new HashMap<>();

    if (number > 1) {
      Path data = site.layout().data();
      own.put(SettingsFile.AGENT_ID, AgentId.of(region, number).value());
      own.put("log.audit-file", data.resolve("audit/region-agent-" + number + ".jsonl").toString());
      if (site.settings().bucket().isPresent()) {
        own.put(SettingsFile.STORE, data.resolve("scratch-" + number).toString());
      }
    }
    // Skip the shutdown delay that lets peers finish downloads: all agents here stop together.
    return RegionAgentConfig.of(site.agent().read(own)).withoutStopGrace();
  }

  private void startAgent(RegionAgentSettings agent, RoleMetricsRegistry telemetry) {
    try {
      RegionAgent started = RegionAgent.start(agent, telemetry);
      started.failure().thenAccept(reason -> regionStopped(agent.region(), reason));
      agents.put(agent.agentId(), started);
    } catch (StoreException | KmsException e) {
      regionStopped(agent.region(), String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Tells the user that a region has no running agent, once per region rather than once per agent.
   */
  private void regionStopped(RegionId region, String reason) {
    if (stopped.add(region)) {
      notices.accept("region %s has no agent: %s".formatted(region, reason));
    }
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
