package io.sealift.coordinator;

import io.sealift.coordinator.access.KafkaAccessReconciler;
import io.sealift.coordinator.access.RegionRemovalMarkers;
import io.sealift.coordinator.account.AccessKeyFactory;
import io.sealift.coordinator.account.AccessKeyUseTracker;
import io.sealift.coordinator.account.AuthFailureLimiter;
import io.sealift.coordinator.account.Authenticator;
import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.coordinator.account.KafkaRecordAuthenticator;
import io.sealift.coordinator.account.NonceCache;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.api.ApiServices;
import io.sealift.coordinator.api.ApiServicesBuilder;
import io.sealift.coordinator.audit.ClusterAuditLog;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.audit.KeyRegionLookup;
import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.HeadOfficeBackupSource.MachineFiles;
import io.sealift.coordinator.backup.JournalTopicClient;
import io.sealift.coordinator.certificate.CertificateAuthoritySettings;
import io.sealift.coordinator.certificate.ClusterCertificates;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.engine.CommandSender;
import io.sealift.coordinator.engine.DecisionEngine;
import io.sealift.coordinator.engine.EngineEnvironment;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.engine.KafkaCommandSender;
import io.sealift.coordinator.engine.KafkaJobArchive;
import io.sealift.coordinator.engine.OutboxMessageFactory;
import io.sealift.coordinator.engine.SpaceCheckingCommandSender;
import io.sealift.coordinator.engine.TicketKeyAnnouncer;
import io.sealift.coordinator.engine.UserEventRouter;
import io.sealift.coordinator.problem.CoordinatorHealth;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.progress.ProgressReportConsumer;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.CompletionWaiter;
import io.sealift.coordinator.query.JobArchive;
import io.sealift.coordinator.request.KafkaAuditExchange;
import io.sealift.coordinator.request.KafkaNonceLog;
import io.sealift.coordinator.site.KafkaSiteMessenger;
import io.sealift.coordinator.site.WitnessedCommandSender;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.tunnel.ClusterTunnels;
import io.sealift.model.IdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.audit.AuditReader;
import io.sealift.operations.audit.AuditTrail;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import java.io.IOException;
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
  private final RoleRuntime runtime;
  private final IdSource ids;
  private final ClusterStateReplica replica = new ClusterStateReplica();
  private final CompletionWaiter waiter;
  private final LiveAgents agents = new LiveAgents();
  private final NonceCache nonces = new NonceCache(replica);
  private final AccessKeyUseTracker keyUses = new AccessKeyUseTracker();
  private final ProgressAggregator progress = new ProgressAggregator();
  private final CoordinatorSettings settings;
  private final String coordinatorId;
  private final AdministratorAccountBootstrap administrator;
  private final SecretSealer sealer;
  private final JournalHighWaterMark highWaterMark;
  private final CoordinatorDataDirectory dataDirectory;
  private final CoordinatorRoster roster;
  private final CoordinatorEnvironment environment;
  private final CoordinatorAuditLogger auditLogger;
  private final EnginePolicy policy;
  private final KafkaAccessReconciler kafkaAccess;
  private final ClusterCertificates certificates;
  private final ClusterBackupService backups;
  private final CountDownLatch accountsLoaded = new CountDownLatch(1);
  private volatile boolean isCaughtUp;
  private ApiPorts ports = new ApiPorts(0, 0);

  private Coordinator(
      CoordinatorSettings settings, CoordinatorEnvironment environment, MachineFiles machineFiles)
      throws IOException {
    this.settings = settings;
    this.environment = environment;
    this.runtime = environment.runtime();
    this.ids = runtime.ids();
    this.waiter = new CompletionWaiter(replica, runtime);
    Directories.create(settings.dataDirectory());
    this.dataDirectory = new CoordinatorDataDirectory(settings.dataDirectory());
    // Do this before writing any file: it fails if the cluster has an unsupported data format.
    this.highWaterMark = JournalHighWaterMark.open(dataDirectory.journalMark());
    this.coordinatorId =
        settings.coordinatorId().isPresent()
            ? settings.coordinatorId().get()
            : dataDirectory.readOrCreateId(ids);
    this.roster = new CoordinatorRoster(coordinatorId, dataDirectory.coordinators());
    this.sealer = SecretSealer.open(dataDirectory.secretsFile());
    this.administrator =
        new AdministratorAccountBootstrap(dataDirectory.administratorFile(), ids, sealer, runtime);
    var trail = AuditTrail.open(settings.audit(), coordinatorId, environment.meters(), runtime);
    this.auditLogger =
        registerCloseable(new CoordinatorAuditLogger(trail, KeyRegionLookup.of(replica)));
    RegionRemovalMarkers removalMarkers = new RegionRemovalMarkers(dataDirectory.removedRegions());
    this.policy =
        new EnginePolicy(
            settings.maxTargets(),
            settings.runningPerRegion(),
            settings.archiveAfter(),
            settings.catalog(),
            removalMarkers.withConfigured(settings.regions()));
    String servers = settings.kafka().bootstrapServers();
    this.kafkaAccess =
        registerCloseable(
            new KafkaAccessReconciler(
                environment.kafka(),
                settings.authority().flatMap(environment::kafkaAdmin),
                (short) settings.replicationFactor(),
                replica,
                removalMarkers,
                runtime));
    String siteBootstrapServers =
        settings.authority().flatMap(CertificateAuthoritySettings::joinKafka).orElse(servers);
    this.certificates =
        registerCloseable(
            new ClusterCertificates(
                settings.authority(),
                settings.kafka().withBootstrapServers(siteBootstrapServers),
                replica,
                runtime));
    var journal = new JournalTopicClient(environment.kafka(), runtime);
    var backupSource = new HeadOfficeBackupSource(dataDirectory, journal, machineFiles);
    this.backups =
        new ClusterBackupService(
            dataDirectory, settings.backupDirectory(), backupSource, replica, runtime);
  }

  private void open() throws IOException, InterruptedException, TimeoutException {

    KafkaHealth health = new KafkaHealth(environment.meters(), runtime);
    certificates.watchKafka(settings.kafka(), environment.meters());
    TopicClients kafka = environment.connect(health);
    kafkaAccess.prepare(List.of());
    KafkaCommandSender sender = registerCloseable(new KafkaCommandSender(kafka, runtime));
    TicketSigner ticketSigner = new TicketSigner(coordinatorId, runtime.monotonic());
    JournalFollower follower =
        new JournalFollower(replica, entity -> onJournalEntity(entity, sender));
    TopicSubscription journal = registerCloseable(environment.readJournal(health, follower));
    journal.awaitCaughtUp(JOURNAL_TIMEOUT);
    StartupChecks checks = new StartupChecks(settings, replica, highWaterMark, sealer, runtime);
    checks.run();
    isCaughtUp = true;
    Supplier<Set<RegionId>> regions = () -> follower.regionsWith(policy.knownRegions());
    kafkaAccess.prepare(regions.get());
    // Announce the ticket key to agents before the engine and the API start signing tickets.
    Duration interval = TicketKeyAnnouncer.INTERVAL;
    var announcer =
        registerCloseable(
            TicketKeyAnnouncer.start(kafka, ticketSigner, replica, runtime, interval));
    DecisionEngine engine = registerCloseable(startEngine(ticketSigner, health, follower));
    announcer.stopWhen(() -> engine.failure().isPresent());
    KafkaSiteMessenger messenger =
        registerCloseable(new KafkaSiteMessenger(kafka, follower, engine, runtime));
    announcer.publishAddresses(
        agents, replica, () -> engine.isOwner() && !health.isUnreachable(), messenger::send);
    registerCloseable(agents.diagnoses().persistIn(dataDirectory.diagnoses(), runtime));
    var listener = new AgentRegistrationListener(agents, runtime, runtime);
    listener.withCorrection(policy::withoutUntrustedClaim).withObserver(this::onAgentMessage);
    listener.withObserver((message, receivedAt) ->
        messenger.respondToIdClaim(message, receivedAt, agents, runtime.instant()));
    Supplier<List<String>> topics =
        () -> regions.get().stream().map(kafka.topics()::agents).toList();
    registerCloseable(kafka.read(topics, Optional.empty(), listener));
    registerCloseable(
        new ProgressReportConsumer(progress, replica::visit, runtime).start(kafka, regions));
    KafkaJobArchive archive =
        registerCloseable(new KafkaJobArchive(environment.kafka(), kafka, runtime));
    KafkaNonceLog nonceLog = registerCloseable(new KafkaNonceLog(kafka, nonces, runtime));
    nonceLog.awaitCaughtUp(JOURNAL_TIMEOUT);
    Consumer<String> onTopicRecreated =
        topic -> {
          journal.onTopicRecreated(topic);
          engine.onTopicRecreated(topic);
          announcer.onTopicRecreated(topic);
          nonceLog.onTopicRecreated(topic);
          archive.onTopicRecreated(topic);
        };
    var diskShortage =
        environment.watchKafka(health, roster, regions, onTopicRecreated, closers::push);
    Supplier<Optional<String>> failure =
        () ->
            journal
                .failure()
                .map(problem -> "the journal cannot be read: " + problem.getMessage())
                .or(replica::outdated)
                .or(nonceLog::failure)
                .or(engine::failure)
                .or(engine::stallReason);
    checks.awaitAccounts(accountsLoaded, engine, regions.get());
    kafkaAccess.start();
    certificates.start(announcer::publish);
    messenger.start(policy.catalog(), sealer, agents);
    registerCloseable(backups).start(messenger.forBackups(agents));
    registerCloseable(PeriodicCommands.start(replica, sender, keyUses, agents.hosts(), runtime));
    var coordinatorHealth = new CoordinatorHealth(health, roster, failure, diskShortage);
    var commands =
        new WitnessedCommandSender(
            new SpaceCheckingCommandSender(
                coordinatorHealth.watching(sender), diskShortage, runtime),
            replica,
            agents.views(),
            runtime);
    startApi(commands, archive, nonceLog, ticketSigner, coordinatorHealth, messenger);
    logStart(engine);
  }

  private void logStart(DecisionEngine engine) {
    LOGGER
        .atInfo()
        .addKeyValue("coordinatorId", coordinatorId)
        .addKeyValue("port", port())
        .addKeyValue("metricsPort", metricsPort())
        .addKeyValue("owner", engine.isOwner())
        .log("coordinator started");
  }

  /**
   * Starts a coordinator, and returns once its API is up. Waits indefinitely for Kafka.
   *
   * @throws IOException if its files or its port cannot be used
   * @throws TimeoutException if Kafka delivers nothing of the journal for five minutes
   */
  public static Coordinator start(CoordinatorSettings settings, RoleMetricsRegistry metrics)
      throws IOException, InterruptedException, TimeoutException {
    return start(settings, metrics, reason -> {}, Map::of);
  }

  /**
   * Starts a coordinator that backs up its machine's files, and waits while Kafka is unreachable.
   *
   * @param waitReasonListener receives each reason to wait for Kafka
   * @param machineFiles supplies the machine's files for backups
   * @throws IOException if its files or its port cannot be used
   * @throws TimeoutException if Kafka delivers nothing of the journal for five minutes
   */
  public static Coordinator start(
      CoordinatorSettings settings,
      RoleMetricsRegistry metrics,
      Consumer<String> waitReasonListener,
      MachineFiles machineFiles)
      throws IOException, InterruptedException, TimeoutException {
    return start(
        settings, new SystemEnvironment(settings, metrics, waitReasonListener), machineFiles);
  }

  /** Starts a coordinator in this environment. */
  public static Coordinator start(
      CoordinatorSettings settings, CoordinatorEnvironment environment, MachineFiles machineFiles)
      throws IOException, InterruptedException, TimeoutException {
    Coordinator coordinator = new Coordinator(settings, environment, machineFiles);
    boolean started = false;
    try {
      coordinator.open();
      started = true;
      return coordinator;
    } finally {
      if (!started) {
        coordinator.close();
      }
    }
  }

  private void onAgentMessage(AgentMessage message, Instant receivedAt) {
    certificates.onAgentMessage(message);
    if (agents.admits(message.region(), receivedAt)) {
      backups.onAgentMessage(message);
    }
    agents.links().onAgentMessage(message);
    agents.diagnoses().onAgentMessage(message, receivedAt);
    agents.views().onAgentMessage(message, receivedAt);
    keyUses.onAgentMessage(replica, message, receivedAt);
  }

  private void onJournalEntity(Entity entity, KafkaCommandSender sender) {
    if (entity instanceof Account account) {
      administrator.onAccountRead(account);
      accountsLoaded.countDown();
    }
    if (entity instanceof EngineClaim claim) {
      highWaterMark.recordGeneration(claim.generation());
      agents.engineClaimed(runtime.instant());
    }
    // Save the journal position only once caught up, to avoid a file write per replayed record.
    if (entity instanceof JournalRevision && isCaughtUp) {
      highWaterMark.recordPosition(replica.read(JournalRevision::history));
    }
    if (entity instanceof Region region) {
      agents.applyRegionRecord(region, runtime.instant());
    }
    sender.onEntity(entity);
    waiter.onEntity(entity);
  }

  private <T extends AutoCloseable> T registerCloseable(T resource) {
    closers.push(resource);
    return resource;
  }

  private DecisionEngine startEngine(
      TicketSigner ticketSigner, KafkaHealth health, JournalFollower follower) {
    Topics topics = settings.kafka().topics();
    UserEventRouter events = new UserEventRouter(topics, progress::of, ids);
    return DecisionEngine.start(
        environment.kafka(),
        new DecisionEngine.Member(coordinatorId, CoordinatorSettings.SESSION_TIMEOUT),
        () -> new EngineDecider(policy, ids, sealer.signer().verifier()),
        new KafkaRecordAuthenticator(sealer, topics.copyRequests(), keyUses),
        new OutboxMessageFactory(topics, events, ticketSigner, sealer.signer(), administrator),
        new EngineEnvironment(
            runtime, environment.meters(), follower, highWaterMark, health, auditLogger));
  }

  private void startApi(
      CommandSender sender,
      JobArchive archive,
      KafkaNonceLog nonceLog,
      TicketSigner ticketSigner,
      CoordinatorHealth health,
      KafkaSiteMessenger messenger)
      throws IOException, InterruptedException {
    Optional<AuditReader> ownAuditLog = AuditReader.of(settings.audit());
    var otherAuditLogs =
        registerCloseable(new KafkaAuditExchange(nonceLog, coordinatorId, ownAuditLog, runtime));
    ApiServices services =
        ApiServicesBuilder.builder()
            .coordinatorId(coordinatorId)
            .dataDirectory(dataDirectory)
            .commands(sender)
            .replica(replica)
            .archive(archive)
            .agents(agents)
            .progress(progress)
            .authenticator(
                new Authenticator(
                    replica,
                    sealer,
                    nonces,
                    nonceLog,
                    AuthFailureLimiter.withDefaultLimit(environment.meters()),
                    keyUses))
            .accessKeys(new AccessKeyFactory(sealer, ids))
            .tickets(ticketSigner)
            .dryRun(new CopyDryRunPlanner(policy, agents, runtime))
            .catalogPolicy(policy.catalog())
            .maxTargets(settings.maxTargets())
            .waiter(waiter)
            .auditLogger(auditLogger)
            .auditLog(new ClusterAuditLog(ownAuditLog, roster, otherAuditLogs))
            .health(health)
            .kafkaAccess(kafkaAccess)
            .certificates(certificates)
            .backups(backups)
            .ids(ids)
            .runtime(runtime)
            .tunnels(new ClusterTunnels(settings.localTargets(), messenger::send))
            .build();
    // Start this before the API, so that no response blames a site for this coordinator's downtime.
    Instant now = runtime.instant();
    replica.visit(
        state -> agents.contacts().start(state, backups::isLocal, health::isKafkaDown, now));
    ports = environment.serve(services, closers::push);
  }

  public int metricsPort() {
    return ports.metrics();
  }

  public int port() {
    return ports.api();
  }

  /** Returns the region's record in the journal, or a default record if there is none yet. */
  public Region region(RegionId id) {
    return replica.read(state -> Region.of(state, id)).orElse(Region.configured(id));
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
