package io.sealift.agent.attempt;

import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.TaskId;
import io.sealift.protocol.message.ReportMessage.AttemptsRunning;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks an agent's running attempts, and detects hung ones. An attempt is hung if it stops calling
 * {@link AttemptContext#check}. Attempts that are merely slow, throttled or waiting for a slot keep
 * calling that method.
 *
 * <p>Java cannot end a thread that waits for a dead disk. So such an attempt is only given up: the
 * engine publishes its task again, and its slots are free. Safe for use by many threads.
 */
public final class RunningAttempts {
  /** How often {@link #watch} must be called to detect hung attempts. */
  public static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);

  private static final Logger LOGGER = LoggerFactory.getLogger(RunningAttempts.class);

  /**
   * The maximum number of hung attempts per task. It allows one retry, because the first attempt
   * may have hung while reading the delta base, which a retry does not use.
   */
  private static final int MAX_STUCK_PER_TASK = 2;

  private static final class Attempt {
    final AttemptContext context;
    final Optional<SnapshotId> base;
    final Runnable freeSlot;
    final Thread thread = Thread.currentThread();

    /** How long the attempt has shown no activity. Only the watchdog thread uses it. */
    Duration idleTime = Duration.ZERO;

    /** The newest dispatch of the task that has arrived while this attempt ran. */
    volatile Optional<TaskMessage> newerDispatch = Optional.empty();

    Attempt(AttemptContext context, Optional<SnapshotId> base, Runnable freeSlot) {
      this.context = context;
      this.base = base;
      this.freeSlot = freeSlot;
    }

    /** Returns the task's newest header, because the engine ignores failures under older ones. */
    TaskHeader head() {
      return newerDispatch.map(TaskMessage::head).orElse(context.head());
    }
  }

  private final Map<AttemptContext, Attempt> attempts = new ConcurrentHashMap<>();

  public RunningAttempts(MeterRegistry meters) {
    meters.gauge(MetricNames.ATTEMPTS_RUNNING, this, self -> (double) self.running().count());
    meters.gauge(MetricNames.ATTEMPTS_STUCK, this, self -> (double) self.stuck().count());
  }

  private Stream<Attempt> running() {
    return attempts.values().stream()
        .filter(attempt -> !attempt.context.isAbandoned())
        .sorted(Comparator.comparing(attempt -> attempt.context.attempt().value()));
  }

  private Stream<Attempt> stuck() {
    return attempts.values().stream().filter(attempt -> attempt.context.isAbandoned());
  }

  /**
   * Registers a running attempt. Must be called on the attempt's thread.
   *
   * @param base the snapshot of an older version from which the attempt reuses data
   * @param freeSlot frees the attempt's slot; called if {@link #watch} finds that the attempt hangs
   */
  public void register(AttemptContext attempt, Optional<SnapshotId> base, Runnable freeSlot) {
    attempts.put(attempt, new Attempt(attempt, base, freeSlot));
  }

  /**
   * Like {@link #register}, unless another attempt works on the task and does not hang. Then
   * returns false, and that attempt stands in for this dispatch too.
   */
  public synchronized boolean tryStart(
      AttemptContext attempt, TaskMessage task, Runnable freeSlot) {
    Optional<Attempt> existing =
        running()
            .filter(candidate -> candidate.head().taskId().equals(task.head().taskId()))
            .findAny();
    if (existing.isEmpty()) {
      register(
          attempt,
          task instanceof TaskMessage.CopySegment copy ? copy.base() : Optional.empty(),
          freeSlot);
    } else if (task.head().dispatch() > existing.get().head().dispatch()) {
      existing.get().newerDispatch = Optional.of(task);
    }
    return existing.isEmpty();
  }

  /**
   * Removes the attempt. Returns the newer dispatch for which it stood in, unless the attempt hung.
   * The caller must run that task if the attempt had no success.
   */
  public synchronized Optional<TaskMessage> unregister(AttemptContext attempt) {
    return Optional.ofNullable(attempts.remove(attempt))
        .filter(removed -> !attempt.isAbandoned())
        .flatMap(removed -> removed.newerDispatch);
  }

  /**
   * Returns a progress message for all running attempts, excluding hung ones. Empty if there is no
   * attempt to report.
   */
  public Optional<AttemptsRunning> progressMessage(AgentId agentId, RegionId region) {
    AttemptsRunning message =
        new AttemptsRunning(
            agentId,
            region,
            running().map(candidate -> candidate.context.progress(candidate.head())).toList());
    return message.attempts().isEmpty() ? Optional.empty() : Optional.of(message);
  }

  /**
   * Abandons attempts that have been inactive for {@code stallTimeout}. Each call counts as one
   * {@link #WATCH_INTERVAL}. No clock is used, so suspending the process does not make attempts
   * look hung.
   */
  public void watch(Duration stallTimeout) {
    for (Attempt attempt : running().toList()) {
      attempt.idleTime =
          attempt.context.getAndClearAlive()
              ? Duration.ZERO
              : attempt.idleTime.plus(WATCH_INTERVAL);
      if (attempt.idleTime.compareTo(stallTimeout) >= 0) {
        giveUp(attempt);
      }
    }
  }

  private static void giveUp(Attempt attempt) {
    AttemptContext context = attempt.context;
    Throwable stackTrace = new Throwable("the attempt's thread waits here");
    stackTrace.setStackTrace(attempt.thread.getStackTrace());
    LOGGER
        .atError()
        .addKeyValue("taskId", context.head().taskId())
        .addKeyValue("jobId", context.head().jobId())
        .addKeyValue("attempt", context.attempt())
        .setCause(stackTrace)
        .log("attempt hangs, giving it up");
    context.giveUp(
        attempt.head(),
        "agent %s made no progress for %d s: a read or write does not return"
            .formatted(context.agentId(), attempt.idleTime.toSeconds()));
    attempt.freeSlot.run();
  }

  /**
   * Returns the lowest epoch for which an attempt still works, and at most {@code currentEpoch}.
   */
  public long lowestEpoch(long currentEpoch) {
    return running()
        .flatMap(attempt -> attempt.context.head().epoch().stream())
        .reduce(currentEpoch, Math::min);
  }

  private long stuckCount(TaskId task) {
    return stuck().filter(attempt -> attempt.context.head().taskId().equals(task)).count();
  }

  /** Whether an earlier attempt to run this task is still hung. */
  public boolean hasStuckAttemptFor(TaskId task) {
    return stuckCount(task) > 0;
  }

  /** Whether any hung attempt uses this snapshot as its delta base. */
  public boolean hasStuckAttemptOnBase(SnapshotId base) {
    return stuck()
        .filter(attempt -> attempt.context.hangCode() == FailureCode.STALLED)
        .anyMatch(attempt -> attempt.base.equals(Optional.of(base)));
  }

  /**
   * Refuses a new attempt if earlier attempts at its task still hang, because it would probably
   * block one more thread.
   *
   * @throws FailureException with {@code STALLED} if two attempts at the task still hang
   */
  public void requireRetryUseful(AttemptContext attempt) throws FailureException {
    if (stuckCount(attempt.head().taskId()) >= MAX_STUCK_PER_TASK) {
      throw new FailureException(
          FailureCode.STALLED,
          "agent %s still hangs in earlier attempts: a read or write does not return"
              .formatted(attempt.agentId()));
    }
  }
}
