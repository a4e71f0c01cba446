package io.sealift.coordinator.decision;

import io.sealift.coordinator.decision.batch.AgentRoster;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Journals a {@link RegionAbsence} when all agents of a region have signed off, or have been silent
 * for a minute. Confined to the engine's thread.
 */
final class RegionAbsenceDetector {
  /**
   * How long a new owner of the engine waits for registrations before it treats regions that it has
   * never heard from as absent.
   */
  private static final Duration WARM_UP = Duration.ofMinutes(3);

  private final Map<RegionId, Instant> lastSeenAt = new HashMap<>();
  private final Map<RegionId, ProgramRelease> releases = new HashMap<>();

  /**
   * The regions to check. A region leaves this set once its absence is journaled, so that a long
   * absence costs no work.
   */
  private final Set<RegionId> watchedRegions = new TreeSet<>();

  private Set<RegionId> knownRegions = Set.of();
  private @Nullable Instant firstCheckAt;

  void recordRegistration(RegionId region, ProgramRelease program, Instant engineTime) {
    releases.put(region, program);
    lastSeenAt.put(region, engineTime);
    watchedRegions.add(region);
  }

  void check(BatchChanges changes, AgentRoster roster, Instant now) {
    ClusterState state = changes.state();
    Instant time = changes.time();
    firstCheckAt = firstCheckAt == null ? time : firstCheckAt;
    if (firstCheckAt.plus(WARM_UP).isBefore(time) && !knownRegions.equals(state.regions())) {
      knownRegions = state.regions();
      watchedRegions.addAll(knownRegions);
    }
    for (RegionId region :
        watchedRegions.stream().filter(id -> roster.agents(id, time) == 0).toList()) {
      if (roster.isReconnecting(region, time)) {
        continue;
      }
      if (state.regions().contains(region) && RegionAbsence.of(state, region).isEmpty()) {
        Optional<Instant> lastSeen = Optional.ofNullable(lastSeenAt.get(region));
        Optional<Instant> lastContact = lastSeen.map(at -> now.minus(Duration.between(at, time)));
        changes.put(
            new RegionAbsence(
                region,
                lastSeen.orElse(time),
                lastContact,
                0,
                Optional.ofNullable(releases.get(region))));
      } else {
        // Stop watching the region only now, one check after its absence was recorded, because the
        // batch with that record could have been rolled back.
        watchedRegions.remove(region);
        lastSeenAt.remove(region);
        releases.remove(region);
      }
    }
  }
}
