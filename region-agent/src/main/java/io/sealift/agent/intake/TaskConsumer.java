package io.sealift.agent.intake;

import io.sealift.agent.attempt.CopySlots;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.model.CopyJobId;
import io.sealift.model.StopSignal;
import io.sealift.model.TaskId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.runtime.telemetry.TraceScope;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes and runs the tasks of the region's Kafka share group until stopped. Each slot runs one
 * task at a time.
 *
 * <p>Prefetches one extra task, which starts as soon as a slot is free. Prefetching more would
 * withhold tasks from other agents.
 */
public final class TaskConsumer implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TaskConsumer.class);
  private static final Duration HAND_BACK_TIMEOUT = Duration.ofSeconds(30);
  private static final int AHEAD = 1;

  /**
   * The maximum number of hung attempts that have their slots freed for new tasks. There is a limit
   * because each of them keeps a thread and a few MiB.
   */
  private static final int MOST_STUCK = 16;

  /**
   * How often this agent hands a task back to Kafka, for another agent to take, while its own
   * earlier attempt at that task hangs. Must stay below five, because Kafka drops a record after
   * five deliveries.
   */
  private static final int RELEASES = 3;

  private final TaskRunner work;
  private final int slots;
  private final TaskRecordDecoder reader;
  private final TraceParentFactory traces = new TraceParentFactory();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CopySlots places;
  private final RoleRuntime runtime;
  private final IdleState pace;
  private final Executor workers;
  private final TaskFetcher fetching;
  private volatile CompletableFuture<?> fetcher = CompletableFuture.completedFuture(null);
  private final Predicate<TaskId> hangsAt;
  private final Semaphore stuck = new Semaphore(MOST_STUCK);

  /** Runs a single task. */
  @FunctionalInterface
  public interface TaskRunner {
    /**
     * Runs the task, and returns when its success or failure is durably reported.
     *
     * @param freeSlot to be called if the task hangs, so that another task can start
     * @throws ReportFailedException if Kafka did not acknowledge the result
     */
    void run(TaskMessage task, TraceParent trace, Runnable freeSlot) throws ReportFailedException;
  }

  /**
   * How many tasks may run at once.
   *
   * @param isLimited whether a job has a rate limit now. A fixed number of tasks of such jobs can
   *     run in addition to {@code slots}
   * @param hangsAt whether an earlier attempt at a task hangs in this agent
   * @param pace the agent's idle state; no tasks are fetched while the agent rests
   */
  public record Capacity(
      int slots, Predicate<CopyJobId> isLimited, Predicate<TaskId> hangsAt, IdleState pace) {}

  /**
   * Creates the consumer. {@link AgentKafka#awaitAccess} must have run before {@link #start} is
   * called.
   */
  public TaskConsumer(
      AgentKafka kafka,
      RoleRuntime runtime,
      TaskRunner work,
      Capacity capacity,
      KafkaHealth health,
      TaskRecordDecoder reader) {
    this.work = work;
    this.slots = capacity.slots();
    this.hangsAt = capacity.hangsAt();
    this.reader = reader;
    this.runtime = runtime;
    this.pace = capacity.pace();
    this.places =
        new CopySlots(
            runtime,
            capacity.slots() + AHEAD,
            AgentMessage.LIMITED_BESIDE_SLOTS,
            capacity.isLimited());
    this.workers = runtime.threads("slot");
    this.fetching = new TaskFetcher(kafka, runtime, new SlotWorkers(), stopped, health, pace);
  }

  public void start() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    fetcher = ended;
    runtime.start(
        "task-fetcher",
        () -> {
          try {
            fetching.run();
          } finally {
            ended.complete(null);
          }
        });
  }

  /** Notifies the consumer that the task topic was deleted and created again. Returns at once. */
  public void onTopicRecreated() {
    fetching.onTopicRecreated();
  }

  /**
   * Returns the number of free slots to report to the coordinators, or 0 if the agent cannot start
   * a task. Otherwise the result is at least 1 even with more tasks than slots, because
   * rate-limited tasks can run without a slot.
   */
  public int freeSlots() {
    boolean takesTasks = stopped.getCount() > 0 && places.free() > AHEAD;
    return takesTasks ? Math.max(1, slots - places.held()) : 0;
  }

  /** Takes no more tasks. Running tasks continue. */
  public void stop() {
    stopped.countDown();
    pace.wake();
  }

  /**
   * Waits until all running tasks have ended.
   *
   * @return false if that took longer than {@code timeout}
   */
  public boolean awaitEnd(Duration timeout) {
    RetryLoop polls = new RetryLoop(runtime, Backoff.NEARBY, timeout);
    try {
      if (!runtime.awaitDone(fetcher, timeout)) {
        return false;
      }

      // Wait for the slots to be released, not for the threads to end, because a hung thread may
      // never end.
      polls.pauseWhile(() -> places.held() > 0);
      return places.held() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Stops taking tasks, and waits up to {@link #HAND_BACK_TIMEOUT} for running tasks to end. The
   * engine gives unfinished ones to another agent.
   */
  @Override
  public void close() {
    stop();
    if (!awaitEnd(HAND_BACK_TIMEOUT)) {
      LOGGER.atWarn().log("a task did not end; the engine gives it to another agent");
    }
  }

  /**
   * Runs fetched tasks on worker threads. Only the fetcher thread acquires slots, so checking for a
   * free slot and then taking it cannot race.
   */
  private final class SlotWorkers implements TaskFetcher.Workers {
    @Override
    public boolean awaitSlot(Duration timeout) throws InterruptedException {
      return places.awaitFree(timeout);
    }

    @Override
    public AcknowledgeType start(ConsumerRecord<String, byte[]> record) {
      TraceParent trace = traces.next(TraceHeader.text(record.headers()));
      Optional<TaskMessage> read = TraceScope.within(trace, () -> reader.read(record));
      if (read.isEmpty()) {
        return AcknowledgeType.REJECT;
      }
      TaskMessage task = read.get();
      if (hangsAt.test(task.head().taskId())
          && record.deliveryCount().filter(count -> count <= RELEASES).isPresent()) {
        return AcknowledgeType.RELEASE;
      }
      TaskSlot place = new TaskSlot();
      places.take(task.head().jobId(), place);
      workers.execute(() -> TraceScope.run(trace, () -> run(task, trace, place)));
      return AcknowledgeType.ACCEPT;
    }
  }

  /** The slot of one task. It becomes free early if the task hangs. */
  private final class TaskSlot implements StopSignal {
    private boolean hasEnded;
    private volatile boolean isFree;

    synchronized void free() {
      isFree = isFree || (!hasEnded && stuck.tryAcquire());
    }

    synchronized void end() {
      hasEnded = true;
      if (isFree) {
        stuck.release();
      }
    }

    @Override
    public boolean isGivenUp() {
      return isFree;
    }

    @Override
    public void check() {}
  }

  private void run(TaskMessage task, TraceParent trace, TaskSlot place) {
    try {
      work.run(task, trace, place::free);
    } catch (ReportFailedException e) {
      LOGGER
          .atWarn()
          .addKeyValue("taskId", task.head().taskId())
          .setCause(e)
          .log("result not reported; the engine publishes the task again");
    } finally {
      places.release(task.head().jobId(), place);
      place.end();
    }
  }
}
