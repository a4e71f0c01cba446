package io.sealift.coordinator.view;

import io.sealift.copy.AgentId;
import io.sealift.copy.RegionId;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.Endpoint;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** An agent as users see it: the data that it registered with, without its public keys. */
public record AgentJson(
    AgentId agentId,
    RegionId region,
    String softwareVersion,
    Endpoint blockEndpoint,
    Endpoint controlEndpoint,
    String certificateSha256,
    int slots,
    int freeSlots,
    long storeFreeBytes,
    long storeTotalBytes,
    String sealEngine,
    long sealBytesPerSecond,
    Instant at,
    boolean alive) {
  public static AgentJson of(AgentRegistered agent, boolean alive) {
    return new AgentJson(
        agent.agentId(),
        agent.region(),
        agent.softwareVersion(),
        agent.blockEndpoint(),
        agent.controlEndpoint(),
        agent.certificateSha256(),
        agent.slots(),
        agent.freeSlots(),
        agent.storeFreeBytes(),
        agent.storeTotalBytes(),
        agent.sealEngine(),
        agent.sealBytesPerSecond(),
        agent.at(),
        alive);
  }

  /**
   * Returns the first problem of the agents. Names the agent, unless all of them have a problem.
   */
  static Optional<String> firstProblem(
      List<AgentRegistered> agents, Function<AgentRegistered, Optional<String>> problem) {
    boolean isCommon = agents.stream().map(problem).allMatch(Optional::isPresent);
    return agents.stream()
        .flatMap(
            agent ->
                problem
                    .apply(agent)
                    .map(text -> isCommon ? text : "agent %s: %s".formatted(agent.agentId(), text))
                    .stream())
        .findFirst();
  }
}
