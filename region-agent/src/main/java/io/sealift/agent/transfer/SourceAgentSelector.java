package io.sealift.agent.transfer;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.InterruptibleWaits;
import io.sealift.runtime.schedule.RoleRuntime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls any live agent of a region. If an agent fails, tries the next one. Safe for use by many
 * threads.
 *
 * @param clock the monotonic clock that the {@link AgentRegistry} uses
 */
public record SourceAgentSelector(RoleRuntime runtime, AgentRegistry agents, InstantSource clock) {
  private static final Logger LOGGER = LoggerFactory.getLogger(SourceAgentSelector.class);
  private static final int MAX_ROUNDS = 4;

  /**
   * How long a call is retried across a region's agents. The time is short, so that the slot is
   * free for tasks that can succeed.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(10);

  private static final Duration LIVENESS_TIMEOUT =
      Duration.ofSeconds(AgentMessage.ADDRESS_TIMEOUT_SECONDS);
  private static final Duration MAX_CANDIDATE_SILENCE = Duration.ofMinutes(10);

  /** A call to one agent. */
  @FunctionalInterface
  public interface Call<T> {
    /**
     * Calls the agent.
     *
     * @throws FailureException with {@code SOURCE_UNREACHABLE} or {@code TICKET_REFUSED} if another
     *     agent or a later attempt may succeed.
     */
    T call(AgentRegistered agent) throws FailureException;
  }

  /**
   * Calls the region's agents in random order until one succeeds, and returns its result.
   *
   * @throws FailureException the call's failure: at once unless {@link #retryMayHelp}, and
   *     otherwise after several rounds over all agents; {@code SOURCE_UNREACHABLE} if the region
   *     has no live agent
   */
  public <T> T callAny(RegionId region, StopSignal stop, Call<T> call) throws FailureException {
    return callAny(region, runtime.random().nextLong(), stop, call);
  }

  /**
   * Calls the region's agents in turn until one succeeds, and returns its result. Calls with the
   * same {@code seed}, a random number, ask the same agent first.
   *
   * @throws FailureException the call's last failure, or {@code SOURCE_UNREACHABLE} if the region
   *     has no live agent
   */
  public <T> T callAny(RegionId region, long seed, StopSignal stop, Call<T> call)
      throws FailureException {
    FailureException lastFailure =
        new FailureException(
            FailureCode.SOURCE_UNREACHABLE,
            "cannot reach region %s: it has no live agent".formatted(region));
    long startNanos = runtime.nanoTime();
    for (int round = 0;
        round < MAX_ROUNDS && runtime.nanoTime() - startNanos < TIMEOUT.toNanos();
        round++) {
      pause(
          round == 0 ? 0 : Backoff.CONNECTION.withJitter(round, runtime.random()).toNanos(), stop);
      for (AgentRegistered agent : candidates(region, seed)) {
        stop.check();
        try {
          return call.call(agent);
        } catch (FailureException e) {
          if (!retryMayHelp(e.code())) {
            throw e;
          }
          LOGGER
              .atInfo()
              .addKeyValue("agentId", agent.agentId())
              .addKeyValue("reason", e.getMessage())
              .log("source agent failed, trying the next one");
          recordFailure(agent.qualifiedId(), e);
          lastFailure = e;
        }
      }
    }
    throw lastFailure;
  }

  /**
   * Records a failed call, so that other agents are tried first until this agent is heard from
   * again.
   */
  public void recordFailure(QualifiedAgentId agent, FailureException problem) {
    if (problem.code() == FailureCode.SOURCE_UNREACHABLE) {
      agents.markSilentSince(agent, clock.instant().minus(LIVENESS_TIMEOUT));
    }
  }

  /** Returns the agents of a region that have been heard from recently. */
  public List<AgentRegistered> liveAgents(RegionId region) {
    return agents.seenWithin(LIVENESS_TIMEOUT, region, clock.instant());
  }

  /**
   * Whether the agent has the lowest id among its region's live agents with a readable store. That
   * agent does the work that must run only once per region.
   */
  public boolean hasLowestId(QualifiedAgentId agent) {
    return liveAgents(agent.region()).stream()
        .filter(other -> other.storeTotalBytes() > 0)
        .noneMatch(other -> other.agentId().compareTo(agent.agentId()) < 0);
  }

  /**
   * Lists a region's agents in the order in which to try them. Live agents come first, shuffled to
   * spread the load. Agents that recently went silent or failed come last, because an agent that
   * has lost Kafka may still serve blocks.
   */
  public List<AgentRegistered> candidates(RegionId region) {
    return candidates(region, runtime.random().nextLong());
  }

  private List<AgentRegistered> candidates(RegionId region, long seed) {
    Instant now = clock.instant();
    Instant liveSince = now.minus(LIVENESS_TIMEOUT);
    List<AgentRegistered> candidates = agentsSeenBetween(region, liveSince, Instant.MAX, seed);
    candidates.addAll(agentsSeenBetween(region, now.minus(MAX_CANDIDATE_SILENCE), liveSince, seed));
    return candidates;
  }

  private List<AgentRegistered> agentsSeenBetween(
      RegionId region, Instant after, Instant until, long seed) {
    List<AgentRegistered> seenAgents = new ArrayList<>();
    for (AgentRegistry.LastRegistration entry : agents.of(region)) {
      if (entry.at().isAfter(after) && !entry.at().isAfter(until)) {
        seenAgents.add(entry.agent());
      }
    }
    seenAgents.sort(Comparator.comparing(AgentRegistered::agentId));
    Collections.shuffle(seenAgents, new Random(seed));
    return seenAgents;
  }

  /** Whether another agent or another attempt may succeed after this failure. */
  public static boolean retryMayHelp(FailureCode code) {
    // TICKET_REFUSED can be temporary: an agent refuses a ticket if it has not yet received the
    // signer's key or the registration of the pulling agent.
    return code == FailureCode.SOURCE_UNREACHABLE
        || code == FailureCode.STORE_UNAVAILABLE
        || code == FailureCode.NEEDS_UPGRADE
        || code == FailureCode.TICKET_REFUSED;
  }

  private void pause(long nanos, StopSignal stop) throws FailureException {
    long end = runtime.nanoTime() + nanos;
    try {
      for (long remainingNanos = nanos;
          remainingNanos > 0;
          remainingNanos = end - runtime.nanoTime()) {
        stop.check();
        runtime.sleep(
            Duration.ofNanos(Math.min(remainingNanos, StopSignal.CHECK_INTERVAL.toNanos())));
      }
    } catch (InterruptedException e) {
      throw InterruptibleWaits.agentStopping(e);
    }
  }
}
