package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionRateLimit;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Uplink;
import io.sealift.coordinator.state.Version;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.runtime.schedule.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Schedules the retry of a task after a failed attempt, with backoff. The task is parked until
 * then.
 */
record TaskRetryScheduler(DecisionContext context) implements Decider {
  private static final int UNREPORTED_TRIES = 3;

  void scheduleRetry(AgentTask failedTask) {
    changes()
        .put(failedTask.parked(engineTime().plus(Backoff.TASK.delayAfter(failedTask.failures()))));
  }

  /**
   * Schedules the retry of a task that an agent could not start, for example because the agent
   * registered after the task was published. The next try usually succeeds, so users see the reason
   * only after several failures.
   */
  void retryUnstarted(AgentTask task, FailureCode code, String reason) {
    Instant retryAt = engineTime().plus(Backoff.TASK.delayAfter(task.dispatch()));
    Instant since = task.outage().map(AgentTask.Outage::since).orElse(engineTime());
    changes()
        .put(
            task.dispatch() <= UNREPORTED_TRIES
                ? task.parked(retryAt)
                : task.blockedBy(new AgentTask.Outage(code, reason, since), retryAt));
  }

  /**
   * Postpones a task that needs a newer release of Sealift, without counting a failure.
   *
   * @return false, without postponing, for a copy, which a hostile source could otherwise block
   *     forever. Also false for a key change that does not take the key out of use, because it must
   *     not take effect long after the request
   */
  boolean postponeForUpgrade(AgentTask task, String reason) {
    Instant since = task.outage().map(AgentTask.Outage::since).orElse(engineTime());
    boolean isCopy =
        state().target(task.targetId()).filter(target -> !target.imported()).isPresent();
    boolean cannotWait =
        state()
            .operation(task.jobId())
            .filter(operation ->
                operation.kind() instanceof Operation.KeyChange change
                    && !change.action().withdraws())
            .isPresent();
    if (isCopy || cannotWait) {
      return false;
    }
    var outage = new AgentTask.Outage(FailureCode.NEEDS_UPGRADE, reason, since);
    changes()
        .put(
            task.blockedBy(outage, engineTime().plus(Backoff.UPGRADE.delayAfter(task.dispatch()))));
    return true;
  }

  /**
   * Retries at once the tasks that wait for a software upgrade and involve this region, because its
   * new agent may have been upgraded.
   */
  void onAgentJoined(RegionId region) {
    for (AgentTask task : state().tasks().due(engineTime().plus(Backoff.UPGRADE.maxDelay()))) {
      if (task.outage().filter(outage -> outage.code() == FailureCode.NEEDS_UPGRADE).isPresent()
          && involves(task, region)) {
        changes().put(task.withPhaseSince(engineTime()));
      }
    }
  }

  private boolean involves(AgentTask task, RegionId region) {
    return task.region().equals(region)
        || state()
            .target(task.targetId())
            .flatMap(target -> target.fetchesFrom(state()))
            .equals(Optional.of(region));
  }

  /**
   * Whether an attempt has ended only because of its source's send limit, which is no failure: the
   * source is off, or has served others first until the ticket expired.
   */
  boolean isDueToSendLimit(AgentTask task, FailureCode code) {
    boolean hasExpired =
        code == FailureCode.TICKET_REFUSED
            && task.phaseSince().plus(EnginePolicy.TICKET_VALIDITY).isBefore(engineTime());
    return task.work() instanceof AgentTask.Segment
        && code.isOutage()
        && Uplink.of(state(), task.targetId())
            .filter(uplink -> hasExpired || uplink.isOff(state()))
            .isPresent();
  }

  void postponeOrFail(AgentTask task, TargetCopy target, FailureCode code, String reason) {
    if (!postponeDuringOutage(task, code, reason)) {
      lifecycle().fail(target, code, reason);
    }
  }

  /**
   * Schedules a retry of an operation that failed because a service is unavailable, and returns
   * whether it did so. Key changes do not wait, because they must not take effect long after their
   * request. The exception is {@code STORE_UNAVAILABLE}: the site has made the key unusable in
   * memory but cannot save that yet, so the task waits without a limit.
   */
  boolean postponeOperation(AgentTask task, FailureCode code, String reason) {

    boolean mayWait =
        changesKey(task) ? code == FailureCode.STORE_UNAVAILABLE : code.isServiceOutage();
    return mayWait
        && state().operation(task.jobId()).isPresent()
        && postponeDuringOutage(task, code, reason);
  }

  private boolean changesKey(AgentTask task) {
    return state()
        .operation(task.jobId())
        .filter(operation -> operation.kind() instanceof Operation.KeyChange)
        .isPresent();
  }

  /**
   * Whether the task is part of a copy started by a replication rule, and is blocked by an absent
   * hub. Such a copy does not time out, because no other version could reach the region either.
   */
  private boolean isRuleBehindAbsentHub(AgentTask task) {
    return RegionAbsence.onRouteTo(state(), task.region()).findAny().isPresent()
        && Version.isCopiedByRule(state(), task.targetId());
  }

  /**
   * Schedules a retry of the task with backoff during an outage. Returns false instead if the
   * outage has lasted too long.
   */
  private boolean postponeDuringOutage(AgentTask task, FailureCode code, String reason) {
    // Time in which the bandwidth calendar forbids transfers does not count as an outage, because
    // the link may be down on purpose.
    boolean isOutageExcused =
        RegionRateLimit.of(state(), task.region()).isOff()
            || Uplink.of(state(), task.targetId())
                .filter(uplink -> uplink.isOff(state()))
                .isPresent()
            || isRuleBehindAbsentHub(task);
    Instant since =
        isOutageExcused
            ? engineTime()
            : task.outage().map(AgentTask.Outage::since).orElse(engineTime());
    if (since.plus(EnginePolicy.OUTAGE_TIMEOUT).isAfter(engineTime()) || changesKey(task)) {
      AgentTask.Outage outage = new AgentTask.Outage(code, reason, since);

      // An outage stops the tasks of many sites at once, so their retries need jitter.
      Duration delay =
          code == FailureCode.NEEDS_UPGRADE
              ? Backoff.UPGRADE.delayAfter(task.dispatch())
              : Backoff.TASK.withStableJitter(task.dispatch(), task.key());
      changes().put(task.blockedBy(outage, engineTime().plus(delay)));
      return true;
    }
    return false;
  }
}
