package io.sealift.coordinator.policy;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.UnusableReason;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import java.util.Optional;

/** Refuses work with images and snapshots that cannot be used, and names the reason. */
public final class ImageUsabilityValidator {
  private ImageUsabilityValidator() {}

  /**
   * Refuses an image that is unfinished, lost, damaged, unreachable or without a usable key.
   * Accepts a deprecated image.
   *
   * @throws RefusedException with {@code SOURCE_KEY_NOT_ENABLED} for a disabled key, and otherwise
   *     with {@code IMAGE_NOT_AVAILABLE}
   */
  public static void require(ClusterState state, Image image) {
    UnusableReason.of(state, image).ifPresent(cause -> refuse(image, cause));
    if (image.status() != ImageStatus.AVAILABLE) {
      RefusedException refusal =
          new RefusedException(
              RefusalReason.IMAGE_NOT_AVAILABLE, "imageId", image.imageId(), image.status());
      throw image.isBeingCreated()
          ? refusal.remedy("to wait for it", "job watch", image.jobId())
          : refusal;
    }
  }

  /**
   * Refuses an image that cannot be read at all. Accepts a damaged image if its store and key are
   * available.
   *
   * @throws RefusedException with {@code SOURCE_KEY_NOT_ENABLED} or {@code IMAGE_NOT_AVAILABLE}
   */
  public static void requireReadable(ClusterState state, Image image) {
    if (image.status() != ImageStatus.DAMAGED) {
      require(state, image);
      return;
    }
    image
        .disks(state)
        .flatMap(disk -> UnusableReason.ofAccess(state, disk).stream())
        .findFirst()
        .ifPresent(cause -> refuse(image, cause));
  }

  /** Refuses a snapshot that is unfinished, lost, damaged, unreachable or without a usable key. */
  public static void require(ClusterState state, String field, Snapshot snapshot) {
    Optional<UnusableReason> cause = UnusableReason.of(state, snapshot);
    cause.ifPresent(
        reason -> requireEnabledKey(field, "snapshot " + snapshot.snapshotId(), reason));
    if (cause.isPresent() || snapshot.status() != Snapshot.Status.AVAILABLE) {
      throw new RefusedException(
          RefusalReason.SNAPSHOT_NOT_AVAILABLE,
          field,
          snapshot.snapshotId(),
          cause.map(ImageUsabilityValidator::describe).orElse(snapshot.status().name()));
    }
  }

  public static void refuse(Image image, UnusableReason cause) {
    requireEnabledKey("imageId", "image " + image.imageId(), cause);
    throw new RefusedException(
        RefusalReason.IMAGE_NOT_AVAILABLE, "imageId", image.imageId(), describe(cause));
  }

  // Refuses a disabled encryption key with a distinct reason, because the API documents a separate
  // error code for it.
  private static void requireEnabledKey(String field, String subject, UnusableReason cause) {
    if (cause.status() == ImageStatus.KEY_DISABLED) {
      throw new RefusedException(
          RefusalReason.SOURCE_KEY_NOT_ENABLED, field, subject, describe(cause));
    }
  }

  private static String describe(UnusableReason cause) {
    return cause.status() + ": " + cause.reason();
  }
}
