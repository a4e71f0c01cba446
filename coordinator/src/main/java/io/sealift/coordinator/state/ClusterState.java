package io.sealift.coordinator.state;

import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.KeyState;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All entities of the journal, and the indexes derived from them. {@link #apply} is the only way to
 * change the state, both live and on replay. It never fails and never reads the clock. Not
 * thread-safe.
 */
public final class ClusterState {
  private final EntityTable entities = new EntityTable();
  private final SegmentIndex segments = new SegmentIndex(this);
  private final UsageIndex usage = new UsageIndex(this);
  private final AccessKeyIndex accessKeys = new AccessKeyIndex();
  private final WorkIndex work = new WorkIndex(this);
  private final QueueIndex queue = new QueueIndex(this);
  private final TaskIndex tasks = new TaskIndex(this);
  private final SegmentQueue segmentQueue = new SegmentQueue(this);
  private final VerificationQueue verifications = new VerificationQueue(this);
  private final GarbageIndex garbage = new GarbageIndex(this);
  private final ExpiryIndex expiry = new ExpiryIndex(this);
  private final StackIndex stacks = new StackIndex(this);
  private final ChangedRegions changedRegions = new ChangedRegions();
  private final ReferenceIndex references = new ReferenceIndex(this);
  private final SnapshotIndex snapshots = new SnapshotIndex(this);
  private final ShareIndex shares = new ShareIndex(this);
  private final ImageIndex images = new ImageIndex(this);
  private final HealthIndex health = new HealthIndex(this);
  private final ContentIndex contents = new ContentIndex(this);
  private final ProtectionIndex protection = new ProtectionIndex(this);
  private final FamilyIndex families = new FamilyIndex();
  private final JobIndex jobs = new JobIndex();
  private final StateCounts counts = new StateCounts();

  private NavigableSet<RegionId> regions = Collections.emptyNavigableSet();

  /** Replaces the entity with this key; null removes it. */
  public void apply(String key, @Nullable Entity entity) {
    @Nullable Entity before = entities.put(key, entity);
    segments.changed(before, entity);
    usage.changed(before, entity);
    work.changed(before, entity);
    queue.changed(before, entity);
    accessKeys.changed(before, entity);
    tasks.changed(before, entity);
    segmentQueue.changed(before, entity);
    verifications.changed(before, entity);
    garbage.changed(before, entity);
    stacks.changed(before, entity);
    expiry.changed(key, before, entity);
    changedRegions.changed(before, entity);
    references.changed(key, before, entity);
    snapshots.changed(before, entity);
    images.changed(before, entity);
    health.changed(before, entity);
    contents.changed(before, entity);
    protection.changed(before, entity);
    families.changed(before, entity);
    jobs.changed(before, entity);
    counts.changed(before, entity);
    if (key.startsWith(Region.KIND)) {
      NavigableSet<RegionId> changed = new TreeSet<>(regions);
      if (before instanceof Region region) {
        changed.remove(region.region());
      }
      if (entity instanceof Region region && !region.isRemoved()) {
        changed.add(region.region());
      }
      regions = Collections.unmodifiableNavigableSet(changed);
    }
  }

  /** The cluster's regions, in order. The returned set never changes. */
  public Set<RegionId> regions() {
    return regions;
  }

  public Optional<Entity> find(String key) {
    return Optional.ofNullable(entities.get(key));
  }

  /** Returns the entity with this key or empty if its type differs. */
  public <E extends Entity> Optional<E> find(Class<E> type, String key) {
    return find(key).filter(type::isInstance).map(type::cast);
  }

  // The following methods take an id, or its text from a request.

  public Optional<Account> account(Object id) {
    return find(Account.class, Account.KIND + id);
  }

  public Optional<Image> image(Object id) {
    return find(Image.class, Image.KIND + id);
  }

  /** Returns the images that have this snapshot as a disk. */
  public Stream<Image> imagesOf(SnapshotId disk) {
    return images.madeOf(disk).stream().flatMap(id -> image(id).stream());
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

  public Optional<CopyTask> task(Object id) {
    return find(CopyTask.class, CopyTask.KIND + id);
  }

  public Optional<Operation> operation(Object id) {
    return find(Operation.class, Operation.KIND + id);
  }

  public Optional<RegionKey> key(Object id) {
    return find(RegionKey.class, RegionKey.KIND + id);
  }

  /**
   * Returns the state of a key that cannot be used. Empty if the key is enabled, or unknown: then
   * its region's key service decides.
   */
  public Optional<KeyState> unusable(KeyReference key) {
    return key(key)
        .map(known -> known.description().state())
        .filter(known -> known.failure().isPresent());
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

  public int size() {
    return entities.size();
  }

  /** Returns the entities with this prefix, which starts with a whole kind, ordered by key. */
  public NavigableMap<String, Entity> byPrefix(String prefix) {
    return entities.byPrefix(prefix);
  }

  public SegmentIndex segments() {
    return segments;
  }

  public AccessKeyIndex accessKeys() {
    return accessKeys;
  }

  public UsageIndex usage() {
    return usage;
  }

  public WorkIndex work() {
    return work;
  }

  public QueueIndex queue() {
    return queue;
  }

  public TaskIndex tasks() {
    return tasks;
  }

  public SegmentQueue segmentQueue() {
    return segmentQueue;
  }

  public VerificationQueue verifications() {
    return verifications;
  }

  public GarbageIndex garbage() {
    return garbage;
  }

  public ExpiryIndex expiry() {
    return expiry;
  }

  public StackIndex stacks() {
    return stacks;
  }

  public ChangedRegions changedRegions() {
    return changedRegions;
  }

  public ReferenceIndex references() {
    return references;
  }

  public SnapshotIndex snapshots() {
    return snapshots;
  }

  public ImageIndex images() {
    return images;
  }

  public ShareIndex shares() {
    return shares;
  }

  public HealthIndex health() {
    return health;
  }

  public ContentIndex contents() {
    return contents;
  }

  public ProtectionIndex protection() {
    return protection;
  }

  public FamilyIndex families() {
    return families;
  }

  public JobIndex jobs() {
    return jobs;
  }

  public StateCounts counts() {
    return counts;
  }
}
