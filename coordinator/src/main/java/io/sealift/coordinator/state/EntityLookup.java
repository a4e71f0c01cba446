package io.sealift.coordinator.state;

import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyState;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * All entities of the journal, by key. Entities and indexes read the cluster state through this
 * class, so they can neither change it nor reach its indexes. Not thread-safe.
 */
public abstract class EntityLookup {
  private final EntityTable entities = new EntityTable();
  private NavigableSet<RegionId> regions = Collections.emptyNavigableSet();

  /**
   * Stores the entity under the key, or removes the entry if {@code entity} is null. Returns the
   * previous entity, or null.
   */
  protected final @Nullable Entity put(String key, @Nullable Entity entity) {
    @Nullable Entity before = entities.put(key, entity);
    if (key.startsWith(Region.KIND)) {
      NavigableSet<RegionId> updatedRegions = new TreeSet<>(regions);
      if (before instanceof Region region) {
        updatedRegions.remove(region.region());
      }
      if (entity instanceof Region region && !region.isRemoved()) {
        updatedRegions.add(region.region());
      }
      regions = Collections.unmodifiableNavigableSet(updatedRegions);
    }
    return before;
  }

  /** The cluster's regions, in order. The returned set never changes. */
  public Set<RegionId> regions() {
    return regions;
  }

  public Optional<Entity> find(String key) {
    return Optional.ofNullable(entities.get(key));
  }

  /** Returns the entity with this key, or empty if it is absent or has another type. */
  public <E extends Entity> Optional<E> find(Class<E> type, String key) {
    return find(key).filter(type::isInstance).map(type::cast);
  }

  // The following lookups accept either a typed id or the id as a string from a request.

  public Optional<Account> account(Object id) {
    return find(Account.class, Account.KIND + id);
  }

  public Optional<Image> image(Object id) {
    return find(Image.class, Image.KIND + id);
  }

  public Optional<Snapshot> snapshot(Object id) {
    return find(Snapshot.class, Snapshot.KIND + id);
  }

  public Optional<CopyJob> job(Object id) {
    return find(CopyJob.class, CopyJob.KIND + id);
  }

  public Optional<TargetCopy> target(Object id) {
    return find(TargetCopy.class, TargetCopy.KIND + id);
  }

  public Optional<AgentTask> task(Object id) {
    return find(AgentTask.class, AgentTask.KIND + id);
  }

  public Optional<Operation> operation(Object id) {
    return find(Operation.class, Operation.KIND + id);
  }

  public Optional<RegionKey> key(Object id) {
    return find(RegionKey.class, RegionKey.KIND + id);
  }

  /**
   * Returns the state of an encryption key if that state forbids its use. Empty if the key is
   * enabled, or if the journal does not know it; the region's key service checks unknown keys.
   */
  public Optional<KeyState> unusableKeyState(KeyReference key) {
    return key(key)
        .map(regionKey -> regionKey.description().state())
        .filter(keyState -> keyState.failure().isPresent());
  }

  /** Returns the targets of the job in the order of the request. */
  public List<TargetCopy> targets(CopyJob job) {
    return job.targets().stream()
        .flatMap(region -> target(new TargetId(job.jobId(), region)).stream())
        .toList();
  }

  /**
   * Returns all entities of one kind, ordered by key. {@code kind} is the first part of the key,
   * with its slash. For a million images, snapshots, jobs or targets, the first call takes seconds.
   */
  @SuppressWarnings("unchecked") // All keys of one kind hold entities of the same type.
  public <E extends Entity> Collection<E> all(Class<E> type, String kind) {
    return (Collection<E>) byPrefix(kind).values();
  }

  /** Returns a copy of all entities, ordered by key. */
  public NavigableMap<String, Entity> entities() {
    return entities.copy();
  }

  /** Returns a copy of all entities in any order, which holds a lock far shorter than sorting. */
  public List<Entity> unorderedEntities() {
    return entities.values();
  }

  public int size() {
    return entities.size();
  }

  /**
   * Returns the entities with keys that start with the prefix, ordered by key. The prefix must
   * include the entity kind and its slash, such as {@code image/}.
   */
  public NavigableMap<String, Entity> byPrefix(String prefix) {
    return entities.byPrefix(prefix);
  }
}
