package io.sealift.agent;

import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.MonitoredKms;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.server.HostApiHandler;
import io.sealift.agent.site.HostAuthorizer;
import io.sealift.agent.site.RebuildEvidenceReporter;
import io.sealift.agent.site.SiteViewService;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.AgentIdLock;
import io.sealift.blocks.transfer.NativeLibraries;
import io.sealift.model.QualifiedAgentId;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.ticket.CoordinatorTimeEstimator;
import io.sealift.security.tls.CertificateFiles;
import io.sealift.security.tls.ReloadingCertificate;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running region agent. It takes the region's tasks from Kafka, works on them, and serves the
 * region's snapshots to other agents and to hosts. It serves hosts without Kafka, too.
 *
 * <p>This is the composition root: it closes everything that it creates.
 */
public final class RegionAgent implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(RegionAgent.class);
  private static final Duration OFFLINE_STOP = Duration.ofSeconds(3);

  private final CoordinatorTimeEstimator time;
  private final AgentEnvironment environment;
  private final RoleRuntime runtime;
  private final Duration stopGrace;
  private final AgentLifecycleStatus status;
  private final AuditTrail audit;
  private final AgentServices services;
  private final StoreRegistration entry;
  private final KeyDirectiveTracker knownKeys;
  private final RegionKeyRing keyRing;
  private final KeyRingMonitor keyRingWatch;
  private final KafkaReporter reporter;
  private final SiteViewService hosts;
  private final ClusterSession session;
  private final AgentDiagnostics doctor;

  private RegionAgent(
      RegionAgentSettings settings,
      RoleMetricsRegistry telemetry,
      AuditTrail audit,
      UnaryOperator<Reporter> reports,
      AgentEnvironment environment,
      AgentDiagnostics doctor)
      throws StoreException, IOException {
    this.environment = environment;
    this.runtime = environment.runtime();
    this.time = new CoordinatorTimeEstimator(runtime, runtime.monotonic());
    Optional<ReloadingCertificate> certificate =
        ReloadingCertificate.open(
            settings.kafka().clientCertificate(), CertificateFiles.IGNORE_EXPIRY);
    certificate.ifPresent(
        own ->
            CertificateGauges.register(
                telemetry.registry(), "kafka-client", runtime, own::expiresAt));
    this.audit = audit;
    this.status = doctor.status();
    this.stopGrace = settings.limits().stopGrace();

    this.reporter = environment.reporter(settings);
    try {
      this.entry = new StoreRegistration(settings, environment, reporter, telemetry.registry());
    } catch (StoreException e) {
      reporter.close();
      throw e;
    }
    this.knownKeys = new KeyDirectiveTracker(settings.region());
    this.keyRing =
        new RegionKeyRing(
            new KeyRingLocator(
                settings.keys(), entry.location()::sharedFiles, environment.masterKey(), runtime),
            knownKeys,
            time::latest,
            time::lowerBound,
            new SecureRandom());
    this.keyRingWatch =
        new KeyRingMonitor(
            settings, keyRing, knownKeys, reporter::sendBestEffort, entry::isEmpty, runtime);

    HostAuthorizer access = new HostAuthorizer(settings.region(), time, runtime.monotonic());
    access.cutOffWhen(status.health()::isUnreachable);
    Reporter ofWork = reports.apply(new RebuildEvidenceReporter(reporter, access));
    this.services = servicesOrClose(settings, telemetry, ofWork, access);
    this.hosts =
        new SiteViewService(
            stateOwner(settings),
            access,
            keyRing.keyService(),
            knownKeys,
            reporter::report,
            runtime);
    if (services.slots() < settings.limits().slots()) {
      LOGGER
          .atWarn()
          .addKeyValue("slots", services.slots())
          .log("the heap is too small for agent.slots, using fewer");
    }
    var site =
        new ClusterSession.LocalServices(
            environment, services, entry, keyRing, keyRingWatch, knownKeys, time, hosts);
    this.session =
        new ClusterSession(settings, site, reporter, certificate, status, telemetry.registry());
    this.doctor = doctor;
    doctor.opened(
        new AgentDiagnostics.AgentComponents(reporter, session, services, time, this::whyNotReady),
        telemetry.registry());
  }

  private AgentServices servicesOrClose(
      RegionAgentSettings settings,
      RoleMetricsRegistry telemetry,
      Reporter reports,
      HostAuthorizer access)
      throws StoreException {
    boolean made = false;
    try {

      Kms kms = keyService(settings, telemetry);
      var parts =
          new AgentServices.Dependencies(
              kms,
              reports,
              new HostApiHandler(access, kms, audit, telemetry.registry()),
              () -> hosts.cacheKey());
      AgentServices wired =
          new AgentServices(
              settings, environment, entry.opened(), parts, telemetry, this::whyNotReady);
      made = true;
      return wired;
    } finally {
      if (!made) {
        entry.close();
        reporter.close();
      }
    }
  }

  private SiteViewService.StateOwner stateOwner(RegionAgentSettings settings) {
    return new SiteViewService.StateOwner(
        new QualifiedAgentId(settings.region(), settings.agentId()),
        services.admission().identity().storeId(),
        AgentIdLock.stateDirectory(settings.storeDirectory(), settings.agentId()),
        services.endpoints()::ports);
  }

  private Kms keyService(RegionAgentSettings settings, RoleMetricsRegistry telemetry) {
    return new MonitoredKms(
        keyRing.keyService(),
        settings.region(),
        audit,
        telemetry.registry(),
        calls -> runtime.sleep(Backoff.KEY_SERVICE.withJitter(calls, runtime.random())));
  }

  /**
   * Starts an agent and returns when it takes tasks. Waits for Kafka without a limit.
   *
   * @throws StoreException if the directory does not hold the region's store, or another agent with
   *     this id is running
   * @throws KmsException if the directory does not hold the region's key ring, or no password opens
   *     it
   * @throws IOException if the audit log cannot be written
   */
  public static RegionAgent start(RegionAgentSettings settings, RoleMetricsRegistry telemetry)
      throws StoreException, KmsException, IOException {
    return start(settings, telemetry, UnaryOperator.identity());
  }

  /**
   * Starts an agent, and blocks until it accepts tasks. {@code reports} decorates the agent's
   * {@link Reporter}, which lets tests simulate a hostile agent.
   *
   * @throws StoreException if the store is not the region's, or this agent is running already
   * @throws KmsException if the key ring is not the region's, or no password opens it
   */
  public static RegionAgent start(
      RegionAgentSettings settings, RoleMetricsRegistry telemetry, UnaryOperator<Reporter> reports)
      throws StoreException, KmsException, IOException {
    var environment = AgentEnvironment.system(settings, telemetry);
    var status = new AgentLifecycleStatus(environment.health(), line -> {}, line -> {});
    var doctor = new AgentDiagnostics(settings, environment, status);
    return start(settings, telemetry, reports, environment, status.joined(), doctor);
  }

  private static RegionAgent start(
      RegionAgentSettings settings,
      RoleMetricsRegistry telemetry,
      UnaryOperator<Reporter> reports,
      AgentEnvironment environment,
      CompletableFuture<?> started,
      AgentDiagnostics doctor)
      throws StoreException, KmsException, IOException {
    NativeLibraries.load();

    AuditTrail audit =
        AuditTrail.open(
            settings.audit(),
            settings.agentId().value(),
            telemetry.registry(),
            environment.runtime());
    doctor.start();
    Runnable cleanUp =
        () -> {
          doctor.close();
          audit.close();
        };
    try {
      RegionAgent agent = new RegionAgent(settings, telemetry, audit, reports, environment, doctor);
      cleanUp = agent::close;
      agent.run(started);
      cleanUp = () -> {};
      return agent;
    } finally {
      cleanUp.run();
    }
  }

  /**
   * Starts an agent. Returns when it takes tasks, or when it serves hosts from its saved view
   * because it cannot join the cluster now. It then joins in the background, and {@link #failure}
   * reports a refusal.
   *
   * @param waits receives the agent's state in one line, until it serves hosts
   * @param serves receives the state from then on
   * @throws StoreException if the store is not the region's, or another agent with this id is
   *     running
   * @throws KmsException if the key ring is not the region's, or no password opens it
   * @throws IOException if the audit log cannot be written
   */
  public static RegionAgent startAllowingOffline(
      RegionAgentSettings settings,
      RoleMetricsRegistry telemetry,
      Consumer<String> waits,
      Consumer<String> serves)
      throws StoreException, KmsException, IOException {
    return startIn(
        AgentEnvironment.system(settings, telemetry), settings, telemetry, waits, serves);
  }

  /** Like {@link #startAllowingOffline}, in the given environment. */
  public static RegionAgent startIn(
      AgentEnvironment environment,
      RegionAgentSettings settings,
      RoleMetricsRegistry telemetry,
      Consumer<String> waits,
      Consumer<String> serves)
      throws StoreException, KmsException, IOException {
    var status = new AgentLifecycleStatus(environment.health(), waits, serves);
    status.waiting("opening the store and the key ring");
    var started = CompletableFuture.anyOf(status.joined(), status.servesAlone());
    var doctor = new AgentDiagnostics(settings, environment, status);
    try {
      return start(settings, telemetry, UnaryOperator.identity(), environment, started, doctor);
    } catch (StoreException | KmsException | IOException | IllegalStateException e) {
      doctor.couldNotStart(e);
      throw e;
    }
  }

  private void run(CompletableFuture<?> started) throws StoreException, KmsException {
    try {
      entry.writes().check();
      services.startTimers(this::checkWrites);
      if (hosts.resume()) {
        status.resumed(!hosts.awaitsCoordinator());
      }
      session.start();
      while (!started.isDone()) {
        boolean unused = runtime.awaitDone(started, Duration.ofMinutes(1));
      }
      started.get();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cannot start the agent: interrupted", e);
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StoreException refusal) {
        throw refusal;
      }
      if (e.getCause() instanceof KmsException refusal) {
        throw refusal;
      }
      throw e.getCause() instanceof RuntimeException defect ? defect : new IllegalStateException(e);
    }
  }

  private void checkWrites(AgentIdLock lock) {
    if (!lock.upgradeToExclusive()) {
      status
          .failure()
          .complete("another agent with this id has started while the store was read-only");
    }
    entry.writes().check();
  }

  public Endpoint managementEndpoint() {
    return services.managementEndpoint();
  }

  /**
   * Returns a future that completes with a one-line reason if the agent fails fatally. The caller
   * must then close the agent.
   */
  public CompletionStage<String> failure() {
    return status.failure();
  }

  /** Returns true while the agent takes tasks, and Kafka, its store and its keys work. */
  public boolean isReady() {
    return whyNotReady().isEmpty();
  }

  private Optional<String> whyNotReady() {
    // Check the startup status first: during startup, the other fields may not be assigned yet.
    return status
        .whyNotReady()
        .or(
            () ->
                services
                    .storeProblem()
                    .or(() -> keyRingWatch.protection().problem().map(UntrustedText::text)));
  }

  /**
   * Stops within the grace time. The agent first takes no new tasks, and running tasks end or are
   * given back. Then the agent unregisters, lets other agents finish their transfers, and releases
   * its ports and the store.
   */
  @Override
  public void close() {
    doctor.close();
    if (status.health().isUnreachable()) {
      leaveOffline();
    } else {
      long deadline = runtime.nanoTime() + stopGrace.toNanos();
      session.leave(stopGrace);
      services.drain(Duration.ofNanos(Math.max(0, deadline - runtime.nanoTime())));
      session.disconnect();
    }
    hosts.close();
    services.close();
    entry.close();
    audit.close();
    LOGGER.atInfo().log("region agent stopped");
  }

  /**
   * Leaves the cluster while Kafka is unreachable. Tasks get no grace time, because they cannot
   * report. Closing has a timeout, because Kafka's clients may hang in a DNS lookup.
   */
  private void leaveOffline() {
    var left =
        CompletableFuture.runAsync(
            () -> {
              reporter.abort();
              session.leave(Duration.ZERO);
              session.disconnect();
            },
            runtime.threads("leave"));
    try {
      if (runtime.awaitDone(left, OFFLINE_STOP)) {
        left.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
