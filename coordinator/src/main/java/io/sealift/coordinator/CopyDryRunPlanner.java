package io.sealift.coordinator;

import io.sealift.coordinator.api.rest.CopyDryRunChecker;
import io.sealift.coordinator.decision.batch.EnginePolicy;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.CopyEstimator;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.rules.CopyPlan;
import io.sealift.coordinator.rules.CopyRequestValidator;
import io.sealift.coordinator.rules.CopyRequestValidator.DryRunResult;
import io.sealift.coordinator.rules.DeltaBaseSelector;
import io.sealift.coordinator.rules.HubRouting;
import io.sealift.coordinator.rules.KeyDisplayNames;
import io.sealift.coordinator.rules.Reachability;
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
import io.sealift.protocol.api.OpenEnum;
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
    DryRunResult survey =
        new CopyRequestValidator(state, policy.catalog(), policy.maxTargets(), account)
            .dryRun(request);
    return IntStream.range(0, request.targets().size())
        .mapToObj(i -> planned(state, account, request, i, survey))
        .toList();
  }

  private PlannedTarget planned(
      ClusterState state, AccountId account, CopyRequest request, int number, DryRunResult survey) {
    RegionId region = new RegionId(request.targets().get(number).region());
    CopyPlan plan = survey.plan();
    Optional<CopyPlan.Target> target =
        plan.targets().stream().filter(each -> each.region().equals(region)).findFirst();
    if (target.filter(CopyPlan.Target::isPresent).isPresent()) {
      return PlannedTarget.present(
          region,
          KeyDisplayNames.nameOf(state, target.get().existing().orElseThrow().keyReference()));
    }
    Optional<Long> free =
        agents
            .latestIn(region, clock.instant())
            .filter(agent -> agent.storeTotalBytes() > 0) // 0 means an unknown size.
            .map(AgentRegistered::storeFreeBytes);
    DeltaBaseSelector selector = new DeltaBaseSelector(state);
    List<SnapshotId> bases =
        target.map(planned -> selector.planned(account, plan, planned)).orElse(List.of());
    CopyEstimator past =
        new CopyEstimator(
            state,
            account,
            plan.sourceRegion(),
            region,
            target.flatMap(CopyPlan.Target::version).map(VersionId::nameId),
            !bases.isEmpty());
    List<RegionId> route = HubRouting.route(state, plan.sourceSnapshots(), region);
    Optional<Long> limit = rate(state, plan, lastSource(route), region);
    Optional<Long> measured =
        agents
            .links()
            .between(lastSource(route), region, clock.instant())
            .flatMap(LinkProbeResult::bytesPerSecond);
    long growth = growth(state, plan, bases);
    Optional<Long> transferred =
        areEqual(state, plan, bases)
            ? Optional.of(0L)
            : past.transferredFor(plan.bytes() - growth).map(bytes -> bytes + growth);

    // The fallback if earlier copies give no estimate ("transferred" is empty): a region without an
    // older version to reuse must receive all bytes.
    Optional<Long> all = bases.isEmpty() ? Optional.of(plan.bytes()) : Optional.empty();
    Optional<Long> seconds =
        longer(
            past.secondsFor(plan.bytes()),
            transferred
                .or(() -> all)
                .flatMap(bytes -> secondsToTransfer(past, limit, measured, bytes)));
    return new PlannedTarget(
        region,
        false,
        plan.bytes(),
        place(state, account, region, plan.priority()),
        target
            .map(CopyPlan.Target::keyReference)
            .filter(key -> !key.equals(KeyReference.DEFAULT))
            .map(OpenEnum::of),
        target.map(planned -> KeyDisplayNames.nameOf(state, planned.keyReference())),
        bases.stream().findFirst().flatMap(disk -> selector.describe(account, disk)),
        transferred,
        seconds,
        secondsToTransfer(past, limit, measured, plan.bytes())
            .map(full -> Math.max(full, seconds.orElse(0L))),
        free,
        Optional.empty(),
        problem(state, survey, number, route, free),
        route,
        waitingReason(state, route));
  }

  private Optional<TargetProblem> problem(
      ClusterState state,
      DryRunResult survey,
      int number,
      List<RegionId> route,
      Optional<Long> free) {
    RegionId region = route.get(route.size() - 1);
    String field = "targets[" + number + "].region";
    return Optional.ofNullable(survey.refused().get(region))
        .map(TargetProblem::of)
        .or(
            () ->
                free.filter(bytes -> bytes < neededBytes(state, survey.plan()))
                    .map(bytes -> tooSmall(field, region, bytes)))
        .or(
            () ->
                agents
                    .links()
                    .whyClosed(lastSource(route), region, clock.instant())
                    .map(
                        why ->
                            new TargetProblem(field, FailureCode.SOURCE_UNREACHABLE.name(), why)));
  }

  private static RegionId lastSource(List<RegionId> route) {
    return route.get(route.size() - 2);
  }

  private Optional<String> waitingReason(ClusterState state, List<RegionId> route) {
    RegionId region = route.get(route.size() - 1);
    return RegionSettings.of(state, region)
        .calendar()
        .whyOff(region, clock.instant())
        .or(
            () ->
                Uplink.between(state, lastSource(route), region)
                    .flatMap(uplink -> uplink.whyOff(clock.instant())))
        .or(
            () ->
                route.size() > 2
                    ? Optional.of("waits for hub " + lastSource(route))
                    : Optional.empty())
        .or(() -> agents.outage(region, clock.instant()).map(why -> "waits: " + why))
        .or(
            () ->
                RegionJsonMapper.writeProblem(agents.aliveIn(region, clock.instant()))
                    .map(problem -> "may wait: " + problem.words()))
        // Say "may wait", because a source region that cannot write may still be able to read.
        .or(
            () ->
                agents
                    .outage(route.get(0), clock.instant())
                    .map(why -> "may wait for the source: " + why))
        .or(() -> unprobedLink(lastSource(route), region));
  }

  private Optional<String> unprobedLink(RegionId source, RegionId target) {
    Instant now = clock.instant();
    return agents.links().between(source, target, now).isEmpty()
            && agents.links().expected(source, target, now) == Reachability.CLOSED
        ? Optional.of("may wait: no region reaches %s directly".formatted(source))
        : Optional.empty();
  }

  private Optional<Long> rate(ClusterState state, CopyPlan plan, RegionId source, RegionId region) {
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
  private static long growth(ClusterState state, CopyPlan plan, List<SnapshotId> bases) {
    return bases.isEmpty() ? 0 : Math.max(0, plan.bytes() - state.segments().plainBytes(bases));
  }

  private static boolean areEqual(ClusterState state, CopyPlan plan, List<SnapshotId> bases) {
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
      CopyEstimator past, Optional<Long> limit, Optional<Long> measured, long bytes) {
    Function<Long, Long> seconds = rate -> (long) Math.ceil((double) bytes / Math.max(1, rate));
    return longer(
        past.secondsToTransfer(bytes).or(() -> measured.map(seconds)), limit.map(seconds));
  }

  private static Optional<Long> longer(Optional<Long> one, Optional<Long> other) {
    return Stream.concat(one.stream(), other.stream()).max(Comparator.naturalOrder());
  }

  /** Returns the free space that an agent requires before it starts the copy. */
  private static long neededBytes(ClusterState state, CopyPlan plan) {
    return state.segments().totalStoredBytes(plan.sourceSnapshots());
  }

  private static TargetProblem tooSmall(String field, RegionId region, long freeBytes) {
    return new TargetProblem(
        field,
        FailureCode.NO_SPACE.name(),
        "the copy does not fit: region %s has %d bytes free".formatted(region, freeBytes));
  }

  private int place(ClusterState state, AccountId account, RegionId region, int priority) {
    int running = 0;
    int before = 0;
    for (TargetCopy target : state.work().openTargets()) {
      if (target.region().equals(region)) {
        running += target.account().equals(account) && target.countsAsRunning() ? 1 : 0;
        before +=
            state.queue().contains(target.id()) && priority(state, target) >= priority ? 1 : 0;
      }
    }
    return running < policy.runningPerAccountAndRegion() ? 0 : 1 + before;
  }

  private static int priority(ClusterState state, TargetCopy target) {
    return state.job(target.jobId()).map(CopyJob::priority).orElse(0);
  }
}
