package io.sealift.coordinator.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.coordinator.audit.CoordinatorAuditLogger;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.state.Region;
import io.sealift.model.EngineGeneration;
import io.sealift.net.kafka.ConsumerClockStepGuard;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.StalledFetchDetector;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.CloseOptions.GroupMembershipOperation;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.FencedInstanceIdException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the thread that makes all decisions: it reads inputs from Kafka, decides them, and appends
 * the results to the journal together with the messages for agents and users. It runs in every
 * coordinator, but only the owner is assigned inputs.
 *
 * <p>The coordinator that is assigned the input partitions owns the engine. {@link
 * OneOwnerAssignor} gives all of them to one coordinator, and the others are on standby. The
 * journal rejects writes of an old owner that does not know yet that it has lost the role.
 */
public final class DecisionEngine implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(DecisionEngine.class);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  private static final String HEALTH_COMPONENT = "engine";
  private static final long PAUSE_THRESHOLD_NANOS = Duration.ofSeconds(5).toNanos();
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(2);
  private static final long STABLE_AFTER_NANOS = Duration.ofSeconds(10).toNanos();

  private final KafkaClients kafka;
  private final Member member;
  private final Supplier<EngineDecider> deciders;
  private final List<Region> knownRegions;
  private final CopyRequestAuthenticator authenticator;
  private final OutboxMessageFactory outbox;
  private final RoleRuntime runtime;
  private final EngineMetrics metrics;
  private final StalledFetchDetector fetchDetector = new StalledFetchDetector();
  private final JournalFollower follower;
  private final JournalHighWaterMark highWaterMark;
  private final KafkaHealth health;
  private final CoordinatorAuditLogger auditLogger;
  private final Queue<String> recreatedTopics = new ConcurrentLinkedQueue<>();
  private final Worker thread;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable Consumer<String, byte[]> activeConsumer;
  private volatile boolean owner;
  private volatile long lastIterationNanos;
  private volatile @Nullable String failure;

  private DecisionEngine(
      KafkaClients kafka,
      Member member,
      Supplier<EngineDecider> deciders,
      CopyRequestAuthenticator authenticator,
      OutboxMessageFactory outbox,
      EngineEnvironment environment) {
    this.kafka = kafka;
    this.member = member;
    this.deciders = deciders;
    this.knownRegions = deciders.get().policy().knownRegions();
    this.authenticator = authenticator;
    this.outbox = outbox;
    this.runtime = environment.runtime();
    this.follower = environment.journal();
    this.highWaterMark = environment.highWaterMark();
    this.health = environment.health();
    this.auditLogger = environment.auditLogger();
    MeterRegistry meters = environment.meters();
    this.metrics = new EngineMetrics(meters);
    meters.gauge(MetricNames.ENGINE_OWNER, this, engine -> engine.owner ? 1 : 0);
    this.thread = runtime.worker("job-engine");
  }

  /**
   * This coordinator's settings in the Kafka consumer group that elects the engine's owner.
   *
   * @param coordinatorId unique among all coordinators
   * @param sessionTimeout after this time without a sign of life, another coordinator takes over
   */
  public record Member(String coordinatorId, Duration sessionTimeout) {}

  /** Starts the engine on standby. It becomes the owner when Kafka assigns the inputs to it. */
  public static DecisionEngine start(
      KafkaClients kafka,
      Member member,
      Supplier<EngineDecider> deciders,
      CopyRequestAuthenticator authenticator,
      OutboxMessageFactory outbox,
      EngineEnvironment environment) {
    DecisionEngine engine =
        new DecisionEngine(kafka, member, deciders, authenticator, outbox, environment);
    engine.thread.execute(engine::runUntilStopped);
    return engine;
  }

  public boolean isOwner() {
    return owner;
  }

  /**
   * Returns why this coordinator can never own the engine, if that is so. Either another
   * coordinator runs with the same id, and the two would keep fencing each other; or the journal
   * has lost records.
   */
  public Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns a message if this coordinator owns the engine and a single step has taken too long. */
  public Optional<String> stallReason() {
    long seconds = Duration.ofNanos(runtime.nanoTime() - lastIterationNanos).toSeconds();
    return owner && seconds > KafkaCommandSender.TIMEOUT.toSeconds()
        ? Optional.of("the engine has decided nothing for %d s".formatted(seconds))
        : Optional.empty();
  }

  /**
   * Handles a topic that was deleted and recreated. An input topic is read from its start. For the
   * directives topic, all directives are published again.
   */
  public void onTopicRecreated(String topic) {
    recreatedTopics.add(topic);
  }

  private InputTopics topics() {
    return new InputTopics(kafka.topics(), follower.regionsWith(knownRegions));
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The engine restarts after any exception.
  private void run() {
    while (!isClosing() && failure == null) {
      try (Consumer<String, byte[]> consumer =
              kafka.consumer(topics().consumerProperties(kafka.settings(), member));
          ConsumerClockStepGuard clockGuard = new ConsumerClockStepGuard(consumer::wakeup)) {
        activeConsumer = consumer;
        new ConsumerSession(consumer, clockGuard).run();
      } catch (FencedInstanceIdException e) {
        fail(
            "coordinator.id: another coordinator runs as %s; give each coordinator its own id"
                .formatted(member.coordinatorId()));
      } catch (UnusableJournalException e) {
        fail(e.getMessage());
      } catch (WakeupException e) {
        LOGGER.atDebug().log("engine woken to stop or restart");
      } catch (RuntimeException | JournalAccessLostException e) {
        reportEngineLost(e);
        backOff();
      } finally {
        owner = false;
        activeConsumer = null;
      }
    }
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The worker logs the error.
  private void runUntilStopped() {
    try {
      run();
    } catch (RuntimeException | Error defect) {
      fail("internal error: " + defect);
      throw defect;
    } finally {
      stopped.countDown();
    }
  }

  private void reportEngineLost(Exception problem) {
    String reason = describe(problem);
    if (problem instanceof KafkaException || problem instanceof JournalAccessLostException) {
      LOGGER.atWarn().addKeyValue("reason", reason).log("engine lost, back on standby");
    } else {
      LOGGER
          .atError()
          .setCause(problem)
          .log("engine lost after an internal error, back on standby");
    }
    // Report a health problem, unless the cause is a normal takeover by another coordinator.
    if (!(problem.getCause() instanceof ProducerFencedException)) {
      health.reportPersistent(HEALTH_COMPONENT, reason);
    }
  }

  private void fail(@Nullable String reason) {
    failure = reason;
    LOGGER.atError().addKeyValue("reason", reason).log("engine stopped");
  }

  private static String describe(Exception problem) {
    Throwable cause = problem.getCause() == null ? problem : problem.getCause();
    return problem.getMessage() + ": " + cause;
  }

  private void backOff() {
    try {
      if (runtime.await(closing::await, Backoff.ENGINE.maxDelay())) {
        LOGGER.atDebug().log("engine stops");
      }
    } catch (InterruptedException e) {
      closing.countDown();
    }
  }

  @Override
  public void close() {
    closing.countDown();
    @Nullable Consumer<String, byte[]> consumer = activeConsumer;
    if (consumer != null) {
      consumer.wakeup();
    }
    try {
      // Kafka's own timeouts end the engine's last step long before this limit.
      boolean _ = runtime.await(stopped::await, Duration.ofHours(1));
      thread.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * One membership in the consumer group, from joining until the consumer leaves or is evicted.
   * Confined to the engine's thread.
   */
  private final class ConsumerSession implements ConsumerRebalanceListener {
    private final Consumer<String, byte[]> consumer;
    private final ConsumerClockStepGuard clockGuard;
    private @Nullable EngineOwnerSession ownerSession;
    private boolean assigned;
    private long regionChanges = -1;
    // Whether a backlog of old records may be waiting, as after a pause of this process.
    private boolean mayHaveBacklog;
    private long claimedAtNanos;
    private long polledAtNanos = runtime.nanoTime();

    ConsumerSession(Consumer<String, byte[]> consumer, ConsumerClockStepGuard clockGuard) {
      this.consumer = consumer;
      this.clockGuard = clockGuard;
    }

    void run() throws JournalAccessLostException {
      try {
        while (!isClosing() && updateSubscription()) {
          lastIterationNanos = runtime.nanoTime();
          handleRecreatedTopics();
          mayHaveBacklog |= runtime.nanoTime() - polledAtNanos > PAUSE_THRESHOLD_NANOS;
          ConsumerRecords<String, byte[]> records =
              clockGuard.poll(() -> fetchDetector.poll(consumer, POLL_TIMEOUT));
          polledAtNanos = runtime.nanoTime();
          @Nullable EngineOwnerSession session = ownerSession;
          if (assigned && session == null) {
            claim();
          } else if (session != null) {
            if (mayHaveBacklog) {
              session.readFrom(Map.of(), consumer.endOffsets(consumer.assignment()));
              mayHaveBacklog = false;
            }
            boolean decided = session.step(records, !health.isUnreachable());
            // Clear the health problem only once the engine has made a decision or run for a while.
            // A successful claim is not enough, because claims also succeed in a crash loop.
            if (decided || runtime.nanoTime() - claimedAtNanos > STABLE_AFTER_NANOS) {
              health.markResolved(HEALTH_COMPONENT);
            }
          }
        }
      } finally {
        stepDown();
        // Leaves the group, so that the standbys need not wait for the session timeout.
        consumer.close(
            CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
                .withTimeout(SHUTDOWN_TIMEOUT));
      }
    }

    private void claim() throws JournalAccessLostException {
      EngineDecider decider = deciders.get();
      KafkaJournal journal = new KafkaJournal(kafka, follower, highWaterMark, runtime);
      EngineOwnerSession session =
          new EngineOwnerSession(
              journal,
              decider,
              new InputRecordProcessor(
                  kafka.topics(),
                  decider,
                  authenticator,
                  auditLogger,
                  journal::brokerTime,
                  metrics),
              outbox,
              metrics,
              runtime);
      ownerSession = session;
      EngineGeneration generation = session.claim(member.coordinatorId());
      // Read the offsets after claiming the engine: until then, the old owner can still commit.
      session.readFrom(
          new InputOffsets(kafka.settings()).seekToCommitted(consumer),
          consumer.endOffsets(consumer.assignment()));
      consumer.resume(consumer.assignment());
      mayHaveBacklog = false;
      owner = true;
      claimedAtNanos = runtime.nanoTime();
      LOGGER
          .atInfo()
          .addKeyValue("coordinatorId", member.coordinatorId())
          .addKeyValue("generation", generation.number())
          .log("engine claimed");
    }

    // Subscribes to the topics of new regions. Returns false to end the session if a region was
    // removed: the Kafka producer caches the ids of the deleted topics, and could not commit
    // offsets if a region of the same name were added again.
    private boolean updateSubscription() {
      if (regionChanges != follower.regionChanges()) {
        regionChanges = follower.regionChanges();
        List<String> names = topics().names();
        if (!names.containsAll(consumer.subscription())) {
          return false;
        }
        if (names.size() > consumer.subscription().size()) {
          consumer.subscribe(names, this);
        }
      }
      return true;
    }

    private void handleRecreatedTopics() throws JournalAccessLostException {
      for (@Nullable String topic = recreatedTopics.poll();
          topic != null;
          topic = recreatedTopics.poll()) {
        TopicPartition input = new TopicPartition(topic, 0);
        if (consumer.assignment().contains(input)) {
          consumer.seekToBeginning(List.of(input));
        }
        if (ownerSession != null) {
          ownerSession.onTopicRecreated(input);
        }
      }
    }

    private void stepDown() {
      owner = false;
      if (ownerSession != null) {
        ownerSession.close();
        ownerSession = null;
        LOGGER.atInfo().addKeyValue("coordinatorId", member.coordinatorId()).log("engine released");
      }
    }

    // Kafka's client calls these methods on the engine's thread, during poll. It passes only the
    // added or removed partitions.
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      assigned = consumer.assignment().contains(InputTopics.ownership(kafka.topics()));
      mayHaveBacklog |= !partitions.isEmpty();
      if (ownerSession == null) {
        // Fetch nothing until the engine is claimed: the old owner may still process these records,
        // and a pending fetch would delay the claim, because brokers answer requests in order.
        consumer.pause(partitions);
      }
      if (!assigned) {
        health.markResolved(HEALTH_COMPONENT); // Another coordinator is the owner.
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      if (partitions.contains(InputTopics.ownership(kafka.topics()))) {
        assigned = false;
        stepDown();
      } else if (ownerSession != null) {
        ownerSession.onPartitionsLost(partitions);
      }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      onPartitionsRevoked(partitions);
    }
  }
}
