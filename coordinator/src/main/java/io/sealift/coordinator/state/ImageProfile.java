package io.sealift.coordinator.state;

import io.sealift.model.ImageId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * Attributes that not every image has. An image without a profile has none of them. The profile is
 * deleted with its image.
 */
@RecordBuilder
public record ImageProfile(ImageId imageId, Status status, Traits traits)
    implements Entity, ImageProfileBuilder.With {
  public static final String KIND = "image-profile/";

  public static ImageProfile of(ImageId imageId) {
    return new ImageProfile(imageId, Status.CURRENT, Traits.NONE);
  }

  public static ImageProfile of(Entities state, ImageId imageId) {
    return state.find(ImageProfile.class, KIND + imageId).orElseGet(() -> ImageProfile.of(imageId));
  }

  @Override
  public String key() {
    return KIND + imageId;
  }

  /**
   * Whether an ECS client has deprecated this image. That also withdraws its version, and a release
   * ends both. But the version's status cannot replace this one: ECS deprecates one region's image
   * at a time, refuses to do so twice, and forbids to copy or share it. A version that a rollback
   * has withdrawn can still be copied and shared by its number, for example to examine it.
   */
  public enum Status {
    CURRENT,
    DEPRECATED
  }

  /** Operating system and hardware features of the image, in the values of the ECS interface. */
  @RecordBuilder
  public record Traits(
      Optional<String> family,
      Optional<String> platform,
      Optional<String> osType,
      Optional<String> architecture,
      Optional<String> bootMode,
      Optional<String> licenseType,
      Optional<String> nvmeSupport,
      Optional<String> imdsSupport,
      Optional<String> version,
      Optional<String> secureBoot)
      implements ImageProfileTraitsBuilder.With {
    public static final Traits NONE = ImageProfileTraitsBuilder.builder().build();

    public static final List<String> BOOT_MODES = List.of("BIOS", "UEFI");
    public static final List<String> ARCHITECTURES = List.of("i386", "x86_64", "arm64");

    /** The boot mode of an image that names none: an ARM machine boots with UEFI. */
    public static Optional<String> defaultBootMode(Optional<String> architecture) {
      return architecture.filter("arm64"::equals).map(arm -> "UEFI");
    }

    /**
     * Returns {@code windows} for a platform of Windows. An image without a type counts as Linux.
     */
    public static Optional<String> osTypeOf(Optional<String> platform) {
      return platform.filter(Build::isWindows).map(name -> "windows");
    }

    public static Traits ofImport(
        Optional<String> platform, Optional<String> architecture, Optional<String> bootMode) {
      return NONE.with()
          .platform(platform)
          .osType(osTypeOf(platform))
          .architecture(architecture)
          .bootMode(bootMode.or(() -> defaultBootMode(architecture)))
          .build();
    }

    /** Fills in a missing boot mode, architecture and platform from the other traits. */
    public Traits inheriting(Traits other) {
      Optional<String> system = platform.or(other::platform);
      return with()
          .platform(system)
          .osType(osTypeOf(system))
          .architecture(architecture.or(other::architecture))
          .bootMode(bootMode.or(other::bootMode))
          .build();
    }

    public Build buildOf(ImageDigest digest) {
      return new Build(digest, bootMode, architecture, platform);
    }

    /**
     * Returns the traits that a copy inherits. The ECS interface does not copy the image family and
     * NVMe support.
     */
    public Traits ofCopy() {
      return withFamily(Optional.empty()).withNvmeSupport(Optional.empty());
    }
  }
}
