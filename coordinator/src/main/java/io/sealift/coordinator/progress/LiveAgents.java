package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.QualifiedAgentId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.AgentMessage.IdClaimed;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.TunnelAccess;
import io.sealift.protocol.view.SiteMessage.ClaimAnswered;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Tracks which agents have sent a recent heartbeat, and which regions are due for a roll call. */
public final class LiveAgents extends AgentRegistry {
  /**
   * How long a region must be silent to count as offline. It is longer than a restart of an agent
   * or of this coordinator.
   */
  private static final Duration ABSENCE_THRESHOLD = Duration.ofMinutes(1);

  /**
   * A machine's newest request for an agent id.
   *
   * @param heartbeat the time of the id's last heartbeat before this request in the topic, or
   *     {@link Instant#MIN} if there is none
   */
  private record Claim(IdClaimed message, Instant at, Instant heartbeat, boolean isGranted) {
    boolean isRecent(Instant now) {
      return Duration.between(at, now).abs().compareTo(AgentMessage.HEARTBEAT_TIMEOUT) <= 0;
    }
  }

  private final Map<RegionId, Map<String, Claim>> claims = new HashMap<>();
  private final Map<RegionId, Instant> lastHeard = new HashMap<>();
  private final LinkProbeResults links = new LinkProbeResults(this);
  private final PeerPlanner peers = new PeerPlanner();
  private final RepeatedHostReports hosts = new RepeatedHostReports();
  private final ViewSyncTracker views = new ViewSyncTracker(this);
  private final SiteDiagnosisStore diagnoses = new SiteDiagnosisStore(this);
  private final SiteContacts contacts = new SiteContacts(this);
  private @Nullable Instant firstHeard;
  private Instant ownedSince = Instant.MIN;

  public ViewSyncTracker views() {
    return views;
  }

  public SiteContacts contacts() {
    return contacts;
  }

  public SiteDiagnosisStore diagnoses() {
    return diagnoses;
  }

  public PeerPlanner peers() {
    return peers;
  }

  public RepeatedHostReports hosts() {
    return hosts;
  }

  public LinkProbeResults links() {
    return links;
  }

  @Override
  public synchronized void recordRegistration(AgentRegistered agent, Instant at) {
    super.recordRegistration(agent, at);
    lastHeard.put(agent.region(), at);
    firstHeard = firstHeard == null ? at : firstHeard;
  }

  /**
   * Decides a machine's request to use an agent id: grants an unused id, refuses an id that another
   * machine uses, or returns empty if that is not known yet. This needs no journal, because all
   * coordinators read the region's messages in the same order.
   */
  public synchronized Optional<ClaimAnswered> answerClaim(IdClaimed claim, Instant at) {
    Map<String, Claim> claimsByMachine =
        claims.computeIfAbsent(claim.region(), any -> new HashMap<>());
    claimsByMachine.values().removeIf(other -> !other.isRecent(at));
    QualifiedAgentId name = new QualifiedAgentId(claim.region(), claim.agentId());
    Instant heartbeat = find(name).map(LastRegistration::at).orElse(Instant.MIN);
    Claim previousClaim =
        claimsByMachine.getOrDefault(claim.machine(), new Claim(claim, at, heartbeat, false));
    claimsByMachine.remove(claim.machine());
    boolean isTaken =
        isAlive(name, at)
            || claimsByMachine.values().stream()
                .anyMatch(
                    other -> other.isGranted && other.message.agentId().equals(name.agentId()));
    // A claim with heldAt comes from a machine that was refused as a clone. Never grant it the id:
    // the original machine has the newer store, and might only be disconnected.
    boolean isGranted = !isTaken && claim.heldAt().isEmpty();
    if (claimsByMachine.size() < MAX_AGENTS_PER_REGION) {
      claimsByMachine.put(claim.machine(), new Claim(claim, at, heartbeat, isGranted));
    }
    // Refuse only if the id's holder has sent a heartbeat since this machine's previous request,
    // because a killed agent still looks alive for some seconds. The request's own time cannot show
    // this, because the clock may have gone back since the holder's last heartbeat.
    Optional<Endpoint> heldAt =
        find(name)
            .filter(registration -> isTaken && registration.at().isAfter(previousClaim.heartbeat))
            .map(registration ->
                registration.agent().ownEndpoint().orElse(registration.agent().controlEndpoint()));
    if (!isGranted && heldAt.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(new ClaimAnswered(claim.agentId(), claim.machine(), heldAt));
  }

  /**
   * Returns the regions that need a roll call now. A lost roll call is repeated after the agent's
   * next heartbeat. Every coordinator sends its own roll calls, because each must know which agents
   * do not answer.
   */
  public List<RegionId> dueRollCalls(ClusterState state, Instant now) {
    correctAdmissions(now);
    contacts.update(state, now);
    List<AgentTask> tasks = state.tasks().publishedSince(Instant.MIN);
    Set<RegionId> withTasks = tasks.stream().map(AgentTask::region).collect(Collectors.toSet());
    return regions().stream()
        .filter(region ->
            withTasks.contains(region)
                || views.isOverdue(region, now)
                || isInDoubt(region, now)
                || contacts.needsRollCall(region, now))
        .filter(region -> recordRollCall(region, now))
        .toList();
  }

  /**
   * Records a change of the engine's owner. It triggers roll calls, because the new owner knows
   * only the agents that register from now on.
   */
  public synchronized void engineClaimed(Instant now) {
    ownedSince = now;
  }

  private synchronized boolean isInDoubt(RegionId region, Instant now) {
    Instant ownerChangedAt =
        now.isBefore(ownedSince) ? Instant.MIN : ownedSince; // The clock went back.
    return claims.getOrDefault(region, Map.of()).values().stream()
            .anyMatch(entry -> entry.isRecent(now))
        || of(region).stream()
            .anyMatch(entry -> entry.at().isBefore(ownerChangedAt) && entry.isAlive(now));
  }

  /**
   * Returns the latest id claim of a cloned machine in the region, if any. A clone is a machine
   * that keeps claiming an agent id that is already in use.
   */
  public synchronized Optional<IdClaimed> cloneIn(RegionId region, Instant now) {
    return claims.getOrDefault(region, Map.of()).values().stream()
        .filter(claim -> claim.isRecent(now) && claim.message.heldAt().isPresent())
        .map(Claim::message)
        .findFirst();
  }

  /**
   * Whether the region has had no agent for a minute, and is not reconnecting. Always false until
   * this coordinator has heard from at least one agent.
   */
  public boolean isAway(RegionId region, Instant now) {
    // Ask outside this object's lock, because SiteContacts calls back while it holds its own.
    return isLongSilent(region, now) && contacts.of(region, now) != SiteContact.RECONNECTING;
  }

  private synchronized boolean isLongSilent(RegionId region, Instant now) {
    // The last heartbeat is in the future if the clock was set back after it.
    @Nullable Instant last = lastHeard.getOrDefault(region, firstHeard);
    return last != null
        && Duration.between(last, now).abs().compareTo(ABSENCE_THRESHOLD) > 0
        && !isAlive(region, now);
  }

  /**
   * Returns when an agent of the region last sent a heartbeat, or empty if none has since this
   * coordinator started.
   */
  public synchronized Optional<Instant> lastHeard(RegionId region) {
    return Optional.ofNullable(lastHeard.get(region));
  }

  /**
   * Applies a region's record from the journal, so that the agents of a removed region or a
   * replaced machine are forgotten. Must be called for every such record.
   */
  public void applyRegionRecord(Region region, Instant now) {
    if (region.isRemoved()) {
      markRemoved(region.region());
      diagnoses.remove(region.region());
    } else if (region.replacedAt().isPresent()) {
      // Cap the time of the machine's replacement at now, because it may come from a clock that was
      // ahead.
      markReplaced(region.region(), Collections.min(List.of(region.replacedAt().get(), now)));
    } else {
      markAdded(region.region(), now);
    }
  }

  public boolean isAlive(QualifiedAgentId agent, Instant now) {
    return find(agent).filter(registration -> registration.isAlive(now)).isPresent();
  }

  public boolean isAlive(RegionId region, Instant now) {
    return of(region).stream().anyMatch(registration -> registration.isAlive(now));
  }

  /** Returns the region's agents that have sent a recent heartbeat, ordered by id. */
  public List<AgentRegistered> aliveIn(RegionId region, Instant now) {
    return of(region).stream()
        .filter(registration -> registration.isAlive(now))
        .map(LastRegistration::agent)
        .sorted(Comparator.comparing(AgentRegistered::agentId))
        .toList();
  }

  /**
   * Returns the live agent of a region that was heard last. All agents of a region share its store,
   * so any of them can report on it.
   */
  public Optional<AgentRegistered> latestIn(RegionId region, Instant now) {
    return of(region).stream()
        .filter(registration -> registration.isAlive(now))
        .max(Comparator.comparing(LastRegistration::at))
        .map(LastRegistration::agent);
  }

  /**
   * Returns the agent that should serve a user's upload or download: the live agent of the region
   * with the most free slots. An agent with a failing store or key service comes last.
   */
  public Optional<AgentRegistered> pickForTransfer(RegionId region, Instant now) {
    return aliveIn(region, now).stream()
        .max(
            Comparator.comparing((AgentRegistered agent) -> problem(agent).isEmpty())
                .thenComparing(agent -> agent.storeStatus().writeProblem().isEmpty())
                // If only one port is open, users reach no other agent.
                .thenComparing(agent -> tunnelForUsers(agent).isPresent())
                .thenComparingInt(AgentRegistered::freeSlots)
                .thenComparing(AgentRegistered::agentId, Comparator.reverseOrder()));
  }

  /**
   * Returns the reason if every live agent of the region has a failing store or key service. Empty
   * if one agent works, or if none is alive.
   */
  public Optional<String> outage(RegionId region, Instant now) {
    List<Optional<String>> problems =
        aliveIn(region, now).stream().map(LiveAgents::problem).toList();
    return problems.isEmpty() || problems.contains(Optional.<String>empty())
        ? Optional.empty()
        : problems.get(0);
  }

  private static Optional<String> problem(AgentRegistered agent) {
    return agent
        .storeStatus()
        .problem()
        .or(agent.keyProtection()::problem)
        .map(reason -> reason.attributedTo(agent.region()));
  }

  /** Returns the agent's name if users can reach it through the API's port. */
  public static Optional<QualifiedAgentId> tunnelForUsers(AgentRegistered agent) {
    return agent.tunnel().filter(TunnelAccess::atHeadOffice).map(access -> agent.qualifiedId());
  }
}
