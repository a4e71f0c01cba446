package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.RegionSettings;
import io.sealift.coordinator.state.RegionStore;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.SiteContact;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Decides what the silence of a site means. A site that has signed off is offline at once.
 * Otherwise it first gets time to reconnect, and its silence counts only while the head office can
 * hear other sites. Thread-safe.
 */
public final class SiteContacts {
  /** The time for sites to return after a wider outage. They must first notice dead connections. */
  private static final Duration RETURN_GRACE_PERIOD = Duration.ofSeconds(90);

  /** A working site is heard within this time, even if it rests. */
  private static final Duration HEARTBEAT_TIMEOUT =
      AgentMessage.RESTING_HEARTBEAT_INTERVAL.plus(AgentMessage.HEARTBEAT_TIMEOUT);

  /** A longer gap between two updates means that this process was paused, or its clock jumped. */
  private static final Duration PAUSE_THRESHOLD = Duration.ofSeconds(30);

  /** For this many silent sites, one may still be heard: it may be in the head office's LAN. */
  private static final int SILENT_PER_HEARD = 4;

  /** A site's last heartbeat, and the end of its time to reconnect. */
  private record Heard(RegionId region, Instant at, Instant deadline) {}

  private final LiveAgents agents;
  private Predicate<RegionId> isLocal = region -> false;
  private BooleanSupplier isKafkaDown = () -> false;
  private Optional<Instant> updatedAt = Optional.empty();

  /** The last time at which each site could not be heard, through no fault of its own. */
  private final Map<RegionId, Instant> excusedAt = new HashMap<>();

  /** Stands in for the last heartbeats, which a restored head office has lost. */
  private final Map<RegionId, Heard> restored = new HashMap<>();

  /** The sites that were not yet offline when the head office's link last worked. */
  private Set<RegionId> lastReached = Set.of();

  private Instant linkWorkedAt = Instant.MIN;
  private boolean isCutOff;
  private Set<RegionId> unknownSites = Set.of();

  SiteContacts(LiveAgents agents) {
    this.agents = agents;
  }

  /**
   * Records the coordinator's start, so that its downtime does not count against the sites. From
   * now on, {@link #update} must be called every few seconds.
   *
   * @param local whether a region runs on this machine, and so proves nothing about the link
   */
  public synchronized void start(
      ClusterState state, Predicate<RegionId> local, BooleanSupplier kafkaDown, Instant now) {
    isLocal = local;
    isKafkaDown = kafkaDown;
    updatedAt = Optional.of(now);
    state.regions().stream()
        .filter(
            id -> RegionStore.of(state, id).isPresent() && RegionAbsence.of(state, id).isEmpty())
        .forEach(id -> excusedAt.put(id, now));
    excusedAt.keySet().stream()
        .filter(id -> Restore.awaitsComparison(state, id))
        .forEach(id -> restored.put(id, new Heard(id, now, now.plus(RETURN_GRACE_PERIOD))));
  }

  /** Looks for outages that affect several sites. The other methods use the result. */
  public synchronized void update(ClusterState state, Instant now) {
    Instant previousUpdate = updatedAt.orElse(now);
    updatedAt = updatedAt.map(any -> now);
    if (isKafkaDown.getAsBoolean() || !isWithin(PAUSE_THRESHOLD, previousUpdate, now)) {
      state.regions().stream()
          .filter(id -> of(id, previousUpdate) != SiteContact.OFFLINE)
          .forEach(id -> excusedAt.put(id, now));
    }
    checkLink(
        state.regions().stream()
            .filter(isLocal.negate())
            .flatMap(id -> lastHeartbeat(id, now).stream())
            .sorted(Comparator.comparing(Heard::at).reversed())
            .toList(),
        now);
    Set<RegionId> nowUnknown =
        state.regions().stream()
            .filter(id ->
                (isCutOff && lastReached.contains(id)) || silentHubOf(state, id, now).isPresent())
            .collect(Collectors.toSet());
    unknownSites.stream()
        .filter(id -> !nowUnknown.contains(id))
        .forEach(id -> excusedAt.put(id, now));
    unknownSites = nowUnknown;
  }

  /**
   * Finds the last time at which enough remote sites were heard to prove that the link worked. One
   * site alone cannot show whose link has failed.
   */
  private void checkLink(List<Heard> newestFirst, Instant now) {
    lastReached = Set.of();
    isCutOff = false;
    int count = newestFirst.size();
    for (int nearCount = count / (SILENT_PER_HEARD + 1);
        nearCount >= 0 && nearCount < count;
        nearCount--) {
      Instant lastHeardAt = newestFirst.get(nearCount).at();
      List<Heard> reached =
          newestFirst.stream().filter(site -> site.deadline().isAfter(lastHeardAt)).toList();
      List<Heard> farSites = reached.stream().skip(nearCount).toList();
      if (farSites.size() >= Math.max(2, nearCount * SILENT_PER_HEARD)) {
        lastReached = reached.stream().map(Heard::region).collect(Collectors.toSet());
        linkWorkedAt = lastHeardAt;
        isCutOff =
            !isWithin(AgentMessage.RESTING_HEARTBEAT_INTERVAL, lastHeardAt, now)
                && farSites.stream().noneMatch(site -> agents.isAlive(site.region(), now))
                && farSites.stream().anyMatch(site -> isOverdue(site.region(), now));
        return;
      }
    }
  }

  public synchronized SiteContact of(RegionId region, Instant now) {
    if (agents.isAlive(region, now)) {
      return SiteContact.ONLINE;
    }
    if (unknownSites.contains(region)) {
      return SiteContact.UNKNOWN;
    }
    boolean mayBeTheLink = lastReached.contains(region) && lastHeartbeat(region, now).isPresent();
    return mayBeTheLink || !isOverdue(region, now) ? SiteContact.RECONNECTING : SiteContact.OFFLINE;
  }

  /** Returns when the sites fell silent together, or empty if the head office still hears them. */
  public synchronized Optional<Instant> cutOffSince() {
    return isCutOff ? Optional.of(linkWorkedAt) : Optional.empty();
  }

  /** Whether a site on another machine is online, which it can be even during a cut-off. */
  public synchronized boolean hearsRemoteSite(ClusterState state, Instant now) {
    return state.regions().stream().anyMatch(id -> !isLocal.test(id) && agents.isAlive(id, now));
  }

  /** Returns the site's hub if both fell silent together, and the hub has not returned in time. */
  public synchronized Optional<RegionId> silentHubOf(
      ClusterState state, RegionId site, Instant now) {
    return RegionSettings.of(state, site)
        .via()
        .filter(hub -> !agents.isAlive(site, now) && isOverdue(hub, now))
        .flatMap(hub -> lastHeartbeat(hub, now))
        .filter(hub ->
            lastHeartbeat(site, now)
                .filter(siteHeartbeat -> isWithin(HEARTBEAT_TIMEOUT, siteHeartbeat.at(), hub.at()))
                .isPresent())
        .map(Heard::region);
  }

  /** Whether a resting site must answer now, because all sites have missed their heartbeats. */
  synchronized boolean needsRollCall(RegionId region, Instant now) {
    return lastReached.contains(region)
        && !isWithin(HEARTBEAT_TIMEOUT, linkWorkedAt, now)
        && lastHeartbeat(region, now)
            .filter(site -> !isWithin(HEARTBEAT_TIMEOUT, site.at(), now))
            .isPresent();
  }

  private boolean isOverdue(RegionId region, Instant now) {
    Instant excused = excusedAt.get(region);
    boolean isExpected =
        excused != null
            && isWithin(RETURN_GRACE_PERIOD, excused, now)
            && agents
                .lastHeard(region)
                .filter(at -> at.isAfter(excused) && !at.isAfter(now))
                .isEmpty();
    return !isExpected
        && lastHeartbeat(region, now).filter(site -> site.deadline().isAfter(now)).isEmpty();
  }

  /** Empty if all agents have signed off. Ignores heartbeats from before a clock was set back. */
  private Optional<Heard> lastHeartbeat(RegionId region, Instant now) {
    return agents.of(region).stream()
        .filter(registration -> registration.at().isBefore(now) || registration.isAlive(now))
        .max(Comparator.comparing(AgentRegistry.LastRegistration::at))
        .map(registration ->
            new Heard(
                region,
                registration.at(),
                registration
                    .at()
                    .plus(registration.heartbeatTimeout())
                    .plus(AgentMessage.RECONNECT_GRACE)))
        .or(() ->
            agents.lastHeard(region).isEmpty()
                ? Optional.ofNullable(restored.get(region))
                : Optional.empty());
  }

  private static boolean isWithin(Duration limit, Instant first, Instant second) {
    return Duration.between(first, second).abs().compareTo(limit) <= 0;
  }
}
