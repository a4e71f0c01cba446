package io.sealift.agent.intake;

import io.sealift.net.kafka.KafkaHealth;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RoleRuntime;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches tasks from the region's Kafka share group, whenever the agent has capacity. A task is
 * acknowledged as soon as its attempt starts, because a share consumer with an unacknowledged
 * record receives no more records (seen in Kafka 4.4.0). The engine then monitors the attempt.
 * Confined to one thread.
 */
public final class TaskFetcher implements Runnable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TaskFetcher.class);
  // How long a task's acknowledgement may wait to be sent with the next poll, before it is
  // committed separately.
  private static final Duration MAX_ACKNOWLEDGE_DELAY = Duration.ofMillis(200);
  // How long to wait for a free slot before checking the broker connections again.
  private static final Duration SLOT_WAIT_TIMEOUT = Duration.ofSeconds(1);

  // A resting agent needs no short timeout, because stopping wakes it.
  private static final Duration REST_WAIT_TIMEOUT = Duration.ofSeconds(20);

  private static final long HEALTH_CHECK_MILLIS = 500;
  private static final String HEALTH_COMPONENT = "taking tasks";
  private static final long PAUSE_AFTER_RELEASE_MILLIS = 2_000;

  private final AgentKafka kafka;
  private final RoleRuntime runtime;
  private final Workers workers;
  private final CountDownLatch stopped;
  private final KafkaHealth health;
  private final IdleState idleState;
  private volatile boolean isTopicRecreated;

  /** The worker pool that runs the fetched tasks. */
  public interface Workers {
    /** Returns how many tasks the agent can start after {@link #awaitSlot}. It never changes. */
    int tasksPerFetch();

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
   * Creates a fetcher that runs until the {@code stopped} latch opens. {@link
   * AgentKafka#awaitAccess} must have been called before the fetcher runs.
   */
  public TaskFetcher(
      AgentKafka kafka,
      RoleRuntime runtime,
      Workers workers,
      CountDownLatch stopped,
      KafkaHealth health,
      IdleState idleState) {
    this.idleState = idleState;
    this.kafka = kafka;
    this.runtime = runtime;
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
        if (runtime.awaitDone(idleState.whenBusy(), REST_WAIT_TIMEOUT) && stopped.getCount() > 0) {
          consume();
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Notifies the fetcher that the task topic was deleted and recreated. The fetcher replaces its
   * Kafka consumer, which might otherwise poll the old topic forever. May be called from any
   * thread.
   */
  void onTopicRecreated() {
    isTopicRecreated = true;
  }

  // Catch everything, because no other thread fetches tasks. For example, the Kafka client throws
  // a NullPointerException if a record batch has a corrupt version field.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private void consume() throws InterruptedException {
    if (health.isUnreachable()) {
      pause(HEALTH_CHECK_MILLIS);
      return;
    }
    isTopicRecreated = false;
    try (TaskQueue queue = kafka.joinQueue(workers.tasksPerFetch())) {
      boolean mustCommit = false;
      while (stopped.getCount() > 0
          && !queue.isLost()
          && !isTopicRecreated
          && !idleState.isResting()) {
        if (workers.awaitSlot(mustCommit ? MAX_ACKNOWLEDGE_DELAY : SLOT_WAIT_TIMEOUT)
            && stopped.getCount() > 0) {
          for (ConsumerRecord<String, byte[]> record : queue.poll()) {
            handle(queue, record);
          }
          queue.stallReason().ifPresent(reason -> health.report(HEALTH_COMPONENT, reason));
          mustCommit = true;
        } else if (mustCommit) {
          // Acknowledge now, because the record's lock may expire before the next poll.
          queue.commit();
          mustCommit = false;
        }
      }
      if (queue.isLost() || health.isUnreachable()) {
        health.markUnreachable();
        queue.abort();
      }
    } catch (RuntimeException | Error e) {
      LOGGER.atWarn().addKeyValue("reason", e.toString()).log("cannot take tasks, trying again");
      health.report(
          HEALTH_COMPONENT,
          e instanceof ApiException ? String.valueOf(e.getMessage()) : e.toString());
      pause(Backoff.CONNECTION.withJitter(Integer.MAX_VALUE, runtime.random()).toMillis());
    }
  }

  private void pause(long millis) throws InterruptedException {
    boolean isStopped = runtime.await(stopped::await, Duration.ofMillis(millis));
    LOGGER.atTrace().addKeyValue("stopped", isStopped).log("taking tasks again");
  }

  private void handle(TaskQueue queue, ConsumerRecord<String, byte[]> record)
      throws InterruptedException {
    health.markResolved(HEALTH_COMPONENT);
    idleState.wake();
    AcknowledgeType outcome =
        stopped.getCount() > 0 ? workers.start(record) : AcknowledgeType.RELEASE;
    queue.acknowledge(record, outcome);
    if (outcome == AcknowledgeType.RELEASE) {
      // Hand the record back to Kafka, then pause so that another agent can fetch it.
      queue.commit();
      pause(PAUSE_AFTER_RELEASE_MILLIS);
    }
  }
}
