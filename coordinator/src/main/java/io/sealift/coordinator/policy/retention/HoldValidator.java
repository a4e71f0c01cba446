package io.sealift.coordinator.policy.retention;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.state.Hold;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.RefusalReason;
import io.sealift.protocol.api.RefusedException;
import io.sealift.protocol.message.TextSanitizer;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Validates and enforces holds, which protect an image from deletion while a VM's linked disk needs
 * it.
 */
public final class HoldValidator {
  public static final int MAX_HOLDS_PER_IMAGE = 1_000;
  private static final int MAX_HOLDS_PER_ACCOUNT = 10_000;

  /**
   * The maximum number of holds that one access key may have on one image. It is below the limit
   * per image, so that one host cannot use up all holds.
   */
  public static final int MAX_HOLDS_PER_KEY_AND_IMAGE = 800;

  /**
   * The maximum total size of one access key's hold records, enough for about 1,500 holds. Holds
   * are part of each backup, and a remote site accepts only backups up to 4 MiB.
   */
  private static final int MAX_BYTES_PER_KEY = 256 << 10;

  private static final int MAX_HOST_CHARACTERS = 255;
  private static final int MAX_PATH_CHARACTERS = 512;
  private static final String FIELD = "imageId";

  private HoldValidator() {}

  /**
   * Checks a new hold.
   *
   * @throws RefusedException with {@code INVALID} for a bad host or path, {@code
   *     IMAGE_NOT_AVAILABLE} if the image cannot be read, or {@code CONFLICT} at a limit of holds
   */
  public static void requireAllowed(
      ClusterState state, Image image, CatalogCommand.AddHold request) {
    requireText("host", request.host(), MAX_HOST_CHARACTERS);
    requireText("path", request.path(), MAX_PATH_CHARACTERS);
    // A hold on an unfinished copy lets the caller read the copy's source. So the copy must still
    // run or already have holds; otherwise a hold would revive access that ended with its failure.
    boolean readsSource =
        image.source().isPresent()
            && (image.isBeingCreated() || !Hold.on(state, image.imageId()).isEmpty());
    if (!image.isFinished() && !readsSource) {
      throw new RefusedException(
          RefusalReason.IMAGE_NOT_AVAILABLE, FIELD, image.imageId(), image.status());
    }
    if (isAtHoldLimit(state, image)) {
      throw RefusedException.conflict(
          FIELD,
          "an image can have %d holds, and an account %d; detach some disks first"
              .formatted(MAX_HOLDS_PER_IMAGE, MAX_HOLDS_PER_ACCOUNT));
    }
    String accessKeyId = request.accessKeyId();
    if (state.counts().holdBytes(accessKeyId) >= MAX_BYTES_PER_KEY
        || Hold.on(state, image.imageId()).stream()
                .filter(hold -> hold.accessKeys().contains(accessKeyId))
                .count()
            >= MAX_HOLDS_PER_KEY_AND_IMAGE) {
      throw RefusedException.conflict(
          FIELD,
          "access key %s has as many holds as one key may have; detach some disks, or give each host its own key"
              .formatted(accessKeyId));
    }
  }

  /** The holds of access keys that are no longer valid take no room from those of other keys. */
  private static boolean isAtHoldLimit(ClusterState state, Image image) {
    Stream<ImageId> imageIds =
        state.counts().holds(image.account()) < MAX_HOLDS_PER_ACCOUNT
            ? Stream.of(image.imageId())
            : state.counts().heldImages(image.account());
    List<Hold> validHolds =
        imageIds
            .flatMap(id -> Hold.on(state, id).stream())
            .filter(hold -> hold.accessKeys().stream().anyMatch(state.accessKeys()::isValid))
            .toList();
    return validHolds.size() >= MAX_HOLDS_PER_ACCOUNT
        || validHolds.stream().filter(hold -> hold.imageId().equals(image.imageId())).count()
            >= MAX_HOLDS_PER_IMAGE;
  }

  private static void requireText(String field, String text, int max) {
    if (text.isBlank() || text.length() > max || !TextSanitizer.isPrintable(text)) {
      throw RefusedException.invalid(
          field, "must have 1 to %d printable characters".formatted(max));
    }
  }

  /**
   * Refuses to delete an image that linked disks need, and names the first of them.
   *
   * @throws RefusedException with {@code IMAGE_HELD}
   */
  public static void requireNoHolds(ClusterState state, Image image) {
    List<Hold> holds = holdsOn(state, image);
    if (!holds.isEmpty()) {
      Hold first = holds.get(0);
      String suffix = holds.size() > 1 ? " and %d more".formatted(holds.size() - 1) : "";
      throw new RefusedException(
              RefusalReason.IMAGE_HELD, FIELD, image.imageId(), first.location() + suffix)
          .remedy(
              "without the file",
              "disk detach",
              "--image",
              first.imageId(),
              "--hold",
              first.holdId());
    }
  }

  /**
   * Refuses to cancel a running copy if linked disks hold its image. Used when a multi-region copy
   * (a ROS stack) is deleted.
   *
   * @throws RefusedException with {@code IMAGE_HELD}
   */
  public static void requireCancellable(ClusterState state, TargetCopy target) {
    target
        .image(state)
        .filter(Image::isBeingCreated)
        .ifPresent(image -> requireNoHolds(state, image));
  }

  /**
   * Refuses to retry a failed copy that a later copy has replaced, and that is kept only for its
   * holds.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public static void requireNotReplaced(ClusterState state, Image image) {
    Optional<Image> replacement =
        new ImageVersions(state, image.version().nameId()).replacement(image);
    if (replacement.isPresent() && !Hold.on(state, image.imageId()).isEmpty()) {
      throw RefusedException.conflict(
          "jobId", "job %s has replaced this copy".formatted(replacement.get().jobId()));
    }
  }

  /**
   * Returns the holds of all linked disks that may read this image. Disks linked to a failed or
   * lost copy read from that copy's source or replacement, so their holds count for those images
   * too.
   */
  public static List<Hold> holdsOn(ClusterState state, Image image) {
    return state
        .counts()
        .heldImages(image.account())
        .flatMap(id -> state.image(id).stream())
        .filter(heldImage ->
            heldImage.imageId().equals(image.imageId()) || substitutesFor(image, heldImage))
        .flatMap(heldImage -> Hold.on(state, heldImage.imageId()).stream())
        .toList();
  }

  /**
   * Whether linked disks need any image of the version. Retention then keeps all images of that
   * version.
   */
  public static boolean isHeld(ImageVersions versions, VersionId version) {
    return versions.images(version).anyMatch(image -> !holdsOn(versions.state(), image).isEmpty());
  }

  private static boolean substitutesFor(Image image, Image heldImage) {
    return ImageVersions.isFailedOrLost(heldImage)
        && !ImageVersions.isFailedOrLost(image)
        && ((heldImage.region().equals(image.region())
                && heldImage.version().equals(image.version()))
            || heldImage
                .source()
                .filter(source -> source.imageId().equals(image.imageId()))
                .isPresent());
  }
}
