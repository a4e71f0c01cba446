package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entities;
import io.sealift.coordinator.state.Entity;
import org.jspecify.annotations.Nullable;

/**
 * All indexes of one cluster state. The state keeps this object to itself, so no other code can
 * change an index. Not thread-safe.
 */
public record Indexes(
    SegmentIndex segments,
    UsageIndex usage,
    AccessKeyIndex accessKeys,
    OpenWorkIndex work,
    TargetQueue queue,
    TaskIndex tasks,
    SegmentQueue segmentQueue,
    VerificationQueue verifications,
    GarbageIndex garbage,
    ExpiryIndex expiry,
    StackIndex stacks,
    ChangedRegions changedRegions,
    ReferenceIndex references,
    SnapshotIndex snapshots,
    ShareIndex shares,
    ImageIndex images,
    SnapshotHealthIndex health,
    ContentIndex contents,
    VaultProtectionIndex protection,
    NameIndex names,
    JobIndex jobs,
    StateCounts counts) {

  /** Returns empty indexes that read their entities from this state. */
  public static Indexes of(Entities state) {
    SegmentIndex segments = new SegmentIndex(state);
    OpenWorkIndex work = new OpenWorkIndex(state, segments);
    TaskIndex tasks = new TaskIndex(state);
    StackIndex stacks = new StackIndex(state);
    ShareIndex shares = new ShareIndex();
    NameIndex names = new NameIndex();
    ImageIndex images = new ImageIndex(state, shares, names);
    return new Indexes(
        segments,
        new UsageIndex(state, segments),
        new AccessKeyIndex(state),
        work,
        new TargetQueue(state),
        tasks,
        new SegmentQueue(state, work, tasks),
        new VerificationQueue(state, work),
        new GarbageIndex(state),
        new ExpiryIndex(state, stacks),
        stacks,
        new ChangedRegions(),
        new ReferenceIndex(state),
        new SnapshotIndex(state),
        shares,
        images,
        new SnapshotHealthIndex(state),
        new ContentIndex(state),
        new VaultProtectionIndex(state, images),
        names,
        new JobIndex(),
        new StateCounts());
  }

  /**
   * Updates the indexes after the state has replaced an entity. The order matters, because an index
   * may read the ones before it.
   *
   * @param before null if the key is new
   * @param after null if the entity was removed
   */
  public void changed(String key, @Nullable Entity before, @Nullable Entity after) {
    segments.changed(before, after);
    usage.changed(before, after);
    work.changed(before, after);
    queue.changed(before, after);
    accessKeys.changed(before, after);
    tasks.changed(before, after);
    segmentQueue.changed(before, after);
    verifications.changed(before, after);
    garbage.changed(before, after);
    stacks.changed(before, after);
    expiry.changed(key, before, after);
    changedRegions.changed(before, after);
    references.changed(key, before, after);
    snapshots.changed(before, after);
    images.changed(before, after);
    health.changed(before, after);
    contents.changed(before, after);
    protection.changed(before, after);
    names.changed(before, after);
    jobs.changed(before, after);
    counts.changed(before, after);
  }
}
