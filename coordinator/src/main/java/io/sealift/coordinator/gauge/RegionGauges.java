package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.RegionJsonMapper;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.WriteFailureCause;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.WriteProblem;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.SiteMetricNames;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Gauges of each region. A region without agents is exported too, so that monitoring can detect it.
 */
record RegionGauges(ClusterStateReplica replica, LiveAgents agents, MultiGaugeUpdater gauges) {
  void add(RegionId region, Instant now) {
    Tags tags = Tags.of("region", region.value());
    List<AgentRegistered> alive = agents.aliveIn(region, now);
    addAgents(region, tags, alive);
    gauges.flag(
        SiteMetricNames.OFFLINE, tags, agents.contacts().of(region, now) == SiteContact.OFFLINE);
    addLinks(region, tags, now);
    RegionJsonMapper.store(alive, false)
        .ifPresent(
            store -> addProblem(MetricNames.STORE_PROBLEM, tags, store.kind(), store.problem()));
    RegionJsonMapper.usedBytes(alive)
        .ifPresent(bytes -> gauges.bytes(MetricNames.STORE_USED, tags, bytes));
    Optional<WriteFailureCause> writeFailure =
        RegionJsonMapper.writeProblem(alive).map(WriteProblem::cause);
    for (WriteFailureCause cause : WriteFailureCause.values()) {
      gauges.flag(
          MetricNames.WRITE_PROBLEM,
          tags.and("reason", kebabCase(cause.name())),
          writeFailure.equals(Optional.of(cause)));
    }
    replica.visit(state -> {
      RegionJsonMapper.program(state, agents, region, now)
          .map(program ->
              tags.and("version", program.version(), "age", kebabCase(program.age().name())))
          .ifPresent(programTags -> gauges.count(MetricNames.REGION_PROGRAM, programTags, 1));
      addKeys(state, region, tags, now);
      addKeyRing(state, region, tags, alive);
      addSnapshots(state, region, tags, now);
    });
  }

  private void addAgents(RegionId region, Tags tags, List<AgentRegistered> alive) {
    long agentCount = agents.all().stream().filter(agent -> agent.region().equals(region)).count();
    int freeSlots = alive.stream().mapToInt(AgentRegistered::freeSlots).sum();
    int totalSlots = alive.stream().mapToInt(AgentRegistered::slots).sum();
    gauges.count(MetricNames.AGENTS, tags.and("state", "alive"), alive.size());
    gauges.count(MetricNames.AGENTS, tags.and("state", "silent"), agentCount - alive.size());
    gauges.count(MetricNames.SLOTS, tags.and("state", "free"), freeSlots);
    gauges.count(MetricNames.SLOTS, tags.and("state", "busy"), totalSlots - freeSlots);
  }

  private void addLinks(RegionId region, Tags tags, Instant now) {
    long closedLinks =
        agents.links().probedBy(region, now).stream()
            .filter(source -> agents.links().whyClosed(source, region, now).isPresent())
            .count();
    gauges.count(MetricNames.LINKS_CLOSED, tags, closedLinks);
    RegionSettings settings = replica.read(state -> RegionSettings.of(state, region));
    addLimit(MetricNames.REGION_LIMIT, tags, settings.calendar().rateAt(now));
    addLimit(MetricNames.REGION_SEND_LIMIT, tags, settings.sendRateAt(now));
  }

  private void addLimit(String name, Tags tags, Optional<Long> limit) {
    gauges.rate(name, tags, limit.map(Long::doubleValue).orElse(Double.POSITIVE_INFINITY));
  }

  private void addKeys(ClusterState state, RegionId region, Tags tags, Instant now) {
    List<KeyDescription> keys =
        state.references().keysIn(region).stream()
            .filter(key -> !key.isDestroyed())
            .map(RegionKey::description)
            .toList();
    for (KeyState keyState : KeyState.values()) {
      long count = keys.stream().filter(key -> key.state() == keyState).count();
      gauges.count(MetricNames.KEYS, tags.and("state", kebabCase(keyState.name())), count);
    }
    keys.stream()
        .filter(key -> key.state() == KeyState.PENDING_DELETION)
        .flatMap(key -> key.deletionAt().stream())
        .min(Instant::compareTo)
        .ifPresent(at -> gauges.between(MetricNames.KEY_DELETION, tags, now, at));
  }

  private void addKeyRing(
      ClusterState state, RegionId region, Tags tags, List<AgentRegistered> alive) {

    KeyRingCondition condition = KeyRingRecord.of(state, region).condition();
    for (KeyRingCondition problem : List.of(KeyRingCondition.OUTDATED, KeyRingCondition.MISSING)) {
      Tags problemTags = tags.and("problem", kebabCase(problem.name()));
      gauges.flag(MetricNames.KEY_RING_PROBLEM, problemTags, condition == problem);
    }
    RegionJsonMapper.keyProtection(state, alive, account -> true)
        .ifPresent(protection -> {
          addProblem(
              MetricNames.KEY_PROTECTION_PROBLEM, tags, protection.kind(), protection.problem());
          gauges.count(MetricNames.SNAPSHOTS_UNPROTECTED, tags, protection.unprotectedSnapshots());
        });
  }

  private void addSnapshots(ClusterState state, RegionId region, Tags tags, Instant now) {
    gauges.count(MetricNames.HOLDS, tags, state.counts().holds(region));
    gauges.count(MetricNames.SNAPSHOTS_DAMAGED, tags, state.health().damaged(region).size());
    Scrub scrub = Scrub.of(state, region);
    Instant lateAfter =
        state.health().dueAt(scrub).map(due -> due.plusSeconds(scrub.everySeconds())).orElse(now);
    gauges.between(MetricNames.SCRUB_LATE, tags, lateAfter, now);
  }

  private void addProblem(String name, Tags tags, Enum<?> kind, Optional<String> problem) {
    gauges.flag(name, tags.and("kind", kebabCase(kind.name())), problem.isPresent());
  }

  private static String kebabCase(String constant) {
    return constant.toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
