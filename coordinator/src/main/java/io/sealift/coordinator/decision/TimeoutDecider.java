package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.Decision;
import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.batch.RepeatReason;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.cluster.ArchivedJobOrOperation;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.runtime.schedule.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides the changes that depend only on time: publishes tasks again when their backoff has ended
 * or their agent has stopped reporting, and removes or archives old records.
 */
record TimeoutDecider(DecisionContext context) implements Decider {
  /**
   * Returns one decision for each task that must be published again or has failed.
   *
   * @param regions only the published tasks of these regions are checked
   */
  List<Decision> taskChecks(Collection<RegionId> regions) {
    List<Decision> checks = new ArrayList<>();
    state()
        .tasks()
        .due(engineTime())
        .forEach(task -> checks.add(taskDecision(task, this::redispatch)));
    liveness().trackPublished(state(), engineTime());
    for (RegionId region : regions) {
      roster()
          .inContactSince(region, engineTime())
          .map(liveness()::listeningSince)
          .ifPresent(listeningSince -> checks.addAll(checkPublishedTasks(region, listeningSince)));
    }
    return checks;
  }

  /**
   * Returns decisions for the region's published tasks that have stopped reporting or were never
   * started. A missing report counts as a failure only while the engine is in contact with the
   * region's agents. After a gap in contact, such as a Kafka outage or a failover, the task is
   * published again without counting a failure.
   *
   * @param listeningSince the start of uninterrupted contact with the region's agents
   */
  private List<Decision> checkPublishedTasks(RegionId region, Instant listeningSince) {
    List<Decision> checks = new ArrayList<>();
    Instant silenceCutoff = engineTime().minus(EnginePolicy.SILENCE_TIMEOUT);
    liveness().silent(state(), region, listeningSince, silenceCutoff).stream()
        .filter(task -> mayTimeOut(task, listeningSince))
        .forEach(task -> checks.add(taskDecision(task, this::onSilent)));
    Instant startCutoff = engineTime().minus(EnginePolicy.START_DEADLINE);
    if (listeningSince.isBefore(startCutoff)) {
      // Agents take tasks in the order of publication. So a task is lost if slots have been free
      // for some time, or if agents have started much newer tasks.
      boolean hasFreeSlots = roster().isFreeSince(region, startCutoff, engineTime());
      Instant lostCutoff =
          hasFreeSlots
              ? startCutoff
              : liveness().newestStarted(region).minus(EnginePolicy.START_DEADLINE);
      liveness().notStarted(state(), region, lostCutoff).stream()
          .filter(task -> mayTimeOut(task, listeningSince))
          .forEach(task -> checks.add(taskDecision(task, this::onNotStarted)));
    }
    return checks;
  }

  private Decision taskDecision(AgentTask task, Consumer<AgentTask> action) {
    return new Decision(
        task.key(),
        () -> {
          // Another check of this batch may have ended the task's target.
          if (state().find(task.key()).equals(Optional.of(task))) {
            action.accept(task);
          }
        },
        reason ->
            new AgentReportDecider(context).attemptFailed(task, FailureCode.INTERNAL, reason));
  }

  // The backoff spares a slow agent. After a gap in contact, the task was probably lost in a crash.
  private boolean mayTimeOut(AgentTask task, Instant listeningSince) {
    return !task.phaseSince().isAfter(listeningSince)
        || hasElapsed(task.phaseSince(), Backoff.TASK_TIMEOUT.delayAfter(task.dispatch()));
  }

  private void onNotStarted(AgentTask task) {
    redispatch(task);
    changes().countRepeat(task, RepeatReason.UNSTARTED);
  }

  private void onSilent(AgentTask task) {
    new AgentReportDecider(context)
        .attemptFailed(
            task,
            FailureCode.NO_AGENT,
            "the agent stopped reporting, " + (task.failures() + 1) + " times");
    changes().countRepeat(task, RepeatReason.SILENT);
    liveness().untrack(task.taskId());
  }

  private boolean hasElapsed(Instant since, Duration delay) {
    return since.plus(delay).isBefore(engineTime());
  }

  private void redispatch(AgentTask task) {
    liveness().untrack(task.taskId());
    if (exceedsRate(task)) {
      // Removing the task puts its segment back into the queue of pending segments.
      changes().remove(task.key());
    } else {
      changes().dispatch(task.redispatched(engineTime()));
    }
  }

  /**
   * Whether a segment task must be requeued because of its region's rate limit: either the
   * bandwidth calendar forbids transfers now, or the limit has dropped so low that the task's
   * ticket expired.
   */
  private boolean exceedsRate(AgentTask task) {
    RegionRateLimit rate = RegionRateLimit.of(state(), task.region());
    boolean wasTooSlow =
        task.outage().filter(outage -> outage.code() == FailureCode.TICKET_REFUSED).isPresent();
    return task.work() instanceof AgentTask.Segment
        && (rate.isOff()
            || (wasTooSlow && !state().segmentQueue().hasRoom(rate, Integer.MAX_VALUE)));
  }

  /**
   * Ends imports that wait too long for an upload, because their images count against the account's
   * limit.
   */
  private void endAbandonedImports() {
    for (TargetId id : liveness().nextUploads(state().openWork().uploading())) {
      TargetCopy target = state().target(id).orElseThrow();
      SnapshotId disk = target.snapshots().get(0);
      boolean isSeed = !state().snapshot(disk).orElseThrow().origin().equals(disk);
      Duration timeout = isSeed ? EnginePolicy.SEED_TIMEOUT : EnginePolicy.UPLOAD_TIMEOUT;
      if (hasElapsed(liveness().lastUpload(id, engineTime()), timeout)) {
        String timeoutText = isSeed ? "an hour" : timeout.toHours() + " hours";
        lifecycle()
            .fail(target, FailureCode.UPLOAD_ABANDONED, "nothing was uploaded for " + timeoutText);
      }
    }
  }

  /**
   * Returns a bounded list of cleanup decisions, which remove expired records, end abandoned
   * imports, and archive old jobs and operations.
   *
   * @param isSkipped tests a record's journal key; matching records are omitted
   */
  List<Decision> expiries(Predicate<String> isSkipped) {
    List<Decision> expiries =
        new ArrayList<>(new RosStackDecider(context).expiryDecisions(isSkipped));
    expiries.add(Decision.repeated("outcomes and request tokens", this::removeExpired));
    expiries.add(Decision.repeated("abandoned imports", this::endAbandonedImports));
    expiries.add(
        Decision.repeated("expired access keys", new AccessKeyExpiryDecider(context)::decide));
    // End times are wall-clock times, so EngineClock cannot be used. Cap the wall clock near the
    // journal's last trusted reading, so that a forward jump archives nothing early.
    Instant trustedNow = Collections.min(List.of(now(), ClockReading.confirmed(state(), now())));
    Stream.concat(
            state().expiry().endedBefore(trustedNow.minus(policy().archiveAfter())),
            state().expiry().ruleJobsBefore(trustedNow.minus(policy().archiveRuleJobsAfter())))
        .distinct()
        .filter(isSkipped.negate())
        .limit(EnginePolicy.ARCHIVE_BATCH_SIZE)
        .forEach(key -> expiries.add(Decision.repeated(key, () -> archive(key))));
    return expiries;
  }

  private void archive(String key) {
    state().find(CopyJob.class, key).ifPresent(this::archive);
    state()
        .find(Operation.class, key)
        .map(ArchivedJobOrOperation::of)
        .ifPresent(changes()::archive);
  }

  private void archive(CopyJob job) {
    Optional<AcceptedRequest> request =
        job.request(state()).filter(accepted -> accepted.jobId().equals(job.jobId()));
    Duration delay =
        job.succeededForRule() ? policy().archiveRuleJobsAfter() : policy().archiveAfter();
    // A wall clock that was behind dates the job's end too early. So also require that the job's
    // request is old enough by the engine's clock.
    if (request.stream().allMatch(accepted -> hasElapsed(accepted.at(), delay))) {
      changes().archive(ArchivedJobOrOperation.of(state(), job));
      request.ifPresent(accepted -> changes().remove(accepted.key()));
    }
  }

  private void removeExpired() {
    expiredKeys().forEach(changes()::remove);
  }

  /**
   * Whether there may be a backlog: more expired records than one call of {@link #expiries} can
   * clean up.
   */
  boolean hasBacklog(Predicate<String> isSkipped) {
    return expiredKeys().size() == EnginePolicy.EXPIRY_BATCH_SIZE
        || new RosStackDecider(context).expiryDecisions(isSkipped).size()
            == EnginePolicy.STACK_BATCH_SIZE;
  }

  private List<String> expiredKeys() {
    return Stream.concat(
            state().expiry().outcomesBefore(engineTime().minus(EnginePolicy.OUTCOME_RETENTION)),
            state().expiry().requestsBefore(engineTime().minus(EnginePolicy.REQUEST_RETENTION)))
        .limit(EnginePolicy.EXPIRY_BATCH_SIZE)
        .toList();
  }
}
