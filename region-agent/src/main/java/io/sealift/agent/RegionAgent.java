package io.sealift.agent;

import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.MonitoredKms;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.KeyRingLocator;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.membership.StoreRegistration;
import io.sealift.agent.monitor.KeyRingMonitor;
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
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.CertificateGauges;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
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
  private static final Duration OFFLINE_STOP_TIMEOUT = Duration.ofSeconds(3);

  private final CoordinatorTimeEstimator coordinatorTime;
  private final AgentEnvironment environment;
  private final RoleRuntime runtime;
  private final Duration stopGrace;
  private final AgentLifecycleStatus status;
  private final AuditTrail audit;
  private final AgentServices services;
  private final StoreRegistration registration;
  private final KeyDirectiveTracker keyDirectives;
  private final RegionKeyRing keyRing;
  private final KeyRingMonitor keyRingMonitor;
  private final KafkaReporter reporter;
  private final SiteViewService siteViews;
  private final ClusterSession session;
  private final AgentDiagnostics diagnostics;

  private RegionAgent(
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      AuditTrail audit,
      UnaryOperator<Reporter> reporterDecorator,
      AgentEnvironment environment,
      AgentDiagnostics diagnostics)
      throws StoreException, IOException {
    this.environment = environment;
    this.runtime = environment.runtime();
    this.coordinatorTime = new CoordinatorTimeEstimator(runtime, runtime.monotonic());
    Optional<ReloadingCertificate> certificate =
        ReloadingCertificate.open(
            settings.kafka().clientCertificate(), CertificateFiles.IGNORE_EXPIRY);
    certificate.ifPresent(clientCertificate ->
        CertificateGauges.register(
            metrics.registry(), "kafka-client", runtime, clientCertificate::expiresAt));
    this.audit = audit;
    this.status = diagnostics.status();
    this.stopGrace = settings.limits().stopGrace();

    this.reporter = environment.reporter(settings);
    try {
      this.registration =
          new StoreRegistration(settings, environment, reporter, metrics.registry());
    } catch (StoreException e) {
      reporter.close();
      throw e;
    }
    this.keyDirectives = new KeyDirectiveTracker(settings.region());
    this.keyRing =
        new RegionKeyRing(
            new KeyRingLocator(
                settings.keys(),
                registration.location()::sharedFiles,
                environment.masterKey(),
                runtime),
            keyDirectives,
            coordinatorTime::upperBound,
            coordinatorTime::lowerBound,
            new SecureRandom());
    this.keyRingMonitor =
        new KeyRingMonitor(
            settings,
            keyRing,
            keyDirectives,
            reporter::sendBestEffort,
            registration::isEmpty,
            runtime);

    HostAuthorizer authorizer =
        new HostAuthorizer(settings.region(), coordinatorTime, runtime.monotonic());
    authorizer.setKafkaUnreachableCheck(status.health()::isUnreachable);
    Reporter taskReporter =
        reporterDecorator.apply(new RebuildEvidenceReporter(reporter, authorizer));
    this.services = createServicesOrClose(settings, metrics, taskReporter, authorizer);
    this.siteViews =
        new SiteViewService(
            stateOwner(settings),
            authorizer,
            keyRing.keyService(),
            keyDirectives,
            reporter::report,
            runtime);
    if (services.slots() < settings.limits().slots()) {
      LOGGER
          .atWarn()
          .addKeyValue("slots", services.slots())
          .log("the heap is too small for agent.slots, using fewer");
    }
    var localServices =
        new ClusterSession.LocalServices(
            environment,
            services,
            registration,
            keyRing,
            keyRingMonitor,
            keyDirectives,
            coordinatorTime,
            siteViews);
    this.session =
        new ClusterSession(
            settings, localServices, reporter, certificate, status, metrics.registry());
    this.diagnostics = diagnostics;
    diagnostics.onOpened(
        new AgentDiagnostics.AgentComponents(
            reporter, session, services, coordinatorTime, this::whyNotReady),
        metrics.registry());
  }

  private AgentServices createServicesOrClose(
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      Reporter taskReporter,
      HostAuthorizer authorizer)
      throws StoreException {
    boolean created = false;
    try {

      Kms kms = keyService(settings, metrics);
      var dependencies =
          new AgentServices.Dependencies(
              kms,
              taskReporter,
              new HostApiHandler(authorizer, kms, audit, metrics.registry()),
              () -> siteViews.cacheKey());
      AgentServices services =
          new AgentServices(
              settings,
              environment,
              registration.openedStore(),
              dependencies,
              metrics,
              this::whyNotReady);
      created = true;
      return services;
    } finally {
      if (!created) {
        registration.close();
        reporter.close();
      }
    }
  }

  private SiteViewService.StateOwner stateOwner(RegionAgentSettings settings) {
    return new SiteViewService.StateOwner(
        new QualifiedAgentId(settings.region(), settings.agentId()),
        services.acceptance().identity().storeId(),
        AgentIdLock.stateDirectory(settings.storeDirectory(), settings.agentId()),
        services.endpoints()::dialers);
  }

  private Kms keyService(RegionAgentSettings settings, RoleMetricsRegistry metrics) {
    return new MonitoredKms(
        keyRing.keyService(),
        settings.region(),
        audit,
        metrics.registry(),
        attempts -> runtime.sleep(Backoff.KEY_SERVICE.withJitter(attempts, runtime.random())));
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
  public static RegionAgent start(RegionAgentSettings settings, RoleMetricsRegistry metrics)
      throws StoreException, KmsException, IOException {
    return start(settings, metrics, UnaryOperator.identity());
  }

  /**
   * Starts an agent, and blocks until it accepts tasks. {@code reporterDecorator} decorates the
   * agent's {@link Reporter}, which lets tests simulate a hostile agent.
   *
   * @throws StoreException if the store is not the region's, or this agent is running already
   * @throws KmsException if the key ring is not the region's, or no password opens it
   */
  public static RegionAgent start(
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      UnaryOperator<Reporter> reporterDecorator)
      throws StoreException, KmsException, IOException {
    var environment = AgentEnvironment.system(settings, metrics);
    var status = new AgentLifecycleStatus(environment.health(), line -> {}, line -> {});
    var diagnostics = new AgentDiagnostics(settings, environment, status);
    return start(settings, metrics, reporterDecorator, environment, status.joined(), diagnostics);
  }

  private static RegionAgent start(
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      UnaryOperator<Reporter> reporterDecorator,
      AgentEnvironment environment,
      CompletableFuture<?> started,
      AgentDiagnostics diagnostics)
      throws StoreException, KmsException, IOException {
    NativeLibraries.load();

    AuditTrail audit =
        AuditTrail.open(
            settings.audit(),
            settings.agentId().value(),
            metrics.registry(),
            environment.runtime());
    diagnostics.start();
    Runnable cleanUp =
        () -> {
          diagnostics.close();
          audit.close();
        };
    try {
      RegionAgent agent =
          new RegionAgent(settings, metrics, audit, reporterDecorator, environment, diagnostics);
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
   * @param onWaiting receives the agent's state in one line, until it serves hosts
   * @param onServing receives the state from then on
   * @throws StoreException if the store is not the region's, or another agent with this id is
   *     running
   * @throws KmsException if the key ring is not the region's, or no password opens it
   * @throws IOException if the audit log cannot be written
   */
  public static RegionAgent startAllowingOffline(
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      Consumer<String> onWaiting,
      Consumer<String> onServing)
      throws StoreException, KmsException, IOException {
    return startIn(
        AgentEnvironment.system(settings, metrics), settings, metrics, onWaiting, onServing);
  }

  /** Like {@link #startAllowingOffline}, in the given environment. */
  public static RegionAgent startIn(
      AgentEnvironment environment,
      RegionAgentSettings settings,
      RoleMetricsRegistry metrics,
      Consumer<String> onWaiting,
      Consumer<String> onServing)
      throws StoreException, KmsException, IOException {
    var status = new AgentLifecycleStatus(environment.health(), onWaiting, onServing);
    status.reportWaiting("opening the store and the key ring");
    var started = CompletableFuture.anyOf(status.joined(), status.servingOffline());
    var diagnostics = new AgentDiagnostics(settings, environment, status);
    try {
      return start(settings, metrics, UnaryOperator.identity(), environment, started, diagnostics);
    } catch (StoreException | KmsException | IOException | IllegalStateException e) {
      diagnostics.onStartFailed(e);
      throw e;
    }
  }

  private void run(CompletableFuture<?> started) throws StoreException, KmsException {
    try {
      registration.writability().check();
      services.startTimers(this::checkWrites);
      if (siteViews.resume()) {
        status.markResumed(!siteViews.awaitsCoordinator());
      }
      session.start();
      while (!started.isDone()) {
        var _ = runtime.awaitDone(started, Duration.ofMinutes(1));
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
    registration.writability().check();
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
        .or(() ->
            services
                .storeProblem()
                .or(() -> keyRingMonitor.protection().problem().map(UntrustedText::text)));
  }

  /**
   * Stops within the grace time. The agent first takes no new tasks, and running tasks end or are
   * given back. Then the agent unregisters, lets other agents finish their transfers, and releases
   * its ports and the store.
   */
  @Override
  public void close() {
    diagnostics.close();
    if (status.health().isUnreachable()) {
      leaveOffline();
    } else {
      long deadline = runtime.nanoTime() + stopGrace.toNanos();
      session.leave(stopGrace);
      services.drain(Duration.ofNanos(Math.max(0, deadline - runtime.nanoTime())));
      session.disconnect();
    }
    siteViews.close();
    services.close();
    registration.close();
    audit.close();
    LOGGER.atInfo().log("region agent stopped");
  }

  /**
   * Leaves the cluster while Kafka is unreachable. Tasks get no grace time, because they cannot
   * report. Closing has a timeout, because Kafka's clients may hang in a DNS lookup.
   */
  private void leaveOffline() {
    var leaveFuture =
        CompletableFuture.runAsync(
            () -> {
              reporter.abort();
              session.leave(Duration.ZERO);
              session.disconnect();
            },
            runtime.threads("leave"));
    try {
      if (runtime.awaitDone(leaveFuture, OFFLINE_STOP_TIMEOUT)) {
        leaveFuture.join();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
