package io.sealift.agent.membership;

import io.sealift.agent.store.StoreException;
import io.sealift.agent.transfer.SourceAgentSelector;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.model.QualifiedAgentId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessage.IdClaimed;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.StoreStatus;
import io.sealift.protocol.message.UntrustedText;
import io.sealift.protocol.view.SiteMessage.ClaimAnswered;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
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
public final class RegionMembership {
  private static final Logger LOGGER = LoggerFactory.getLogger(RegionMembership.class);
  private static final int CLAIMS_BEFORE_NOTICE = 3;

  private final QualifiedAgentId self;
  private final SourceAgentSelector sources;
  private final Optional<String> singleAgentReason;
  private final String machineId;
  private boolean isGranted;
  private volatile Optional<Endpoint> idHolder = Optional.empty();
  private volatile CompletableFuture<Boolean> responseReceived = new CompletableFuture<>();

  public RegionMembership(
      QualifiedAgentId self, SourceAgentSelector sources, StoreStatus store, String machineId) {
    this.self = self;
    this.sources = sources;
    this.singleAgentReason = store.singleAgentReason().map(UntrustedText::text);
    this.machineId = machineId;
  }

  public synchronized void onClaimResponse(ClaimAnswered response) {
    if (response.machine().equals(machineId)) {
      idHolder = response.heldAt();
      isGranted = idHolder.isEmpty();
      responseReceived.complete(true);
    } else if (response.agentId().equals(self.agentId()) && response.heldAt().isEmpty()) {
      isGranted = false;
    }
  }

  public synchronized boolean isClone() {
    return idHolder.isPresent();
  }

  public synchronized boolean hasId() {
    return isGranted;
  }

  /**
   * Asks the coordinators repeatedly to assign the agent's id to this machine, and returns when
   * they have. The assignment survives a restart of the agent.
   */
  public void awaitId(
      Time time,
      Supplier<Endpoint> address,
      Consumer<IdClaimed> sendClaim,
      Consumer<String> onWaiting)
      throws InterruptedException {
    boolean hasWarned = false;
    for (int tries = 0; !hasId(); tries++) {
      Optional<Endpoint> holder = idHolder;
      if (holder.isPresent()) {
        String reason =
            ("this machine is a clone: agent %s runs at %s; stop this machine, or stop that one"
                    + " and reboot this one")
                .formatted(self.agentId(), holder.get());
        if (!hasWarned) {
          hasWarned = true;
          LOGGER.atWarn().addKeyValue("reason", reason).log("region agent only serves its hosts");
        }
        onWaiting.accept(reason);
      } else if (tries >= CLAIMS_BEFORE_NOTICE) {
        onWaiting.accept("no coordinator has granted the agent's id yet");
      }
      sendClaim.accept(claim(address.get()));
      if (time.awaitDone(responseReceived, Duration.ofSeconds(1))) {
        responseReceived = new CompletableFuture<>();
      }
    }
  }

  /** Throws if the region's store supports only one agent, and another agent is already running. */
  public void requireNoConflictingAgent() throws StoreException {
    Optional<String> refusal = singleAgentConflict(other -> true);
    if (refusal.isPresent()) {
      throw new StoreException(FailureCode.STORE_FAILED, refusal.get());
    }
    singleAgentReason.ifPresent(reason ->
        LOGGER
            .atWarn()
            .addKeyValue("region", self.region())
            .addKeyValue("reason", reason)
            .log("this region can have only one agent"));
  }

  /**
   * Returns why this agent must stop, if it must: another machine has taken its id, or the region
   * supports only one agent and an agent with a smaller id is running.
   */
  public synchronized Optional<String> reasonToStop() {
    return isGranted
        ? singleAgentConflict(other -> other.compareTo(self.agentId()) < 0)
        : Optional.of("another machine has become agent " + self.agentId() + " meanwhile");
  }

  public boolean isRemoved() {
    return sources.agents().isRemoved(self.region());
  }

  /**
   * Blocks while the head office has another protocol, so that the agent serves its hosts as if it
   * were offline. A claim each minute lets the head office name this site.
   */
  public void awaitSameProtocol(
      RoleRuntime runtime,
      Supplier<Optional<String>> upgradeAdvice,
      Supplier<Endpoint> address,
      Consumer<IdClaimed> sendClaim,
      Consumer<String> onWaiting)
      throws InterruptedException {
    while (upgradeAdvice.get().isPresent()) {
      upgradeAdvice.get().ifPresent(onWaiting);
      sendClaim.accept(claim(address.get()));
      new RetryLoop(runtime, Backoff.NEARBY, AgentMessage.RESTING_HEARTBEAT_INTERVAL)
          .pauseWhile(() -> upgradeAdvice.get().isPresent());
    }
  }

  private IdClaimed claim(Endpoint address) {
    return new IdClaimed(self.agentId(), self.region(), machineId, address, idHolder);
  }

  private Optional<String> singleAgentConflict(Predicate<AgentId> takesPrecedence) {
    return singleAgentReason.flatMap(reason ->
        sources.liveAgents(self.region()).stream()
            .map(AgentRegistered::agentId)
            .filter(other -> !other.equals(self.agentId()))
            .filter(takesPrecedence)
            .findFirst()
            .map(other ->
                "region %s can have only one agent: %s; stop agent %s first"
                    .formatted(self.region(), reason, other)));
  }
}
