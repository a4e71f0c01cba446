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
import io.sealift.protocol.message.StrictJson;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.protocol.message.UntrustedText;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one attempt at a task and reports its result. Safe for use by many threads. */
public record AttemptRunner(
    TaskHandlerRegistry tasks,
    IdSource ids,
    AttemptMetrics metrics,
    AttemptContext.Dependencies dependencies,
    RunningAttempts running) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AttemptRunner.class);

  /**
   * Works on the task, and returns when the result, good or bad, is durably reported.
   *
   * @param trace the attempt's span
   * @param freeSlot called by another thread if the attempt hangs
   * @throws ReportFailedException if Kafka did not acknowledge the result
   */
  public void run(TaskMessage given, TraceParent trace, Runnable freeSlot)
      throws ReportFailedException {
    TaskMessage task =
        given instanceof TaskMessage.CopySegment copy
                && copy.base().filter(running::hangsIn).isPresent()
            ? copy.withoutBase()
            : given;
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + ids.next());
    AttemptContext context =
        new AttemptContext(dependencies, trace, task.head(), attempt, policyOf(task));
    running.started(
        context,
        task instanceof TaskMessage.CopySegment copy ? copy.base() : Optional.empty(),
        freeSlot);
    long start = System.nanoTime();
    try {
      AttemptReport result = attempt(context, task);
      context.publish(result);
      count(task, result, System.nanoTime() - start);
    } finally {
      running.ended(context);
      dependencies.directives().attemptEnded(task.head().jobId());
    }
  }

  private static StopPolicy policyOf(TaskMessage task) {
    if (task instanceof TaskMessage.PrepareTarget || task instanceof TaskMessage.CopySegment) {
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
  private AttemptReport attempt(AttemptContext context, TaskMessage task)
      throws ReportFailedException {
    try {
      context.check();
      running.requireRetryUseful(context);
      return tasks.run(context, task);
    } catch (FailureException e) {
      return failed(context, e);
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

  private static AttemptFailed failed(AttemptContext context, FailureException cause) {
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

  private void count(TaskMessage task, AttemptReport result, long nanos) {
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
