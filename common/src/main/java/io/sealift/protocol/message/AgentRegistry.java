package io.sealift.protocol.message;

import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.model.release.NewerReleaseException;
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
 * {@value #MOST_OF_REGION} agents. A further one is accepted only when another one has been silent
 * for a minute. Safe for use by many threads.
 */
public class AgentRegistry {
  /** The most agents in one region. It is Kafka's limit for the members of a share group. */
  public static final int MOST_OF_REGION = 1000;

  private static final Duration SILENCE = Duration.ofMinutes(1);

  // The agents of each region, ordered by the time of their last registration.
  private final Map<RegionId, Map<AgentId, LastRegistration>> regions = new TreeMap<>();

  /**
   * For each region that was removed or got a new machine, the time before which its agents'
   * registrations are ignored.
   */
  private final Map<RegionId, Instant> admitted = new HashMap<>();

  private final Map<RegionId, UpgradeNeeded> unusable = new HashMap<>();

  private record UpgradeNeeded(String reason, Instant at) {}

  /**
   * An agent's last registration, which is also its heartbeat.
   *
   * @param silence the heartbeat timeout: how long after {@code at} the agent still counts as alive
   */
  public record LastRegistration(AgentRegistered agent, Instant at, Duration silence) {
    public boolean isAlive(Instant now) {
      return isWithin(silence, now);
    }

    /**
     * Whether the last registration is within {@code lately} of now, in either direction. A
     * registration can be in the future if the clock was set back.
     */
    public boolean isWithin(Duration lately, Instant now) {
      return Duration.between(at, now).abs().compareTo(lately) <= 0;
    }
  }

  public synchronized void recordRegistration(AgentRegistered agent, Instant at) {
    unusable.remove(agent.region());
    Map<AgentId, LastRegistration> known =
        regions.computeIfAbsent(agent.region(), region -> new LinkedHashMap<>());
    boolean isKnown = known.remove(agent.agentId()) != null;
    if (isKnown || hasRoom(known, at)) {
      known.put(agent.agentId(), new LastRegistration(agent, at, agent.silence()));
    }
  }

  /**
   * Records that a region has sent a message that needs a newer Sealift release, so that users see
   * the need for an upgrade instead of an offline region.
   */
  public synchronized void recordNewerRelease(
      RegionId region, NewerReleaseException why, Instant at) {
    String reason = "for region %s, the head office %s".formatted(region, why.getMessage());
    unusable.put(region, new UpgradeNeeded(reason, at));
  }

  /**
   * Returns a message that names the release to upgrade to, if the region has recently sent
   * messages that this release cannot read.
   */
  public synchronized Optional<String> needsUpgrade(RegionId region, Instant now) {
    return Optional.ofNullable(unusable.get(region))
        .filter(last -> admits(region, last.at()))
        .filter(
            last ->
                Duration.between(last.at(), now).abs().compareTo(AgentMessage.RESTING_SILENCE) <= 0)
        .map(UpgradeNeeded::reason);
  }

  private static boolean hasRoom(Map<AgentId, LastRegistration> known, Instant now) {
    if (known.size() < MOST_OF_REGION) {
      return true;
    }
    LastRegistration longestSilent = known.values().iterator().next();
    boolean isGone = !longestSilent.isWithin(SILENCE, now) && !longestSilent.isAlive(now);
    if (isGone) {
      known.remove(longestSilent.agent().agentId());
    }
    return isGone;
  }

  /**
   * Records that an agent does not answer, by backdating its last registration to {@code time}. Its
   * next registration undoes this.
   */
  public synchronized void silentSince(QualifiedAgentId agent, Instant time) {
    Map<AgentId, LastRegistration> known = regions.getOrDefault(agent.region(), new HashMap<>());
    known.computeIfPresent(
        agent.agentId(),
        (id, heard) ->
            heard.at().isAfter(time)
                ? new LastRegistration(heard.agent(), time, heard.silence())
                : heard);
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
            .filter(
                heard -> heard.silence().equals(AgentMessage.RESTING_SILENCE) && heard.isAlive(now))
            .toList();
    for (LastRegistration heard : resting) {
      Duration silence = Duration.between(heard.at(), now).plus(AgentMessage.SILENCE);
      regions
          .getOrDefault(region, new HashMap<>())
          .replace(
              heard.agent().agentId(), new LastRegistration(heard.agent(), heard.at(), silence));
    }
    return !resting.isEmpty();
  }

  /** Marks the region as removed, so that all registrations of its agents are ignored. */
  public synchronized void removed(RegionId region) {
    admitted.put(region, Instant.MAX);
  }

  /**
   * Records that a removed region was added again under the same name. Its agents' registrations
   * count again from {@code at} on.
   */
  public synchronized void added(RegionId region, Instant at) {
    admitted.replace(region, Instant.MAX, at);
  }

  /**
   * Records that the region's machine was replaced at {@code at}. Earlier messages of the region
   * come from the old machine, and are ignored from now on.
   */
  public synchronized void replaced(RegionId region, Instant at) {
    admitted.put(region, at);
  }

  /**
   * Admits messages from now on for each region that was replaced or added again at a time that is
   * still to come, because the clock has been set back since. Call it regularly. Registrations that
   * were ignored stay ignored.
   */
  protected synchronized void correctAdmissions(Instant now) {
    for (RegionId region : List.copyOf(admitted.keySet())) {
      if (!isRemoved(region) && !admits(region, now)) {
        regions.getOrDefault(region, new HashMap<>()).values().removeIf(heard -> !counts(heard));
        admitted.put(region, now);
      }
    }
  }

  public synchronized boolean isRemoved(RegionId region) {
    return Instant.MAX.equals(admitted.get(region));
  }

  /**
   * Whether to accept a message that the region sent at this time. Messages from before the
   * region's removal, or the replacement of its machine, are ignored.
   */
  public synchronized boolean admits(RegionId region, Instant at) {
    return !at.isBefore(admitted.getOrDefault(region, Instant.MIN));
  }

  private boolean counts(LastRegistration heard) {
    return admits(heard.agent().region(), heard.at());
  }

  public synchronized void left(QualifiedAgentId agent) {
    unusable.remove(agent.region());
    Optional.ofNullable(regions.get(agent.region())).ifPresent(all -> all.remove(agent.agentId()));
  }

  public synchronized Optional<LastRegistration> find(QualifiedAgentId agent) {
    return Optional.ofNullable(regions.getOrDefault(agent.region(), Map.of()).get(agent.agentId()))
        .filter(this::counts);
  }

  /** The regions that have had an agent. */
  public synchronized List<RegionId> regions() {
    return List.copyOf(regions.keySet());
  }

  /** Lists the region's agents, including silent ones. */
  public synchronized List<LastRegistration> of(RegionId region) {
    return regions.getOrDefault(region, Map.of()).values().stream().filter(this::counts).toList();
  }

  /**
   * Lists the region's agents whose last registration is within {@code lately} of {@code now},
   * ordered by id.
   */
  public List<AgentRegistered> heardWithin(Duration lately, RegionId region, Instant now) {
    return of(region).stream()
        .filter(heard -> heard.isWithin(lately, now))
        .map(LastRegistration::agent)
        .sorted(Comparator.comparing(AgentRegistered::agentId))
        .toList();
  }

  /** Lists the agents of all regions, including silent ones, ordered by id. */
  public synchronized List<AgentRegistered> all() {
    return regions.values().stream()
        .flatMap(agents -> agents.values().stream())
        .filter(this::counts)
        .map(LastRegistration::agent)
        .sorted(
            Comparator.comparing(AgentRegistered::agentId).thenComparing(AgentRegistered::region))
        .toList();
  }
}
