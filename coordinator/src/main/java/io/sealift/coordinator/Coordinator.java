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
import io.sealift.coordinator.account.NonceLog;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.api.ApiServices;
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
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.signature.AccessKey;
import io.sealift.security.ticket.TicketSigner;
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
  private final ClusterStateReplica view = new ClusterStateReplica();
  private final CompletionWaiter operations;
  private final LiveAgents agents = new LiveAgents();
  private final NonceCache nonces = new NonceCache(view);
  private final AccessKeyUseTracker lastUses = new AccessKeyUseTracker();
  private final ProgressAggregator progress = new ProgressAggregator();
  private final CoordinatorSettings settings;
  private final String coordinatorId;
  private final AdministratorAccountBootstrap administrator;
  private final SecretSealer sealer;
  private final JournalHighWaterMark mark;
  private final CoordinatorEnvironment environment;
  private final CoordinatorAuditLogger audits;
  private final EnginePolicy policy;
  private final KafkaAccessReconciler kafkaAccess;
  private final ClusterCertificates certificates;
  private final ClusterBackupService backups;
  private final CountDownLatch accounts = new CountDownLatch(1);
  private volatile boolean isCaughtUp;
  private ApiPorts ports = new ApiPorts(0, 0);

  private Coordinator(
      CoordinatorSettings settings, CoordinatorEnvironment environment, MachineFiles machine)
      throws IOException {
    this.settings = settings;
    this.environment = environment;
    this.runtime = environment.runtime();
    this.ids = runtime.ids();
    this.operations = new CompletionWaiter(view, runtime);
    Directories.create(settings.dataDirectory());
    CoordinatorDataDirectory files = new CoordinatorDataDirectory(settings.dataDirectory());
    // Do this before writing any file: it fails if the cluster has an unsupported data format.
    this.mark = JournalHighWaterMark.open(files.journalMark());
    this.coordinatorId =
        settings.coordinatorId().isPresent() ? settings.coordinatorId().get() : files.ownId(ids);
    this.sealer = SecretSealer.open(files.secrets());
    this.administrator =
        new AdministratorAccountBootstrap(files.administrator(), ids, sealer, runtime);
    var trail = AuditTrail.open(settings.audit(), coordinatorId, environment.meters(), runtime);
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
                environment.kafka(),
                settings.authority().flatMap(environment::kafkaAdmin),
                (short) settings.replicationFactor(),
                view,
                removals,
                runtime));
    String forSites =
        settings.authority().flatMap(CertificateAuthoritySettings::joinKafka).orElse(servers);
    this.certificates =
        opened(new ClusterCertificates(settings.authority(), forSites, view, runtime));
    var journal = new JournalTopicClient(environment.kafka(), runtime);
    var source = new HeadOfficeBackupSource(files, journal, machine);
    this.backups =
        new ClusterBackupService(files, settings.backupDirectory(), source, view, runtime);
  }

  private void open() throws IOException, InterruptedException, TimeoutException {

    KafkaHealth health = new KafkaHealth(environment.meters(), runtime);
    certificates.watchKafka(settings.kafka(), environment.meters());
    TopicClients kafka = environment.connect(health);
    kafkaAccess.prepare(List.of());
    KafkaCommandSender sender = opened(new KafkaCommandSender(kafka, runtime));
    TicketSigner tickets = new TicketSigner(coordinatorId, runtime.monotonic());
    JournalFollower followed = new JournalFollower(view, entity -> seen(entity, sender));
    TopicSubscription journal = opened(environment.readJournal(health, followed));
    journal.awaitCaughtUp(JOURNAL_TIMEOUT);
    StartupChecks checks = new StartupChecks(settings, view, mark, sealer, runtime);
    checks.run();
    isCaughtUp = true;
    Supplier<Set<RegionId>> regions = () -> followed.regionsWith(policy.knownRegions());
    kafkaAccess.prepare(regions.get());
    // Announce the ticket key to agents before the engine and the API start signing tickets.
    Duration interval = TicketKeyAnnouncer.INTERVAL;
    var announcer = opened(TicketKeyAnnouncer.start(kafka, tickets, view, runtime, interval));
    DecisionEngine engine = opened(startEngine(tickets, health, followed));
    announcer.stopWhen(() -> engine.failure().isPresent());
    KafkaSiteMessenger views = opened(new KafkaSiteMessenger(kafka, followed, engine, runtime));
    announcer.publishAddresses(
        agents, view, () -> engine.isOwner() && !health.isUnreachable(), views::send);
    var files = new CoordinatorDataDirectory(settings.dataDirectory());
    opened(agents.diagnoses().persistIn(files.diagnoses(), runtime));
    var listener = new AgentRegistrationListener(agents, runtime, runtime);
    listener.correctedBy(policy::believed).observedBy(this::heard);
    listener.observedBy((message, at) -> views.answer(message, at, agents, runtime.instant()));
    Supplier<List<String>> topics = () -> regions.get().stream().map(Topics::agents).toList();
    opened(kafka.read(topics, Optional.empty(), listener));
    opened(new ProgressReportConsumer(progress, view::visit, runtime).start(kafka, regions));
    KafkaJobArchive archive = opened(new KafkaJobArchive(environment.kafka(), kafka, runtime));
    KafkaNonceLog nonceLog = opened(new KafkaNonceLog(kafka, nonces, runtime));
    nonceLog.awaitCaughtUp(JOURNAL_TIMEOUT);
    Consumer<String> recreated =
        topic -> {
          journal.recreated(topic);
          engine.recreated(topic);
          announcer.recreated(topic);
          nonceLog.recreated(topic);
          archive.recreated(topic);
        };
    var shortage = environment.watchKafka(health, regions, recreated, closers::push);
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
    views.start(policy.catalog(), sealer, agents);
    opened(backups).start(views.forBackups(agents));
    opened(PeriodicCommands.start(view, sender, lastUses, agents.hosts(), runtime));
    var state = new CoordinatorHealth(health, failure, shortage);
    var commands = new SpaceCheckingCommandSender(state.watching(sender), shortage, runtime);
    startApi(commands, archive, nonceLog, tickets, state, views);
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
  public static Coordinator start(CoordinatorSettings settings, RoleMetricsRegistry telemetry)
      throws IOException, InterruptedException, TimeoutException {
    return start(settings, telemetry, reason -> {}, Map::of);
  }

  /**
   * Starts a coordinator that backs up its machine's files, and waits while Kafka is unreachable.
   *
   * @param waits receives each reason to wait for Kafka
   * @param machine supplies the machine's files for backups
   * @throws IOException if its files or its port cannot be used
   * @throws TimeoutException if Kafka delivers nothing of the journal for five minutes
   */
  public static Coordinator start(
      CoordinatorSettings settings,
      RoleMetricsRegistry telemetry,
      Consumer<String> waits,
      MachineFiles machine)
      throws IOException, InterruptedException, TimeoutException {
    return start(settings, new SystemEnvironment(settings, telemetry, waits), machine);
  }

  /** Starts a coordinator in this environment. */
  public static Coordinator start(
      CoordinatorSettings settings, CoordinatorEnvironment environment, MachineFiles machine)
      throws IOException, InterruptedException, TimeoutException {
    Coordinator coordinator = new Coordinator(settings, environment, machine);
    boolean serves = false;
    try {
      coordinator.open();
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
      agents.engineClaimed(runtime.instant());
    }
    // Save the journal position only once caught up, to avoid a file write per replayed record.
    if (entity instanceof JournalRevision && isCaughtUp) {
      mark.recordPosition(view.read(JournalRevision::history));
    }
    if (entity instanceof Region region) {
      agents.follow(region, runtime.instant());
    }
    sender.seen(entity);
    operations.seen(entity);
  }

  private <T extends AutoCloseable> T opened(T part) {
    closers.push(part);
    return part;
  }

  private DecisionEngine startEngine(
      TicketSigner tickets, KafkaHealth health, JournalFollower followed) {
    UserEventRouter events = new UserEventRouter(progress::of, ids, kafkaAccess.servesProducers());
    return DecisionEngine.start(
        environment.kafka(),
        new DecisionEngine.Member(coordinatorId, CoordinatorSettings.SESSION_TIMEOUT),
        () -> new EngineDecider(policy, ids, sealer.signer().verifier()),
        new KafkaRecordAuthenticator(sealer, Topics.COPY_REQUESTS, lastUses),
        new OutboxMessageFactory(events, tickets, sealer.signer(), administrator),
        new EngineEnvironment(runtime, environment.meters(), followed, mark, health, audits));
  }

  private void startApi(
      CommandSender sender,
      JobArchive archive,
      NonceLog nonceLog,
      TicketSigner tickets,
      CoordinatorHealth health,
      KafkaSiteMessenger sites)
      throws IOException, InterruptedException {
    ApiServices services =
        new ApiServices(
            coordinatorId,
            sender,
            view,
            archive,
            agents,
            progress,
            new Authenticator(
                view,
                sealer,
                nonces,
                nonceLog,
                AuthFailureLimiter.withDefaultLimit(environment.meters()),
                lastUses),
            new AccessKeyFactory(sealer, ids),
            tickets,
            new CopyDryRunPlanner(policy, agents, runtime),
            policy.catalog(),
            settings.maxTargets(),
            operations,
            audits,
            AuditReader.of(settings.audit()),
            health,
            kafkaAccess,
            certificates,
            backups,
            ids,
            runtime,
            new ClusterTunnels(settings.localTargets(), sites::send));
    // Start this before the API, so that no response blames a site for this coordinator's downtime.
    Instant now = runtime.instant();
    view.visit(state -> agents.contacts().start(state, backups::isLocal, health::isKafkaDown, now));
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
