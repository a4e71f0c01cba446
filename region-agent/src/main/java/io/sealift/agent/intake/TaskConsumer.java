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
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Consumes and runs the tasks of the region's Kafka share group until stopped. Each slot runs one
 * task at a time.
 *
 * <p>Fetches up to four tasks with one request, as soon as at most its slots are taken. While tasks
 * end quickly, it fetches earlier, so that they do not each wait for a round trip to Kafka. Holding
 * more slow tasks would withhold them from other agents.
 */
public final class TaskConsumer implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(TaskConsumer.class);
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(30);
  private static final int PREFETCH_COUNT = 1;
  private static final int MAX_TASKS_PER_FETCH = 4;

  /** A task counts as quick if it ends within this time, and only for as long afterwards. */
  private static final long QUICK_NANOS = TimeUnit.SECONDS.toNanos(1);

  /**
   * The maximum number of hung attempts that have their slots freed for new tasks. There is a limit
   * because each of them keeps a thread and a few MiB.
   */
  private static final int MAX_HUNG_ATTEMPTS = 16;

  /**
   * How often this agent hands a task back to Kafka, for another agent to take, while its own
   * earlier attempt at that task hangs. Must stay below five, because Kafka drops a record after
   * five deliveries.
   */
  private static final int MAX_RELEASES = 3;

  private final TaskRunner runner;
  private final int slots;
  private final int tasksAhead;
  private volatile long quickUntilNanos;
  private final TaskRecordDecoder decoder;
  private final TraceParentFactory traces = new TraceParentFactory();
  private final CountDownLatch stopped = new CountDownLatch(1);
  private final CopySlots copySlots;
  private final RoleRuntime runtime;
  private final IdleState idleState;
  private final Executor workers;
  private final TaskFetcher fetcher;
  private volatile CompletableFuture<?> fetcherEnded = CompletableFuture.completedFuture(null);
  private final Predicate<TaskId> hasHungAttempt;
  private final Semaphore hungPermits = new Semaphore(MAX_HUNG_ATTEMPTS);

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
   * @param tasksAhead how many tasks the memory allows beyond {@code slots}; at least 1
   * @param isLimited whether a job has a rate limit now. A fixed number of tasks of such jobs can
   *     run in addition to {@code slots}
   * @param hasHungAttempt whether an earlier attempt at a task hangs in this agent
   * @param idleState the agent's idle state; no tasks are fetched while the agent rests
   */
  public record Capacity(
      int slots,
      int tasksAhead,
      Predicate<CopyJobId> isLimited,
      Predicate<TaskId> hasHungAttempt,
      IdleState idleState) {}

  /**
   * Creates the consumer. {@link AgentKafka#awaitAccess} must have run before {@link #start} is
   * called.
   */
  public TaskConsumer(
      AgentKafka kafka,
      RoleRuntime runtime,
      TaskRunner runner,
      Capacity capacity,
      KafkaHealth health,
      TaskRecordDecoder decoder) {
    this.runner = runner;
    this.slots = capacity.slots();
    this.tasksAhead = capacity.tasksAhead();
    this.quickUntilNanos = runtime.nanoTime();
    this.hasHungAttempt = capacity.hasHungAttempt();
    this.decoder = decoder;
    this.runtime = runtime;
    this.idleState = capacity.idleState();
    this.copySlots =
        new CopySlots(
            runtime,
            capacity.slots() + PREFETCH_COUNT,
            AgentMessage.EXTRA_RATE_LIMITED_ATTEMPTS,
            capacity.isLimited());
    this.workers = runtime.threads("slot");
    this.fetcher = new TaskFetcher(kafka, runtime, new SlotWorkers(), stopped, health, idleState);
  }

  public void start() {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    fetcherEnded = ended;
    runtime.start(
        "task-fetcher",
        () -> {
          try {
            fetcher.run();
          } finally {
            ended.complete(null);
          }
        });
  }

  /** Notifies the consumer that the task topic was deleted and created again. Returns at once. */
  public void onTopicRecreated() {
    fetcher.onTopicRecreated();
  }

  /**
   * Returns the number of free slots to report to the coordinators, or 0 if the agent cannot start
   * a task. Otherwise the result is at least 1 even with more tasks than slots, because
   * rate-limited tasks can run without a slot.
   */
  public int freeSlots() {
    boolean takesTasks = stopped.getCount() > 0 && copySlots.free() > PREFETCH_COUNT;
    return takesTasks ? Math.max(1, slots - copySlots.held()) : 0;
  }

  /** Takes no more tasks. Running tasks continue. */
  public void stop() {
    stopped.countDown();
    idleState.wake();
  }

  /**
   * Waits until all running tasks have ended.
   *
   * @return false if that took longer than {@code timeout}
   */
  public boolean awaitEnd(Duration timeout) {
    RetryLoop polls = new RetryLoop(runtime, Backoff.NEARBY, timeout);
    try {
      if (!runtime.awaitDone(fetcherEnded, timeout)) {
        return false;
      }

      // Wait for the slots to be released, not for the threads to end, because a hung thread may
      // never end.
      polls.pauseWhile(() -> copySlots.held() > 0);
      return copySlots.held() == 0;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Stops taking tasks, and waits up to {@link #SHUTDOWN_TIMEOUT} for running tasks to end. The
   * engine gives unfinished ones to another agent.
   */
  @Override
  public void close() {
    stop();
    if (!awaitEnd(SHUTDOWN_TIMEOUT)) {
      LOGGER.atWarn().log("a task did not end; the engine gives it to another agent");
    }
  }

  /**
   * Runs fetched tasks on worker threads. Only the fetcher thread acquires slots, so checking for a
   * free slot and then taking it cannot race.
   */
  private final class SlotWorkers implements TaskFetcher.Workers {
    @Override
    public int tasksPerFetch() {
      return Math.min(MAX_TASKS_PER_FETCH, tasksAhead);
    }

    @Override
    public boolean awaitSlot(Duration timeout) throws InterruptedException {
      boolean isQuick = quickUntilNanos - runtime.nanoTime() > 0;
      return copySlots.awaitFree(timeout, isQuick ? tasksAhead - tasksPerFetch() : 0);
    }

    @Override
    public AcknowledgeType start(ConsumerRecord<String, byte[]> record) {
      TraceParent trace = traces.next(TraceHeader.text(record.headers()));
      Optional<TaskMessage> decodedTask = TraceScope.within(trace, () -> decoder.read(record));
      if (decodedTask.isEmpty()) {
        return AcknowledgeType.REJECT;
      }
      TaskMessage task = decodedTask.get();
      if (hasHungAttempt.test(task.head().taskId())
          && record.deliveryCount().filter(count -> count <= MAX_RELEASES).isPresent()) {
        return AcknowledgeType.RELEASE;
      }
      TaskSlot slot = new TaskSlot();
      copySlots.take(task.head().jobId(), slot);
      workers.execute(() -> TraceScope.run(trace, () -> run(task, trace, slot)));
      return AcknowledgeType.ACCEPT;
    }
  }

  /** The slot of one task. It becomes free early if the task hangs. */
  private final class TaskSlot implements StopSignal {
    private boolean hasEnded;
    private volatile boolean isFree;

    synchronized void free() {
      isFree = isFree || (!hasEnded && hungPermits.tryAcquire());
    }

    synchronized void end() {
      hasEnded = true;
      if (isFree) {
        hungPermits.release();
      }
    }

    @Override
    public boolean isAbandoned() {
      return isFree;
    }

    @Override
    public void check() {}
  }

  private void run(TaskMessage task, TraceParent trace, TaskSlot slot) {
    long startNanos = runtime.nanoTime();
    try {
      runner.run(task, trace, slot::free);
    } catch (ReportFailedException e) {
      LOGGER
          .atWarn()
          .addKeyValue("taskId", task.head().taskId())
          .setCause(e)
          .log("result not reported; the engine publishes the task again");
    } finally {
      long now = runtime.nanoTime();
      quickUntilNanos = now - startNanos < QUICK_NANOS ? now + QUICK_NANOS : now;
      copySlots.release(task.head().jobId(), slot);
      slot.end();
    }
  }
}
