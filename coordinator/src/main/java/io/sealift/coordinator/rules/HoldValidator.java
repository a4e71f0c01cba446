package io.sealift.coordinator.rules;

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
  public static final int MAX_FOR_IMAGE = 1_000;
  private static final int MAX_FOR_ACCOUNT = 10_000;

  /**
   * The maximum number of holds that one access key may have on one image. It is below the limit
   * per image, so that one host cannot use up all holds.
   */
  public static final int MAX_FOR_KEY_AND_IMAGE = 800;

  /**
   * The maximum total size of one access key's hold records, enough for about 1,500 holds. Holds
   * are part of each backup, and a branch site accepts only backups up to 4 MiB.
   */
  private static final int MAX_BYTES_FOR_KEY = 256 << 10;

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
    if (isFull(state, image)) {
      throw RefusedException.conflict(
          FIELD,
          "an image can have %d holds, and an account %d; detach some disks first"
              .formatted(MAX_FOR_IMAGE, MAX_FOR_ACCOUNT));
    }
    String key = request.accessKeyId();
    if (state.counts().holdBytes(key) >= MAX_BYTES_FOR_KEY
        || Hold.on(state, image.imageId()).stream()
                .filter(hold -> hold.accessKeys().contains(key))
                .count()
            >= MAX_FOR_KEY_AND_IMAGE) {
      throw RefusedException.conflict(
          FIELD,
          "access key %s has as many holds as one key may have; detach some disks, or give each host its own key"
              .formatted(key));
    }
  }

  /** The holds of access keys that are no longer valid take no room from those of other keys. */
  private static boolean isFull(ClusterState state, Image image) {
    Stream<ImageId> counted =
        state.counts().holds(image.account()) < MAX_FOR_ACCOUNT
            ? Stream.of(image.imageId())
            : state.counts().heldImages(image.account());
    List<Hold> valid =
        counted
            .flatMap(id -> Hold.on(state, id).stream())
            .filter(hold -> hold.accessKeys().stream().anyMatch(state.accessKeys()::isValid))
            .toList();
    return valid.size() >= MAX_FOR_ACCOUNT
        || valid.stream().filter(hold -> hold.imageId().equals(image.imageId())).count()
            >= MAX_FOR_IMAGE;
  }

  private static void requireText(String field, String text, int most) {
    if (text.isBlank() || text.length() > most || !TextSanitizer.isPrintable(text)) {
      throw RefusedException.invalid(
          field, "must have 1 to %d printable characters".formatted(most));
    }
  }

  /**
   * Refuses to delete an image that linked disks need, and names the first of them.
   *
   * @throws RefusedException with {@code IMAGE_HELD}
   */
  public static void requireNone(ClusterState state, Image image) {
    List<Hold> holds = needing(state, image);
    if (!holds.isEmpty()) {
      Hold first = holds.get(0);
      String more = holds.size() > 1 ? " and %d more".formatted(holds.size() - 1) : "";
      throw new RefusedException(
              RefusalReason.IMAGE_HELD, FIELD, image.imageId(), first.location() + more)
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
    target.image(state).filter(Image::isBeingCreated).ifPresent(image -> requireNone(state, image));
  }

  /**
   * Refuses to retry a failed copy that a later copy has replaced, and that is kept only for its
   * holds.
   *
   * @throws RefusedException with {@code CONFLICT}
   */
  public static void requireNotReplaced(ClusterState state, Image image) {
    Optional<Image> later = new ImageVersions(state, image.version().nameId()).replacement(image);
    if (later.isPresent() && !Hold.on(state, image.imageId()).isEmpty()) {
      throw RefusedException.conflict(
          "jobId", "job %s has replaced this copy".formatted(later.get().jobId()));
    }
  }

  /**
   * Returns the holds of all linked disks that may read this image. Disks linked to a failed or
   * lost copy read from that copy's source or replacement, so their holds count for those images
   * too.
   */
  public static List<Hold> needing(ClusterState state, Image image) {
    return state
        .counts()
        .heldImages(image.account())
        .flatMap(id -> state.image(id).stream())
        .filter(held -> held.imageId().equals(image.imageId()) || standsIn(image, held))
        .flatMap(held -> Hold.on(state, held.imageId()).stream())
        .toList();
  }

  /**
   * Whether linked disks need any image of the version. Retention then keeps all images of that
   * version.
   */
  public static boolean keeps(ImageVersions named, VersionId version) {
    return named.images(version).anyMatch(image -> !needing(named.state(), image).isEmpty());
  }

  private static boolean standsIn(Image image, Image held) {
    return ImageVersions.isFailedOrLost(held)
        && !ImageVersions.isFailedOrLost(image)
        && ((held.region().equals(image.region()) && held.version().equals(image.version()))
            || held.source().filter(from -> from.imageId().equals(image.imageId())).isPresent());
  }
}
