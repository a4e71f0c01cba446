package io.sealift.app.trial;

import io.sealift.agent.RegionAgent;
import io.sealift.agent.config.RegionAgentConfig;
import io.sealift.agent.config.RegionAgentSettings;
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
import io.sealift.protocol.api.RegionApi;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.recovery.RecoveryKey;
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

  private final Deque<AutoCloseable> resources = new ArrayDeque<>();
  private final Map<AgentId, RegionAgent> agents = new ConcurrentHashMap<>();
  private final Set<RegionId> stoppedRegions = ConcurrentHashMap.newKeySet();
  private final TrialClusterSettings settings;
  private final Consumer<String> notices;
  private final DeferredRegionStarter starter;
  private final TrialSiteConfigurer configurer;
  private final Coordinator coordinator;
  private final boolean hadRecoveryKey;
  private final int loopbackPort;

  private TrialCluster(
      TrialClusterSettings settings,
      Map<String, String> environment,
      Runnable onLocked,
      Consumer<String> notices)
      throws IOException, InterruptedException, TimeoutException, CommandFailure {
    this.settings = settings;
    this.notices = notices;
    this.starter = new DeferredRegionStarter(notices, this::onRegionStopped);
    boolean started = false;
    try {
      configurer = lockAndPlan(environment);
      onLocked.run();
      configurer.save(notices);
      hadRecoveryKey = configurer.server().hasRecoveryKey();
      if (configurer.hasBroker()) {
        closeOnShutdown(BrokerConfig.of(configurer.server().kafka().read(Map.of())).start());
      }
      CoordinatorSettings coordinatorSettings =
          CoordinatorSettings.of(configurer.server().coordinator().read(Map.of()));
      loopbackPort = coordinatorSettings.loopbackPort().orElseThrow();
      coordinator =
          closeOnShutdown(
              Coordinator.start(
                  coordinatorSettings,
                  closeOnShutdown(new RoleMetricsRegistry()),
                  reason -> {},
                  BackedUpSiteFiles.of(coordinatorSettings, settings.layout())));
      closeOnShutdown(
          TrialClusterStartupLock.listening(settings.layout().root(), loopbackPort).acquire());
      startAgents();
      AtomicFile.writePrivate(
          settings.layout().clientFile(),
          ClientSettings.ENDPOINT
              + "="
              + endpoint()
              + "\n"
              + AccessKeyFile.format(administratorKey()));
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
    TrialDirectoryGuard guard = new TrialDirectoryGuard(layout);
    guard.requireOwner();
    layout.requireCurrentFormat();
    if (layout.headOfficeRegion().isEmpty()) {
      TrialSiteConfigurer configurer = new TrialSiteConfigurer(settings, environment);
      closeOnShutdown(guard.lock());
      return configurer;
    }
    closeOnShutdown(guard.lock());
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
        !retries.isTimedOut();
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
    Set<RegionId> regions = new HashSet<>(starter.waitingRegions());
    regions.addAll(stoppedRegions);
    return regions;
  }

  /**
   * Flushes Kafka's directories to disk, so that the cluster can restart after a power cut. Kafka
   * itself syncs only its records.
   */
  void sync() throws IOException {
    if (configurer.hasBroker()) {
      for (Path directory : configurer.server().kafka().directories()) {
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
        Optional.of(configurer.server().authoritiesFile()));
  }

  /**
   * The address of the coordinator's metrics. A restart reuses the same port if that is still free.
   */
  public String metricsUrl() {
    return "http://%s:%d/metrics".formatted(TrialSiteConfigurer.HOST, coordinator.metricsPort());
  }

  /** The address of a running agent's metrics. */
  public String metricsUrl(AgentId agent) {
    return "https://%s/metrics"
        .formatted(Objects.requireNonNull(agents.get(agent), agent.value()).managementEndpoint());
  }

  /** Stops a running agent, so that another process can take its place. */
  public void stopAgent(AgentId agent) {
    Objects.requireNonNull(agents.remove(agent), agent.value()).close();
  }

  String kafkaServers() throws IOException {
    return configurer.kafkaServers();
  }

  public AccessKey administratorKey() {
    return coordinator.administratorKey();
  }

  /** Returns the recovery key if this start has created it. */
  Optional<RecoveryKey> newRecoveryKey() throws IOException {
    return hadRecoveryKey ? Optional.empty() : configurer.server().firstRecoveryKey();
  }

  Path administratorKeyFile() throws IOException {
    return configurer.server().administratorKeyFile();
  }

  private void startAgents() throws IOException, CommandFailure {
    List<Runnable> regionStarts = new ArrayList<>();
    for (RegionId region : settings.regions()) {
      Region regionState = coordinator.region(region);
      if (regionState.isRemoved()) {
        onRegionStopped(region, "it was removed; to add it again: sealift region add " + region);
        continue;
      }
      StoreSetup setup = configurer.storeSetup(region);
      configurer.server().issueAgentCertificate(setup.layout(), region, regionState.principal());
      List<Runnable> agentStarts = new ArrayList<>();
      for (int number = 1; number <= settings.agentsPerRegion(); number++) {
        RegionAgentSettings agent = agentSettings(setup, region, number);
        RoleMetricsRegistry metrics = closeOnShutdown(new RoleMetricsRegistry());
        agentStarts.add(() -> startAgent(agent, metrics));
      }
      DeferredRegionStarter.RegionStart start =
          new DeferredRegionStarter.RegionStart(region, setup.settings(), agentStarts);
      regionStarts.add(
          () -> ParallelTasks.run(starter.canStartNow(start) ? agentStarts : List.of()));
    }
    resources.push(() ->
        ParallelTasks.run(agents.values().stream().<Runnable>map(agent -> agent::close).toList()));
    // Cancel the deferred agent starts before closing the running agents, so that no agent starts
    // during the shutdown.
    resources.push(starter);
    try {
      ParallelTasks.run(regionStarts);
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  /**
   * Returns the settings for one of a region's agents; {@code number} starts at 1. All agents share
   * one settings file, but each has a separate id, audit file and scratch directory.
   */
  private static RegionAgentSettings agentSettings(StoreSetup setup, RegionId region, int number)
      throws CommandFailure {
    Map<String, String> overrides = new HashMap<>();

    if (number > 1) {
      Path data = setup.layout().data();
      overrides.put(SettingsFile.AGENT_ID, AgentId.of(region, number).value());
      overrides.put(
          "log.audit-file", data.resolve("audit/region-agent-" + number + ".jsonl").toString());
      if (setup.settings().bucket().isPresent()) {
        overrides.put(SettingsFile.STORE, data.resolve("scratch-" + number).toString());
      }
    }
    // Skip the shutdown delay that lets peers finish downloads: all agents here stop together.
    return RegionAgentConfig.of(setup.agent().read(overrides)).withoutStopGrace();
  }

  private void startAgent(RegionAgentSettings agent, RoleMetricsRegistry metrics) {
    try {
      RegionAgent started = RegionAgent.start(agent, metrics);
      started.failure().thenAccept(reason -> onRegionStopped(agent.region(), reason));
      agents.put(agent.agentId(), started);
    } catch (StoreException | KmsException e) {
      onRegionStopped(agent.region(), String.valueOf(e.getMessage()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Tells the user that a region has no running agent, once per region rather than once per agent.
   */
  private void onRegionStopped(RegionId region, String reason) {
    if (stoppedRegions.add(region)) {
      notices.accept("region %s has no agent: %s".formatted(region, reason));
    }
  }

  private <T extends AutoCloseable> T closeOnShutdown(T resource) {
    resources.push(resource);
    return resource;
  }

  /** Stops the agents first and the broker last. */
  @Override
  @SuppressWarnings(
      "IllegalCatch") // AutoCloseable declares no narrower type, and all parts must be closed.
  public void close() throws IOException {
    IOException failure = null;
    while (!resources.isEmpty()) {
      try {
        resources.pop().close();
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
