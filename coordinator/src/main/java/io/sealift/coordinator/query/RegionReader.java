package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.Revisions;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.Region;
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
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.RegionJsonBuilder;
import io.sealift.protocol.api.SiteContact;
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
  private static final int MAX_BROKEN_IMAGES = 10;

  /**
   * Returns all regions, sorted by id. Their statistics include only the targets and damaged data
   * of the accounts that {@code accountFilter} accepts.
   */
  public List<RegionJson> regions(
      ClusterState state,
      Predicate<AccountId> accountFilter,
      boolean isAdministrator,
      Instant now) {
    Collection<TargetCopy> targets =
        state.openWork().openTargets().stream()
            .filter(target -> accountFilter.test(target.account()))
            .toList();
    return state.regions().stream()
        .map(region -> json(state, region, targets, accountFilter, isAdministrator, now))
        .toList();
  }

  /**
   * Returns all regions with the details for administrators, without scanning the running copies.
   * The numbers and transfer rates of copies are therefore 0.
   */
  public List<RegionJson> regionsWithoutTargets(ClusterState state, Instant now) {
    return state.regions().stream()
        .map(region -> json(state, region, List.of(), account -> true, true, now))
        .toList();
  }

  private RegionJson json(
      ClusterState state,
      RegionId region,
      Collection<TargetCopy> targets,
      Predicate<AccountId> accountFilter,
      boolean isAdministrator,
      Instant now) {
    List<TargetCopy> regionTargets =
        targets.stream().filter(target -> target.region().equals(region)).toList();
    List<TargetState> states = regionTargets.stream().map(TargetCopy::state).toList();
    List<AgentRegistered> liveAgents = agents.aliveIn(region, now);
    Optional<AgentRegistered> latestRegistration = agents.latestIn(region, now);
    RegionSettings settings = RegionSettings.of(state, region);
    KeyRingRecord keyRing = KeyRingRecord.of(state, region);
    return RegionJsonBuilder.builder()
        .region(region)
        .agents(liveAgents.size())
        .contact(
            liveAgents.isEmpty() && awaitsFirstAgent(state, region)
                ? SiteContact.NOT_JOINED
                : agents.contacts().of(region, now))
        .lastSeenAt(
            agents
                .lastHeard(region)
                .or(() -> RegionAbsence.of(state, region).flatMap(RegionAbsence::lastContact)))
        .program(RegionJsonMapper.program(state, agents, region, now))
        .store(RegionJsonMapper.store(liveAgents, isAdministrator))
        .keyProtection(RegionJsonMapper.keyProtection(state, liveAgents, accountFilter))
        .storeFreeBytes(latestRegistration.map(AgentRegistered::storeFreeBytes).orElse(0L))
        .storeTotalBytes(latestRegistration.map(AgentRegistered::storeTotalBytes).orElse(0L))
        .storeUsedBytes(RegionJsonMapper.usedBytes(liveAgents))
        .storeMissing(RegionStore.isMissing(state, region))
        .storeUnknown(PreexistingSnapshotsMarker.isIn(state, region))
        .keyRing(keyRing.condition())
        .keyRingProblem(
            keyRing
                .problem()
                .filter(
                    problem -> isAdministrator && problem.condition() == KeyRingCondition.MISSING)
                .map(KeyRingRecord.Problem::reason))
        .running(states.stream().filter(TargetState::isRunning).count())
        .waiting(states.stream().filter(TargetState.Waiting.class::isInstance).count())
        .bytesPerSecond(
            regionTargets.stream()
                .flatMap(target -> progress.of(state, target, now).bytesPerSecond().stream())
                .mapToLong(Long::longValue)
                .sum())
        .damagedSnapshots(
            state.health().damaged(region).stream()
                .flatMap(id -> state.snapshot(id).stream())
                .map(Snapshot::account)
                .filter(accountFilter)
                .count())
        .lostImages(state.images().ownedBy(accountFilter, region, ImageStatus.LOST).size())
        .brokenImages(brokenImages(state, region, accountFilter))
        .scrub(RegionJsonMapper.scrub(state, region))
        .via(settings.via())
        .calendar(settings.calendar())
        .limitBytesPerSecond(settings.calendar().rateAt(now))
        .maxOfflineSeconds(settings.maxOfflineSeconds())
        .sendLimit(
            settings
                .sendCalendar()
                .map(calendar -> new RegionJson.SendLimit(calendar, calendar.rateAt(now))))
        .machineZone(agents.diagnoses().zone(region))
        .revision(Optional.of(new Revisions(state).ofRegion(region)))
        .build();
  }

  private static List<RegionJson.BrokenImage> brokenImages(
      ClusterState state, RegionId region, Predicate<AccountId> accountFilter) {
    return Stream.of(ImageStatus.DAMAGED, ImageStatus.LOST)
        .flatMap(status ->
            state.images().ownedBy(accountFilter, region, status).stream()
                .limit(MAX_BROKEN_IMAGES)
                .map(image ->
                    new RegionJson.BrokenImage(
                        image.imageId(), image.version().toString(), image.account(), status)))
        .limit(MAX_BROKEN_IMAGES)
        .toList();
  }

  /** Returns all agents that have not signed off, sorted by id. */
  public List<AgentJson> agents(Instant now) {
    return agents.all().stream()
        .map(agent -> RegionJsonMapper.agent(agent, agents.isAlive(agent.qualifiedId(), now)))
        .toList();
  }

  /** The first agent registers the region's store, so without a store no agent has run yet. */
  private static boolean awaitsFirstAgent(ClusterState state, RegionId region) {
    return RegionStore.of(state, region).isEmpty()
        && Region.of(state, region)
            .filter(record -> record.status() == Region.Status.ADDED)
            .isPresent();
  }
}
