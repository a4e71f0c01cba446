package io.sealift.agent;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.diagnosis.DiagnosisSender;
import io.sealift.agent.diagnosis.DiagnosticStateStore;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.monitor.AgentHealthChecks;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.MachineChecks;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.operations.doctor.RecentLogBuffer;
import io.sealift.operations.doctor.SecretRedactor;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.CheckResult;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Runs the agent's health checks in the background, and reports the results to the head office. It
 * starts before the rest of the agent, so that it can also report a failed start. Thread-safe.
 */
final class AgentDiagnostics implements DiagnosisSender.DiagnosedAgent {
  /** How long the agent may take to join the cluster before it reports what it is waiting for. */
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(20);

  private static final Duration STEP_INTERVAL = Duration.ofMillis(500);
  private static final Duration SAVE_INTERVAL = Duration.ofSeconds(5);

  /** The agent's components that become available once its store is open. */
  record AgentComponents(
      KafkaReporter reporter,
      ClusterSession session,
      AgentServices services,
      CoordinatorTimeEstimator time,
      Supplier<Optional<String>> whyNotReady) {}

  private final RegionAgentSettings settings;
  private final AgentLifecycleStatus status;
  private final AgentHealthChecks checks;
  private final AgentEnvironment environment;
  private final DiagnosticStateStore stateStore;
  private final DiagnosisSender sender;
  private final Worker diagnosisWorker;
  private final Worker saveWorker;
  private volatile Optional<AgentComponents> openedComponents = Optional.empty();
  private volatile Optional<String> failure = Optional.empty();

  AgentDiagnostics(
      RegionAgentSettings settings, AgentEnvironment environment, AgentLifecycleStatus status) {
    RoleRuntime runtime = environment.runtime();
    this.environment = environment;
    this.diagnosisWorker = runtime.worker("diagnosis");
    this.saveWorker = runtime.worker("notes");
    this.settings = settings;
    this.status = status;
    this.checks = new AgentHealthChecks(settings);
    SecretRedactor redactor = new SecretRedactor();
    this.stateStore =
        new DiagnosticStateStore(
            checks.stateFile(),
            RecentLogBuffer.INSTANCE,
            () -> checks.registerSecrets(redactor),
            runtime);
    this.sender =
        new DiagnosisSender(
            new QualifiedAgentId(settings.region(), settings.agentId()), this, stateStore);
  }

  void start() {
    InstantSource monotonicClock = environment.runtime().monotonic();
    Instant startupDeadline = monotonicClock.instant().plus(STARTUP_TIMEOUT);
    diagnosisWorker.repeat(
        STEP_INTERVAL,
        STEP_INTERVAL,
        () -> {
          boolean hasStarted =
              status.joined().isDone() || monotonicClock.instant().isAfter(startupDeadline);
          if (hasStarted
              && openedComponents
                  .map(components -> components.session().maySendHealthReports())
                  .orElse(true)) {

            sender.step(monotonicClock.instant());
          }
        });
  }

  void onOpened(AgentComponents components, MeterRegistry meters) {
    openedComponents = Optional.of(components);
    components.session().observer = sender::onMessage;
    saveWorker.repeat(
        Duration.ZERO,
        SAVE_INTERVAL,
        () -> {
          var sources = sources(components);
          stateStore.update(state -> state.withSources(sources));
          stateStore.save();
        });
    Gauge.builder(
            MetricNames.AGENT_CLOCK_OFFSET,
            () ->
                components
                    .time()
                    .clockOffset()
                    .map(offset -> (double) offset.plusMillis(500).toSeconds())
                    .orElse(Double.NaN))
        .baseUnit("seconds")
        .register(meters);
  }

  /**
   * Returns at most one agent for the network check to connect to: an agent of this region's hub
   * or, without a hub, of the head office. Other sites are not checked, because they may be behind
   * NAT.
   */
  private List<NetworkChecks.AgentAddress> sources(AgentComponents components) {
    SourceAgentSelector sourceSelector = components.services().sources();
    Optional<RegionId> hub = components.services().directives().hub();
    return sourceSelector.agents().regions().stream()
        .filter(components.services().directives()::fetchesFrom)
        .flatMap(region -> sourceSelector.liveAgents(region).stream())
        .filter(agent ->
            hub.isPresent()
                || agent.tunnel().filter(TunnelAccess::atHeadOffice).isPresent()
                || settings
                    .kafka()
                    .bootstrapServers()
                    .startsWith(agent.controlEndpoint().host() + ":"))
        .limit(1)
        .map(agent ->
            new NetworkChecks.AgentAddress(
                agent.region(),
                new NetworkChecks.ControlPort(agent.controlEndpoint(), agent.others()),
                Optional.of(agent.blockEndpoint().port()),
                agent.certificateSha256(),
                agent.tunnel().map(tunnel -> agent.agentId())))
        .toList();
  }

  @Override
  public boolean isDisconnected() {
    return openedComponents.filter(components -> components.session().isCutOff()).isPresent();
  }

  @Override
  public List<CheckResult> checkMachine() throws InterruptedException {
    CheckRunner runner = new CheckRunner();
    runner.add(
        checks.readiness(
            failure.or(
                openedComponents.map(AgentComponents::whyNotReady).orElse(status::whyNotReady))));
    environment.probes().startMachineChecks(runner, environment.runtime().instant());
    runner.add(
        MachineChecks.checkClock(
            openedComponents.flatMap(components -> components.time().clockOffset())));
    return runner.results();
  }

  @Override
  public List<CheckResult> checkNetwork() throws InterruptedException {
    CheckRunner runner = new CheckRunner();
    environment
        .probes()
        .startNetworkChecks(runner, openedComponents.map(this::sources).orElse(List.of()));
    return runner.results();
  }

  @Override
  public boolean deliver(AgentMessage.SiteDiagnosed report) throws InterruptedException {
    Optional<AgentComponents> components = openedComponents;
    if (components.isPresent()) {
      return components.get().reporter().deliver(report);
    }
    // Give up if Kafka is unreachable: a Kafka producer would block, and so delay the error message
    // of a failed start.
    if (checkNetwork().stream().anyMatch(result -> result.verdict() != CheckResult.Verdict.OK)) {
      return false;
    }
    try (KafkaReporter reporter = environment.reporter(settings)) {
      return reporter.deliver(report);
    }
  }

  /**
   * Records in the diagnostic state that the agent has stopped. Must be called while its reporter
   * is open.
   */
  void close() {
    diagnosisWorker.close();
    saveWorker.close();
    if (openedComponents.isPresent()) {
      recordShutdown(Optional.ofNullable(status.failure().getNow(null)));
      openedComponents = Optional.empty();
    }
  }

  /**
   * Records and reports a failed start. Writes nothing if another process runs with this agent id,
   * or if the data has an unsupported format.
   */
  void onStartFailed(Exception cause) {
    if (failure.isEmpty()
        && !stateStore.isOwnedByOtherProcess()
        && DataFormat.findFormatException(cause).isEmpty()) {
      recordShutdown(Optional.of(String.valueOf(cause.getMessage())));
    }
  }

  private void recordShutdown(Optional<String> reason) {
    failure = reason;
    try {
      if (reason.isPresent()) {
        sender.reportFatalError(reason.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    stateStore.update(state -> state.withHasEnded(true));
    stateStore.save();
  }

  AgentLifecycleStatus status() {
    return status;
  }
}
