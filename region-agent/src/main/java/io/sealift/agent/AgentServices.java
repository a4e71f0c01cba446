package io.sealift.agent;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.EpochFence;
import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.attempt.TransferMemoryBudget;
import io.sealift.agent.certificate.ClientCertificates;
import io.sealift.agent.config.RegionAgentSettings;
import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.envelope.CipherSelfTest;
import io.sealift.agent.environment.AgentEnvironment;
import io.sealift.agent.environment.AgentNetwork;
import io.sealift.agent.grant.GrantKeyPair;
import io.sealift.agent.grant.SourceControlPortClient;
import io.sealift.agent.grant.SourceDataKeyProvider;
import io.sealift.agent.grant.SourceManifestCache;
import io.sealift.agent.intake.AgentRegistryUpdater;
import io.sealift.agent.intake.DirectiveListener;
import io.sealift.agent.kms.CachingKeyWrapper;
import io.sealift.agent.kms.DataKeyCache;
import io.sealift.agent.kms.KeyAuditContext;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.link.LinkProbeScheduler;
import io.sealift.agent.membership.AgentEndpoints;
import io.sealift.agent.membership.OpenedStore;
import io.sealift.agent.monitor.AgentGauges;
import io.sealift.agent.monitor.MaintenanceScheduler;
import io.sealift.agent.monitor.StoreMonitor;
import io.sealift.agent.patch.PatchService;
import io.sealift.agent.pull.InboundLinks;
import io.sealift.agent.pull.SourceRegionClients;
import io.sealift.agent.server.BlockingFutures;
import io.sealift.agent.server.DownloadHandler;
import io.sealift.agent.server.HostApiHandler;
import io.sealift.agent.server.TransferSetupHandler;
import io.sealift.agent.server.UploadHandler;
import io.sealift.agent.server.UserTransferDispatcher;
import io.sealift.agent.server.block.BlockPortContent;
import io.sealift.agent.server.control.ControlServer;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.SiteCaches;
import io.sealift.agent.snapshot.UnfinishedSnapshots;
import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreSpace;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.agent.store.file.AgentIdLock;
import io.sealift.agent.task.AttemptRunner;
import io.sealift.agent.task.TaskHandlerRegistry;
import io.sealift.agent.transfer.AgentAuthenticator;
import io.sealift.agent.transfer.AgentSigner;
import io.sealift.agent.transfer.BlockClient;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.agent.transfer.TicketAuthorizer;
import io.sealift.blocks.patch.PatchBufferPool;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.net.http.BlockConnection;
import io.sealift.net.kafka.RecordAgeEstimator;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessageAgentRegisteredBuilder;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.ReportMessage.DamageSuspected;
import io.sealift.protocol.message.ReportMessage.StoreInventory;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.RoleMetricsRegistry;
import io.sealift.security.tls.TlsCertificate;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Wires together all parts of an agent except Kafka: store, servers and attempts. */
final class AgentServices implements AutoCloseable {
  private final RegionAgentSettings settings;
  private final TransferMemoryBudget memory;
  private final RoleRuntime runtime;
  private final AgentNetwork network;
  private final InstantSource monotonicClock;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final AgentIdLock storeLock;
  private final SegmentStore store;

  private final StoreMonitor storeMonitor;
  private final StoreAcceptanceTracker acceptance;

  private final AgentRegistry agents = new AgentRegistry();
  private final SourceAgentSelector sources;
  private final TicketVerifier tickets;
  private final TargetDirectives directives;
  private final AgentSigner signer;
  private final GrantKeyPair grantKeys = GrantKeyPair.generate();
  private final TlsCertificate certificate;
  private final CipherSelfTest selfTest;
  private final BlockClient blockClient;
  private final InboundLinks links;
  private final DataKeyCache<SourceSnapshot> grantedKeys;
  private final CachingKeyWrapper keyWrapper;

  private final AttemptRunner runner;

  private final CommittedSnapshots.DamageSink damageSink;
  private final StoreSweeper sweeper;
  private final PatchService patches;
  private final AgentServers servers;
  private final MaintenanceScheduler maintenance;
  private final AgentEndpoints endpoints;
  private volatile Optional<Long> usedBytes = Optional.empty();

  /** The objects that this class needs, but does not create itself. */
  record Dependencies(
      Kms kms, Reporter reporter, HostApiHandler hosts, Supplier<Optional<CacheKey>> cacheKey) {}

  /** Locks the store and opens the ports. */
  AgentServices(
      RegionAgentSettings settings,
      AgentEnvironment environment,
      OpenedStore openedStore,
      Dependencies dependencies,
      RoleMetricsRegistry metricsRegistry,
      Supplier<Optional<String>> whyNotReady)
      throws StoreException {

    Reporter reporter = dependencies.reporter();
    this.settings = settings;
    this.runtime = environment.runtime();
    this.network = environment.network();
    this.monotonicClock = runtime.monotonic();
    this.sources = new SourceAgentSelector(runtime, agents, monotonicClock);
    this.tickets = new TicketVerifier(monotonicClock);
    this.selfTest = environment.hardware().cipher().get();
    this.maintenance = new MaintenanceScheduler(runtime);
    this.memory =
        new TransferMemoryBudget(environment.hardware().heapBytes(), settings.limits().slots());
    this.storeLock = AgentIdLock.acquire(settings.storeDirectory(), settings.agentId());

    this.keyWrapper = new CachingKeyWrapper(dependencies.kms(), dependencies.kms(), runtime);
    this.grantedKeys = new DataKeyCache<>(runtime);
    this.links = new InboundLinks(runtime, memory);
    this.acceptance =
        new StoreAcceptanceTracker(
            runtime, settings.region(), openedStore.identityFile().identity());
    this.store = openedStore.store();
    this.storeMonitor = new StoreMonitor(store);
    this.directives = new TargetDirectives(runtime, settings.region());
    this.signer = new AgentSigner(settings.agentId(), tickets);
    this.certificate = ClientCertificates.create(settings.agentId(), runtime);
    this.blockClient =
        new BlockClient(
            network.blocks(),
            signer,
            BlockConnection.Timeouts.DEFAULT,
            metricsRegistry.registry(),
            network.routes());

    this.damageSink =
        (id, segment) ->
            reporter.sendBestEffort(
                new DamageSuspected(settings.agentId(), settings.region(), id, segment));
    var snapshots =
        new CommittedSnapshots(runtime, settings.region(), store, keyWrapper, damageSink);

    AttemptMetrics metrics = new AttemptMetrics(metricsRegistry.registry());
    var caches = new SiteCaches(store.cache(), dependencies.cacheKey());
    var unfinished = new UnfinishedSnapshots(settings.region(), store, keyWrapper, caches);
    PatchBufferPool pool = new PatchBufferPool(runtime, memory.patchWindowBytes());
    this.patches =
        new PatchService(
            runtime, snapshots, caches, pool, memory.pageIndexBytes(), metricsRegistry.registry());
    TaskHandlerRegistry tasks =
        new TaskHandlerFactory(unfinished, snapshots, createSourceClients(), pool, metrics)
            .create(dependencies.kms(), memory, directives, runtime);
    var attemptDependencies =
        new AttemptContext.Dependencies(
            runtime,
            settings.agentId(),
            directives,
            tickets,
            reporter,
            stopping::get,
            new EpochFence());
    this.runner =
        new AttemptRunner(
            tasks,
            runtime.ids(),
            metrics,
            attemptDependencies,
            new RunningAttempts(metricsRegistry.registry()));
    this.sweeper = createSweeper(snapshots, reporter);
    AgentGauges.register(
        metricsRegistry.registry(),
        settings.agentId(),
        storeMonitor::space,
        certificate,
        selfTest,
        runtime);
    this.endpoints = new AgentEndpoints(network.addresses(), settings);
    var uploads = new UploadHandler(unfinished, new DeltaBaseProvider(snapshots), pool, runner);
    var content = createHandlers(dependencies, snapshots, uploads);
    this.servers =
        new AgentServers(settings, environment, content, endpoints, metricsRegistry, whyNotReady);
  }

  private SourceRegionClients createSourceClients() {
    var client =
        new SourceControlPortClient(
            runtime, signer, grantKeys, network.control().apply(certificate));
    SourceDataKeyProvider sourceKeys = new SourceDataKeyProvider(sources, client, grantedKeys);
    return new SourceRegionClients(
        sources, sourceKeys, new SourceManifestCache(sources, client), client, blockClient, links);
  }

  private AgentServers.Content createHandlers(
      Dependencies dependencies, CommittedSnapshots snapshots, UploadHandler uploads) {
    var authenticator = new AgentAuthenticator(agents, tickets, monotonicClock);
    var authorizer = new TicketAuthorizer(settings.region(), tickets, authenticator, signer);
    var setup = new TransferSetupHandler(authorizer, dependencies.hosts(), runtime);
    var downloads = new DownloadHandler(snapshots, runner.metrics());
    return new AgentServers.Content(
        authorizer,
        certificate,
        BlockPortContent.of(snapshots, patches, memory.relayBytes(), directives.sendLimit()),
        new ControlServer.Handlers(
            authorizer, snapshots, patches, dependencies.kms(), dependencies.hosts()),
        vertx -> new UserTransferDispatcher(runtime, vertx, setup, uploads, downloads, memory));
  }

  void detectStalls(Duration stallTimeout) {
    store.checkForHangs(runtime, stallTimeout, damageSink::add);
    servers.blocks.watch(damageSink::add);
    runner.running().watch(stallTimeout);
    patches.checkForHangs(stallTimeout);
    storeMonitor.tick(
        runner.running().progressMessage(settings.agentId(), settings.region()).isPresent());
  }

  private StoreSweeper createSweeper(CommittedSnapshots snapshots, Reporter reporter) {
    return store.sweeper(
        new OrphanFilePolicy(
            snapshots.on(KeyAuditContext.of("sweep", Optional.empty())),
            inventory ->
                reporter.sendBestEffort(
                    new StoreInventory(settings.agentId(), settings.region(), inventory)),
            settings.limits().strayAge(),
            runtime));
  }

  /**
   * Starts the periodic sweep and the store check.
   *
   * @param onStoreLost called when the directory no longer holds the store that was opened
   */
  void startHousekeeping(Runnable onStoreLost) {
    maintenance.repeat("sweep", settings.limits().sweepPeriod(), this::sweep);
    maintenance.repeat(
        "spare",
        settings.limits().sweepPeriod(),
        () -> store.cache().sweep(store, runtime.instant()));
    maintenance.repeat(
        "store", StoreMonitor.POLL_INTERVAL, () -> storeMonitor.check(acceptance, onStoreLost));
  }

  /** Starts the periodic checks and cleanups that must run even while Kafka is unreachable. */
  void startTimers(Consumer<AgentIdLock> checkWrites) {
    maintenance.repeat("writes", StoreMonitor.POLL_INTERVAL, () -> checkWrites.accept(storeLock));
    maintenance.repeat("housekeeping", settings.limits().sweepPeriod(), this::runHousekeeping);
    maintenance.repeat("store-space", StoreMonitor.POLL_INTERVAL, storeMonitor::poll);
    maintenance.repeat(
        "stalls",
        RunningAttempts.WATCH_INTERVAL,
        () -> detectStalls(settings.limits().stallTimeout()));
  }

  private void runHousekeeping() {
    servers.management.rebindIfMoved();
    grantedKeys.evictExpired();
    keyWrapper.cache().evictExpired();
  }

  private void sweep() {
    // All agents of a region share its store, so only one of them sweeps. The store of a removed
    // region stays as it is.
    if (!agents.isRemoved(settings.region())
        && sources.hasLowestId(new QualifiedAgentId(settings.region(), settings.agentId()))) {
      sweeper.run();
      usedBytes = sweeper.measureUsedBytes(sources.liveAgents(settings.region()).size() > 1);
    } else {
      usedBytes = Optional.empty();
    }
  }

  /** Returns the configured number of slots, or fewer if the heap is too small for them. */
  int slots() {
    return memory.slots();
  }

  int tasksAhead() {
    return memory.tasksAhead();
  }

  AttemptRunner runner() {
    return runner;
  }

  InboundLinks links() {
    return links;
  }

  LinkProbeScheduler linkProbes(QualifiedAgentId self) {
    return new LinkProbeScheduler(network.probes(), self, sources, links::rateFrom);
  }

  SourceAgentSelector sources() {
    return sources;
  }

  AgentRegistryUpdater addressListener(DirectiveListener next) {
    var registryUpdater =
        new AgentRegistryUpdater(agents, monotonicClock, new RecordAgeEstimator(runtime), next);
    next.observedBy(registryUpdater::onDirective);
    return registryUpdater;
  }

  TicketVerifier tickets() {
    return tickets;
  }

  TargetDirectives directives() {
    return directives;
  }

  SegmentStore store() {
    return store;
  }

  StoreAcceptanceTracker acceptance() {
    return acceptance;
  }

  AgentEndpoints endpoints() {
    return endpoints;
  }

  Endpoint managementEndpoint() {
    String host = settings.management().bindHost();
    return Endpoint.of(
        host.equals(settings.bindHost()) ? endpoints.host() : host, servers.management.port());
  }

  /** Describes the agent for its registration, with its current free slots and free space. */
  AgentRegistered registration(int freeSlots, StoreStatus status, KeyProtection keyProtection) {
    StoreSpace space = storeMonitor.space();
    return AgentMessageAgentRegisteredBuilder.builder()
        .agentId(settings.agentId())
        .region(settings.region())
        .store(acceptance.identity())
        .program(ProgramRelease.CURRENT)
        .blockEndpoint(endpoints.block())
        .controlEndpoint(endpoints.control())
        .ownEndpoint(
            Optional.of(endpoints.localControl())
                .filter(localEndpoint -> !localEndpoint.equals(endpoints.control())))
        .certificateSha256(certificate.sha256())
        .grantPublicKey(Base64.getEncoder().encodeToString(grantKeys.publicKey()))
        .signingPublicKey(signer.publicKey())
        .slots(memory.slots())
        .freeSlots(freeSlots)
        .storeFreeBytes(space.freeBytes())
        .storeTotalBytes(space.totalBytes())
        .sealEngine(selfTest.engineName())
        .sealBytesPerSecond((long) selfTest.bytesPerSecond())
        .storeStatus(status.withUsedBytes(usedBytes))
        .keyProtection(keyProtection)
        .at(runtime.instant())
        .others(endpoints.dialers().otherAddresses())
        .tunnel(
            settings.headOffice().map(tunnelClient -> new TunnelAccess(settings.atHeadOffice())))
        .epoch(Optional.of(runner.fencedEpoch()))
        .build();
  }

  /** Dials back if a coordinator calls this run of the agent. Ignores other messages. */
  void dialBack(SiteMessage message) {
    if (message instanceof SiteMessage.TunnelWanted call
        && call.certificateSha256().equals(certificate.sha256())) {
      network.dialBack().accept(call, endpoints.listener(call.blockPort()));
    }
  }

  /** Returns why the store does not work, or empty if it is healthy. Never blocks. */
  Optional<String> storeProblem() {
    return storeMonitor.problem();
  }

  /** Makes running attempts stop and give their tasks back. */
  void stop() {
    stopping.set(true);
  }

  /** Accepts no new requests, and gives running transfers this much time to end. */
  void drain(Duration grace) {
    servers.drain(grace);
  }

  @Override
  public void close() {
    stop();
    maintenance.close();
    servers.management.close();
    servers.transfers.close();
    patches.close();
    servers.closePorts();
    blockClient.close();
    grantedKeys.close();
    keyWrapper.cache().close();

    BlockingFutures.await(servers.vertx.close(), "stop the servers");
    storeLock.close();
  }
}
