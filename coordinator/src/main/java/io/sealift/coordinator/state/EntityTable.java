package io.sealift.coordinator.state;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entities by key. Each kind is sorted only from its first read in order. Few clusters ever
 * need this for images, snapshots, jobs or targets, and sorting their random ids would take a fifth
 * of a coordinator's start. Not thread-safe, not even for reading.
 */
final class EntityTable {
  private final Map<String, LargeMap<String, Entity>> kinds = new HashMap<>();

  /** Returns the entities of a key's kind: its first part, with the slash. */
  private LargeMap<String, Entity> tableOf(String key) {
    return kinds.computeIfAbsent(
        key.substring(0, key.indexOf('/') + 1), unused -> new LargeMap<>());
  }

  /** Replaces an entity, or removes it for null. Returns the earlier one. */
  @Nullable Entity put(String key, @Nullable Entity entity) {
    return tableOf(key).put(key, entity);
  }

  @Nullable Entity get(String key) {
    return tableOf(key).get(key);
  }

  /** Returns a live view of the entities with this prefix, which starts with a whole kind. */
  NavigableMap<String, Entity> byPrefix(String prefix) {
    return Collections.unmodifiableNavigableMap(
        tableOf(prefix).sorted().subMap(prefix, true, prefix + Character.MAX_VALUE, false));
  }

  NavigableMap<String, Entity> copy() {
    NavigableMap<String, Entity> all = new TreeMap<>();
    kinds.values().forEach(kind -> kind.copyTo(all));
    return all;
  }

  int size() {
    return kinds.values().stream().mapToInt(LargeMap::size).sum();
  }
}
