package io.sealift.coordinator.site;

import io.sealift.coordinator.state.AcceptedRequest;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.KeyAlias;
import io.sealift.coordinator.state.PendingSnapshotDeletion;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.RegionTraffic;
import io.sealift.coordinator.state.Repair;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Scrub;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.publisher.PublisherKey;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of the cluster state, and marks the parts of views that depend on them as
 * stale. Any record without a rule here invalidates all access keys, keys and revocations, so that
 * they need no list of dependencies. Use it only under the state's lock.
 */
final class ViewInvalidator {
  /** Frequent records that are in no view. This list only saves work. */
  private static final List<String> IGNORED_KEY_PREFIXES =
      List.of(
          SealedSegment.KIND,
          AgentTask.KIND,
          CopyJob.KIND,
          TargetHistory.KIND,
          AcceptedRequest.KIND,
          CommandOutcome.KIND,
          RegionTraffic.KIND,
          FollowingHost.KIND,
          PendingSnapshotDeletion.KIND,
          Scrub.KIND,
          JournalRevision.KEY,
          ClockReading.KEY);

  private final Map<RegionId, IncrementalView> views;

  /** The changed records as they were at the last {@link #invalidate}, by key. */
  private final Map<String, Optional<Entity>> previousEntities = new LinkedHashMap<>();

  private final Set<ImageNameId> changedNames = new HashSet<>();

  /** Whether a pin, a rule or a hold has changed since {@link #takeProtectionChanged}. */
  private boolean isProtectionChanged;

  /** Creates an invalidator for the views that the caller keeps in this map. */
  ViewInvalidator(Map<RegionId, IncrementalView> views) {
    this.views = views;
  }

  /** Notes a change, as the observer of the {@link ClusterState}. */
  void onChange(String key, Optional<Entity> before) {
    if (IGNORED_KEY_PREFIXES.stream().noneMatch(key::startsWith)) {
      previousEntities.putIfAbsent(key, before);
    }
  }

  /** Applies the changes since the last call to the views. */
  void invalidate(ClusterState state) {
    previousEntities.forEach((key, entity) -> {
      Optional<Entity> before = entity.map(ViewInvalidator::withoutProgress);
      Optional<Entity> after = state.find(key).map(ViewInvalidator::withoutProgress);
      if (!before.equals(after)) {
        isProtectionChanged |= !retentionProtection(before).equals(retentionProtection(after));
        boolean trustChanged = !trustedKeys(before).equals(trustedKeys(after));
        Stream.concat(before.stream(), after.stream())
            .forEach(changedEntity -> invalidateFor(state, changedEntity, trustChanged));
      }
    });
    previousEntities.clear();
    changedNames.forEach(
        nameRecord -> views.values().forEach(view -> view.checkLatest(state, nameRecord)));
    changedNames.clear();
  }

  /**
   * Returns whether all sites must learn the journal's position although their views may be the
   * same, and resets that. Some site must be able to prove the loss of a pin, a rule or a hold
   * before a journal without it deletes an image. The image's own region is not enough, because it
   * may be rolled back together with the head office.
   */
  boolean takeProtectionChanged() {
    boolean wasChanged = isProtectionChanged;
    isProtectionChanged = false;
    return wasChanged;
  }

  /** Returns the part of a record that decides whether retention may delete an image. */
  private static Optional<?> retentionProtection(Optional<Entity> entity) {
    return entity.orElse(null) instanceof ImageNameRecord nameRecord
        ? nameRecord.rule()
        : entity
            .filter(candidate ->
                candidate instanceof Hold
                    || (candidate instanceof Version version && version.pinned()))
            .map(Entity::key);
  }

  private static Entity withoutProgress(Entity entity) {
    return entity instanceof Version version
        ? version.withCopies(List.of()).withExpiredAt(Map.of()).withPilotSince(Optional.empty())
        : entity;
  }

  private static List<PublisherKey> trustedKeys(Optional<Entity> entity) {
    return entity.orElse(null) instanceof ImageNameRecord nameRecord
        ? nameRecord.rule().map(ReplicationRule::trust).orElse(List.of())
        : List.of();
  }

  private void invalidateFor(ClusterState state, Entity entity, boolean trustChanged) {
    switch (entity) {
      case Image image -> {
        invalidateImage(image);
        // A region lists only its best image of a version, with the ids of those that it replaces.
        state.names().images(image.version()).stream()
            .filter(other -> other.region().equals(image.region()))
            .forEach(this::invalidateImage);
      }
      case Version version -> state.names().images(version.id()).forEach(this::invalidateImage);
      case ImageNameRecord nameRecord -> {
        changedNames.add(nameRecord.id());
        if (trustChanged) {
          invalidateAll(state, Share.Subject.of(nameRecord.id()));
        }
      }
      case Share share -> invalidateAll(state, share.subject());
      case ExtendedImageAttributes attributes ->
          state.image(attributes.imageId()).ifPresent(this::invalidateImage);
      case Hold hold -> state.image(hold.imageId()).ifPresent(this::invalidateImage);
      case Snapshot disk -> state.imagesOf(disk.snapshotId()).forEach(this::invalidateImage);
      case Repair repair -> state.imagesOf(repair.snapshotId()).forEach(this::invalidateImage);
      case TargetCopy target ->
          state
              .references()
              .repairBy(target.jobId())
              .ifPresent(repair -> invalidateFor(state, repair, false));
      default -> {
        views.values().forEach(IncrementalView::invalidateRights);
        if (entity instanceof RegionKey key) {
          views.values().forEach(view -> view.invalidateKey(key.description().keyId()));
        } else if (entity instanceof KeyAlias alias) {
          views.values().forEach(view -> view.invalidateKey(alias.keyId()));
        }
      }
    }
  }

  private void invalidateAll(ClusterState state, Share.Subject subject) {
    state
        .names()
        .coveredBy(subject)
        .forEach(id -> state.image(id).ifPresent(this::invalidateImage));
  }

  private void invalidateImage(Image image) {
    changedNames.add(image.version().nameId());
    @Nullable IncrementalView view = views.get(image.region());
    if (view != null && image.isFinished()) {
      view.invalidateImage(image.imageId());
    }
  }
}
