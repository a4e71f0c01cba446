package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import org.jspecify.annotations.Nullable;

/**
 * All indexes of one cluster state. The state keeps this object to itself, so no other code can
 * change an index. Not thread-safe.
 */
public record Indexes(
    SegmentIndex segments,
    StorageUsageIndex usage,
    AccessKeyIndex accessKeys,
    OpenWorkIndex work,
    TargetQueue queue,
    TaskIndex tasks,
    SegmentQueue segmentQueue,
    VerificationQueue verifications,
    PendingDeletionIndex garbage,
    ExpiryIndex expiry,
    RosStackDeadlineIndex stacks,
    ChangedRegions changedRegions,
    ReverseReferenceIndex references,
    SnapshotIndex snapshots,
    ShareIndex shares,
    ImageIndex images,
    SnapshotHealthIndex health,
    SnapshotSimilarityIndex contents,
    VaultProtectionIndex protection,
    ImageNameIndex names,
    UnsettledVersionIndex unsettled,
    JobIndex jobs,
    StateCounts counts) {

  /** Returns empty indexes that read their entities from this state. */
  public static Indexes of(EntityLookup state) {
    SegmentIndex segments = new SegmentIndex(state);
    OpenWorkIndex work = new OpenWorkIndex(state, segments);
    TaskIndex tasks = new TaskIndex(state);
    RosStackDeadlineIndex stacks = new RosStackDeadlineIndex(state);
    ShareIndex shares = new ShareIndex();
    ImageNameIndex names = new ImageNameIndex();
    ImageIndex images = new ImageIndex(state, shares, names);
    return new Indexes(
        segments,
        new StorageUsageIndex(state, segments),
        new AccessKeyIndex(state),
        work,
        new TargetQueue(state),
        tasks,
        new SegmentQueue(state, work, tasks),
        new VerificationQueue(state, work),
        new PendingDeletionIndex(state),
        new ExpiryIndex(state, stacks),
        stacks,
        new ChangedRegions(),
        new ReverseReferenceIndex(state),
        new SnapshotIndex(state),
        shares,
        images,
        new SnapshotHealthIndex(state),
        new SnapshotSimilarityIndex(state),
        new VaultProtectionIndex(state, images),
        names,
        new UnsettledVersionIndex(state, names),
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
    unsettled.changed(before, after);
    jobs.changed(before, after);
    counts.changed(before, after);
  }
}
