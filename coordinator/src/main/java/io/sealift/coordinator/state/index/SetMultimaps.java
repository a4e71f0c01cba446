package io.sealift.coordinator.state.index;

import java.util.Collection;
import java.util.Collections;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Operations on multimaps: maps from a key to a group of values. Empty groups are removed. */
final class SetMultimaps {
  private SetMultimaps() {}

  /** Returns the values for a key, in ascending order. */
  static <K, V> Set<V> of(Map<K, Set<V>> groups, K key) {
    @Nullable Set<V> group = groups.get(key);
    return group == null ? Set.of() : Collections.unmodifiableSet(group);
  }

  /** Returns the values for a key, in descending order. */
  static <K, V> Stream<V> descending(Map<K, Set<V>> groups, K key) {
    @Nullable Set<V> group = groups.get(key);
    return group instanceof NavigableSet<V> sorted
        ? sorted.descendingSet().stream()
        : of(groups, key).stream();
  }

  /**
   * Adds a value for a key. Most keys have a single value, which is stored as an immutable
   * singleton set, because a {@code TreeSet} needs five times the memory.
   */
  static <K, V extends Comparable<V>> void add(Map<K, Set<V>> groups, K key, V value) {
    @Nullable Set<V> group = groups.put(key, Set.of(value));
    if (group != null && !(group.size() == 1 && group.contains(value))) {
      Set<V> mutableGroup = group.size() == 1 ? new TreeSet<>(group) : group;
      mutableGroup.add(value);
      groups.put(key, mutableGroup);
    }
  }

  /**
   * Removes a value that was inserted with {@link #add}. Unlike {@link #remove}, this method
   * handles the immutable singleton sets that {@code add} creates.
   */
  static <K, V> void removeAdded(Map<K, Set<V>> groups, K key, V value) {
    @Nullable Set<V> group = groups.get(key);
    if (group != null && group.size() > 1) {
      group.remove(value);
    } else if (group != null && group.contains(value)) {
      groups.remove(key);
    }
  }

  static <K, V, C extends Collection<V>> void remove(Map<K, C> groups, K key, V value) {
    groups.computeIfPresent(
        key,
        (_, values) -> {
          values.remove(value);
          return values.isEmpty() ? null : values;
        });
  }
}
