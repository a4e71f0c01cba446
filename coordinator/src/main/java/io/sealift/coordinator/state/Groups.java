package io.sealift.coordinator.state;

import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Changes maps of collections that contain no empty collection. */
final class Groups {
  private Groups() {}

  /** Adds a value to a sorted list that does not contain it. Most values go to the end. */
  static <V> void insert(List<V> sorted, V value, Comparator<V> order) {
    if (sorted.isEmpty() || order.compare(sorted.get(sorted.size() - 1), value) < 0) {
      sorted.add(value);
    } else {
      sorted.add(-Collections.binarySearch(sorted, value, order) - 1, value);
    }
  }

  /** Removes a value from its collection, and the collection if it is empty then. */
  static <K, V, C extends Collection<V>> void remove(Map<K, C> groups, K key, V value) {
    groups.computeIfPresent(
        key,
        (same, values) -> {
          values.remove(value);
          return values.isEmpty() ? null : values;
        });
  }
}
