package io.sealift.agent;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.diagnosis.DiagnosisSender;
import io.sealift.agent.diagnosis.DiagnosticStateStore;
import io.sealift.agent.intake.KafkaReporter;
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
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.security.ticket.CoordinatorTimeEstimator;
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
  private static final Duration START = Duration.ofSeconds(20);

  private static final Duration STEP = Duration.ofMillis(500);
  private static final Duration SAVE = Duration.ofSeconds(5);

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
  private final DiagnosticStateStore notebook;
  private final DiagnosisSender sender;
  private final Worker steps;
  private final Worker saves;
  private volatile Optional<AgentComponents> opened = Optional.empty();
  private volatile Optional<String> failure = Optional.empty();

  AgentDiagnostics(
      RegionAgentSettings settings, AgentEnvironment environment, AgentLifecycleStatus status) {
    RoleRuntime runtime = environment.runtime();
    this.environment = environment;
    this.steps = runtime.worker("diagnosis");
    this.saves = runtime.worker("notes");
    this.settings = settings;
    this.status = status;
    this.checks = new AgentHealthChecks(settings);
    SecretRedactor redaction = new SecretRedactor();
    this.notebook =
        new DiagnosticStateStore(
            checks.notesFile(),
            RecentLogBuffer.OF_PROCESS,
            () -> checks.registerSecrets(redaction),
            runtime);
    this.sender =
        new DiagnosisSender(
            new QualifiedAgentId(settings.region(), settings.agentId()), this, notebook);
  }

  void start() {
    InstantSource steady = environment.runtime().monotonic();
    Instant late = steady.instant().plus(START);
    steps.repeat(
        STEP,
        STEP,
        () -> {
          boolean hasStarted = status.joined().isDone() || steady.instant().isAfter(late);
          if (hasStarted && opened.map(parts -> parts.session().speaksForAgent()).orElse(true)) {

            sender.step(steady.instant());
          }
        });
  }

  void opened(AgentComponents parts, MeterRegistry meters) {
    opened = Optional.of(parts);
    parts.session().observer = sender::onMessage;
    saves.repeat(
        Duration.ZERO,
        SAVE,
        () -> {
          var sources = sources(parts);
          notebook.change(notes -> notes.withSources(sources));
          notebook.save();
        });
    Gauge.builder(
            MetricNames.AGENT_CLOCK_OFFSET,
            () ->
                parts
                    .time()
                    .clockOffset()
                    .map(ahead -> (double) ahead.plusMillis(500).toSeconds())
                    .orElse(Double.NaN))
        .baseUnit("seconds")
        .register(meters);
  }

  /**
   * Returns at most one agent for the network check to connect to: an agent of this region's hub
   * or, without a hub, of the head office. Other sites are not checked, because they may be behind
   * NAT.
   */
  private List<NetworkChecks.AgentAddress> sources(AgentComponents parts) {
    SourceAgentSelector agents = parts.services().sources();
    Optional<RegionId> hub = parts.services().directives().hub();
    return agents.agents().regions().stream()
        .filter(parts.services().directives()::fetchesFrom)
        .flatMap(region -> agents.live(region).stream())
        .filter(
            agent ->
                hub.isPresent()
                    || agent.tunnel().filter(TunnelAccess::atHeadOffice).isPresent()
                    || settings
                        .kafka()
                        .bootstrapServers()
                        .startsWith(agent.controlEndpoint().host() + ":"))
        .limit(1)
        .map(
            agent ->
                new NetworkChecks.AgentAddress(
                    agent.region(),
                    new NetworkChecks.ControlPort(agent.controlEndpoint(), agent.others()),
                    Optional.of(agent.blockEndpoint().port()),
                    agent.certificateSha256(),
                    agent.tunnel().map(any -> agent.agentId())))
        .toList();
  }

  @Override
  public boolean isCutOff() {
    return opened.filter(parts -> parts.session().isCutOff()).isPresent();
  }

  @Override
  public List<CheckResult> checkMachine() throws InterruptedException {
    CheckRunner list = new CheckRunner();
    list.add(
        checks.readiness(
            failure.or(opened.map(AgentComponents::whyNotReady).orElse(status::whyNotReady))));
    environment.probes().startMachineChecks(list, environment.runtime().instant());
    list.add(MachineChecks.clock(opened.flatMap(parts -> parts.time().clockOffset())));
    return list.results();
  }

  @Override
  public List<CheckResult> checkNetwork() throws InterruptedException {
    CheckRunner list = new CheckRunner();
    environment.probes().startNetworkChecks(list, opened.map(this::sources).orElse(List.of()));
    return list.results();
  }

  @Override
  public boolean deliver(AgentMessage.SiteDiagnosed report) throws InterruptedException {
    Optional<AgentComponents> parts = opened;
    if (parts.isPresent()) {
      return parts.get().reporter().deliver(report);
    }
    // Give up if Kafka is unreachable: a Kafka producer would block, and so delay the error message
    // of a failed start.
    if (checkNetwork().stream().anyMatch(result -> result.verdict() != CheckResult.Verdict.OK)) {
      return false;
    }
    try (KafkaReporter own = environment.reporter(settings)) {
      return own.deliver(report);
    }
  }

  /**
   * Records in the diagnostic state that the agent has stopped. Must be called while its reporter
   * is open.
   */
  void close() {
    steps.close();
    saves.close();
    if (opened.isPresent()) {
      end(Optional.ofNullable(status.failure().getNow(null)));
      opened = Optional.empty();
    }
  }

  /**
   * Records and reports a failed start. Writes nothing if another process runs with this agent id,
   * or if the data has an unsupported format.
   */
  void couldNotStart(Exception problem) {
    if (failure.isEmpty()
        && !notebook.belongsToOther()
        && DataFormat.refusalIn(problem).isEmpty()) {
      end(Optional.of(String.valueOf(problem.getMessage())));
    }
  }

  private void end(Optional<String> reason) {
    failure = reason;
    try {
      if (reason.isPresent()) {
        sender.failed(reason.get());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    notebook.change(notes -> notes.withHasEnded(true));
    notebook.save();
  }

  AgentLifecycleStatus status() {
    return status;
  }
}
