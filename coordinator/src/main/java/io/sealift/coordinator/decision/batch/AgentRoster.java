package io.sealift.coordinator.decision.batch;

import io.sealift.coordinator.policy.routing.ProbeTable;
import io.sealift.coordinator.policy.routing.Reachability;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.index.TimestampedId;
import io.sealift.model.AgentId;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The number of agents and slots in each region. Counts only agents that were heard recently. Not
 * journaled, because agents repeat their registration. All times are {@link EngineClock}. Confined
 * to the engine's thread.
 */
public final class AgentRoster {
  private static final Duration SILENCE_TIMEOUT = AgentMessage.HEARTBEAT_TIMEOUT;

  /**
   * The grace period after an agent's registration has expired, during which the agent may still be
   * running on a busy machine or behind a bad link.
   */
  private static final Duration STALL_GRACE_PERIOD = Duration.ofSeconds(30);

  /** The upper limit of a region's slots: the maximum number of agents, each with 16 slots. */
  private static final int MAX_SLOTS = 16 * AgentRegistry.MAX_AGENTS_PER_REGION;

  /** How long a new engine waits for another region, before it deletes images without its word. */
  private static final Duration WITNESS_TIMEOUT = Duration.ofMinutes(10);

  /** A period of uninterrupted contact with a region's agents. */
  private record ContactPeriod(Instant since, Instant last) {}

  /** An agent's last registration, with the time at which it expires. */
  private record Registration(
      TimestampedId<AgentId> agent, int slots, int freeSlots, Optional<Long> epoch) {}

  private static final class RegionAgents {
    final Map<AgentId, Registration> agents = new HashMap<>();
    final NavigableSet<TimestampedId<AgentId>> byExpiry = new TreeSet<>();
    long slots;
    long freeSlots;

    /** The number of times that an agent has joined, left or stopped reporting. */
    long membershipChanges;

    /** The last time when no slot was free. */
    Instant lastFullAt = Instant.EPOCH;

    /** When a registration last expired, unless an agent has signed off since then. */
    Instant expiredAt = Instant.MIN;

    /**
     * The time at which each agent's registration expired without being renewed. An entry is kept
     * for {@link #STALL_GRACE_PERIOD}.
     */
    final Map<AgentId, Instant> stalled = new HashMap<>();

    void add(Registration registration) {
      agents.put(registration.agent().id(), registration);
      byExpiry.add(registration.agent());
      slots += registration.slots();
      freeSlots += registration.freeSlots();
    }

    void leave(AgentId id) {
      membershipChanges += agents.containsKey(id) ? 1 : 0;
      stalled.remove(id);
      expiredAt = Instant.MIN;
      remove(id);
    }

    void remove(AgentId id) {
      @Nullable Registration registration = agents.remove(id);
      if (registration != null) {
        byExpiry.remove(registration.agent());
        slots -= registration.slots();
        freeSlots -= registration.freeSlots();
      }
    }
  }

  private final Map<RegionId, RegionAgents> regions = new HashMap<>();
  private final Set<RegionId> regionsWithAgents = new TreeSet<>();
  private final Map<RegionId, ContactPeriod> contacts = new HashMap<>();
  private Optional<Instant> firstRegistrationAt = Optional.empty();
  private final ProbeTable probes = new ProbeTable();

  /**
   * Returns the regions that have agents. After a region loses its last agent, one more call still
   * includes that region.
   */
  public List<RegionId> regions(Instant time) {
    List<RegionId> regionIds = List.copyOf(regionsWithAgents);
    regionsWithAgents.removeIf(id -> agents(id, time) == 0);
    return regionIds;
  }

  /**
   * Whether this engine has just started, and none of these regions has registered with it yet. A
   * registration would reveal that the head office was rolled back, and has lost a pin.
   */
  public boolean awaitsWitness(Collection<RegionId> witnesses, Instant time) {
    return !witnesses.isEmpty()
        && witnesses.stream().noneMatch(contacts::containsKey)
        && firstRegistrationAt
            .filter(first -> first.plus(WITNESS_TIMEOUT).isBefore(time))
            .isEmpty();
  }

  public void recordRegistration(AgentRegistered agent, Instant time) {
    RegionAgents region = liveAgents(agent.region(), time);
    regionsWithAgents.add(agent.region());
    firstRegistrationAt = firstRegistrationAt.or(() -> Optional.of(time));
    probes.recordRegistration(agent);
    int countBefore = region.agents.size();
    region.remove(agent.agentId());
    if (region.agents.size() < AgentRegistry.MAX_AGENTS_PER_REGION) {
      Instant expiry = time.plus(agent.heartbeatTimeout());
      region.add(
          new Registration(
              new TimestampedId<>(expiry, agent.agentId()),
              agent.slots(),
              agent.freeSlots(),
              agent.epoch()));
    }
    region.membershipChanges += region.agents.size() - countBefore;
    if (region.freeSlots <= 0) {
      region.lastFullAt = time;
    }
    contacts.merge(
        agent.region(),
        new ContactPeriod(time, time),
        (before, newPeriod) ->
            before.last().plus(SILENCE_TIMEOUT).isBefore(time)
                ? newPeriod
                : new ContactPeriod(before.since(), time));
  }

  /**
   * Returns the region's agents, after removing those with a registration that has expired by
   * {@code time}.
   */
  private RegionAgents liveAgents(RegionId id, Instant time) {
    RegionAgents region = regions.computeIfAbsent(id, key -> new RegionAgents());
    while (!region.byExpiry.isEmpty() && region.byExpiry.first().at().isBefore(time)) {
      TimestampedId<AgentId> expired = region.byExpiry.first();
      region.leave(expired.id());
      region.stalled.put(expired.id(), expired.at());
      region.expiredAt = expired.at();
    }
    region.stalled.values().removeIf(since -> since.plus(STALL_GRACE_PERIOD).isBefore(time));
    return region;
  }

  /**
   * Returns the start of the current period of uninterrupted contact with the region's agents, or
   * empty if there is no contact now. Contact is also interrupted while idle agents rest. Task
   * timeouts count only within this period.
   */
  public Optional<Instant> inContactSince(RegionId region, Instant time) {
    return Optional.ofNullable(contacts.get(region))
        .filter(contact -> !contact.last().plus(SILENCE_TIMEOUT).isBefore(time))
        .map(ContactPeriod::since);
  }

  public void recordProbes(AgentMessage.LinksProbed report) {
    probes.put(report);
  }

  /**
   * Predicts whether the target reaches the source. The probes of absent regions still count,
   * because other sources matter most while the head office's agent is absent.
   */
  public Reachability link(RegionId source, RegionId target) {
    return probes.predict(source, target, (prober, probe) -> true);
  }

  public boolean isHeadOffice(RegionId region) {
    return probes.isHeadOffice(region);
  }

  /** Whether a copy on this link would enter and leave the head office through its tunnels. */
  public boolean crossesHeadOffice(RegionId source, RegionId target) {
    return !isHeadOffice(target) && link(source, target) == Reachability.RELAYED;
  }

  public boolean isLinkDown(RegionId source, RegionId target) {
    return link(source, target) == Reachability.CLOSED;
  }

  /**
   * Streams the copies in open regions first, so that a limit does not cut them off in a large
   * fleet.
   */
  public Stream<Snapshot> openFirst(Supplier<Stream<Snapshot>> copies, RegionId target) {
    Predicate<Snapshot> isOpen = copy -> link(copy.region(), target).seemsOpen();
    return Stream.concat(copies.get().filter(isOpen), copies.get().filter(isOpen.negate()));
  }

  public void recordDeparture(QualifiedAgentId agent) {
    Optional.ofNullable(regions.get(agent.region()))
        .ifPresent(region -> region.leave(agent.agentId()));
  }

  public boolean has(QualifiedAgentId agent, Instant time) {
    return liveAgents(agent.region(), time).agents.containsKey(agent.agentId());
  }

  /**
   * Whether the region has an agent that is running or stopped reporting only recently.
   * Irreversible decisions use this check, so that they do not mistake a short stall for a dead
   * machine.
   */
  public boolean mayHaveAgent(RegionId region, Instant time) {
    return agents(region, time) > 0 || !liveAgents(region, time).stalled.isEmpty();
  }

  /** Whether an agent fell silent so recently that the region must not count as absent yet. */
  public boolean isReconnecting(RegionId region, Instant time) {
    return liveAgents(region, time).expiredAt.plus(AgentMessage.RECONNECT_GRACE).isAfter(time);
  }

  public int agents(RegionId region, Instant time) {
    return liveAgents(region, time).agents.size();
  }

  /**
   * Returns a counter that increases whenever the number of the region's agents changes. It lets
   * callers detect even a change that was quickly reversed.
   */
  public long membershipChanges(RegionId region, Instant time) {
    return liveAgents(region, time).membershipChanges;
  }

  /** Returns how many attempts the region's agents can run at once. */
  public int slots(RegionId region, Instant time) {
    return clampSlots(liveAgents(region, time).slots);
  }

  /**
   * Whether the region has had free slots continuously since {@code start}. Free slots right now
   * prove little, because a newly started agent reports them before it takes its first task.
   */
  public boolean isFreeSince(RegionId id, Instant start, Instant time) {
    RegionAgents region = liveAgents(id, time);
    return region.freeSlots > 0 && region.lastFullAt.isBefore(start);
  }

  // Caps a total of slot counts, because an agent could report arbitrarily large values.
  private static int clampSlots(long sum) {
    return Math.clamp(sum, 0, MAX_SLOTS);
  }

  /** Whether a running agent of the region may still work for a journal before this epoch. */
  public boolean hasAgentBeforeEpoch(RegionId region, long epoch, Instant time) {
    return liveAgents(region, time).agents.values().stream()
        .flatMap(agent -> agent.epoch().stream())
        .anyMatch(agentEpoch -> agentEpoch < epoch);
  }
}
