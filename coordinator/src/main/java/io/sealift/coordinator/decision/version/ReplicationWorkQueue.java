package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.EngineClock;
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
 * The work queue of image names for {@link ReplicationReconciler}: names that have changed, and
 * names that are scheduled for a later time. It is not journaled, so a new owner of the engine
 * first queues every name with a replication rule. Confined to the engine's thread.
 */
public final class ReplicationWorkQueue {

  private static final int MAX_BATCH_NAMES = 100;

  /**
   * Limits a batch of names with long histories, as after a takeover, so that commands need not
   * wait.
   */
  private static final int MAX_BATCH_VERSIONS = 1_000;

  private final Set<ImageNameId> changed = new LinkedHashSet<>();
  private final Map<ImageNameId, TimestampedId<ImageNameId>> scheduled = new HashMap<>();
  private final NavigableSet<TimestampedId<ImageNameId>> byTime = new TreeSet<>();
  private boolean hasQueuedAll;

  public void reset() {
    hasQueuedAll = false;
  }

  /**
   * Sets when the name's replication rule is applied next, replacing any earlier schedule.
   *
   * @param time by the {@link EngineClock}; if empty, the rule is applied only after the next
   *     change to the name's records
   */
  public void scheduleAt(ImageNameId nameId, Optional<Instant> time) {
    Optional.ofNullable(scheduled.remove(nameId)).ifPresent(byTime::remove);
    time.map(at -> new TimestampedId<>(at, nameId))
        .ifPresent(entry -> {
          scheduled.put(nameId, entry);
          byTime.add(entry);
        });
  }

  /**
   * Removes and returns the image names that are due for reconciliation, the changed ones first.
   */
  public List<ImageNameId> next(ClusterState state, Instant time) {
    if (!hasQueuedAll) {
      changed.addAll(state.names().withRules());
      hasQueuedAll = true;
    }
    changed.addAll(state.names().takeChanged());
    List<ImageNameId> next =
        Stream.concat(
                batch(state, changed.stream()),
                batch(
                    state,
                    byTime.stream()
                        .takeWhile(entry -> !entry.at().isAfter(time))
                        .map(TimestampedId::id)))
            .distinct()
            .toList();
    for (ImageNameId nameId : next) {
      changed.remove(nameId);
      // Schedule a retry, in case the reconciliation of this name fails or is skipped.
      scheduleAt(nameId, Optional.of(time.plus(ReplicationReconciler.POLL_INTERVAL)));
    }
    return next;
  }

  private static Stream<ImageNameId> batch(ClusterState state, Stream<ImageNameId> due) {
    List<ImageNameId> candidates = due.limit(MAX_BATCH_NAMES).toList();
    int count = 0;
    int versionCount = 0;
    while (count < candidates.size() && versionCount < MAX_BATCH_VERSIONS) {
      versionCount += state.unsettled().cost(candidates.get(count++));
    }
    return candidates.stream().limit(count);
  }
}
