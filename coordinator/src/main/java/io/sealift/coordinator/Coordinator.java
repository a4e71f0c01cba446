package io.sealift.coordinator;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.access.KafkaAccessReconciler;
import io.sealift.coordinator.access.RegionRemovalMarkers;
import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.account.AuthFailureLimiter;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.KafkaRecordAuthenticator;
import io.sealift.coordinator.account.NonceCache;
import io.sealift.coordinator.account.NonceLog;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.audit.KeyRegionLookup;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.backup.HeadOfficeBackupSource.MachineFiles;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.engine.KafkaCommandSender;
import io.sealift.coordinator.engine.KafkaJobArchive;
import io.sealift.coordinator.engine.OutboxMessageFactory;
import io.sealift.coordinator.engine.SpaceCheckingCommandSender;
import io.sealift.coordinator.engine.TaskLagMonitor;
import io.sealift.coordinator.engine.TicketKeyAnnouncer;
import io.sealift.coordinator.engine.UserEventRouter;
import io.sealift.coordinator.problem.CoordinatorHealth;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.ProgressReportConsumer;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.request.KafkaNonceLog;
import io.sealift.coordinator.site.KafkaSiteMessenger;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Region;
import io.sealift.model.IdSource;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.BrokerDiskMonitor;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaStartupWait;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.TopicMonitor;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.audit.AuditReader;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.ticket.TicketSigner;
import java.io.IOException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts and stops the parts of a coordinator: the API, the view of the cluster state, and the
 * engine. The parts are stopped in the opposite order. Thread-safe after the start.
 */
public final class Coordinator implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Coordinator.class);
  private static final Duration JOURNAL_TIMEOUT = Duration.ofMinutes(5);

  private final Deque<AutoCloseable> closers = new ArrayDeque<>();
  private final Clock clock = Clock.systemUTC();
  private final IdSource ids = new RandomIdSource();
  private final ClusterStateReplica view = new ClusterStateReplica();
  private final CompletionWaiter operations = new CompletionWaiter(view);
  private final LiveAgents agents = new LiveAgents();
  private final NonceCache nonces = new NonceCache(view);
  private final AccessKeyUseTracker lastUses = new AccessKeyUseTracker();
  private final ProgressAggregator progress = new ProgressAggregator();
  private final CoordinatorSettings settings;
  private final String coordinatorId;
  private final AdministratorAccountBootstrap administrator;
  private final SecretSealer sealer;
  private final JournalHighWaterMark mark;
  private final RoleMetricsRegistry telemetry;
  private final CoordinatorAuditLogger audits;
  private final EnginePolicy policy;
  private final KafkaAccessReconciler kafkaAccess;
  private final ClusterCertificates certificates;
  private final ClusterBackupService backups;
  private final CountDownLatch accounts = new CountDownLatch(1);
  private volatile boolean isCaughtUp;
  private ApiPorts ports = new ApiPorts(0, 0);

  private Coordinator(
      CoordinatorSettings settings, RoleMetricsRegistry telemetry, MachineFiles machine)
      throws IOException {
    this.settings = settings;
    this.telemetry = telemetry;
    Directories.create(settings.dataDirectory());
    CoordinatorDataDirectory files = new CoordinatorDataDirectory(settings.dataDirectory());
    // Do this before writing any file: it fails if the cluster has an unsupported data format.
    this.mark = JournalHighWaterMark.open(files.journalMark());
    this.coordinatorId =
        settings.coordinatorId().isPresent() ? settings.coordinatorId().get() : files.ownId(ids);
    this.sealer = SecretSealer.open(files.secrets());
    this.administrator =
        new AdministratorAccountBootstrap(files.administrator(), ids, sealer, clock);
    var trail =
        AuditTrail.open(
            settings.audit(), coordinatorId, telemetry.registry(), SystemRuntime.INSTANCE);
    this.audits = opened(new CoordinatorAuditLogger(trail, KeyRegionLookup.of(view)));
    RegionRemovalMarkers removals = new RegionRemovalMarkers(files.removedRegions());
    this.policy =
        new EnginePolicy(
            settings.maxTargets(),
            settings.runningPerRegion(),
            settings.archiveAfter(),
            settings.catalog(),
            removals.withConfigured(settings.regions()));
    String servers = settings.kafka().bootstrapServers();
    this.kafkaAccess =
        opened(
            new KafkaAccessReconciler(
                settings.kafka(),
                settings.authority().flatMap(own -> own.kafkaAdmin(servers)),
                (short) settings.replicationFactor(),
                view,
                removals,
                clock));
    String forSites =
        settings.authority().flatMap(CertificateAuthoritySettings::joinKafka).orElse(servers);
    this.certificates =
        opened(new ClusterCertificates(settings.authority(), forSites, view, clock));
    this.backups = settings.backups(machine, view, clock);
  }

  private void open(Consumer<String> waits)
      throws IOException, InterruptedException, TimeoutException {
    KafkaSettings kafka = settings.kafka();
    KafkaHealth health = new KafkaHealth(telemetry.registry(), SystemRuntime.INSTANCE);
    certificates.watchKafka(kafka, telemetry.registry());
    new KafkaStartupWait(kafka, waits).untilReachable();
    kafkaAccess.prepare(List.of());
    KafkaCommandSender sender = opened(new KafkaCommandSender(kafka, ids));
    TicketSigner tickets = new TicketSigner(coordinatorId);
    JournalFollower followed = new JournalFollower(view, entity -> seen(entity, sender));
    TopicReader journal = opened(TopicReader.ofJournal(kafka, health, followed, clock));
    journal.awaitCaughtUp(JOURNAL_TIMEOUT);
    StartupChecks checks = new StartupChecks(settings, view, mark, sealer);
    checks.run();
    isCaughtUp = true;
    Supplier<Set<RegionId>> regions = () -> followed.regionsWith(policy.knownRegions());
    kafkaAccess.prepare(regions.get());
    // Announce the ticket key to agents before the engine and the API start signing tickets.
    Duration interval = TicketKeyAnnouncer.INTERVAL;
    var announcer = opened(TicketKeyAnnouncer.start(kafka, tickets, view, health, clock, interval));
    DecisionEngine engine = opened(startEngine(kafka, tickets, health, followed));
    announcer.stopWhen(() -> engine.failure().isPresent());
    KafkaSiteMessenger views = opened(new KafkaSiteMessenger(kafka, followed, engine));
    announcer.publishAddresses(
        agents, view, clock, () -> engine.isOwner() && !health.isUnreachable(), views::send);
    var files = new CoordinatorDataDirectory(settings.dataDirectory());
    opened(agents.diagnoses().persistIn(files.diagnoses()));
    var listener = new AgentRegistrationListener(agents, clock, clock).observedBy(this::heard);
    listener.observedBy((message, at) -> views.answer(message, at, agents, clock.instant()));
    Supplier<List<String>> topics = () -> regions.get().stream().map(Topics::agents).toList();
    opened(TopicReader.following(Optional.empty(), kafka, topics, health, listener));
    opened(new ProgressReportConsumer(progress, view::visit, clock).start(kafka, regions, health));
    KafkaJobArchive archive = opened(new KafkaJobArchive(kafka, health));
    KafkaNonceLog nonceLog = opened(new KafkaNonceLog(kafka, nonces, health, ids, clock));
    nonceLog.awaitCaughtUp(JOURNAL_TIMEOUT);
    watch(
        kafka,
        health,
        regions,
        topic -> {
          journal.recreated(topic);
          engine.recreated(topic);
          announcer.recreated(topic);
          nonceLog.recreated(topic);
          archive.recreated(topic);
        });
    Supplier<Optional<String>> failure =
        () ->
            journal
                .failure()
                .map(problem -> "the journal cannot be read: " + problem.getMessage())
                .or(view::outdated)
                .or(nonceLog::failure)
                .or(engine::failure)
                .or(engine::stallReason);
    checks.awaitAccounts(accounts, engine, regions.get());
    kafkaAccess.start();
    certificates.start(announcer::publish);
    views.start(policy.catalog(), sealer, agents, clock);
    opened(backups).start(views.forBackups(agents, clock));
    opened(PeriodicCommands.start(view, sender, lastUses, agents.hosts(), clock));
    startApi(sender, archive, nonceLog, tickets, health, failure);
    LOGGER
        .atInfo()
        .addKeyValue("coordinatorId", coordinatorId)
        .addKeyValue("port", port())
        .addKeyValue("metricsPort", metricsPort())
        .addKeyValue("owner", engine.isOwner())
        .log("coordinator started");
  }

  private void watch(
      KafkaSettings kafka,
      KafkaHealth health,
      Supplier<Set<RegionId>> regions,
      Consumer<String> replaced) {
    MeterRegistry meters = telemetry.registry();
    TopicMonitor topics =
        opened(TopicMonitor.start(kafka, health, Principals.COORDINATOR, regions, replaced));
    meters.gauge(MetricNames.KAFKA_UNDERREPLICATED, topics, TopicMonitor::underreplicated);
    opened(TaskLagMonitor.start(kafka, regions, meters));
  }

  /**
   * Starts a coordinator, and returns once its API is up. Waits indefinitely for Kafka.
   *
   * @throws IOException if its files or its port cannot be used
   * @throws TimeoutException if Kafka delivers nothing of the journal for five minutes
   */
  public static Coordinator start(CoordinatorSettings settings, RoleMetricsRegistry telemetry)
      throws IOException, InterruptedException, TimeoutException {
    return start(settings, telemetry, reason -> {}, Map::of);
  }

  /** Starts a coordinator. While Kafka is unreachable, tells the {@code waits} callback why. */
  public static Coordinator start(
      CoordinatorSettings settings,
      RoleMetricsRegistry telemetry,
      Consumer<String> waits,
      MachineFiles machine)
      throws IOException, InterruptedException, TimeoutException {
    Coordinator coordinator = new Coordinator(settings, telemetry, machine);
    boolean serves = false;
    try {
      coordinator.open(waits);
      serves = true;
      return coordinator;
    } finally {
      if (!serves) {
        coordinator.close();
      }
    }
  }

  private void heard(AgentMessage message, Instant at) {
    certificates.onAgentMessage(message);
    if (agents.admits(message.region(), at)) {
      backups.onAgentMessage(message);
    }
    agents.links().onAgentMessage(message);
    agents.diagnoses().onAgentMessage(message, at);
    agents.views().onAgentMessage(message, at);
    lastUses.onAgentMessage(view, message, at);
  }

  private void seen(Entity entity, KafkaCommandSender sender) {
    if (entity instanceof Account account) {
      administrator.seen(account);
      accounts.countDown();
    }
    if (entity instanceof EngineClaim claim) {
      mark.recordGeneration(claim.generation());
      agents.engineClaimed(clock.instant());
    }
    // Save the journal position only once caught up, to avoid a file write per replayed record.
    if (entity instanceof JournalRevision && isCaughtUp) {
      mark.recordPosition(view.read(JournalRevision::history));
    }
    if (entity instanceof Region region) {
      agents.follow(region, clock.instant());
    }
    sender.seen(entity);
    operations.seen(entity);
  }

  private <T extends AutoCloseable> T opened(T part) {
    closers.push(part);
    return part;
  }

  private DecisionEngine startEngine(
      KafkaSettings kafka, TicketSigner tickets, KafkaHealth health, JournalFollower followed) {
    UserEventRouter events = new UserEventRouter(progress::of, ids, kafkaAccess.servesProducers());
    return DecisionEngine.start(
        kafka,
        new DecisionEngine.Member(coordinatorId, CoordinatorSettings.SESSION_TIMEOUT),
        () -> new EngineDecider(policy, ids, sealer.signer().verifier()),
        new KafkaRecordAuthenticator(sealer, Topics.COPY_REQUESTS, lastUses),
        new OutboxMessageFactory(events, tickets, sealer.signer(), administrator),
        new DecisionEngine.EngineEnvironment(
            clock, telemetry.registry(), followed, mark, health, audits));
  }

  private void startApi(
      CommandSender sender,
      JobArchive archive,
      NonceLog nonceLog,
      TicketSigner tickets,
      KafkaHealth kafka,
      Supplier<Optional<String>> failure)
      throws IOException, InterruptedException {

    long reserve = settings.diskReserve().bytes();
    BrokerDiskMonitor disks =
        opened(BrokerDiskMonitor.start(settings.kafka(), reserve, telemetry.registry()));
    CoordinatorHealth health = new CoordinatorHealth(kafka, failure, disks::shortage);
    ApiServices services =
        new ApiServices(
            coordinatorId,
            new SpaceCheckingCommandSender(health.watching(sender), disks::shortage, clock),
            view,
            archive,
            agents,
            progress,
            new Authenticator(
                view,
                sealer,
                nonces,
                nonceLog,
                AuthFailureLimiter.withDefaultLimit(telemetry.registry()),
                lastUses),
            new AccessKeyFactory(sealer, ids),
            tickets,
            new CopyDryRunPlanner(policy, agents, clock),
            policy.catalog(),
            settings.maxTargets(),
            operations,
            telemetry,
            audits,
            AuditReader.of(settings.audit()),
            health,
            kafkaAccess,
            certificates,
            backups,
            ids,
            clock);
    ports = ApiPorts.open(settings, services, closers::push);
  }

  public int metricsPort() {
    return ports.metrics();
  }

  public int port() {
    return ports.api();
  }

  /** Returns the region's record in the journal, or a default record if there is none yet. */
  public Region region(RegionId id) {
    return view.read(state -> Region.of(state, id)).orElse(Region.configured(id));
  }

  public AccessKey administratorKey() {
    return administrator.key();
  }

  @Override
  @SuppressWarnings("checkstyle:IllegalCatch")
  public void close() {
    while (!closers.isEmpty()) {
      try {
        closers.pop().close();
      } catch (Exception e) {
        LOGGER.atWarn().setCause(e).log("a part of the coordinator did not close");
      }
    }
  }
}
