package io.sealift.coordinator.job.version;

import io.sealift.coordinator.job.batch.EngineTime;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.Timed;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * The families with a rule that the engine must look at: those that changed, and those that wait.
 * Not journaled, so a new owner looks at all once. Confined to the engine's thread.
 */
public final class FamilyVisits {

  private static final int AT_ONCE = 100;

  private final Set<FamilyId> changed = new LinkedHashSet<>();
  private final Map<FamilyId, Timed<FamilyId>> waiting = new HashMap<>();
  private final NavigableSet<Timed<FamilyId>> byTime = new TreeSet<>();
  private boolean knowsAll;

  public void forget() {
    knowsAll = false;
  }

  /**
   * Replaces the time of a family's next visit.
   *
   * @param time an {@link EngineTime}; empty if it waits for nothing
   */
  public void visitAt(FamilyId family, Optional<Instant> time) {
    Optional.ofNullable(waiting.remove(family)).ifPresent(byTime::remove);
    time.map(at -> new Timed<>(at, family))
        .ifPresent(
            visit -> {
              waiting.put(family, visit);
              byTime.add(visit);
            });
  }

  /** Removes and returns the families of the next turn, the changed ones first. */
  public List<FamilyId> next(ClusterState state, Instant time) {
    if (!knowsAll) {
      changed.addAll(state.families().withRules());
      knowsAll = true;
    }
    changed.addAll(state.families().takeChanged());
    List<FamilyId> next =
        Stream.concat(
                changed.stream().limit(AT_ONCE),
                byTime.stream()
                    .takeWhile(visit -> !visit.at().isAfter(time))
                    .map(Timed::id)
                    .limit(AT_ONCE))
            .distinct()
            .toList();
    for (FamilyId family : next) {
      changed.remove(family);
      // Keeps a later visit, in case the decision fails or is skipped.
      visitAt(family, Optional.of(time.plus(Replicator.PAUSE)));
    }
    return next;
  }
}
