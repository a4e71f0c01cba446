package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.VaultProtectionIndex;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.AgentJsonBuilder;
import io.sealift.protocol.api.KeyProtectionJson;
import io.sealift.protocol.api.KeyProtectionJson.UnprotectedImage;
import io.sealift.protocol.api.LinkJson;
import io.sealift.protocol.api.LinkJson.LinkState;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.ScrubJson;
import io.sealift.protocol.api.StoreJson;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.KeyProtection;
import io.sealift.protocol.message.LinkProbeResult;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.message.WriteProblem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Builds the REST API's records that describe the agents, store, keys and links of a region. */
public final class RegionJsonMapper {
  private static final int MAX_EXAMPLES = 10;

  private RegionJsonMapper() {}

  public static AgentJson agent(AgentRegistered agent, boolean alive) {
    return AgentJsonBuilder.builder()
        .agentId(agent.agentId())
        .region(agent.region())
        .program(ProgramJson.of(agent.program()))
        .blockEndpoint(agent.blockEndpoint())
        .controlEndpoint(agent.controlEndpoint())
        .certificateSha256(UntrustedText.value(agent.certificateSha256()))
        .slots(agent.slots())
        .freeSlots(agent.freeSlots())
        .storeFreeBytes(agent.storeFreeBytes())
        .storeTotalBytes(agent.storeTotalBytes())
        .sealEngine(UntrustedText.value(agent.sealEngine()))
        .sealBytesPerSecond(agent.sealBytesPerSecond())
        .at(agent.at())
        .alive(alive)
        .build();
  }

  /**
   * Returns the oldest Sealift release among the region's running agents, or the last known release
   * if no agent is running.
   */
  public static Optional<ProgramJson> program(
      ClusterState state, LiveAgents agents, RegionId region, Instant now) {
    return agents.aliveIn(region, now).stream()
        .map(AgentRegistered::program)
        .reduce((left, right) -> left.version().isNewerThan(right.version()) ? right : left)
        .or(() -> agents.refusedRelease(region))
        .or(() -> RegionAbsence.of(state, region).flatMap(RegionAbsence::program))
        .or(() ->
            agents.of(region).stream()
                .max(Comparator.comparing(AgentRegistry.LastRegistration::at))
                .map(registration -> registration.agent().program()))
        .map(ProgramJson::of);
  }

  /** Describes a region's store from the reports of its running agents. Empty if no agent runs. */
  public static Optional<StoreJson> store(List<AgentRegistered> agents, boolean withLocation) {
    return agents.stream()
        .findFirst()
        .map(AgentRegistered::storeStatus)
        .map(status ->
            new StoreJson(
                status.kind(),
                withLocation
                    ? Optional.of(UntrustedText.value(status.location()))
                    : Optional.empty(),
                status
                    .singleAgentReason()
                    .map(reason -> reason.attributedTo(agents.get(0).region())),
                firstProblem(agents, agent -> agent.storeStatus().problem()),
                writeProblem(agents).map(WriteProblem::describe)));
  }

  /** Returns the store's use, which only one of a region's agents measures. */
  public static Optional<Long> usedBytes(List<AgentRegistered> agents) {
    return agents.stream().flatMap(agent -> agent.storeStatus().usedBytes().stream()).findFirst();
  }

  /**
   * Returns the first reported failure to write a store, key ring or audit log, such as a full
   * disk. Empty if all these agents can write.
   */
  public static Optional<WriteProblem> writeProblem(List<AgentRegistered> agents) {
    return agents.stream()
        .flatMap(agent -> agent.storeStatus().writeProblem().stream())
        .findFirst();
  }

  /**
   * Describes how a region's keys are protected, such as by a password or by Vault. If the running
   * agents differ, the weakest protection is shown. Empty if no agent runs.
   */
  public static Optional<KeyProtectionJson> keyProtection(
      ClusterState state, List<AgentRegistered> agents, Predicate<AccountId> accountFilter) {
    return agents.stream()
        .min(Comparator.comparing(agent -> agent.keyProtection().kind()))
        .map(weakest -> {
          KeyProtection.Kind kind = weakest.keyProtection().kind();
          Predicate<AccountId> owners =
              accountFilter.and(account -> kind == KeyProtection.Kind.VAULT);
          VaultProtectionIndex index = state.protection();
          return new KeyProtectionJson(
              kind,
              firstProblem(agents, agent -> agent.keyProtection().problem()),
              index.unprotectedImages(weakest.region(), owners),
              index.unprotectedSnapshots(weakest.region(), owners),
              index.unprotectedExamples(weakest.region(), owners, MAX_EXAMPLES).stream()
                  .map(image ->
                      new UnprotectedImage(
                          image.imageId(), image.version().toString(), image.account()))
                  .toList());
        });
  }

  /**
   * Returns the first message that {@code problem} finds in the agents' registrations. The message
   * is attributed to the agent that sent it, or to the whole region if every agent reports a
   * problem.
   */
  private static Optional<String> firstProblem(
      List<AgentRegistered> agents, Function<AgentRegistered, Optional<UntrustedText>> problem) {
    boolean isCommon = agents.stream().map(problem).allMatch(Optional::isPresent);
    return agents.stream()
        .flatMap(agent ->
            problem
                .apply(agent)
                .map(reason ->
                    isCommon
                        ? reason.attributedTo(agent.region())
                        : reason.attributedTo("agent " + agent.agentId()))
                .stream())
        .findFirst();
  }

  /** Returns the planned and the probed links between regions with agents, ordered by source. */
  public static List<LinkJson> links(ClusterState state, LiveAgents agents, Instant now) {
    List<LinkJson> links = new ArrayList<>();
    for (var entry : agents.peers().plan(state, now).probed().entrySet()) {
      RegionId target = entry.getKey();
      Stream<RegionId> probedSources =
          agents.links().probedBy(target, now).stream()
              .filter(
                  source -> !source.equals(target) && HubRouting.isDirect(state, source, target));
      Stream.concat(entry.getValue().stream(), probedSources)
          .distinct()
          .filter(source -> agents.isAlive(source, now) && agents.isAlive(target, now))
          .forEach(source ->
              links.add(link(source, target, agents.links().between(source, target, now))));
    }
    links.sort(Comparator.comparing(LinkJson::source));
    return links;
  }

  private static LinkJson link(RegionId source, RegionId target, Optional<LinkProbeResult> probe) {
    Optional<LinkProbeResult> successfulProbe = probe.filter(result -> result.problem().isEmpty());
    return new LinkJson(
        source,
        target,
        successfulProbe.isPresent()
            ? LinkState.OPEN
            : probe.isPresent() ? LinkState.CLOSED : LinkState.UNKNOWN,
        probe.map(LinkProbeResult::address),
        probe.flatMap(LinkProbeResult::problem).map(reason -> reason.attributedTo(target)),
        successfulProbe.map(LinkProbeResult::roundTripMicros),
        successfulProbe.flatMap(LinkProbeResult::bytesPerSecond),
        successfulProbe.filter(LinkProbeResult::tunnel).isPresent());
  }

  static ScrubJson scrub(ClusterState state, RegionId region) {
    Scrub scrub = Scrub.of(state, region);
    boolean running = scrub.pass().isPresent() || state.openWork().hasScrubTask(scrub);
    return new ScrubJson(
        scrub.everySeconds(),
        scrub.bytesPerSecond(),
        running,
        running ? Optional.empty() : state.health().dueAt(scrub),
        scrub.last().map(Scrub.FinishedPass::endedAt),
        scrub.last().map(Scrub.FinishedPass::unchecked).orElse(0L));
  }
}
