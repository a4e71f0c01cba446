package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptMetrics;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.attempt.StopPolicy;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.IdSource;
import io.sealift.model.TraceParent;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.AttemptReport;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.runtime.json.StrictJson;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one attempt at a task and reports its result. Safe for use by many threads. */
public record AttemptRunner(
    TaskHandlerRegistry handlers,
    IdSource ids,
    AttemptMetrics metrics,
    AttemptContext.Dependencies dependencies,
    RunningAttempts running,
    TaskResultCache results) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AttemptRunner.class);

  public AttemptRunner(
      TaskHandlerRegistry handlers,
      IdSource ids,
      AttemptMetrics metrics,
      AttemptContext.Dependencies dependencies,
      RunningAttempts running) {
    this(
        handlers, ids, metrics, dependencies, running, new TaskResultCache(dependencies.runtime()));
  }

  /** Returns an epoch before which this agent neither runs nor starts any attempt. */
  public long fencedEpoch() {
    return running.lowestEpoch(dependencies.fence().epoch());
  }

  /**
   * Works on the task, and returns when the result, good or bad, is durably reported. Returns at
   * once if this agent already works on the task.
   *
   * @param trace the attempt's span
   * @param freeSlot called by another thread if the attempt hangs
   * @throws ReportFailedException if Kafka did not acknowledge the result
   */
  public void run(TaskMessage task, TraceParent trace, Runnable freeSlot)
      throws ReportFailedException {
    Optional<TaskMessage> next = Optional.of(task);
    while (next.isPresent()) {
      next = runOnce(next.get(), trace, freeSlot);
    }
  }

  /**
   * Returns the task's newer dispatch, with its new tickets, if one arrived and is still needed.
   */
  private Optional<TaskMessage> runOnce(
      TaskMessage dispatchedTask, TraceParent trace, Runnable freeSlot)
      throws ReportFailedException {
    TaskMessage task =
        dispatchedTask instanceof TaskMessage.CopySegment copy
                && copy.base().filter(running::hasStuckAttemptOnBase).isPresent()
            ? copy.withoutBase()
            : dispatchedTask;
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + ids.next());
    AttemptContext context =
        new AttemptContext(dependencies, trace, task.head(), attempt, policyOf(task));
    if (!running.tryStart(context, task, freeSlot)) {
      metrics.duplicates("running").increment();
      return Optional.empty();
    }
    try {
      return runAndReport(context, task) ? Optional.empty() : running.unregister(context);
    } catch (ReportFailedException e) {
      return Optional.of(running.unregister(context).orElseThrow(() -> e));
    } finally {
      running.unregister(context);
      dependencies.directives().attemptEnded(task.head().jobId());
    }
  }

  /** Does the work unless it is done already, and reports the result. Returns true on success. */
  private boolean runAndReport(AttemptContext context, TaskMessage task)
      throws ReportFailedException {
    Optional<AttemptReport> cachedResult = results.get(task);
    if (cachedResult.isPresent()) {
      metrics.duplicates("finished").increment();
      context.publish(cachedResult.get());
      return true;
    }
    long start = context.runtime().nanoTime();
    AttemptReport result = runHandler(context, task);
    context.publish(result);
    recordMetrics(task, result, context.runtime().nanoTime() - start);
    if (result instanceof AttemptFailed) {
      return false;
    }
    results.put(task, result);
    return true;
  }

  private static StopPolicy policyOf(TaskMessage task) {
    if (task instanceof TaskMessage.PrepareTarget
        || task instanceof TaskMessage.LinkSegments
        || task instanceof TaskMessage.CopySegment) {
      return StopPolicy.CANCEL_OR_PAUSE;
    }
    return task instanceof TaskMessage.CommitTarget
            || task instanceof TaskMessage.VerifySnapshots
            || task instanceof TaskMessage.ReadManifests
        ? StopPolicy.CANCEL
        : StopPolicy.NEVER;
  }

  // Catches everything, so that a bug in one attempt is reported as a failure of that attempt, and
  // the worker thread survives.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private AttemptReport runHandler(AttemptContext context, TaskMessage task)
      throws ReportFailedException {
    try {
      context.check();
      running.requireRetryUseful(context);
      return handlers.run(context, task);
    } catch (FailureException e) {
      return toFailureReport(context, e);
    } catch (RuntimeException | Error e) {
      LOGGER
          .atError()
          .addKeyValue("taskId", context.head().taskId())
          .addKeyValue("attempt", context.attempt())
          .setCause(e)
          .log("attempt ended by a defect");
      return new AttemptFailed(
          context.head(),
          context.attempt(),
          context.agentId(),
          FailureCode.INTERNAL,
          new UntrustedText("internal error in agent %s".formatted(context.agentId())));
    }
  }

  private static AttemptFailed toFailureReport(AttemptContext context, FailureException cause) {
    String reason = TextSanitizer.printable(String.valueOf(cause.getMessage()));
    LOGGER
        .atInfo()
        .addKeyValue("taskId", context.head().taskId())
        .addKeyValue("jobId", context.head().jobId())
        .addKeyValue("attempt", context.attempt())
        .addKeyValue("failureCode", cause.code())
        .addKeyValue("reason", reason)
        .log("attempt failed");
    return new AttemptFailed(
        context.head(),
        context.attempt(),
        context.agentId(),
        cause.code(),
        new UntrustedText(reason));
  }

  private void recordMetrics(TaskMessage task, AttemptReport result, long nanos) {
    boolean failed = result instanceof AttemptFailed;
    metrics
        .durations(StrictJson.nameOf(task.getClass()), failed ? "failed" : "done")
        .record(nanos, TimeUnit.NANOSECONDS);
    if (result instanceof AttemptFailed failure) {
      metrics.failures(failure.code()).increment();
    }
    if (task instanceof TaskMessage.CopySegment) {
      metrics.segments(failed ? "failed" : "sealed").increment();
    }
    LOGGER
        .atInfo()
        .addKeyValue("taskId", task.head().taskId())
        .addKeyValue("jobId", task.head().jobId())
        .addKeyValue("attempt", result.attempt())
        .addKeyValue("result", result.getClass().getSimpleName())
        .log("attempt ended");
  }
}
