package io.sealift.agent.intake;

import io.sealift.net.kafka.ConsumerClockStepGuard;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches tasks one at a time from the region's Kafka share group, whenever the agent has capacity.
 * A task is acknowledged as soon as its attempt starts, because a share consumer with an
 * unacknowledged record receives no more records (seen in Kafka 4.4.0). The engine then monitors
 * the attempt. This class owns the agent's only share consumer, and is confined to one thread.
 */
public final class TaskFetcher implements Runnable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TaskFetcher.class);
  // How long a task's acknowledgement may wait to be sent with the next poll, before it is
  // committed separately.
  private static final Duration ACKNOWLEDGE = Duration.ofMillis(200);
  // How long to wait for a free slot before checking the broker connections again.
  private static final Duration BUSY = Duration.ofSeconds(1);
  // The long-poll timeout for fetching tasks. A longer one would save an idle agent work, but delay
  // its shutdown, which waits for the last fetch.
  private static final Duration FETCH = Duration.ofSeconds(1);
  private static final int FETCH_BYTES = 32 << 10;
  private static final long HEALTH_CHECK_MILLIS = 500;
  private static final String PART = "taking tasks";
  private static final long PAUSE_AFTER_ERROR_MILLIS = 2_000;
  private static final int MAX_POLL_INTERVAL_MILLIS = 3_600_000;

  private final KafkaSettings kafka;
  private final ShareGroup group;
  private final Workers workers;
  private final CountDownLatch stopped;
  private final KafkaHealth health;
  private final IdleState pace;
  private volatile boolean isTopicNew;

  /** The worker pool that runs the fetched tasks. */
  public interface Workers {
    /** Waits until the agent has capacity to start another task. Returns false on timeout. */
    boolean awaitSlot(Duration timeout) throws InterruptedException;

    /**
     * Tries to start the record's task, and returns how to acknowledge the record: {@code ACCEPT}
     * if the task was started, {@code REJECT} if it is not a valid task for this region, or {@code
     * RELEASE} if another agent should run it.
     */
    AcknowledgeType start(ConsumerRecord<String, byte[]> record);
  }

  /**
   * Creates a fetcher that runs until the {@code stopped} latch opens. {@link ShareGroup#configure}
   * must have been called before the fetcher runs.
   */
  public TaskFetcher(
      KafkaSettings kafka,
      ShareGroup group,
      Workers workers,
      CountDownLatch stopped,
      KafkaHealth health,
      IdleState pace) {
    this.pace = pace;
    this.kafka = kafka;
    this.group = group;
    this.workers = workers;
    this.stopped = stopped;
    this.health = health;
  }

  @Override
  public void run() {
    try {
      while (stopped.getCount() > 0) {
        // Join the share group only while the agent is not resting, because each member sends a
        // heartbeat every 5 s.
        if (pace.awaitBusy(FETCH)) {
          consume();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Notifies the fetcher that a topic was deleted and recreated. If it is the task topic, the
   * fetcher replaces its Kafka consumer, which might otherwise poll the old topic forever. May be
   * called from any thread.
   */
  void onTopicRecreated(String topic) {
    if (topic.equals(group.topic())) {
      isTopicNew = true;
    }
  }

  /**
   * Returns the share consumer's settings. It fetches one task at a time, so that it holds no task
   * that another agent could start sooner.
   */
  private Map<String, Object> properties() {
    Map<String, Object> properties = kafka.shareConsumer(group.name());
    properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, 1);
    properties.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
    // Keep fetches small, because the broker scans this many bytes of waiting tasks for each fetch.
    // It always sends the
    // first batch, even a larger one.
    properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, FETCH_BYTES);
    properties.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) FETCH.toMillis());
    // Allow a long time between polls, because this thread does not poll while all slots are taken.
    properties.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, MAX_POLL_INTERVAL_MILLIS);
    // Make the idle timeout as long as the poll interval, or Kafka warns that a connection may be
    // closed between two polls.
    properties.put(ConsumerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG, MAX_POLL_INTERVAL_MILLIS);
    return properties;
  }

  // Catch everything, because no other thread fetches tasks. For example, the Kafka client throws
  // a NullPointerException if a record batch has a corrupt version field.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void consume() throws InterruptedException {
    if (health.isUnreachable()) {
      pause(HEALTH_CHECK_MILLIS);
      return;
    }
    isTopicNew = false;
    try (KafkaShareConsumer<String, byte[]> consumer = new KafkaShareConsumer<>(properties());
        ConsumerClockStepGuard clock = new ConsumerClockStepGuard(consumer::wakeup)) {
      consumer.setAcknowledgementCommitCallback((records, problem) -> logFailure(problem));
      consumer.subscribe(List.of(group.topic()));
      BrokerReachability brokers = new BrokerReachability(consumer);
      boolean mustCommit = false;
      while (stopped.getCount() > 0 && !brokers.isLost() && !isTopicNew && !pace.isResting()) {
        if (workers.awaitSlot(mustCommit ? ACKNOWLEDGE : BUSY) && stopped.getCount() > 0) {
          for (ConsumerRecord<String, byte[]> record : clock.poll(() -> consumer.poll(FETCH))) {
            handle(consumer, record);
          }
          mustCommit = true;
        } else if (mustCommit) {
          // Acknowledge now, because the record's lock may expire before the next poll.
          consumer.commitAsync();
          mustCommit = false;
        }
      }
      if (brokers.isLost() || health.isUnreachable()) {
        health.unreachable();
        consumer.close(Duration.ZERO);
      }
    } catch (RuntimeException | Error e) {
      LOGGER.atWarn().addKeyValue("reason", e.toString()).log("cannot take tasks, trying again");
      health.report(PART, e.toString());
      pause(PAUSE_AFTER_ERROR_MILLIS);
    }
  }

  private void pause(long millis) throws InterruptedException {
    boolean stop = stopped.await(millis, TimeUnit.MILLISECONDS);
    LOGGER.atTrace().addKeyValue("stopped", stop).log("taking tasks again");
  }

  private void handle(
      KafkaShareConsumer<String, byte[]> consumer, ConsumerRecord<String, byte[]> record)
      throws InterruptedException {
    health.resolved(PART);
    pace.wake();
    AcknowledgeType outcome =
        stopped.getCount() > 0 ? workers.start(record) : AcknowledgeType.RELEASE;
    consumer.acknowledge(record, outcome);
    if (outcome == AcknowledgeType.RELEASE) {
      // Hand the record back to Kafka, then pause so that another agent can fetch it.
      consumer.commitAsync();
      pause(PAUSE_AFTER_ERROR_MILLIS);
    }
  }

  private static void logFailure(@Nullable Exception problem) {
    if (problem != null) {
      LOGGER
          .atWarn()
          .addKeyValue("reason", problem.getMessage())
          .log("acknowledgement failed, another agent may run the task, too");
    }
  }
}
