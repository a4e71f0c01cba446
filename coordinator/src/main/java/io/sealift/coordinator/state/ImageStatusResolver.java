package io.sealift.coordinator.state;

import io.sealift.protocol.api.ImageStatus;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Computes the status that users see for an image. The journal stores only the state of the image's
 * own data, such as {@code DAMAGED}. Statuses such as {@code UNREACHABLE}, {@code KEY_DISABLED} and
 * {@code DEPRECATED} are derived from its region, key and attributes. So disabling a key or losing
 * a store needs no update of every image's record.
 */
public final class ImageStatusResolver {
  /**
   * The statuses that the journal stores in {@link Image#status}. All others are derived on
   * reading.
   */
  public static final Set<ImageStatus> RECORDED_STATUSES =
      Collections.unmodifiableSet(
          EnumSet.of(
              ImageStatus.WAITING,
              ImageStatus.CREATING,
              ImageStatus.AVAILABLE,
              ImageStatus.CREATE_FAILED,
              ImageStatus.DAMAGED,
              ImageStatus.LOST));

  private ImageStatusResolver() {}

  public static ImageStatus of(EntityLookup state, Image image) {
    return UnusableReason.of(state, image)
        .map(UnusableReason::status)
        .orElseGet(
            () -> intrinsicStatus(image, ExtendedImageAttributes.of(state, image.imageId())));
  }

  /**
   * Returns the status for the ECS API, which shows all images of a withdrawn version as
   * deprecated.
   */
  public static ImageStatus ecsStatus(EntityLookup state, Image image) {
    ImageStatus status = of(state, image);
    return status == ImageStatus.AVAILABLE
            && Version.of(state, image.version()).has(Version.Status.WITHDRAWN)
        ? ImageStatus.DEPRECATED
        : status;
  }

  /** Returns the image's status without the effects of a missing store or an unusable key. */
  public static ImageStatus intrinsicStatus(Image image, ExtendedImageAttributes attributes) {
    return image.status() == ImageStatus.AVAILABLE
            && attributes.status() == ExtendedImageAttributes.Status.DEPRECATED
        ? ImageStatus.DEPRECATED
        : image.status();
  }
}
