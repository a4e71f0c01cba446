package io.sealift.agent.task;

import io.sealift.agent.attempt.AttemptContext;
import io.sealift.agent.attempt.AttemptTools;
import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.attempt.RunningAttempts;
import io.sealift.agent.attempt.StopPolicy;
import io.sealift.agent.kms.KeyWork;
import io.sealift.agent.kms.KmsException;
import io.sealift.copy.AttemptId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.TraceParent;
import io.sealift.protocol.ForeignText;
import io.sealift.protocol.KeyDescription;
import io.sealift.protocol.ReportMessage.AttemptFailed;
import io.sealift.protocol.ReportMessage.AttemptReport;
import io.sealift.protocol.ReportMessage.KeyChanged;
import io.sealift.protocol.ReportMessage.SnapshotsDeleted;
import io.sealift.protocol.TaskMessage;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs one attempt at a task and reports its result. Safe for use by many threads. */
public record AttemptRunner(
    AttemptTools tools, AttemptContext.Dependencies dependencies, RunningAttempts running) {
  private static final Logger LOGGER = LoggerFactory.getLogger(AttemptRunner.class);

  /**
   * Works on the task, and returns when the result, good or bad, is durably reported.
   *
   * @param trace the attempt's span
   * @param freeSlot called by another thread if the attempt hangs
   */
  public void run(TaskMessage given, TraceParent trace, Runnable freeSlot)
      throws ReportFailedException {
    TaskMessage task =
        given instanceof TaskMessage.CopySegment copy
                && copy.base().filter(running::hangsIn).isPresent()
            ? copy.withoutBase()
            : given;
    AttemptId attempt = new AttemptId(AttemptId.PREFIX + tools.ids().next());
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
    if (task instanceof TaskMessage.PrepareTarget
        || task instanceof TaskMessage.CopySegment
        || task instanceof TaskMessage.ReadFiles) {
      return StopPolicy.CANCEL_OR_PAUSE;
    }
    return task instanceof TaskMessage.CommitTarget
            || task instanceof TaskMessage.VerifySnapshots
            || task instanceof TaskMessage.WriteFiles
        ? StopPolicy.CANCEL
        : StopPolicy.NEVER;
  }

  // Last line of defence: a defect in one attempt is reported like any failure, and the slot
  // continues.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private AttemptReport attempt(AttemptContext context, TaskMessage task)
      throws ReportFailedException {
    try {
      context.check();
      running.requireHope(context);
      return work(context, task);
    } catch (FailureException e) {
      return failed(context, e);
    } catch (RuntimeException e) {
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
          "internal error: see the log of agent %s".formatted(context.agentId()));
    }
  }

  private AttemptReport work(AttemptContext context, TaskMessage task)
      throws FailureException, ReportFailedException {
    if (task instanceof TaskMessage.UnknownTask) {
      throw new FailureException(
          FailureCode.NO_AGENT,
          "agent %s does not know this kind of task: upgrade the region's agents"
              .formatted(context.agentId()));
    }
    AttemptTools mine = tools.on(KeyWork.of(task).in(context.trace()));
    if (task instanceof TaskMessage.CopySegment copy) {
      return new CopySegment(mine).run(context, copy);
    }
    if (task instanceof TaskMessage.PrepareTarget prepare) {
      return new PrepareTarget(mine).run(context, prepare);
    }
    if (task instanceof TaskMessage.CommitTarget commit) {
      return new CommitTarget(mine).run(context, commit);
    }
    if (task instanceof TaskMessage.DeleteSnapshots delete) {
      return delete(context, delete);
    }
    if (task instanceof TaskMessage.VerifySnapshots verify) {
      return new VerifySnapshots(mine, context, verify).run();
    }
    if (task instanceof TaskMessage.ReadFiles read) {
      return new ReadFiles(mine).run(context, read);
    }
    if (task instanceof TaskMessage.WriteFiles write) {
      return new WriteFiles(mine).run(context, write);
    }
    if (task instanceof TaskMessage.ReadManifests read) {
      return new ReadManifests(mine).run(context, read);
    }
    return changeKey(mine, context, (TaskMessage.ChangeKey) task);
  }

  private SnapshotsDeleted delete(AttemptContext context, TaskMessage.DeleteSnapshots task)
      throws FailureException {
    for (SnapshotId snapshot : task.snapshots()) {
      context.check();
      if (task.unfinished().contains(snapshot) && tools.store().isCommitted(snapshot)) {
        LOGGER
            .atWarn()
            .addKeyValue("snapshotId", snapshot)
            .log(
                "finished snapshot kept: the journal is older than the store, run sealift rebuild");
      } else {
        tools.store().delete(snapshot, context::alive);
      }
    }
    return new SnapshotsDeleted(
        context.head(), context.attempt(), context.agentId(), task.snapshots());
  }

  private static KeyChanged changeKey(
      AttemptTools tools, AttemptContext context, TaskMessage.ChangeKey task) throws KmsException {
    KeyDescription described = tools.kms().change(task);
    return new KeyChanged(context.head(), context.attempt(), context.agentId(), described);
  }

  private static AttemptFailed failed(AttemptContext context, FailureException cause) {
    String reason = ForeignText.printable(String.valueOf(cause.getMessage()));
    LOGGER
        .atInfo()
        .addKeyValue("taskId", context.head().taskId())
        .addKeyValue("jobId", context.head().jobId())
        .addKeyValue("attempt", context.attempt())
        .addKeyValue("failureCode", cause.code())
        .addKeyValue("reason", reason)
        .log("attempt failed");
    return new AttemptFailed(
        context.head(), context.attempt(), context.agentId(), cause.code(), reason);
  }

  private void count(TaskMessage task, AttemptReport result, long nanos) {
    boolean failed = result instanceof AttemptFailed;
    tools
        .metrics()
        .durations(KeyWork.kindOf(task), failed ? "failed" : "done")
        .record(nanos, TimeUnit.NANOSECONDS);
    if (result instanceof AttemptFailed failure) {
      tools.metrics().failures(failure.code()).increment();
    }
    if (task instanceof TaskMessage.CopySegment) {
      tools.metrics().segments(failed ? "failed" : "sealed").increment();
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
