package io.sealift.coordinator.policy.retention;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.CancelCopy;
import io.sealift.coordinator.policy.AccountScopedLookup;
import io.sealift.coordinator.policy.RequestFieldValidator;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Validates requests to delete images and snapshots, and to cancel copies. */
public final class DeletionValidator {
  private DeletionValidator() {}

  /**
   * Returns the unfinished copy that the request cancels.
   *
   * @throws RefusedException with {@code UNKNOWN_REGION}, {@code NO_SUCH_IMAGE}, {@code
   *     NOT_A_COPY}, {@code COPY_COMPLETED} or {@code COPY_FAILED}
   */
  public static Image requireCancellableCopy(
      ClusterState state, AccountId account, CancelCopy request) {
    String region =
        RequestFieldValidator.region("region", request.region(), state.regions()).value();
    Image image =
        new AccountScopedLookup(state, account)
            .requireImage(Optional.of(region), request.imageId());
    if (image.source().isEmpty()) {
      throw new RefusedException(RefusalReason.NOT_A_COPY, "imageId", image.imageId());
    }
    if (!image.isBeingCreated()) {
      throw new RefusedException(
          image.isFinished() ? RefusalReason.COPY_COMPLETED : RefusalReason.COPY_FAILED, "imageId");
    }
    return image;
  }

  /**
   * Returns the image that the request deletes.
   *
   * @throws RefusedException with {@code NO_SUCH_IMAGE}, {@code IMAGE_BEING_COPIED}, {@code
   *     IMAGE_BEING_IMPORTED}, {@code IMAGE_SHARED} or {@code IMAGE_HELD}, or with {@code CONFLICT}
   *     if a pin or a replication rule keeps the image
   */
  public static Image requireDeletableImage(
      ClusterState state, AccountId account, CatalogCommand.DeleteImage request) {
    Image image =
        new AccountScopedLookup(state, account).requireImage(request.region(), request.imageId());
    requireIdle(state, image);
    requireNotRetained(state, image);
    if (!request.force()) {
      HoldValidator.requireNoHolds(state, image);
    }
    return image;
  }

  /**
   * Refuses to delete the only version of a name that has a replication rule, because that would
   * also delete the rule.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public static void requireRuleStays(ImageVersions versions) {
    if (versions.rule().isPresent() && versions.newestFirst().limit(2).count() == 1) {
      throw RefusedException.conflict(
              "imageId",
              "the replication rule of %1$s would end with its only version"
                  .formatted(versions.id().name()))
          .remedy(
              "import another one first, or run",
              "image delete",
              versions.id().name(),
              "--all-versions");
    }
  }

  /**
   * Refuses to delete or rename an image that a pin or the name's replication rule still needs.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public static void requireNotRetained(ClusterState state, Image image) {
    ImageVersions versions = new ImageVersions(state, image.version().nameId());
    boolean isLastCopy =
        image.isFinished()
            && versions.images(image.version()).filter(Image::isFinished).count() == 1;
    if (isLastCopy && Version.of(state, image.version()).pinned()) {
      throw RefusedException.conflict(
          "imageId", "%s is pinned; unpin it first".formatted(image.version()));
    }
    if (versions.images(image.version()).count() == 1) {
      requireRuleStays(versions);
    }
    Optional<ReplicationRule> rule = versions.rule();
    if (rule.isEmpty() || !image.isFinished()) {
      return;
    }
    boolean wouldBeReplicatedAgain =
        image.status() == ImageStatus.AVAILABLE
            && rule.get().covers(image.region())
            && versions.in(image.version(), image.region()).equals(Optional.of(image))
            && RetainedVersions.of(versions, rule.get()).wants(image.version(), image.region());
    boolean isLastCopyOfLatest =
        isLastCopy && versions.latest().map(Version::id).equals(Optional.of(image.version()));
    if (wouldBeReplicatedAgain || isLastCopyOfLatest) {
      throw RefusedException.conflict(
          "imageId",
          "the replication rule keeps %s in region %s; delete this version in all regions, or change the rule"
              .formatted(image.version(), image.region()));
    }
  }

  /**
   * Refuses to delete an image and its snapshots while a job or another account uses them.
   *
   * @throws RefusedException with {@code IMAGE_BEING_COPIED}, {@code IMAGE_BEING_IMPORTED}, {@code
   *     IMAGE_SHARED} or {@code SNAPSHOT_BEING_COPIED}
   */
  public static void requireUnused(ClusterState state, Image image) {
    requireIdle(state, image);
    image
        .snapshots()
        .forEach(
            id -> new AccountScopedLookup(state, image.account()).requireNotCopied("imageId", id));
  }

  private static void requireIdle(ClusterState state, Image image) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, image.account());
    ImageId id = image.imageId();
    if (image.isBeingCreated()) {
      throw new RefusedException(
          image.source().isPresent()
              ? RefusalReason.IMAGE_BEING_COPIED
              : RefusalReason.IMAGE_BEING_IMPORTED,
          "imageId",
          id,
          image.jobId());
    }
    lookup
        .runningCopyOf(id, Optional.empty())
        .ifPresent(copy -> {
          throw new RefusedException(RefusalReason.IMAGE_BEING_COPIED, "imageId", id, copy.jobId());
        });

    // Only a share of this version or image prevents the deletion. A share of the whole name does
    // not, because retention could then never delete anything.
    boolean isVersionShared =
        image.status() == ImageStatus.AVAILABLE
            && state
                .shares()
                .covering(image.version())
                .anyMatch(share -> share.subject().number().isPresent());
    if (isVersionShared
        || (image.isFinished() && !state.shares().withSubject(Share.Subject.of(id)).isEmpty())) {
      throw new RefusedException(RefusalReason.IMAGE_SHARED, "imageId", id);
    }
  }

  /**
   * Returns the snapshots to delete with an image: those that no other image uses. If the image is
   * lost, its surviving snapshots are kept, because the owner does not expect this deletion to
   * destroy data.
   *
   * @throws RefusedException with {@code SNAPSHOT_BEING_COPIED} while the owner copies a snapshot
   *     of the image
   */
  public static List<SnapshotId> exclusiveSnapshots(ClusterState state, Image image) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, image.account());
    image.snapshots().forEach(id -> lookup.requireNotCopied("imageId", id));
    return image
        .disks(state)
        .filter(snapshot -> image.status() != ImageStatus.LOST || snapshot.isLost())
        .map(Snapshot::snapshotId)
        .filter(id -> Set.of(image.imageId()).containsAll(state.images().usingSnapshot(id)))
        .toList();
  }

  /**
   * Returns the account's snapshot if it may be deleted.
   *
   * @throws RefusedException with {@code NO_SUCH_SNAPSHOT}, {@code SNAPSHOT_USED} or {@code
   *     SNAPSHOT_BEING_COPIED}
   */
  public static Snapshot requireDeletableSnapshot(
      ClusterState state, AccountId account, String id) {
    AccountScopedLookup lookup = new AccountScopedLookup(state, account);
    Snapshot snapshot = lookup.requireSnapshot(id);
    state.images().usingSnapshot(snapshot.snapshotId()).stream()
        .findFirst()
        .ifPresent(image -> {
          throw new RefusedException(RefusalReason.SNAPSHOT_USED, "snapshotId", image);
        });
    lookup.requireNotCopied("snapshotId", snapshot.snapshotId());
    return snapshot;
  }
}
