package io.sealift.coordinator.state;

import io.sealift.protocol.api.ImageStatus;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Set;

/**
 * Decides the status of an image. The journal records only what happened to the image's own data.
 * The other statuses follow from its region, key and profile, so that a disabled key or a lost
 * store does not rewrite every image.
 */
public final class ImageStatusResolver {
  /**
   * The statuses that the journal stores in {@link Image#status}. All others are derived on
   * reading.
   */
  public static final Set<ImageStatus> RECORDED =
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
        .orElseGet(() -> own(image, ExtendedImageAttributes.of(state, image.imageId())));
  }

  /**
   * Returns the status for the ECS API, which shows all images of a withdrawn version as
   * deprecated.
   */
  public static ImageStatus listed(EntityLookup state, Image image) {
    ImageStatus status = of(state, image);
    return status == ImageStatus.AVAILABLE
            && Version.of(state, image.version()).has(Version.Status.WITHDRAWN)
        ? ImageStatus.DEPRECATED
        : status;
  }

  /** Returns the image's status without the effects of a missing store or an unusable key. */
  public static ImageStatus own(Image image, ExtendedImageAttributes profile) {
    return image.status() == ImageStatus.AVAILABLE
            && profile.status() == ExtendedImageAttributes.Status.DEPRECATED
        ? ImageStatus.DEPRECATED
        : image.status();
  }
}
