package io.sealift.coordinator.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Stores entities by key, with one map for each entity kind. Each map starts as a hash map for fast
 * lookups, and is converted to a sorted map on its first prefix scan. Not thread-safe, not even for
 * reading.
 */
final class EntityTable {
  private final Map<String, Map<String, Entity>> tablesByKind = new HashMap<>();

  /** Returns a key's first part, with the slash. */
  private static String kind(String key) {
    return key.substring(0, key.indexOf('/') + 1);
  }

  private Map<String, Entity> tableOf(String key) {
    return tablesByKind.computeIfAbsent(kind(key), _ -> new HashMap<>());
  }

  /**
   * Stores the entity under the key, or removes the entry if {@code entity} is null. Returns the
   * previous entity, or null.
   */
  @Nullable Entity put(String key, @Nullable Entity entity) {
    return entity == null ? tableOf(key).remove(key) : tableOf(key).put(key, entity);
  }

  @Nullable Entity get(String key) {
    return tableOf(key).get(key);
  }

  /**
   * Returns a live view of the entities with keys that start with the prefix. The prefix must
   * include the entity kind and its slash, such as {@code image/}.
   */
  NavigableMap<String, Entity> byPrefix(String prefix) {
    Map<String, Entity> table = tableOf(prefix);
    NavigableMap<String, Entity> sorted =
        table instanceof NavigableMap<String, Entity> tree ? tree : new TreeMap<>(table);
    tablesByKind.put(kind(prefix), sorted);
    return Collections.unmodifiableNavigableMap(
        sorted.subMap(prefix, true, prefix + Character.MAX_VALUE, false));
  }

  NavigableMap<String, Entity> copy() {
    NavigableMap<String, Entity> entities = new TreeMap<>();
    tablesByKind.values().forEach(entities::putAll);
    return entities;
  }

  List<Entity> values() {
    List<Entity> entities = new ArrayList<>(size());
    tablesByKind.values().forEach(table -> entities.addAll(table.values()));
    return entities;
  }

  int size() {
    return tablesByKind.values().stream().mapToInt(Map::size).sum();
  }
}
