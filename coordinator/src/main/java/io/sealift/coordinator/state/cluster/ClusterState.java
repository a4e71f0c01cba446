package io.sealift.coordinator.state.cluster;

import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.index.AccessKeyIndex;
import io.sealift.coordinator.state.index.ChangedRegions;
import io.sealift.coordinator.state.index.ExpiryIndex;
import io.sealift.coordinator.state.index.ImageIndex;
import io.sealift.coordinator.state.index.ImageNameIndex;
import io.sealift.coordinator.state.index.Indexes;
import io.sealift.coordinator.state.index.JobIndex;
import io.sealift.coordinator.state.index.OpenWorkIndex;
import io.sealift.coordinator.state.index.PendingDeletionIndex;
import io.sealift.coordinator.state.index.ReverseReferenceIndex;
import io.sealift.coordinator.state.index.RosStackDeadlineIndex;
import io.sealift.coordinator.state.index.SegmentIndex;
import io.sealift.coordinator.state.index.SegmentQueue;
import io.sealift.coordinator.state.index.ShareIndex;
import io.sealift.coordinator.state.index.SnapshotHealthIndex;
import io.sealift.coordinator.state.index.SnapshotIndex;
import io.sealift.coordinator.state.index.SnapshotSimilarityIndex;
import io.sealift.coordinator.state.index.StateCounts;
import io.sealift.coordinator.state.index.StorageUsageIndex;
import io.sealift.coordinator.state.index.TargetQueue;
import io.sealift.coordinator.state.index.TaskIndex;
import io.sealift.coordinator.state.index.UnsettledVersionIndex;
import io.sealift.coordinator.state.index.VaultProtectionIndex;
import io.sealift.coordinator.state.index.VerificationQueue;
import io.sealift.model.SnapshotId;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All entities of the journal, and the indexes derived from them. {@link #apply} is the only way to
 * change the state, both live and on replay. It never fails and never reads the clock. Not
 * thread-safe.
 */
public final class ClusterState extends EntityLookup {
  private final Indexes indexes = Indexes.of(this);
  private BiConsumer<String, Optional<Entity>> observer = (key, before) -> {};

  /** Replaces the entity with this key; null removes it. */
  public void apply(String key, @Nullable Entity entity) {
    @Nullable Entity before = put(key, entity);
    indexes.onChange(key, before, entity);
    observer.accept(key, Optional.ofNullable(before));
  }

  /**
   * Sets the one observer, which gets the key and the previous entity after each {@link #apply}. It
   * must be fast, and must not throw.
   */
  public void setObserver(BiConsumer<String, Optional<Entity>> newObserver) {
    observer = newObserver;
  }

  /** Returns the images that have this snapshot as a disk. */
  public Stream<Image> imagesOf(SnapshotId disk) {
    return images().usingSnapshot(disk).stream().flatMap(id -> image(id).stream());
  }

  public SegmentIndex segments() {
    return indexes.segments();
  }

  public AccessKeyIndex accessKeys() {
    return indexes.accessKeys();
  }

  public StorageUsageIndex usage() {
    return indexes.usage();
  }

  public OpenWorkIndex openWork() {
    return indexes.work();
  }

  public TargetQueue queue() {
    return indexes.queue();
  }

  public TaskIndex tasks() {
    return indexes.tasks();
  }

  public SegmentQueue segmentQueue() {
    return indexes.segmentQueue();
  }

  public VerificationQueue verifications() {
    return indexes.verifications();
  }

  public PendingDeletionIndex pendingDeletions() {
    return indexes.pendingDeletions();
  }

  public ExpiryIndex expiry() {
    return indexes.expiry();
  }

  public RosStackDeadlineIndex stacks() {
    return indexes.stacks();
  }

  public ChangedRegions changedRegions() {
    return indexes.changedRegions();
  }

  public ReverseReferenceIndex references() {
    return indexes.references();
  }

  public SnapshotIndex snapshots() {
    return indexes.snapshots();
  }

  public ImageIndex images() {
    return indexes.images();
  }

  public ShareIndex shares() {
    return indexes.shares();
  }

  public SnapshotHealthIndex health() {
    return indexes.health();
  }

  public SnapshotSimilarityIndex similarity() {
    return indexes.similarity();
  }

  public VaultProtectionIndex protection() {
    return indexes.protection();
  }

  public ImageNameIndex names() {
    return indexes.names();
  }

  public UnsettledVersionIndex unsettled() {
    return indexes.unsettled();
  }

  public JobIndex jobs() {
    return indexes.jobs();
  }

  public StateCounts counts() {
    return indexes.counts();
  }
}
