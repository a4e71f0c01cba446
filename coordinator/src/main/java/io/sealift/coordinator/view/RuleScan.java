package io.sealift.coordinator.view;

import io.sealift.coordinator.rules.KeptVersions;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.FamilyId;
import io.sealift.coordinator.state.FamilyVersions;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;

/**
 * Checks all families with a rule in turns, because a read of the view must be short. Keeps the
 * last result of each family. Used by one thread at a time.
 *
 * @param <T> the result of a check that found something
 */
public final class RuleScan<T> {
  /** About the most versions that one turn looks at. */
  public static final int AT_ONCE = 1_000;

  private final Map<FamilyId, T> results = new TreeMap<>();
  private Optional<FamilyId> last = Optional.empty();

  /** Checks the next families, and returns the results of all. */
  public List<T> next(
      ClusterState state, BiFunction<FamilyVersions, KeptVersions, Optional<T>> check) {
    NavigableSet<FamilyId> all = state.families().withRules();
    results.keySet().retainAll(all);
    int versions = 0;
    for (int i = 0; i < all.size() && versions < AT_ONCE; i++) {
      FamilyId id = last.map(all::higher).orElseGet(all::first);
      last = Optional.of(id);
      FamilyVersions family = new FamilyVersions(state, id);
      KeptVersions kept = KeptVersions.of(family, family.rule().orElseThrow());
      check
          .apply(family, kept)
          .ifPresentOrElse(result -> results.put(id, result), () -> results.remove(id));
      versions += 1 + (int) state.families().numbers(id).count();
    }
    return List.copyOf(results.values());
  }
}
