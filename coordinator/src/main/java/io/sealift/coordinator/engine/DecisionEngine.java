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
  private static final Duration POLL = Duration.ofMillis(100);
  private static final String PART = "engine";
  private static final long PAUSE_NANOS = Duration.ofSeconds(5).toNanos();
  private static final Duration FAREWELL = Duration.ofSeconds(2);
  private static final long CALM_NANOS = Duration.ofSeconds(10).toNanos();

  private final KafkaClients kafka;
  private final Member member;
  private final Supplier<EngineDecider> deciders;
  private final List<Region> knownRegions;
  private final CopyRequestAuthenticator authenticator;
  private final OutboxMessageFactory effects;
  private final RoleRuntime runtime;
  private final EngineMetrics metrics;
  private final StalledFetchDetector fetches = new StalledFetchDetector();
  private final JournalFollower followed;
  private final JournalHighWaterMark mark;
  private final KafkaHealth health;
  private final CoordinatorAuditLogger audits;
  private final Queue<String> recreated = new ConcurrentLinkedQueue<>();
  private final Worker thread;
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile @Nullable Consumer<String, byte[]> polling;
  private volatile boolean owner;
  private volatile long turnedAtNanos;
  private volatile @Nullable String failure;

  private DecisionEngine(
      KafkaClients kafka,
      Member member,
      Supplier<EngineDecider> deciders,
      CopyRequestAuthenticator authenticator,
      OutboxMessageFactory effects,
      EngineEnvironment environment) {
    this.kafka = kafka;
    this.member = member;
    this.deciders = deciders;
    this.knownRegions = deciders.get().policy().knownRegions();
    this.authenticator = authenticator;
    this.effects = effects;
    this.runtime = environment.runtime();
    this.followed = environment.journal();
    this.mark = environment.mark();
    this.health = environment.health();
    this.audits = environment.audits();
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
      OutboxMessageFactory effects,
      EngineEnvironment environment) {
    DecisionEngine engine =
        new DecisionEngine(kafka, member, deciders, authenticator, effects, environment);
    engine.thread.once(engine::runUntilStopped);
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
    long seconds = Duration.ofNanos(runtime.nanoTime() - turnedAtNanos).toSeconds();
    return owner && seconds > KafkaCommandSender.TIMEOUT.toSeconds()
        ? Optional.of("the engine has decided nothing for %d s".formatted(seconds))
        : Optional.empty();
  }

  /**
   * Handles a topic that was deleted and recreated. An input topic is read from its start. For the
   * directives topic, all directives are published again.
   */
  public void recreated(String topic) {
    recreated.add(topic);
  }

  private InputTopics topics() {
    return new InputTopics(followed.regionsWith(knownRegions));
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  @SuppressWarnings("checkstyle:IllegalCatch") // The engine restarts after any exception.
  private void run() {
    while (!isClosing() && failure == null) {
      try (Consumer<String, byte[]> consumer =
              kafka.consumer(topics().consumer(kafka.settings(), member));
          ConsumerClockStepGuard waits = new ConsumerClockStepGuard(consumer::wakeup)) {
        polling = consumer;
        new ConsumerSession(consumer, waits).run();
      } catch (FencedInstanceIdException e) {
        fail(
            "coordinator.id: another coordinator runs as %s; give each coordinator its own id"
                .formatted(member.coordinatorId()));
      } catch (UnusableJournalException e) {
        fail(e.getMessage());
      } catch (WakeupException e) {
        LOGGER.atDebug().log("engine woken to stop or restart");
      } catch (RuntimeException | JournalAccessLostException e) {
        lost(e);
        pause();
      } finally {
        owner = false;
        polling = null;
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

  private void lost(Exception problem) {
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
      health.reportLasting(PART, reason);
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

  private void pause() {
    try {
      if (runtime.await(closing::await, Backoff.ENGINE.longest())) {
        LOGGER.atDebug().log("engine stops");
      }
    } catch (InterruptedException e) {
      closing.countDown();
    }
  }

  @Override
  public void close() {
    closing.countDown();
    @Nullable Consumer<String, byte[]> consumer = polling;
    if (consumer != null) {
      consumer.wakeup();
    }
    try {
      // Kafka's own timeouts end the engine's last step long before this limit.
      boolean unused = runtime.await(stopped::await, Duration.ofHours(1));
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
    private final ConsumerClockStepGuard waits;
    private @Nullable EngineOwnerSession ownership;
    private boolean assigned;
    private long regionChanges = -1;
    // Whether a backlog of old records may be waiting, as after a pause of this process.
    private boolean behind;
    private long claimedAtNanos;
    private long polledAtNanos = runtime.nanoTime();

    ConsumerSession(Consumer<String, byte[]> consumer, ConsumerClockStepGuard waits) {
      this.consumer = consumer;
      this.waits = waits;
    }

    void run() throws JournalAccessLostException {
      try {
        while (!isClosing() && followsRegions()) {
          turnedAtNanos = runtime.nanoTime();
          beginAnew();
          behind |= runtime.nanoTime() - polledAtNanos > PAUSE_NANOS;
          ConsumerRecords<String, byte[]> records = waits.poll(() -> fetches.poll(consumer, POLL));
          polledAtNanos = runtime.nanoTime();
          @Nullable EngineOwnerSession held = ownership;
          if (assigned && held == null) {
            claim();
          } else if (held != null) {
            if (behind) {
              held.readFrom(Map.of(), consumer.endOffsets(consumer.assignment()));
              behind = false;
            }
            boolean decided = held.step(records, !health.isUnreachable());
            // Clear the health problem only once the engine has made a decision or run for a while.
            // A successful claim is not enough, because claims also succeed in a crash loop.
            if (decided || runtime.nanoTime() - claimedAtNanos > CALM_NANOS) {
              health.resolved(PART);
            }
          }
        }
      } finally {
        stepDown();
        // Leaves the group, so that the standbys need not wait for the session timeout.
        consumer.close(
            CloseOptions.groupMembershipOperation(GroupMembershipOperation.LEAVE_GROUP)
                .withTimeout(FAREWELL));
      }
    }

    private void claim() throws JournalAccessLostException {
      EngineDecider decider = deciders.get();
      KafkaJournal journal = new KafkaJournal(kafka, followed, mark, runtime);
      EngineOwnerSession held =
          new EngineOwnerSession(
              journal,
              decider,
              new InputRecordProcessor(decider, authenticator, audits, journal::time, metrics),
              effects,
              metrics,
              runtime);
      ownership = held;
      EngineGeneration generation = held.claim(member.coordinatorId());
      // Read the offsets after claiming the engine: until then, the old owner can still commit.
      held.readFrom(
          new InputOffsets(kafka.settings()).settle(consumer),
          consumer.endOffsets(consumer.assignment()));
      consumer.resume(consumer.assignment());
      behind = false;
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
    private boolean followsRegions() {
      if (regionChanges != followed.regionChanges()) {
        regionChanges = followed.regionChanges();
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

    private void beginAnew() throws JournalAccessLostException {
      for (@Nullable String topic = recreated.poll(); topic != null; topic = recreated.poll()) {
        TopicPartition input = new TopicPartition(topic, 0);
        if (consumer.assignment().contains(input)) {
          consumer.seekToBeginning(List.of(input));
        }
        if (ownership != null) {
          ownership.recreated(input);
        }
      }
    }

    private void stepDown() {
      owner = false;
      if (ownership != null) {
        ownership.close();
        ownership = null;
        LOGGER.atInfo().addKeyValue("coordinatorId", member.coordinatorId()).log("engine released");
      }
    }

    // Kafka's client calls these methods on the engine's thread, during poll. It passes only the
    // added or removed partitions.
    @Override
    public void onPartitionsAssigned(Collection<TopicPartition> partitions) {
      assigned = consumer.assignment().contains(InputTopics.OWNERSHIP);
      behind |= !partitions.isEmpty();
      if (ownership == null) {
        // Fetch nothing until the engine is claimed: the old owner may still process these records,
        // and a pending fetch would delay the claim, because brokers answer requests in order.
        consumer.pause(partitions);
      }
      if (!assigned) {
        health.resolved(PART); // Another coordinator is the owner.
      }
    }

    @Override
    public void onPartitionsRevoked(Collection<TopicPartition> partitions) {
      if (partitions.contains(InputTopics.OWNERSHIP)) {
        assigned = false;
        stepDown();
      } else if (ownership != null) {
        ownership.lost(partitions);
      }
    }

    @Override
    public void onPartitionsLost(Collection<TopicPartition> partitions) {
      onPartitionsRevoked(partitions);
    }
  }
}
