package io.sealift.coordinator.query;

import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.OpenEnum;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reads regions and their agents for users. Thread-safe if called within {@link
 * ClusterStateReplica#read}.
 */
public record RegionReader(LiveAgents agents, ProgressAggregator progress) {
  private static final int MAX_BROKEN = 10;

  /**
   * Returns all regions, sorted by id. Their statistics include only the targets and damaged data
   * of the accounts that {@code counted} accepts.
   */
  public List<RegionJson> regions(
      ClusterState state, Predicate<AccountId> counted, boolean isAdministrator, Instant now) {
    Collection<TargetCopy> targets =
        state.work().openTargets().stream()
            .filter(target -> counted.test(target.account()))
            .toList();
    return state.regions().stream()
        .map(region -> json(state, region, targets, counted, isAdministrator, now))
        .toList();
  }

  /**
   * Returns all regions with the details for administrators, without scanning the running copies.
   * The numbers and transfer rates of copies are therefore 0.
   */
  public List<RegionJson> withoutTargets(ClusterState state, Instant now) {
    return state.regions().stream()
        .map(region -> json(state, region, List.of(), account -> true, true, now))
        .toList();
  }

  private RegionJson json(
      ClusterState state,
      RegionId region,
      Collection<TargetCopy> targets,
      Predicate<AccountId> counted,
      boolean isAdministrator,
      Instant now) {
    List<TargetCopy> here =
        targets.stream().filter(target -> target.region().equals(region)).toList();
    List<TargetState> states = here.stream().map(TargetCopy::state).toList();
    List<AgentRegistered> alive = agents.aliveIn(region, now);
    Optional<AgentRegistered> latest = agents.latestIn(region, now);
    RegionSettings settings = RegionSettings.of(state, region);
    KeyRingRecord ring = KeyRingRecord.of(state, region);
    return new RegionJson(
        region,
        alive.size(),
        Optional.of(OpenEnum.of(agents.contacts().of(region, now))),
        agents
            .lastHeard(region)
            .or(() -> RegionAbsence.of(state, region).flatMap(RegionAbsence::lastContact)),
        RegionJsonMapper.program(state, agents, region, now),
        RegionJsonMapper.store(alive, isAdministrator),
        RegionJsonMapper.keyProtection(state, alive, counted),
        latest.map(AgentRegistered::storeFreeBytes).orElse(0L),
        latest.map(AgentRegistered::storeTotalBytes).orElse(0L),
        RegionStore.isMissing(state, region),
        PreexistingSnapshotsMarker.isIn(state, region),
        OpenEnum.of(ring.condition()),
        ring.problem()
            .filter(problem -> isAdministrator && problem.condition() == KeyRingCondition.MISSING)
            .map(KeyRingRecord.Problem::reason),
        states.stream().filter(TargetState::isRunning).count(),
        states.stream().filter(TargetState.Waiting.class::isInstance).count(),
        here.stream()
            .flatMap(target -> progress.of(state, target, now).bytesPerSecond().stream())
            .mapToLong(Long::longValue)
            .sum(),
        state.health().damaged(region).stream()
            .flatMap(id -> state.snapshot(id).stream())
            .map(Snapshot::account)
            .filter(counted)
            .count(),
        state.images().ownedBy(counted, region, ImageStatus.LOST).size(),
        broken(state, region, counted),
        RegionJsonMapper.scrub(state, region),
        settings.via(),
        settings.calendar(),
        settings.calendar().rateAt(now),
        settings.maxOfflineSeconds(),
        settings.sendCalendar().map(calendar -> sendLimit(calendar, alive, now)),
        agents.diagnoses().zone(region));
  }

  private static RegionJson.SendLimit sendLimit(
      BandwidthCalendar calendar, List<AgentRegistered> alive, Instant now) {
    List<String> tooOld =
        alive.stream()
            .filter(agent -> !agent.limitsSending().orElse(false))
            .map(agent -> agent.agentId().value())
            .toList();
    return new RegionJson.SendLimit(calendar, calendar.rateAt(now), tooOld);
  }

  private static List<RegionJson.BrokenImage> broken(
      ClusterState state, RegionId region, Predicate<AccountId> counted) {
    return Stream.of(ImageStatus.DAMAGED, ImageStatus.LOST)
        .flatMap(
            status ->
                state.images().ownedBy(counted, region, status).stream()
                    .limit(MAX_BROKEN)
                    .map(
                        image ->
                            new RegionJson.BrokenImage(
                                image.imageId(),
                                image.version().toString(),
                                image.account(),
                                OpenEnum.of(status))))
        .limit(MAX_BROKEN)
        .toList();
  }

  /** Returns all agents that have not signed off, sorted by id. */
  public List<AgentJson> agents(Instant now) {
    return agents.all().stream()
        .map(agent -> RegionJsonMapper.agent(agent, agents.isAlive(agent.name(), now)))
        .toList();
  }
}
