package io.sealift.coordinator.query;

import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Runs a check on all image names that have a replication rule, one batch per call in round-robin
 * order, so that the cluster state is locked only briefly. Caches the last result for each name.
 * Not thread-safe.
 *
 * @param <T> the result of a check that found something
 */
public final class IncrementalRuleScanner<T> {
  /** The approximate limit of versions that one call of {@link #next} checks. */
  public static final int MAX_BATCH_VERSIONS = 1_000;

  private final Map<ImageNameId, T> results = new TreeMap<>();
  private Optional<ImageNameId> lastChecked = Optional.empty();

  /**
   * Runs the check on the next batch of image names, and returns the most recent results for all
   * names, including those of earlier batches.
   */
  public List<T> next(
      ClusterState state, BiFunction<ImageVersions, RetainedVersions, Optional<T>> check) {
    NavigableSet<ImageNameId> nameIds = state.names().withRules();
    results.keySet().retainAll(nameIds);
    int versionCount = 0;
    for (int i = 0; i < nameIds.size() && versionCount < MAX_BATCH_VERSIONS; i++) {
      ImageNameId id = lastChecked.map(nameIds::higher).orElseGet(nameIds::first);
      lastChecked = Optional.of(id);
      ImageVersions imageVersions = new ImageVersions(state, id);
      versionCount += state.unsettled().cost(id);
      RetainedVersions retained = RetainedVersions.withoutSettled(imageVersions);
      check
          .apply(imageVersions, retained)
          .ifPresentOrElse(result -> results.put(id, result), () -> results.remove(id));
    }
    return List.copyOf(results.values());
  }
}
