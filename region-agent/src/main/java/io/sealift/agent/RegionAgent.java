package io.sealift.agent;

import io.sealift.agent.attempt.Reporter;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.intake.CertificateRenewal;
import io.sealift.agent.intake.DirectiveListener;
import io.sealift.agent.intake.Heartbeat;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.ShareGroup;
import io.sealift.agent.intake.TaskConsumer;
import io.sealift.agent.kms.Kms;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.kms.MonitoredKms;
import io.sealift.agent.kms.local.KeyRingPlace;
import io.sealift.agent.kms.local.KnownKeys;
import io.sealift.agent.kms.local.RegionKeyRing;
import io.sealift.agent.link.LinkProbes;
import io.sealift.agent.site.HostService;
import io.sealift.agent.store.StoreException;
import io.sealift.audit.AuditTrail;
import io.sealift.copy.AgentName;
import io.sealift.copy.RandomIdSource;
import io.sealift.copy.RegionId;
import io.sealift.kafka.KafkaHealth;
import io.sealift.kafka.Principals;
import io.sealift.kafka.TopicMonitor;
import io.sealift.kafka.TopicReader;
import io.sealift.kafka.Topics;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.Endpoint;
import io.sealift.protocol.KeyProtection;
import io.sealift.protocol.SnapshotCheck;
import io.sealift.schedule.Schedule;
import io.sealift.schedule.SteadyClock;
import io.sealift.telemetry.CertificateGauges;
import io.sealift.telemetry.Telemetry;
import io.sealift.ticket.CoordinatorTime;
import io.sealift.tls.OwnCertificate;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A running region agent. It takes the region's tasks from Kafka, works on them, and serves the
 * region's snapshots to other agents.
 *
 * <p>This is the composition root: it closes everything that it creates.
 */
public final class RegionAgent implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(RegionAgent.class);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(60);

  private final CoordinatorTime time = new CoordinatorTime(Clock.systemUTC(), new SteadyClock());
  private final AtomicBoolean ready;
  private final Duration stopGrace;
  private final KafkaHealth health;
  private final AuditTrail audit;
  private final AgentServices services;
  private final StoreEntry entry;
  private final KnownKeys knownKeys;
  private final RegionKeyRing keyRing;
  private final KeyRingWatch keyRingWatch;
  private final KafkaReporter reporter;
  private final HostService hosts;
  private final CompletableFuture<String> failure = new CompletableFuture<>();
  private final List<TopicReader> readers = new ArrayList<>();
  private final TaskConsumer tasks;
  private final Heartbeat heartbeat;
  private final Membership membership;
  private final LinkProbes probes;
  private final Optional<CertificateRenewal> renewal;
  // The other timers read the store, so they may hang together with an attempt.
  private final Schedule stalls = new Schedule("stalls");
  private @Nullable TopicMonitor watch;

  private RegionAgent(
      RegionAgentSettings settings,
      Telemetry telemetry,
      AuditTrail audit,
      UnaryOperator<Reporter> reports)
      throws StoreException, IOException {
    Clock clock = Clock.systemUTC();
    Optional<OwnCertificate> certificate =
        OwnCertificate.open(settings.kafka().clientCertificate(), clock.instant());
    certificate.ifPresent(
        own ->
            CertificateGauges.register(
                telemetry.registry(), "kafka-client", clock, own::expiresAt));
    this.audit = audit;
    this.ready = new AtomicBoolean();
    this.stopGrace = settings.limits().stopGrace();
    this.health = new KafkaHealth(telemetry.registry());
    this.reporter = new KafkaReporter(settings.kafka(), settings.region());
    try {
      this.entry = new StoreEntry(settings, reporter, telemetry.registry());
    } catch (StoreException e) {
      reporter.close();
      throw e;
    }
    this.knownKeys = new KnownKeys(settings.region());
    this.keyRing =
        new RegionKeyRing(
            new KeyRingPlace(
                settings.keys(),
                entry.location()::sharedFiles,
                telemetry.registry(),
                new SteadyClock()),
            knownKeys,
            time::now,
            time::certain,
            new SecureRandom());
    this.keyRingWatch =
        new KeyRingWatch(settings, keyRing, knownKeys, reporter::hint, entry::isEmpty);
    this.hosts = new HostService();
    this.services = servicesOrClose(settings, telemetry, reports.apply(reporter));
    if (services.slots() < settings.limits().slots()) {
      LOGGER
          .atWarn()
          .addKeyValue("slots", services.slots())
          .log("the heap is too small for agent.slots, using fewer");
    }
    ShareGroup group = new ShareGroup(settings.region());
    this.tasks =
        new TaskConsumer(
            settings.kafka(),
            group,
            services.runner()::run,
            new TaskConsumer.Capacity(
                services.slots(),
                job -> job.equals(SnapshotCheck.SCRUB) || services.directives().isLimited(job),
                services.runner().running()::hangsAt),
            health,
            telemetry.registry());
    AgentName name = new AgentName(settings.region(), settings.agentId());
    this.probes = services.linkProbes(name);
    this.renewal = certificate.map(own -> new CertificateRenewal(name, own, reporter, clock));
    this.heartbeat = new Heartbeat(name, reporter, services.runner().running(), this::registration);
    this.membership =
        new Membership(name, services.sources(), registration().storeStatus().singleAgentReason());
  }

  private AgentRegistered registration() {
    KeyProtection keys = keyRingWatch.protection();
    return services.registration(tasks.freeSlots(), entry.status(keys), keys);
  }

  private AgentServices servicesOrClose(
      RegionAgentSettings settings, Telemetry telemetry, Reporter reports) throws StoreException {
    boolean made = false;
    try {

      Kms kms = keyService(settings, telemetry);
      AgentServices wired =
          new AgentServices(settings, entry.opened(), kms, reports, telemetry, this::isReady);
      made = true;
      return wired;
    } finally {
      if (!made) {
        entry.close();
        reporter.close();
      }
    }
  }

  private Kms keyService(RegionAgentSettings settings, Telemetry telemetry) {
    return new MonitoredKms(
        keyRing.keyService(),
        settings.region(),
        audit,
        telemetry.registry(),
        delay -> TimeUnit.NANOSECONDS.sleep(delay.toNanos()));
  }

  /**
   * Starts an agent and returns when it takes tasks. Waits some minutes for Kafka and its topics.
   *
   * @throws StoreException if the directory does not hold the region's store, or another agent with
   *     this id is running
   * @throws KmsException if the directory does not hold the region's key ring, or no password opens
   *     it
   * @throws IOException if the audit log cannot be written
   */
  public static RegionAgent start(RegionAgentSettings settings, Telemetry telemetry)
      throws StoreException, KmsException, IOException {
    return start(settings, telemetry, UnaryOperator.identity());
  }

  /**
   * The same, with a wrapper around the reports of its work. Tests make a hostile agent with it.
   */
  public static RegionAgent start(
      RegionAgentSettings settings, Telemetry telemetry, UnaryOperator<Reporter> reports)
      throws StoreException, KmsException, IOException {
    telemetry.tagAll("region", settings.region().value());
    AuditTrail audit =
        AuditTrail.open(
            settings.audit(),
            settings.agentId().value(),
            telemetry.registry(),
            new RandomIdSource(),
            Clock.systemUTC());
    boolean running = false;
    try {
      RegionAgent agent = new RegionAgent(settings, telemetry, audit, reports);
      agent.joinOrClose(settings);
      running = true;
      return agent;
    } finally {
      if (!running) {
        audit.close();
      }
    }
  }

  private void joinOrClose(RegionAgentSettings settings) throws StoreException, KmsException {
    boolean running = false;
    try {
      join(settings);
      running = true;
    } finally {
      if (!running) {
        close();
      }
    }
  }

  private void join(RegionAgentSettings settings) throws StoreException, KmsException {
    resumeHosts();
    new ShareGroup(settings.region()).configure(settings.kafka());
    TopicReader control =
        reading(
            TopicReader.fromBeginning(
                settings.kafka(),
                List.of(Topics.DIRECTIVES),
                health,
                services.removalListener(
                    new DirectiveListener(
                            services.tickets(),
                            services.directives(),
                            services.admission(),
                            knownKeys,
                            time,
                            Clock.systemUTC())
                        .observedBy(message -> renewal.ifPresent(own -> own.heard(message))))));
    TopicReader agents =
        reading(
            TopicReader.fromBeginningOfAll(
                settings.kafka(), Topics.ALL_ADDRESSES, health, services.agentListener()));

    // Read the directives topic first: a task of a cancelled target must not start, and a ticket is
    // valid only if its signer's key is known.
    awaitCaughtUp(control, Topics.DIRECTIVES);
    awaitCaughtUp(agents, Topics.addresses(settings.region()));
    RegionId region = settings.region();
    membership.requireRoom();
    watch =
        TopicMonitor.start(
            settings.kafka(),
            health,
            Principals.agent(region),
            () -> Set.of(region),
            topic -> {
              readers.forEach(reader -> reader.recreated(topic));
              tasks.recreated(topic);
            });
    awaitStoreAndKeyRing();
    hosts.joined();
    reading(
        TopicReader.fromBeginning(
            settings.kafka(), List.of(Topics.views(region)), health, hosts.listener()));
    heartbeat.start();
    probes.start(reporter::report);
    renewal.ifPresent(CertificateRenewal::start);
    Duration second = RunningAttempts.WATCH_INTERVAL;
    stalls.repeat(second, second, () -> services.watch(settings.limits().stallTimeout()));
    stalls.repeat(second, second, () -> membership.reasonToStop().ifPresent(this::stop));
    tasks.start();
    services.startHousekeeping(this::storeLost);
    ready.set(true);
    LOGGER
        .atInfo()
        .addKeyValue("agentId", settings.agentId())
        .addKeyValue("region", settings.region())
        .addKeyValue("management", services.managementEndpoint())
        .log("region agent ready");
  }

  private void resumeHosts() {
    try {
      hosts.resume();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cannot start the agent: interrupted", e);
    }
  }

  private void stop(String reason) {
    if (ready.compareAndSet(true, false)) {
      tasks.stop();
      services.stop();
      failure.complete(reason);
    }
  }

  private TopicReader reading(TopicReader reader) {
    readers.add(reader);
    return reader;
  }

  private static void awaitCaughtUp(TopicReader reader, String topic) {
    try {
      reader.awaitCaughtUp(CATCH_UP_TIMEOUT);
    } catch (TimeoutException e) {
      throw new IllegalStateException(
          "cannot start the agent: topic %s was not read within %d s"
              .formatted(topic, CATCH_UP_TIMEOUT.toSeconds()),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cannot start the agent: interrupted", e);
    }
  }

  private void awaitStoreAndKeyRing() throws StoreException, KmsException {
    try {
      entry.await(services.admission());
      keyRingWatch.start();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("cannot start the agent: interrupted", e);
    }
  }

  /**
   * An agent without its store must not stay registered: it would report existing images as
   * missing.
   */
  private void storeLost() {
    if (ready.compareAndSet(true, false)) {
      tasks.stop();
      services.stop();
      heartbeat.close();
      String reason = entry.lost();
      LOGGER.atError().addKeyValue("reason", reason).log("region agent has lost its store");
      failure.complete(reason);
    }
  }

  public Endpoint managementEndpoint() {
    return services.managementEndpoint();
  }

  /**
   * Completes with a one-line reason when the agent cannot continue. The owner must then close it.
   */
  public CompletionStage<String> failure() {
    return failure;
  }

  /** Returns true while the agent takes tasks and Kafka works. */
  public boolean isReady() {
    return ready.get() && health.problem().isEmpty();
  }

  /**
   * Stops within the grace time. The agent first takes no new tasks, and running tasks end or are
   * given back. Then the agent unregisters, lets other agents finish their transfers, and releases
   * its ports and the store.
   */
  @Override
  public void close() {
    long deadline = System.nanoTime() + stopGrace.toNanos();
    ready.set(false);
    keyRingWatch.close();
    tasks.stop();
    if (!tasks.awaitEnd(stopGrace)) {
      services.stop();
    }
    tasks.close();
    stalls.close();
    probes.close();
    // Not earlier: other agents refuse requests from an agent that is not registered.
    heartbeat.close();
    if (watch != null) {
      watch.close();
    }
    services.drain(Duration.ofNanos(Math.max(0, deadline - System.nanoTime())));
    readers.forEach(TopicReader::close);
    renewal.ifPresent(CertificateRenewal::close);
    hosts.close();
    services.close();
    entry.close();
    reporter.close();
    audit.close();
    LOGGER.atInfo().log("region agent stopped");
  }
}
