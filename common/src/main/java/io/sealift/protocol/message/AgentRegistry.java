package io.sealift.protocol.message;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.model.release.ProtocolVersion;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The last registration of each agent, and its time. An attacker with an agent's credentials could
 * register any number of names. Each name costs memory in every reader. So a region has at most
 * {@value #MAX_AGENTS_PER_REGION} agents. A further one is accepted only when another one has been
 * silent for a minute. Safe for use by many threads.
 */
public class AgentRegistry {
  /** The most agents in one region. It is Kafka's limit for the members of a share group. */
  public static final int MAX_AGENTS_PER_REGION = 1000;

  private static final Duration EVICTION_TIMEOUT = Duration.ofMinutes(1);

  // The agents of each region, ordered by the time of their last registration.
  private final Map<RegionId, Map<AgentId, LastRegistration>> agentsByRegion = new TreeMap<>();

  /**
   * For each region that was removed or got a new machine, the time before which its agents'
   * registrations are ignored.
   */
  private final Map<RegionId, Instant> admittedSince = new HashMap<>();

  private final Map<RegionId, RefusedAgent> refusedAgents = new HashMap<>();

  /** The last agent of a region that was heard with another protocol. */
  private record RefusedAgent(
      AgentId id, ProtocolVersion protocol, Optional<ProgramRelease> program, Instant at) {}

  /**
   * An agent's last registration, which is also its heartbeat.
   *
   * @param heartbeatTimeout the heartbeat timeout: how long after {@code at} the agent still counts
   *     as alive
   */
  public record LastRegistration(AgentRegistered agent, Instant at, Duration heartbeatTimeout) {
    public boolean isAlive(Instant now) {
      return isWithin(heartbeatTimeout, now);
    }

    /**
     * Whether the last registration is within {@code window} of now, in either direction. A
     * registration can be in the future if the clock was set back.
     */
    public boolean isWithin(Duration window, Instant now) {
      return Duration.between(at, now).abs().compareTo(window) <= 0;
    }
  }

  public synchronized void recordRegistration(AgentRegistered agent, Instant at) {
    Map<AgentId, LastRegistration> registrations =
        agentsByRegion.computeIfAbsent(agent.region(), region -> new LinkedHashMap<>());
    boolean isKnown = registrations.remove(agent.agentId()) != null;
    if (isKnown || tryMakeRoom(registrations, at)) {
      registrations.put(agent.agentId(), new LastRegistration(agent, at, agent.heartbeatTimeout()));
    }
  }

  /**
   * Records a message of an agent with another protocol, so that users see the need for an upgrade.
   *
   * @param program empty if the message is no registration
   */
  public synchronized void recordOtherProtocol(
      QualifiedAgentId agent,
      ProtocolVersion protocol,
      Optional<ProgramRelease> program,
      Instant at) {
    Optional<ProgramRelease> known =
        Optional.ofNullable(refusedAgents.get(agent.region()))
            .filter(earlier -> earlier.protocol().equals(protocol))
            .flatMap(RefusedAgent::program);
    refusedAgents.put(
        agent.region(), new RefusedAgent(agent.agentId(), protocol, program.or(() -> known), at));
  }

  /** Records a message of an agent with this program's protocol. */
  public synchronized void recordSameProtocol(QualifiedAgentId agent) {
    refusedAgents.computeIfPresent(
        agent.region(), (_, refused) -> refused.id().equals(agent.agentId()) ? null : refused);
  }

  /** Returns the mismatch if an agent of the region was recently heard with another protocol. */
  public synchronized Optional<ProtocolVersion.Mismatch> mismatch(RegionId region, Instant now) {
    return refusedAgent(region)
        .filter(agent ->
            Duration.between(agent.at(), now)
                    .abs()
                    .compareTo(AgentMessage.RESTING_HEARTBEAT_TIMEOUT)
                <= 0)
        .flatMap(agent ->
            ProtocolVersion.CURRENT.mismatchWith(
                agent.protocol(), agent.program().map(ProgramRelease::version)));
  }

  /** Returns the advice for a region with a {@link #mismatch}. It names the release to install. */
  public Optional<String> needsUpgrade(RegionId region, Instant now) {
    return mismatch(region, now)
        .map(mismatch -> mismatch.advice("the head office", "region " + region));
  }

  /** Returns the release of the region's agent that has another protocol, if it is known. */
  public synchronized Optional<ProgramRelease> refusedRelease(RegionId region) {
    return refusedAgent(region).flatMap(RefusedAgent::program);
  }

  private Optional<RefusedAgent> refusedAgent(RegionId region) {
    return Optional.ofNullable(refusedAgents.get(region))
        .filter(agent -> admits(region, agent.at()));
  }

  private static boolean tryMakeRoom(Map<AgentId, LastRegistration> registrations, Instant now) {
    if (registrations.size() < MAX_AGENTS_PER_REGION) {
      return true;
    }
    LastRegistration longestSilent = registrations.values().iterator().next();
    boolean isGone = !longestSilent.isWithin(EVICTION_TIMEOUT, now) && !longestSilent.isAlive(now);
    if (isGone) {
      registrations.remove(longestSilent.agent().agentId());
    }
    return isGone;
  }

  /**
   * Records that an agent does not answer, by backdating its last registration to {@code time}. Its
   * next registration undoes this.
   */
  public synchronized void markSilentSince(QualifiedAgentId agent, Instant time) {
    Map<AgentId, LastRegistration> registrations =
        agentsByRegion.getOrDefault(agent.region(), new HashMap<>());
    registrations.computeIfPresent(
        agent.agentId(),
        (id, registration) ->
            registration.at().isAfter(time)
                ? new LastRegistration(registration.agent(), time, registration.heartbeatTimeout())
                : registration);
  }

  /**
   * Records that a roll call was sent to the region. Its resting agents must now register within
   * the short timeout of busy agents, or they count as gone.
   *
   * @return true if this is the first roll call for at least one resting agent
   */
  public synchronized boolean recordRollCall(RegionId region, Instant now) {
    List<LastRegistration> resting =
        of(region).stream()
            .filter(registration ->
                registration.heartbeatTimeout().equals(AgentMessage.RESTING_HEARTBEAT_TIMEOUT)
                    && registration.isAlive(now))
            .toList();
    for (LastRegistration registration : resting) {
      Duration heartbeatTimeout =
          Duration.between(registration.at(), now).plus(AgentMessage.HEARTBEAT_TIMEOUT);
      agentsByRegion
          .getOrDefault(region, new HashMap<>())
          .replace(
              registration.agent().agentId(),
              new LastRegistration(registration.agent(), registration.at(), heartbeatTimeout));
    }
    return !resting.isEmpty();
  }

  /** Marks the region as removed, so that all registrations of its agents are ignored. */
  public synchronized void markRemoved(RegionId region) {
    admittedSince.put(region, Instant.MAX);
  }

  /**
   * Records that a removed region was added again under the same name. Its agents' registrations
   * count again from {@code at} on.
   */
  public synchronized void markAdded(RegionId region, Instant at) {
    admittedSince.replace(region, Instant.MAX, at);
  }

  /**
   * Records that the region's machine was replaced at {@code at}. Earlier messages of the region
   * come from the old machine, and are ignored from now on.
   */
  public synchronized void markReplaced(RegionId region, Instant at) {
    admittedSince.put(region, at);
  }

  /**
   * Admits messages from now on for each region that was replaced or added again at a time that is
   * still to come, because the clock has been set back since. Call it regularly. Registrations that
   * were ignored stay ignored.
   */
  protected synchronized void correctAdmissions(Instant now) {
    for (RegionId region : List.copyOf(admittedSince.keySet())) {
      if (!isRemoved(region) && !admits(region, now)) {
        agentsByRegion
            .getOrDefault(region, new HashMap<>())
            .values()
            .removeIf(registration -> !isAdmitted(registration));
        admittedSince.put(region, now);
      }
    }
  }

  public synchronized boolean isRemoved(RegionId region) {
    return Instant.MAX.equals(admittedSince.get(region));
  }

  /**
   * Whether to accept a message that the region sent at this time. Messages from before the
   * region's removal, or the replacement of its machine, are ignored.
   */
  public synchronized boolean admits(RegionId region, Instant at) {
    return !at.isBefore(admittedSince.getOrDefault(region, Instant.MIN));
  }

  private boolean isAdmitted(LastRegistration registration) {
    return admits(registration.agent().region(), registration.at());
  }

  public synchronized void unregister(QualifiedAgentId agent) {
    Optional.ofNullable(agentsByRegion.get(agent.region()))
        .ifPresent(registrations -> registrations.remove(agent.agentId()));
  }

  public synchronized Optional<LastRegistration> find(QualifiedAgentId agent) {
    return Optional.ofNullable(
            agentsByRegion.getOrDefault(agent.region(), Map.of()).get(agent.agentId()))
        .filter(this::isAdmitted);
  }

  /** The regions that have had an agent. */
  public synchronized List<RegionId> regions() {
    return List.copyOf(agentsByRegion.keySet());
  }

  /** Lists the region's agents, including silent ones. */
  public synchronized List<LastRegistration> of(RegionId region) {
    return agentsByRegion.getOrDefault(region, Map.of()).values().stream()
        .filter(this::isAdmitted)
        .toList();
  }

  /**
   * Lists the region's agents whose last registration is within {@code window} of {@code now},
   * ordered by id.
   */
  public List<AgentRegistered> seenWithin(Duration window, RegionId region, Instant now) {
    return of(region).stream()
        .filter(registration -> registration.isWithin(window, now))
        .map(LastRegistration::agent)
        .sorted(Comparator.comparing(AgentRegistered::agentId))
        .toList();
  }

  /** Lists the agents of all regions, including silent ones, ordered by id. */
  public synchronized List<AgentRegistered> all() {
    return agentsByRegion.values().stream()
        .flatMap(agents -> agents.values().stream())
        .filter(this::isAdmitted)
        .map(LastRegistration::agent)
        .sorted(
            Comparator.comparing(AgentRegistered::agentId).thenComparing(AgentRegistered::region))
        .toList();
  }
}
