package io.sealift.coordinator.decision.message;

import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.EngineClock;
import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RateLimit;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.TargetDirective;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Builds the directives for agents from the state: whether a job's targets run, are paused or are
 * cancelled, and at which rate.
 */
public final class JobDirectiveFactory {
  private JobDirectiveFactory() {}

  /**
   * Returns the directives of one job or operation; empty if neither exists.
   *
   * @param time the current time by the {@link EngineClock}
   */
  public static Optional<DirectiveMessage.JobDirectives> of(
      ClusterState state, CopyJobId jobId, AgentRoster roster, Instant time) {
    return state
        .job(jobId)
        .map(job -> new DirectiveMessage.JobDirectives(jobId, targets(state, job, roster, time)))
        .or(() -> ofOperation(state, jobId));
  }

  /**
   * Returns the jobs and operations with directives that agents no longer need. That is the case
   * once the batch removes a job's request token or archives a cancelled operation: by then, none
   * of their tasks is left in Kafka. A rule's successful job without a rate limit has none left,
   * because directives that restrict nothing are removed at once.
   */
  public static List<CopyJobId> expired(BatchChanges changes) {
    Set<CopyJobId> withoutDirectives =
        changes
            .removed()
            .filter(CopyJob.class::isInstance)
            .map(CopyJob.class::cast)
            .filter(job -> job.succeededForRule() && job.maxBytesPerSecond().isEmpty())
            .map(CopyJob::jobId)
            .collect(Collectors.toSet());
    return changes
        .removed()
        .flatMap(removed -> {
          if (removed instanceof AcceptedRequest request) {
            return Stream.of(request.jobId());
          }
          return removed instanceof Operation operation
                  && operation.state() == OperationState.CANCELLED
              ? Stream.of(operation.operationId())
              : Stream.empty();
        })
        .filter(id -> !withoutDirectives.contains(id))
        .distinct()
        .toList();
  }

  /**
   * Whether the job has no rate limit and no stopped target, as agents assume without a directive.
   */
  public static boolean isUnrestricted(ClusterState state, CopyJobId jobId) {
    return state
        .job(jobId)
        .filter(job -> job.maxBytesPerSecond().isEmpty())
        .filter(job ->
            state.targets(job).stream()
                .allMatch(target -> directive(target.state()) == TargetDirective.State.RUN))
        .isPresent();
  }

  private static Optional<DirectiveMessage.JobDirectives> ofOperation(
      ClusterState state, CopyJobId operationId) {
    return state
        .operation(operationId)
        .map(operation ->
            new DirectiveMessage.JobDirectives(
                operationId,
                Map.of(
                    operation.region(),
                    new TargetDirective(
                        operation.state() == OperationState.CANCELLED
                            ? TargetDirective.State.CANCELLED
                            : TargetDirective.State.RUN,
                        Optional.empty()))));
  }

  private static Map<RegionId, TargetDirective> targets(
      ClusterState state, CopyJob job, AgentRoster roster, Instant time) {
    Map<RegionId, TargetDirective> directives = new TreeMap<>();
    for (TargetCopy target : state.targets(job)) {
      int agents = roster.agents(target.region(), time);
      Optional<Long> rateShare =
          job.maxBytesPerSecond().map(rate -> new RateLimit(rate).shareOf(agents));
      directives.put(target.region(), new TargetDirective(directive(target.state()), rateShare));
    }
    return directives;
  }

  private static TargetDirective.State directive(TargetState state) {
    if (state instanceof TargetState.Cancelled || state instanceof TargetState.CreateFailed) {
      return TargetDirective.State.CANCELLED;
    }
    return state instanceof TargetState.Paused
        ? TargetDirective.State.PAUSED
        : TargetDirective.State.RUN;
  }
}
