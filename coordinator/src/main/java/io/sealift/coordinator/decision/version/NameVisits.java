package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.EngineTime;
import io.sealift.coordinator.state.NameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.Timed;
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
 * The names with a rule that the engine must look at: those that changed, and those that wait. Not
 * journaled, so a new owner looks at all once. Confined to the engine's thread.
 */
public final class NameVisits {

  private static final int AT_ONCE = 100;

  private final Set<NameId> changed = new LinkedHashSet<>();
  private final Map<NameId, Timed<NameId>> waiting = new HashMap<>();
  private final NavigableSet<Timed<NameId>> byTime = new TreeSet<>();
  private boolean knowsAll;

  public void forget() {
    knowsAll = false;
  }

  /**
   * Replaces the time of a name's next visit.
   *
   * @param time an {@link EngineTime}; empty if it waits for nothing
   */
  public void visitAt(NameId nameId, Optional<Instant> time) {
    Optional.ofNullable(waiting.remove(nameId)).ifPresent(byTime::remove);
    time.map(at -> new Timed<>(at, nameId))
        .ifPresent(
            visit -> {
              waiting.put(nameId, visit);
              byTime.add(visit);
            });
  }

  /** Removes and returns the names of the next turn, the changed ones first. */
  public List<NameId> next(ClusterState state, Instant time) {
    if (!knowsAll) {
      changed.addAll(state.names().withRules());
      knowsAll = true;
    }
    changed.addAll(state.names().takeChanged());
    List<NameId> next =
        Stream.concat(
                changed.stream().limit(AT_ONCE),
                byTime.stream()
                    .takeWhile(visit -> !visit.at().isAfter(time))
                    .map(Timed::id)
                    .limit(AT_ONCE))
            .distinct()
            .toList();
    for (NameId nameId : next) {
      changed.remove(nameId);
      // Keeps a later visit, in case the decision fails or is skipped.
      visitAt(nameId, Optional.of(time.plus(Replicator.PAUSE)));
    }
    return next;
  }
}
