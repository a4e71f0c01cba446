package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetId;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.Uplink;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.TargetJson.FailureJson;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/**
 * Explains why a target makes no progress. The target continues automatically once the cause is
 * gone, except that the user must restart an abandoned upload.
 */
record WaitingReasons(
    ClusterState state, LiveAgents agents, ProgressAggregator progress, Instant now) {

  /** Below this rate a copy counts as waiting, because a moving average only approaches 0. */
  private static final long STALLED_BYTES_PER_SECOND = 1024;

  Optional<FailureJson> of(TargetCopy target) {
    return awaitingComparison(target)
        .or(() ->
            target.awaitedHub().map(hub -> reason(FailureCode.NOT_AT_HUB, "waits for hub " + hub)))
        .or(() -> bandwidthOff(target))
        .or(() -> closedLink(target))
        .or(() -> outage(target.id()))
        .or(() -> withoutAgent(target))
        .or(() -> withoutTasks(target))
        .or(() -> uplinkBusy(target))
        .or(() -> withoutData(target));
  }

  static String noAgent(LiveAgents agents, RegionId region, Instant now) {
    return switch (agents.contacts().of(region, now)) {
      case ONLINE, RECONNECTING -> "region %s is reconnecting".formatted(region);
      case UNKNOWN -> "the head office cannot hear region " + region;
      case OFFLINE, NOT_JOINED -> "region %s is offline".formatted(region);
    };
  }

  private static FailureJson reason(FailureCode code, String message) {
    return new FailureJson(code, message, FailureAdvice.whileWaiting(code));
  }

  private Optional<FailureJson> bandwidthOff(TargetCopy target) {
    return target.needsLink()
        ? RegionSettings.of(state, target.region())
            .calendar()
            .receiveOffReason(target.region(), now)
            .or(() -> Uplink.of(state, target.id()).flatMap(uplink -> uplink.whyOff(now)))
            .map(message -> reason(FailureCode.BANDWIDTH_OFF, message))
        : Optional.empty();
  }

  private Optional<FailureJson> uplinkBusy(TargetCopy target) {
    Optional<Uplink> uplink = Uplink.of(state, target.id()).filter(link -> link.isLimited(state));
    if (uplink.isEmpty()
        || !(target.state() instanceof TargetState.Creating)
        || !AwaitedRegions.isOptionalCopy(state, target.id())
        || progress.of(state, target, now).bytesPerSecond().orElse(0L)
            >= STALLED_BYTES_PER_SECOND) {
      return Optional.empty();
    }
    RegionId source = uplink.get().source();
    return state.openWork().openTargets().stream()
        .filter(other -> Uplink.of(state, other.id()).equals(uplink))
        .filter(other ->
            agents.isAlive(other.region(), now)
                && bandwidthOff(other).isEmpty()
                && outage(other.id()).isEmpty())
        .filter(other -> !AwaitedRegions.isOptionalCopy(state, other.id()))
        .findAny()
        .map(
            other -> "region %s has a send limit, and serves optional sites last".formatted(source))
        .map(message -> reason(FailureCode.UPLINK_BUSY, message));
  }

  private Optional<FailureJson> closedLink(TargetCopy target) {
    return target
        .fetchesFrom(state)
        .flatMap(source -> agents.links().whyClosed(source, target.region(), now))
        .map(message -> reason(FailureCode.SOURCE_UNREACHABLE, message));
  }

  private Optional<FailureJson> awaitingComparison(TargetCopy target) {
    return target.state().isTerminal() || !Restore.awaitsComparison(state, target.region())
        ? Optional.empty()
        : Optional.of(
            new FailureJson(
                FailureCode.REGION_RESTORED,
                Restore.AWAITING_COMPARISON_MESSAGE,
                FailureAdvice.of(FailureCode.REGION_RESTORED)));
  }

  private Optional<FailureJson> withoutAgent(TargetCopy target) {
    if (!target.state().isRunning() || agents.isAlive(target.region(), now)) {
      return Optional.empty();
    }
    return Optional.of(
        agents
            .needsUpgrade(target.region(), now)
            .map(message -> reason(FailureCode.NEEDS_UPGRADE, message))
            .orElseGet(() -> reason(FailureCode.NO_AGENT, noAgent(agents, target.region(), now))));
  }

  /** An upload needs no task, but its checks before and after do. */
  private Optional<FailureJson> withoutTasks(TargetCopy target) {
    var alive = agents.aliveIn(target.region(), now);
    boolean isUploading = target.imported() && target.state() instanceof TargetState.Creating;
    return target.state().isRunning()
            && !isUploading
            && !alive.isEmpty()
            && alive.stream().allMatch(agent -> agent.kafkaProblem().isPresent())
        ? Optional.of(
            reason(
                FailureCode.NO_AGENT,
                "region %s cannot take tasks from Kafka".formatted(target.region())))
        : Optional.empty();
  }

  private Optional<FailureJson> outage(TargetId id) {
    return state.openWork().tasksOf(id).stream()
        .flatMap(task -> task.outage().stream())
        .min(Comparator.comparing(AgentTask.Outage::since))
        .map(outage -> reason(outage.code(), outage.reason()));
  }

  private Optional<FailureJson> withoutData(TargetCopy target) {
    return target.imported()
            && target.state() instanceof TargetState.Creating
            && progress.isAbandoned(target, now)
        ? Optional.of(
            new FailureJson(
                FailureCode.NO_DATA,
                "no data arrives from its import",
                FailureAdvice.of(FailureCode.NO_DATA)))
        : Optional.empty();
  }
}
