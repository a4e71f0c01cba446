package io.sealift.coordinator;

import io.sealift.coordinator.api.rest.CopyDryRunChecker;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.policy.CopyPlan;
import io.sealift.coordinator.policy.KeyDisplayNames;
import io.sealift.coordinator.policy.copy.CopyRequestValidator;
import io.sealift.coordinator.policy.copy.CopyRequestValidator.DryRunResult;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.CopyEstimator;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.query.SpaceEstimator;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Uplink;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.JobApi.PlannedTarget;
import io.sealift.protocol.api.JobApi.TargetProblem;
import io.sealift.protocol.api.JobApiPlannedTargetBuilder;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.LinkProbeResult;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Answers dry runs of copy requests: predicts each target's problems, size and duration. It uses
 * the same checks as the engine, and the free space that agents report.
 */
public record CopyDryRunPlanner(EnginePolicy policy, LiveAgents agents, InstantSource clock)
    implements CopyDryRunChecker {
  @Override
  public List<PlannedTarget> check(ClusterState state, AccountId account, CopyRequest request) {
    DryRunResult dryRun =
        new CopyRequestValidator(state, policy.catalog(), policy.maxTargets(), account)
            .dryRun(request);
    return IntStream.range(0, request.targets().size())
        .mapToObj(i -> planTarget(state, account, request, i, dryRun))
        .toList();
  }

  private PlannedTarget planTarget(
      ClusterState state,
      AccountId account,
      CopyRequest request,
      int targetIndex,
      DryRunResult dryRun) {
    RegionId region = new RegionId(request.targets().get(targetIndex).region());
    CopyPlan plan = dryRun.plan();
    Optional<CopyPlan.Target> target =
        plan.targets().stream().filter(candidate -> candidate.region().equals(region)).findFirst();
    if (target.filter(CopyPlan.Target::isPresent).isPresent()) {
      return PlannedTarget.present(
          region,
          KeyDisplayNames.nameOf(state, target.get().existing().orElseThrow().keyReference()));
    }
    Optional<Long> freeBytes =
        agents
            .latestIn(region, clock.instant())
            .filter(agent -> agent.storeTotalBytes() > 0) // 0 means an unknown size.
            .map(AgentRegistered::storeFreeBytes);
    DeltaBaseSelector selector = new DeltaBaseSelector(state);
    List<SnapshotId> bases =
        target
            .map(plannedTarget -> selector.plannedBases(account, plan, plannedTarget))
            .orElse(List.of());
    CopyEstimator estimator =
        new CopyEstimator(
            state,
            account,
            plan.sourceRegion(),
            region,
            target.flatMap(CopyPlan.Target::version).map(VersionId::nameId),
            !bases.isEmpty());
    List<RegionId> route = HubRouting.route(state, plan.sourceSnapshots(), region);
    Optional<Long> rateLimit = rateLimit(state, plan, lastSource(route), region);
    Optional<Long> measuredRate =
        agents
            .links()
            .between(lastSource(route), region, clock.instant())
            .flatMap(LinkProbeResult::bytesPerSecond);
    long growthBytes = growthBytes(state, plan, bases);
    Optional<Long> transferBytes =
        basesEqualSource(state, plan, bases)
            ? Optional.of(0L)
            : estimator
                .transferredFor(plan.bytes() - growthBytes)
                .map(bytes -> bytes + growthBytes);

    // The fallback if earlier copies give no estimate ("transferred" is empty): a region without an
    // older version to reuse must receive all bytes.
    Optional<Long> fullBytes = bases.isEmpty() ? Optional.of(plan.bytes()) : Optional.empty();
    Optional<Long> estimatedSeconds =
        max(
            estimator.secondsFor(plan.bytes()),
            transferBytes
                .or(() -> fullBytes)
                .flatMap(bytes -> secondsToTransfer(estimator, rateLimit, measuredRate, bytes)));
    Optional<Long> neededBytes =
        target.map(
            plannedTarget -> new SpaceEstimator(state).neededBytes(plan, plannedTarget, bases));
    Optional<Long> tooFewBytes = freeBytes.filter(bytes -> bytes < neededBytes.orElse(0L));
    return JobApiPlannedTargetBuilder.builder()
        .region(region)
        .bytes(plan.bytes())
        .queuePlace(queuePosition(state, account, region, plan.priority()))
        .keyId(
            target
                .map(CopyPlan.Target::keyReference)
                .filter(key -> !key.equals(KeyReference.DEFAULT)))
        .keyName(
            target.map(
                plannedTarget -> KeyDisplayNames.nameOf(state, plannedTarget.keyReference())))
        .base(bases.stream().findFirst().flatMap(baseId -> selector.describe(account, baseId)))
        .estimatedTransferBytes(transferBytes)
        .estimatedSeconds(estimatedSeconds)
        .estimatedFullSeconds(
            secondsToTransfer(estimator, rateLimit, measuredRate, plan.bytes())
                .map(fullSeconds -> Math.max(fullSeconds, estimatedSeconds.orElse(0L))))
        .storeFreeBytes(freeBytes)
        .estimatedAddedBytes(neededBytes)
        .problem(findProblem(dryRun, targetIndex, route, tooFewBytes))
        .route(route)
        .waitingReason(waitingReason(state, route))
        .build();
  }

  private Optional<TargetProblem> findProblem(
      DryRunResult dryRun, int targetIndex, List<RegionId> route, Optional<Long> tooFewBytes) {
    RegionId region = route.getLast();
    String field = "targets[" + targetIndex + "].region";
    return Optional.ofNullable(dryRun.refused().get(region))
        .map(TargetProblem::of)
        .or(() -> tooFewBytes.map(bytes -> noSpaceProblem(field, region, bytes)))
        .or(() ->
            agents
                .links()
                .whyClosed(lastSource(route), region, clock.instant())
                .map(reason ->
                    new TargetProblem(field, FailureCode.SOURCE_UNREACHABLE.name(), reason)));
  }

  private static RegionId lastSource(List<RegionId> route) {
    return route.get(route.size() - 2);
  }

  private Optional<String> waitingReason(ClusterState state, List<RegionId> route) {
    RegionId region = route.getLast();
    return RegionSettings.of(state, region)
        .calendar()
        .receiveOffReason(region, clock.instant())
        .or(() ->
            Uplink.between(state, lastSource(route), region)
                .flatMap(uplink -> uplink.whyOff(clock.instant())))
        .or(() ->
            route.size() > 2 ? Optional.of("waits for hub " + lastSource(route)) : Optional.empty())
        .or(() -> agents.outage(region, clock.instant()).map(reason -> "waits: " + reason))
        .or(() ->
            RegionJsonMapper.writeProblem(agents.aliveIn(region, clock.instant()))
                .map(problem -> "may wait: " + problem.describe()))
        // Say "may wait", because a source region that cannot write may still be able to read.
        .or(() ->
            agents
                .outage(route.get(0), clock.instant())
                .map(reason -> "may wait for the source: " + reason))
        .or(() -> unprobedLinkReason(lastSource(route), region));
  }

  private Optional<String> unprobedLinkReason(RegionId source, RegionId target) {
    Instant now = clock.instant();
    return agents.links().between(source, target, now).isEmpty()
            && agents.links().expected(source, target, now) == Reachability.CLOSED
        ? Optional.of("may wait: no region reaches %s directly".formatted(source))
        : Optional.empty();
  }

  private Optional<Long> rateLimit(
      ClusterState state, CopyPlan plan, RegionId source, RegionId region) {
    return Stream.of(
            plan.maxBytesPerSecond(),
            nextRate(RegionSettings.of(state, region).calendar())
                .filter(rate -> !region.equals(plan.sourceRegion())),
            Uplink.between(state, source, region).map(Uplink::calendar).flatMap(this::nextRate))
        .flatMap(Optional::stream)
        .min(Comparator.naturalOrder());
  }

  /** Returns the calendar's limit at the time when a copy can start. */
  private Optional<Long> nextRate(BandwidthCalendar calendar) {
    Instant now = clock.instant();
    Instant start = calendar.isOffAt(now) ? calendar.nextChange(now).orElse(now) : now;
    return calendar.rateAt(start).filter(rate -> rate > 0);
  }

  /**
   * Returns how much more data the source has than its older version. At least this much must be
   * transferred.
   */
  private static long growthBytes(ClusterState state, CopyPlan plan, List<SnapshotId> bases) {
    return bases.isEmpty() ? 0 : Math.max(0, plan.bytes() - state.segments().plainBytes(bases));
  }

  private static boolean basesEqualSource(
      ClusterState state, CopyPlan plan, List<SnapshotId> bases) {
    return bases.stream()
        .map(id -> state.snapshot(id).orElseThrow().digest())
        .toList()
        .equals(plan.sourceSnapshots().stream().map(Snapshot::digest).toList());
  }

  /**
   * Estimates the seconds needed to transfer {@code bytes}, from the speed of earlier copies or
   * else the measured link speed. The current rate limit caps that speed.
   */
  private static Optional<Long> secondsToTransfer(
      CopyEstimator estimator, Optional<Long> rateLimit, Optional<Long> measuredRate, long bytes) {
    Function<Long, Long> secondsAtRate =
        rate -> (long) Math.ceil((double) bytes / Math.max(1, rate));
    return max(
        estimator.secondsToTransfer(bytes).or(() -> measuredRate.map(secondsAtRate)),
        rateLimit.map(secondsAtRate));
  }

  private static Optional<Long> max(Optional<Long> first, Optional<Long> second) {
    return Stream.concat(first.stream(), second.stream()).max(Comparator.naturalOrder());
  }

  private static TargetProblem noSpaceProblem(String field, RegionId region, long freeBytes) {
    return new TargetProblem(
        field,
        FailureCode.NO_SPACE.name(),
        "the copy does not fit: region %s has %d bytes free".formatted(region, freeBytes));
  }

  private int queuePosition(ClusterState state, AccountId account, RegionId region, int priority) {
    int running = 0;
    int queuedAhead = 0;
    for (TargetCopy target : state.openWork().openTargets()) {
      if (target.region().equals(region)) {
        running += target.account().equals(account) && target.countsAsRunning() ? 1 : 0;
        queuedAhead +=
            state.queue().contains(target.id()) && priority(state, target) >= priority ? 1 : 0;
      }
    }
    return running < policy.runningPerAccountAndRegion() ? 0 : 1 + queuedAhead;
  }

  private static int priority(ClusterState state, TargetCopy target) {
    return state.job(target.jobId()).map(CopyJob::priority).orElse(0);
  }
}
