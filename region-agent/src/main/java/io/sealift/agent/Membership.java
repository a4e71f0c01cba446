package io.sealift.agent;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.SourceAgents;
import io.sealift.copy.AgentId;
import io.sealift.copy.AgentName;
import io.sealift.copy.FailureCode;
import io.sealift.protocol.AgentMessage.AgentRegistered;
import java.util.Optional;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether an agent may work for its region. Safe for use by many threads. */
record Membership(AgentName own, SourceAgents sources, Optional<String> singleAgentReason) {
  private static final Logger LOGGER = LoggerFactory.getLogger(Membership.class);

  /** Refuses to start a second agent where only one is safe. */
  void requireRoom() throws StoreException {
    Optional<String> refusal = refusal(other -> true);
    if (refusal.isPresent()) {
      throw new StoreException(FailureCode.STORE_FAILED, refusal.get());
    }
    singleAgentReason.ifPresent(
        reason ->
            LOGGER
                .atWarn()
                .addKeyValue("region", own.region())
                .addKeyValue("reason", reason)
                .log("this region can have only one agent"));
  }

  /**
   * Why a running agent must stop. Of two that started at once, the one with the smaller id stays.
   */
  Optional<String> reasonToStop() {
    return refusal(other -> other.compareTo(own.agentId()) < 0);
  }

  boolean isRemoved() {
    return sources.agents().isRemoved(own.region());
  }

  private Optional<String> refusal(Predicate<AgentId> wins) {
    return singleAgentReason.flatMap(
        reason ->
            sources.live(own.region()).stream()
                .map(AgentRegistered::agentId)
                .filter(other -> !other.equals(own.agentId()))
                .filter(wins)
                .findFirst()
                .map(
                    other ->
                        "region %s can have only one agent: %s; stop agent %s first"
                            .formatted(own.region(), reason, other)));
  }
}
