package io.sealift.agent;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.backup.SiteBackupService;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.intake.AgentKafka;
import io.sealift.agent.intake.AgentRegistryUpdater;
import io.sealift.agent.intake.CertificateRenewal;
import io.sealift.agent.intake.DirectiveListener;
import io.sealift.agent.intake.Heartbeat;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.TaskConsumer;
import io.sealift.agent.intake.TaskRecordDecoder;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.link.LinkProbeScheduler;
import io.sealift.agent.membership.AgentEndpoints;
import io.sealift.agent.membership.RegionMembership;
import io.sealift.agent.membership.StoreRegistration;
import io.sealift.agent.monitor.KeyRingMonitor;
import io.sealift.agent.site.SiteViewService;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.AgentIdLock;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.tls.ReloadingCertificate;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The parts of an agent that need Kafka. They join the cluster on a separate thread, without a time
 * limit, so that the agent can serve its hosts meanwhile. The removal of the region ends the
 * session, but not the agent. Thread-safe: this object guards the start and the end of the parts.
 */
final class ClusterSession {
  private static final Logger LOGGER = LoggerFactory.getLogger(ClusterSession.class);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration MEMBERSHIP_CHECK_INTERVAL = Duration.ofSeconds(1);

  private final RoleRuntime runtime;
  private final AgentKafka kafka;
  private final RegionAgentSettings settings;
  private final LocalServices local;
  private final AgentServices services;
  private final KafkaReporter reporter;
  private final AgentLifecycleStatus status;
  private final KafkaHealth health;

  private final List<TopicSubscription> subscriptions = new CopyOnWriteArrayList<>();
  private final DirectiveListener directives;
  private final TaskConsumer taskConsumer;
  private final Heartbeat heartbeat;
  private final RegionMembership membership;
  private final LinkProbeScheduler probes;
  private final SiteBackupService backups;
  private final Optional<CertificateRenewal> renewal;
  private final Worker joinWorker;
  private final Worker membershipWorker;
  private final Worker addressWorker;
  private final Worker damageReportWorker;
  private final Lock lifecycleLock = new ReentrantLock();
  private Runnable stopMonitor = () -> {};
  private boolean hasLeft;
  private volatile boolean hasReachedKafka;
  volatile Consumer<SiteMessage> observer = message -> {};

  /** The agent's components that work without Kafka. {@link RegionAgent} closes them. */
  record LocalServices(
      AgentEnvironment environment,
      AgentServices services,
      StoreRegistration registration,
      RegionKeyRing keyRing,
      KeyRingMonitor keyRingMonitor,
      KeyDirectiveTracker keyDirectives,
      CoordinatorTimeEstimator time,
      SiteViewService siteViews) {}

  /** Creates the session. It uses the network only after {@link #start}. */
  ClusterSession(
      RegionAgentSettings settings,
      LocalServices local,
      KafkaReporter reporter,
      Optional<ReloadingCertificate> certificate,
      AgentLifecycleStatus status,
      MeterRegistry meters) {
    this.runtime = local.environment().runtime();
    this.kafka = local.environment().kafka();
    this.joinWorker = runtime.worker("join");
    this.membershipWorker = runtime.worker("membership");
    this.addressWorker = runtime.worker("own-address");
    this.damageReportWorker = runtime.worker("damage-reports");
    this.settings = settings;
    this.local = local;
    this.services = local.services();
    this.reporter = reporter;
    this.status = status;
    this.health = status.health();

    this.taskConsumer =
        new TaskConsumer(
            kafka,
            runtime,
            this::runTask,
            new TaskConsumer.Capacity(
                services.slots(),
                services.tasksAhead(),
                job ->
                    job.equals(SnapshotVerificationRange.SCRUB_JOB_ID)
                        || services.directives().isLimited(job),
                services.runner().running()::hasStuckAttemptFor,
                reporter.idleState()),
            health,
            new TaskRecordDecoder(settings.region(), meters, runtime));
    services.tickets().onUse(reporter.idleState()::wake);
    QualifiedAgentId name = new QualifiedAgentId(settings.region(), settings.agentId());
    this.probes = services.linkProbes(name);
    this.backups =
        new SiteBackupService(
            name,
            local.keyRing(),
            PinnedRecoveryKey.besideRing(settings.keys().directory()),
            reporter::reportBackups,
            runtime,
            local.time()::lowerBound);
    this.renewal =
        certificate.map(clientCertificate ->
            new CertificateRenewal(name, clientCertificate, reporter, runtime));
    this.directives =
        new DirectiveListener(
                services.tickets(),
                services.directives(),
                services.acceptance(),
                local.keyDirectives(),
                local.time(),
                runtime)
            .observedBy(message ->
                renewal.ifPresent(certificateRenewal -> certificateRenewal.onDirective(message)));
    this.heartbeat =
        new Heartbeat(
            name,
            reporter,
            services.runner().running(),
            () ->
                registration()
                    .withSeen(local.siteViews().seenPosition())
                    .withKafkaProblem(health.lastingProblem().map(UntrustedText::new)),
            runtime);
    String machineId =
        AgentIdLock.machineId(runtime, settings.storeDirectory(), settings.agentId());
    this.membership =
        new RegionMembership(name, services.sources(), registration().storeStatus(), machineId);
  }

  private AgentRegistered registration() {
    KeyProtection protection = local.keyRingMonitor().protection();
    return services.registration(
        taskConsumer.freeSlots(),
        local.registration().status(protection, services.storeProblem()),
        protection);
  }

  /** Joins the cluster in the background. The {@link AgentLifecycleStatus} shows the result. */
  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must stop the agent, not just this thread.
  void start() {
    joinWorker.execute(() -> {
      try {
        kafka.awaitAccess(status::reportWaiting);
        runtime.lock(lifecycleLock);
        try {
          join();
        } finally {
          lifecycleLock.unlock();
        }
      } catch (StoreException | KmsException | RuntimeException | Error e) {

        status.failure().complete(String.valueOf(e.getMessage()));
        status.joined().completeExceptionally(e);
      }
    });
  }

  private void join() throws StoreException, KmsException, InterruptedException {
    if (hasLeft) {
      return;
    }
    local.keyDirectives().setIgnoreDirectives(true);
    // Read the directives first: they cancel tasks, and have the keys that verify tickets.
    Consumer<SiteMessage> peerListener = readDirectivesAndAddresses()::onSiteMessage;
    hasReachedKafka = true;
    refreshAddress();
    addressWorker.repeat(
        AgentEndpoints.REFRESH_INTERVAL, AgentEndpoints.REFRESH_INTERVAL, this::refreshAddress);
    awaitRegion();
    membership.requireNoConflictingAgent();
    RegionId region = settings.region();
    stopMonitor = kafka.monitor(health, reporter.idleState()::isResting, this::onTopicRecreated);
    // Renew first, or the certificate could expire while later steps wait months for an upgrade.
    renewal.ifPresent(CertificateRenewal::start);
    membership.awaitSameProtocol(
        runtime,
        directives::upgradeAdvice,
        services.endpoints()::localControl,
        reporter::claim,
        status::reportWaiting);
    if (services.acceptance().verdict() == StoreAcceptanceTracker.Verdict.UNKNOWN) {
      status.reportWaiting("no coordinator has accepted the store yet");
    }
    local.registration().awaitAcceptance(services.acceptance(), status::reportWaiting);
    // Read views first: a clone with a duplicate agent id blocks in awaitId, but needs revocations.
    subscribeAndCatchUp(
        settings.kafka().topics().views(region),
        local.siteViews().listener(peerListener.andThen(this::onSiteMessage)));
    membership.awaitId(
        runtime, services.endpoints()::localControl, reporter::claim, status::reportWaiting);
    local.keyDirectives().setIgnoreDirectives(false);
    local.keyRingMonitor().start();
    local.siteViews().onJoined();
    backups.start();
    heartbeat.start();
    probes.start(reporter::report, reporter.idleState()::isResting, reporter::lostRecordCount);
    renewal.ifPresent(CertificateRenewal::resendSoon);
    damageReportWorker.repeat(Duration.ZERO, Duration.ofMillis(1), reporter::sendDamage);
    membershipWorker.repeat(
        MEMBERSHIP_CHECK_INTERVAL, MEMBERSHIP_CHECK_INTERVAL, this::checkMembership);
    taskConsumer.start();
    services.startHousekeeping(this::onStoreLost);
    new RetryLoop(runtime, Backoff.NEARBY).pauseWhile(local.siteViews()::awaitsCoordinator);
    LOGGER
        .atInfo()
        .addKeyValue("agentId", settings.agentId())
        .addKeyValue("region", region)
        .addKeyValue("management", services.managementEndpoint())
        .log("region agent ready");
    status.markRunning();
  }

  private void onTopicRecreated(String topic) {
    subscriptions.forEach(subscription -> subscription.onTopicRecreated(topic));
    if (topic.equals(settings.kafka().topics().copyTasks(settings.region()))) {
      taskConsumer.onTopicRecreated();
    }
    reporter.idleState().wake();
  }

  boolean isCutOff() {
    return !hasReachedKafka || health.isUnreachable();
  }

  /** Whether to send health reports: not if another machine has this id or the region is gone. */
  boolean maySendHealthReports() {
    return !membership.isClone() && !membership.isRemoved();
  }

  private void onSiteMessage(SiteMessage message) {
    services.runner().dependencies().fence().onSiteMessage(message);
    backups.onMessage(message);
    probes.onMessage(message);
    observer.andThen(services::dialBack).accept(message);
    if (message instanceof SiteMessage.ClaimAnswered response) {
      membership.onClaimResponse(response);
    } else if (message instanceof SiteMessage.RollCall
        || message instanceof SiteMessage.PositionReached) {
      reporter.idleState().wake();
    }
  }

  private AgentRegistryUpdater readDirectivesAndAddresses() throws InterruptedException {
    AgentRegistryUpdater registryUpdater = services.addressListener(directives);
    membershipWorker.repeat(
        AgentRegistryUpdater.REFRESH_INTERVAL,
        AgentRegistryUpdater.REFRESH_INTERVAL,
        registryUpdater::refresh);
    subscribeAndCatchUp(settings.kafka().topics().directives(), registryUpdater);
    return registryUpdater;
  }

  private void refreshAddress() {
    if (services.endpoints().refresh()) {
      local.siteViews().saveSoon();
    }
  }

  /** Starts to read the topic, and returns when the handler has received all existing records. */
  private void subscribeAndCatchUp(String topic, RecordHandler handler)
      throws InterruptedException {
    var subscription = local.environment().topics().read(topic, handler);
    subscriptions.add(subscription);
    while (true) {
      try {
        subscription.awaitCaughtUp(CATCH_UP_TIMEOUT);
        return;
      } catch (TimeoutException e) {
        status.reportWaiting(
            kafka
                .findNetworkFault()
                .or(health::problem)
                .orElse("Kafka does not deliver its topics"));
      }
    }
  }

  /** Blocks until a removed region is added again. Kafka's ACLs, if used, stop it earlier. */
  private void awaitRegion() throws InterruptedException {
    if (membership.isRemoved()) {
      reportRemoval();
    }
    new RetryLoop(runtime, Backoff.REQUEST).pauseWhile(membership::isRemoved);
  }

  private void runTask(TaskMessage task, TraceParent trace, Runnable freeSlot)
      throws ReportFailedException {
    // The engine publishes the task again when the protocols are equal.
    if (directives.upgradeAdvice().isEmpty()) {
      services.runner().run(task, trace, freeSlot);
    }
  }

  private void reportRemoval() {
    String reason =
        "region %1$s was removed from the cluster; to use it again: sealift region add %1$s, and restart the agent"
            .formatted(settings.region());
    LOGGER.atWarn().addKeyValue("reason", reason).log("region agent only serves its hosts");
    status.reportWaiting(reason);
  }

  private void checkMembership() {
    if (health.problem().isPresent()) {
      reporter.idleState().wake();
    }
    if (!membership.isRemoved()) {
      if (!membership.hasId()) {
        // Send nothing more, and do not unregister: another machine owns the registration now.
        reporter.abort();
      }
      Optional<String> reason = membership.reasonToStop();
      if (reason.isPresent() && stopTasks()) {
        status.failure().complete(reason.get());
      }
    } else if (stopTasks()) {
      reportRemoval();
      // Close all Kafka clients: Kafka refuses a removed region, so they would retry forever.
      reporter.abort();
      leave(Duration.ZERO);
      disconnect();
    }
  }

  /** Stops taking and running tasks. Returns false if they were already stopped. */
  private boolean stopTasks() {
    boolean wasRunning = status.stopTasks();
    if (wasRunning) {
      taskConsumer.stop();
      services.stop();
    }
    return wasRunning;
  }

  /**
   * Unregisters and fails the agent after its store has disappeared. Otherwise the agent would
   * report existing images as missing.
   */
  private void onStoreLost() {
    // A removed region's store also fails the check, but it is intact, so report no loss.
    if (!membership.isRemoved() && stopTasks()) {
      heartbeat.close();
      String reason = local.registration().reportLoss();
      LOGGER.atError().addKeyValue("reason", reason).log("region agent has lost its store");
      status.failure().complete(reason);
    }
  }

  /** Takes no new tasks, lets running ones end within the grace time, and unregisters. */
  void leave(Duration grace) {
    // Interrupt the thread that joins the cluster first, because it may hold the lock.
    joinWorker.close();
    runtime.lock(lifecycleLock);
    try {
      if (hasLeft) {
        return;
      }
      hasLeft = true;
      var _ = status.stopTasks();
      local.keyRingMonitor().close();
      backups.close();
      taskConsumer.stop();
      if (!taskConsumer.awaitEnd(grace)) {
        services.stop();
      }
      taskConsumer.close();
      probes.close();
      addressWorker.close();
      damageReportWorker.close();
      // Unregister only now, because other agents refuse requests from an unregistered agent.
      heartbeat.close();
      stopMonitor.run();
    } finally {
      lifecycleLock.unlock();
    }
  }

  /** Closes the Kafka clients that {@link #leave} left open for other agents' last transfers. */
  void disconnect() {
    subscriptions.forEach(TopicSubscription::close);
    renewal.ifPresent(CertificateRenewal::close);
    reporter.close();
    membershipWorker.close();
  }
}
