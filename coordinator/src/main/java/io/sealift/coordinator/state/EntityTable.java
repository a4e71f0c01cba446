package io.sealift.coordinator.state;

import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The entities by key. The kinds that grow with the number of images are sorted only from their
 * first read in order, which few clusters ever need. Sorting their random ids would take a fifth of
 * a coordinator's start. Not thread-safe, not even for reading.
 */
final class EntityTable {
  private static final List<String> NUMEROUS =
      List.of(Image.KIND, Snapshot.KIND, CopyJob.KIND, TargetCopy.KIND, TargetHistory.KIND);

  // One tree for each kind, because a read may sort one kind while it visits another.
  private final Map<String, TreeMap<String, Entity>> sorted = new HashMap<>();
  private final Map<String, HashedEntities> unsorted = new HashMap<>();

  EntityTable() {
    NUMEROUS.forEach(kind -> unsorted.put(kind, new HashedEntities()));
  }

  /** Returns the first part of a key, with its slash. */
  private static String kindOf(String key) {
    return key.substring(0, key.indexOf('/') + 1);
  }

  /** Replaces an entity, or removes it for null. Returns the earlier one. */
  @Nullable Entity put(String key, @Nullable Entity entity) {
    String kind = kindOf(key);
    @Nullable HashedEntities hashed = unsorted.get(kind);
    // Some ids are derived from request tokens, so a user could fill one bucket.
    if (hashed != null && !hashed.isCrowded(key)) {
      return entity == null ? hashed.remove(key) : hashed.put(key, entity);
    }
    return entity == null ? tree(kind).remove(key) : tree(kind).put(key, entity);
  }

  @Nullable Entity get(String key) {
    String kind = kindOf(key);
    @Nullable HashedEntities hashed = unsorted.get(kind);
    return hashed == null ? tree(kind).get(key) : hashed.get(key);
  }

  /** Sorts the kind if necessary. */
  private NavigableMap<String, Entity> tree(String kind) {
    TreeMap<String, Entity> tree = sorted.computeIfAbsent(kind, unused -> new TreeMap<>());
    @Nullable HashedEntities hashed = unsorted.remove(kind);
    if (hashed != null) {
      hashed.copyTo(tree);
    }
    return tree;
  }

  /** Returns a live view of the entities with this prefix, which starts with a whole kind. */
  NavigableMap<String, Entity> byPrefix(String prefix) {
    return Collections.unmodifiableNavigableMap(
        tree(kindOf(prefix)).subMap(prefix, true, prefix + Character.MAX_VALUE, false));
  }

  NavigableMap<String, Entity> copy() {
    NavigableMap<String, Entity> all = new TreeMap<>();
    sorted.values().forEach(all::putAll);
    unsorted.values().forEach(kind -> kind.copyTo(all));
    return all;
  }

  int size() {
    return sorted.values().stream().mapToInt(Map::size).sum()
        + unsorted.values().stream().mapToInt(HashedEntities::size).sum();
  }
}
