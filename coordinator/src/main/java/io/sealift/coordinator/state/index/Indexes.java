package io.sealift.coordinator.state.index;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.soabase.recordbuilder.core.RecordBuilder;
import org.jspecify.annotations.Nullable;

/**
 * All indexes of one cluster state. The state keeps this object to itself, so no other code can
 * change an index. Not thread-safe.
 */
@RecordBuilder
public record Indexes(
    SegmentIndex segments,
    StorageUsageIndex usage,
    AccessKeyIndex accessKeys,
    OpenWorkIndex work,
    TargetQueue queue,
    TaskIndex tasks,
    SegmentQueue segmentQueue,
    VerificationQueue verifications,
    PendingDeletionIndex pendingDeletions,
    ExpiryIndex expiry,
    RosStackDeadlineIndex stacks,
    ChangedRegions changedRegions,
    ReverseReferenceIndex references,
    SnapshotIndex snapshots,
    ShareIndex shares,
    ImageIndex images,
    SnapshotHealthIndex health,
    SnapshotSimilarityIndex similarity,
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
    return IndexesBuilder.builder()
        .segments(segments)
        .usage(new StorageUsageIndex(state, segments))
        .accessKeys(new AccessKeyIndex(state))
        .work(work)
        .queue(new TargetQueue(state))
        .tasks(tasks)
        .segmentQueue(new SegmentQueue(state, work, tasks))
        .verifications(new VerificationQueue(state, work))
        .pendingDeletions(new PendingDeletionIndex(state))
        .expiry(new ExpiryIndex(state, stacks))
        .stacks(stacks)
        .changedRegions(new ChangedRegions())
        .references(new ReverseReferenceIndex(state))
        .snapshots(new SnapshotIndex(state))
        .shares(shares)
        .images(images)
        .health(new SnapshotHealthIndex(state))
        .similarity(new SnapshotSimilarityIndex(state))
        .protection(new VaultProtectionIndex(state, images))
        .names(names)
        .unsettled(new UnsettledVersionIndex(state, names))
        .jobs(new JobIndex())
        .counts(new StateCounts())
        .build();
  }

  /**
   * Updates the indexes after the state has replaced an entity. The order matters, because an index
   * may read the ones before it.
   *
   * @param before null if the key is new
   * @param after null if the entity was removed
   */
  public void onChange(String key, @Nullable Entity before, @Nullable Entity after) {
    segments.onChange(before, after);
    usage.onChange(before, after);
    work.onChange(before, after);
    queue.onChange(before, after);
    accessKeys.onChange(before, after);
    tasks.onChange(before, after);
    segmentQueue.onChange(before, after);
    verifications.onChange(before, after);
    pendingDeletions.onChange(before, after);
    stacks.onChange(before, after);
    expiry.onChange(key, before, after);
    changedRegions.onChange(before, after);
    references.onChange(key, before, after);
    snapshots.onChange(before, after);
    images.onChange(before, after);
    health.onChange(before, after);
    similarity.onChange(before, after);
    protection.onChange(before, after);
    names.onChange(before, after);
    unsettled.onChange(before, after);
    jobs.onChange(before, after);
    counts.onChange(before, after);
  }
}
