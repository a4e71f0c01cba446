package io.sealift.agent;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.agent.backup.SiteBackupService;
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
import io.sealift.agent.site.SiteViewService;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.file.AgentIdLock;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.view.ViewMessage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.security.ticket.CoordinatorTimeEstimator;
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
  private static final Duration CHECK = Duration.ofSeconds(1);

  private final RoleRuntime runtime;
  private final AgentKafka kafka;
  private final RegionAgentSettings settings;
  private final LocalServices site;
  private final AgentServices services;
  private final KafkaReporter reporter;
  private final AgentLifecycleStatus status;
  private final KafkaHealth health;

  private final List<TopicSubscription> readers = new CopyOnWriteArrayList<>();
  private final TaskConsumer tasks;
  private final Heartbeat heartbeat;
  private final RegionMembership membership;
  private final LinkProbeScheduler probes;
  private final SiteBackupService backups;
  private final Optional<CertificateRenewal> renewal;
  private final Worker joining;
  private final Worker checks;
  private final Worker address;
  private final Worker damage;
  private final Lock lifecycle = new ReentrantLock();
  private Runnable stopMonitor = () -> {};
  private boolean hasLeft;
  private volatile boolean hasReachedKafka;
  volatile Consumer<ViewMessage> observer = message -> {};

  /** The agent's components that work without Kafka. {@link RegionAgent} closes them. */
  record LocalServices(
      AgentEnvironment environment,
      AgentServices services,
      StoreRegistration entry,
      RegionKeyRing keyRing,
      KeyRingMonitor keyRingWatch,
      KeyDirectiveTracker knownKeys,
      CoordinatorTimeEstimator time,
      SiteViewService hosts) {}

  /** Creates the session. It uses the network only after {@link #start}. */
  ClusterSession(
      RegionAgentSettings settings,
      LocalServices site,
      KafkaReporter reporter,
      Optional<ReloadingCertificate> certificate,
      AgentLifecycleStatus status,
      MeterRegistry meters) {
    this.runtime = site.environment().runtime();
    this.kafka = site.environment().kafka();
    this.joining = runtime.worker("join");
    this.checks = runtime.worker("membership");
    this.address = runtime.worker("own-address");
    this.damage = runtime.worker("damage-reports");
    this.settings = settings;
    this.site = site;
    this.services = site.services();
    this.reporter = reporter;
    this.status = status;
    this.health = status.health();

    this.tasks =
        new TaskConsumer(
            kafka,
            runtime,
            services.runner()::run,
            new TaskConsumer.Capacity(
                services.slots(),
                job ->
                    job.equals(SnapshotVerificationRange.SCRUB)
                        || services.directives().isLimited(job),
                services.runner().running()::hangsAt,
                reporter.idleState()),
            health,
            new TaskRecordDecoder(settings.region(), meters, runtime));
    services.tickets().onUse(reporter.idleState()::wake);
    QualifiedAgentId name = new QualifiedAgentId(settings.region(), settings.agentId());
    this.probes = services.linkProbes(name);
    this.backups =
        new SiteBackupService(
            name,
            site.keyRing(),
            PinnedRecoveryKey.besideRing(settings.keys().directory()),
            reporter::reportBackups,
            runtime,
            site.time()::lowerBound);
    this.renewal = certificate.map(own -> new CertificateRenewal(name, own, reporter, runtime));
    this.heartbeat =
        new Heartbeat(
            name,
            reporter,
            services.runner().running(),
            () -> registration().withSeen(site.hosts().seenPosition()),
            runtime);
    String machine = AgentIdLock.machine(runtime, settings.storeDirectory(), settings.agentId());
    this.membership =
        new RegionMembership(name, services.sources(), registration().storeStatus(), machine);
  }

  private AgentRegistered registration() {
    KeyProtection keys = site.keyRingWatch().protection();
    return services.registration(
        tasks.freeSlots(), site.entry().status(keys, services.storeProblem()), keys);
  }

  /** Joins the cluster in the background. The {@link AgentLifecycleStatus} shows the result. */
  @SuppressWarnings("checkstyle:IllegalCatch") // A bug must stop the agent, not just this thread.
  void start() {
    joining.once(
        () -> {
          try {
            kafka.awaitAccess(status::waiting);
            runtime.lock(lifecycle);
            try {
              join();
            } finally {
              lifecycle.unlock();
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
    site.knownKeys().holdBack(true);
    // Read the directives first: they cancel tasks, and have the keys that verify tickets.
    Consumer<ViewMessage> peers = readDirectivesAndAddresses()::onViewMessage;
    hasReachedKafka = true;
    followAddress();
    address.repeat(AgentEndpoints.PERIOD, AgentEndpoints.PERIOD, this::followAddress);
    awaitRegion();
    membership.requireRoom();
    RegionId region = settings.region();
    stopMonitor = kafka.monitor(health, reporter.idleState()::isResting, this::recreated);
    // Renew first, or the certificate could expire while later steps wait months for an upgrade.
    renewal.ifPresent(CertificateRenewal::start);
    if (services.admission().verdict() == StoreAcceptanceTracker.Verdict.UNKNOWN) {
      status.waiting(services.directives().whyNoStore());
    }
    site.entry().await(services.admission(), status::waiting);
    // Read views first: a clone with a duplicate agent id blocks in awaitId, but needs revocations.
    read(Topics.views(region), site.hosts().listener(peers.andThen(this::heard)));
    membership.awaitId(runtime, services.endpoints()::own, reporter::claim, status::waiting);
    awaitRingDirective();
    site.knownKeys().holdBack(false);
    site.keyRingWatch().start();
    site.hosts().joined();
    backups.start();
    heartbeat.start();
    probes.start(reporter::report, reporter.idleState()::isResting, reporter::losses);
    renewal.ifPresent(CertificateRenewal::resendSoon);
    damage.repeat(Duration.ZERO, Duration.ofMillis(1), reporter::sendDamage);
    checks.repeat(CHECK, CHECK, this::checkMembership);
    tasks.start();
    services.startHousekeeping(this::storeLost);
    new RetryLoop(runtime, Backoff.NEARBY).pauseWhile(site.hosts()::awaitsCoordinator);
    LOGGER
        .atInfo()
        .addKeyValue("agentId", settings.agentId())
        .addKeyValue("region", region)
        .addKeyValue("management", services.managementEndpoint())
        .log("region agent ready");
    status.tookTasks();
  }

  private void recreated(String topic) {
    readers.forEach(reader -> reader.recreated(topic));
    if (topic.equals(Topics.copyTasks(settings.region()))) {
      tasks.onTopicRecreated();
    }
    reporter.idleState().wake();
  }

  boolean isCutOff() {
    return !hasReachedKafka || health.isUnreachable();
  }

  /** Whether to send health reports: not if another machine has this id or the region is gone. */
  boolean speaksForAgent() {
    return !membership.isClone() && !membership.isRemoved();
  }

  private void heard(ViewMessage message) {
    services.runner().dependencies().fence().onViewMessage(message);
    backups.onMessage(message);
    probes.onMessage(message);
    observer.andThen(services::dialBack).accept(message);
    if (message instanceof ViewMessage.ClaimAnswered answer) {
      membership.heard(answer);
    } else if (message instanceof ViewMessage.RollCall) {
      reporter.idleState().wake();
    }
  }

  private AgentRegistryUpdater readDirectivesAndAddresses() throws InterruptedException {
    DirectiveListener directives =
        new DirectiveListener(
                services.tickets(),
                services.directives(),
                services.admission(),
                site.knownKeys(),
                site.time(),
                runtime)
            .observedBy(message -> renewal.ifPresent(own -> own.onDirective(message)));
    AgentRegistryUpdater addresses = services.addressListener(directives);
    checks.repeat(AgentRegistryUpdater.REFRESH, AgentRegistryUpdater.REFRESH, addresses::refresh);
    read(Topics.DIRECTIVES, addresses);
    return addresses;
  }

  private void followAddress() {
    if (services.endpoints().follow()) {
      site.hosts().saveSoon();
    }
  }

  /** Starts to read the topic, and returns when the handler has received all existing records. */
  private void read(String topic, RecordHandler handler) throws InterruptedException {
    var reader = site.environment().topics().read(topic, handler);
    readers.add(reader);
    while (true) {
      try {
        reader.awaitCaughtUp(CATCH_UP_TIMEOUT);
        return;
      } catch (TimeoutException e) {
        status.waiting(
            kafka.hiddenFault().or(health::problem).orElse("Kafka does not deliver its topics"));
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

  /**
   * Blocks while the key ring directive is too new for this agent to read. Otherwise the agent
   * would conclude that its region has no key ring, and might create one.
   */
  private void awaitRingDirective() throws InterruptedException {
    KeyDirectiveTracker keys = site.knownKeys();
    keys.ringNeedsUpgrade().ifPresent(status::waiting);
    new RetryLoop(runtime, Backoff.REQUEST).pauseWhile(() -> keys.ringNeedsUpgrade().isPresent());
  }

  private void reportRemoval() {
    String reason =
        "region %1$s was removed from the cluster; to use it again: sealift region add %1$s, and restart the agent"
            .formatted(settings.region());
    LOGGER.atWarn().addKeyValue("reason", reason).log("region agent only serves its hosts");
    status.waiting(reason);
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
    boolean isFirst = status.stopTasks();
    if (isFirst) {
      tasks.stop();
      services.stop();
    }
    return isFirst;
  }

  /**
   * Unregisters and fails the agent after its store has disappeared. Otherwise the agent would
   * report existing images as missing.
   */
  private void storeLost() {
    // A removed region's store also fails the check, but it is intact, so report no loss.
    if (!membership.isRemoved() && stopTasks()) {
      heartbeat.close();
      String reason = site.entry().lost();
      LOGGER.atError().addKeyValue("reason", reason).log("region agent has lost its store");
      status.failure().complete(reason);
    }
  }

  /** Takes no new tasks, lets running ones end within the grace time, and unregisters. */
  void leave(Duration grace) {
    // Interrupt the thread that joins the cluster first, because it may hold the lock.
    joining.close();
    runtime.lock(lifecycle);
    try {
      if (hasLeft) {
        return;
      }
      hasLeft = true;
      boolean unused = status.stopTasks();
      site.keyRingWatch().close();
      backups.close();
      tasks.stop();
      if (!tasks.awaitEnd(grace)) {
        services.stop();
      }
      tasks.close();
      probes.close();
      address.close();
      damage.close();
      // Unregister only now, because other agents refuse requests from an unregistered agent.
      heartbeat.close();
      stopMonitor.run();
    } finally {
      lifecycle.unlock();
    }
  }

  /** Closes the Kafka clients that {@link #leave} left open for other agents' last transfers. */
  void disconnect() {
    readers.forEach(TopicSubscription::close);
    renewal.ifPresent(CertificateRenewal::close);
    reporter.close();
    checks.close();
  }
}
