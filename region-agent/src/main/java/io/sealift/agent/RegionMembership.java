package io.sealift.agent;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessage.IdClaimed;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.ViewMessage.ClaimAnswered;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether this agent may work for its region. It must not if the region was removed,
 * another machine has its id, or the store supports only one agent and another one runs. Safe for
 * use by many threads.
 */
final class RegionMembership {
  private static final Logger LOGGER = LoggerFactory.getLogger(RegionMembership.class);
  private static final int QUIET_CLAIMS = 3;

  private final QualifiedAgentId own;
  private final SourceAgentSelector sources;
  private final Optional<String> singleAgentReason;
  private final String machine;
  private boolean isGranted;
  private volatile Optional<Endpoint> heldAt = Optional.empty();
  private volatile CompletableFuture<Boolean> answered = new CompletableFuture<>();

  RegionMembership(
      QualifiedAgentId own, SourceAgentSelector sources, StoreStatus store, String machine) {
    this.own = own;
    this.sources = sources;
    this.singleAgentReason = store.singleAgentReason().map(UntrustedText::text);
    this.machine = machine;
  }

  synchronized void heard(ClaimAnswered answer) {
    if (answer.machine().equals(machine)) {
      heldAt = answer.heldAt();
      isGranted = heldAt.isEmpty();
      answered.complete(true);
    } else if (answer.agentId().equals(own.agentId()) && answer.heldAt().isEmpty()) {
      isGranted = false;
    }
  }

  synchronized boolean isClone() {
    return heldAt.isPresent();
  }

  synchronized boolean hasId() {
    return isGranted;
  }

  /**
   * Asks the coordinators repeatedly to assign the agent's id to this machine, and returns when
   * they have. The assignment survives a restart of the agent.
   */
  void awaitId(
      Time time, Supplier<Endpoint> address, Consumer<IdClaimed> claims, Consumer<String> waits)
      throws InterruptedException {
    boolean hasWarned = false;
    for (int tries = 0; !hasId(); tries++) {
      Optional<Endpoint> holder = heldAt;
      if (holder.isPresent()) {
        String reason =
            ("this machine is a clone: agent %s runs at %s; stop this machine, or stop that one"
                    + " and reboot this one")
                .formatted(own.agentId(), holder.get());
        if (!hasWarned) {
          hasWarned = true;
          LOGGER.atWarn().addKeyValue("reason", reason).log("region agent only serves its hosts");
        }
        waits.accept(reason);
      } else if (tries >= QUIET_CLAIMS) {
        waits.accept("no coordinator has granted the agent's id yet");
      }
      claims.accept(new IdClaimed(own.agentId(), own.region(), machine, address.get(), holder));
      if (time.awaitDone(answered, Duration.ofSeconds(1))) {
        answered = new CompletableFuture<>();
      }
    }
  }

  /** Throws if the region's store supports only one agent, and another agent is already running. */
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
   * Returns why this agent must stop, if it must: another machine has taken its id, or the region
   * supports only one agent and an agent with a smaller id is running.
   */
  synchronized Optional<String> reasonToStop() {
    return isGranted
        ? refusal(other -> other.compareTo(own.agentId()) < 0)
        : Optional.of("another machine has become agent " + own.agentId() + " meanwhile");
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
