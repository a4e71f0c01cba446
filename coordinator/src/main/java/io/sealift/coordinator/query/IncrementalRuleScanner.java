package io.sealift.coordinator.query;

import io.sealift.coordinator.rules.RetainedVersions;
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
 * Checks all names with a rule round-robin, in batches, because a read of the view must be short.
 * Keeps the last result of each name. Used by one thread at a time.
 *
 * @param <T> the result of a check that found something
 */
public final class IncrementalRuleScanner<T> {
  /** The approximate limit of versions that one call of {@link #next} checks. */
  public static final int AT_ONCE = 1_000;

  private final Map<ImageNameId, T> results = new TreeMap<>();
  private Optional<ImageNameId> last = Optional.empty();

  /** Checks the next names, and returns the results of all. */
  public List<T> next(
      ClusterState state, BiFunction<ImageVersions, RetainedVersions, Optional<T>> check) {
    NavigableSet<ImageNameId> all = state.names().withRules();
    results.keySet().retainAll(all);
    int versions = 0;
    for (int i = 0; i < all.size() && versions < AT_ONCE; i++) {
      ImageNameId id = last.map(all::higher).orElseGet(all::first);
      last = Optional.of(id);
      ImageVersions named = new ImageVersions(state, id);
      RetainedVersions kept = RetainedVersions.of(named, named.rule().orElseThrow());
      check
          .apply(named, kept)
          .ifPresentOrElse(result -> results.put(id, result), () -> results.remove(id));
      versions += 1 + (int) state.names().numbers(id).count();
    }
    return List.copyOf(results.values());
  }
}
