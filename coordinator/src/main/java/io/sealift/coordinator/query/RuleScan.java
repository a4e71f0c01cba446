package io.sealift.coordinator.query;

import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.NameId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.NamedVersions;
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
public final class RuleScan<T> {
  /** The approximate limit of versions that one call of {@link #next} checks. */
  public static final int AT_ONCE = 1_000;

  private final Map<NameId, T> results = new TreeMap<>();
  private Optional<NameId> last = Optional.empty();

  /** Checks the next names, and returns the results of all. */
  public List<T> next(
      ClusterState state, BiFunction<NamedVersions, KeptVersions, Optional<T>> check) {
    NavigableSet<NameId> all = state.names().withRules();
    results.keySet().retainAll(all);
    int versions = 0;
    for (int i = 0; i < all.size() && versions < AT_ONCE; i++) {
      NameId id = last.map(all::higher).orElseGet(all::first);
      last = Optional.of(id);
      NamedVersions named = new NamedVersions(state, id);
      KeptVersions kept = KeptVersions.of(named, named.rule().orElseThrow());
      check
          .apply(named, kept)
          .ifPresentOrElse(result -> results.put(id, result), () -> results.remove(id));
      versions += 1 + (int) state.names().numbers(id).count();
    }
    return List.copyOf(results.values());
  }
}
