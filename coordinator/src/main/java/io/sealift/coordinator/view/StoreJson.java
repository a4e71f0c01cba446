package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import io.sealift.protocol.StoreStatus;
import java.util.List;
import java.util.Optional;

/**
 * The kind and the health of a region's store.
 *
 * @param location a directory, or s3://BUCKET/PREFIX; only for administrators
 * @param singleAgentReason why the region can have only one agent
 * @param problem why an agent cannot use the store now
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record StoreJson(
    StoreStatus.Kind kind,
    Optional<String> location,
    Optional<String> singleAgentReason,
    Optional<String> problem) {
  /** Combines the reports of a region's running agents. Empty without agents. */
  public static Optional<StoreJson> of(List<AgentRegistered> agents, boolean withLocation) {
    return agents.stream()
        .findFirst()
        .map(AgentRegistered::storeStatus)
        .map(
            first ->
                new StoreJson(
                    first.kind(),
                    Optional.of(first.location()).filter(any -> withLocation),
                    first.singleAgentReason(),
                    AgentJson.firstProblem(agents, agent -> agent.storeStatus().problem())));
  }
}
