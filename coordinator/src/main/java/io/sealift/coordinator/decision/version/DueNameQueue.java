package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.EngineTime;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.TimestampedId;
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
public final class DueNameQueue {

  private static final int AT_ONCE = 100;

  private final Set<ImageNameId> changed = new LinkedHashSet<>();
  private final Map<ImageNameId, TimestampedId<ImageNameId>> waiting = new HashMap<>();
  private final NavigableSet<TimestampedId<ImageNameId>> byTime = new TreeSet<>();
  private boolean knowsAll;

  public void reset() {
    knowsAll = false;
  }

  /**
   * Replaces the time of a name's next visit.
   *
   * @param time an {@link EngineTime}; empty if it waits for nothing
   */
  public void scheduleAt(ImageNameId nameId, Optional<Instant> time) {
    Optional.ofNullable(waiting.remove(nameId)).ifPresent(byTime::remove);
    time.map(at -> new TimestampedId<>(at, nameId))
        .ifPresent(
            visit -> {
              waiting.put(nameId, visit);
              byTime.add(visit);
            });
  }

  /** Removes and returns the names of the next turn, the changed ones first. */
  public List<ImageNameId> next(ClusterState state, Instant time) {
    if (!knowsAll) {
      changed.addAll(state.names().withRules());
      knowsAll = true;
    }
    changed.addAll(state.names().takeChanged());
    List<ImageNameId> next =
        Stream.concat(
                changed.stream().limit(AT_ONCE),
                byTime.stream()
                    .takeWhile(visit -> !visit.at().isAfter(time))
                    .map(TimestampedId::id)
                    .limit(AT_ONCE))
            .distinct()
            .toList();
    for (ImageNameId nameId : next) {
      changed.remove(nameId);
      // Keeps a later visit, in case the decision fails or is skipped.
      scheduleAt(nameId, Optional.of(time.plus(ReplicationReconciler.PAUSE)));
    }
    return next;
  }
}
