package io.sealift.coordinator.state;

import com.fasterxml.jackson.annotation.JsonTypeName;
import io.sealift.model.ImageId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.DiskContent;
import io.sealift.protocol.api.Build;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * The optional attributes of an image: its deprecation status, operating system and hardware
 * features. This record may be absent, and is deleted with its image.
 */
@JsonTypeName("image-profile")
@RecordBuilder
public record ExtendedImageAttributes(ImageId imageId, Status status, Traits traits)
    implements Entity, ExtendedImageAttributesBuilder.With {
  public static final String KIND = "image-profile/";

  public static ExtendedImageAttributes of(ImageId imageId) {
    return new ExtendedImageAttributes(imageId, Status.CURRENT, Traits.NONE);
  }

  public static ExtendedImageAttributes of(EntityLookup state, ImageId imageId) {
    return state
        .find(ExtendedImageAttributes.class, KIND + imageId)
        .orElseGet(() -> ExtendedImageAttributes.of(imageId));
  }

  @Override
  public String key() {
    return KIND + imageId;
  }

  /**
   * Whether an ECS client has deprecated this image. Deprecating an image also withdraws its
   * version, and releasing the version undoes both changes. The two states are stored separately
   * because they differ: deprecation applies to one region's image and forbids copying and sharing
   * it, while a withdrawn version can still be copied and shared.
   */
  public enum Status {
    CURRENT,
    DEPRECATED
  }

  /**
   * Operating system and hardware features of the image, in the values of the ECS interface.
   *
   * @param content the kind of the first disk, if its import has recognised one
   * @param findings what the import has detected, if its client was of release 0.3.0 or later
   */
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
      Optional<String> secureBoot,
      Optional<DiskContent> content,
      Optional<BootFindings> findings)
      implements ExtendedImageAttributesTraitsBuilder.With {
    public static final Traits NONE = ExtendedImageAttributesTraitsBuilder.builder().build();

    public static final List<String> BOOT_MODES = List.of("BIOS", "UEFI");
    public static final List<String> ARCHITECTURES = List.of("i386", "x86_64", "arm64");

    /** Returns the default boot mode for an architecture: UEFI for ARM, otherwise empty. */
    public static Optional<String> defaultBootMode(Optional<String> architecture) {
      return architecture.filter("arm64"::equals).map(arm -> "UEFI");
    }

    /**
     * Returns the OS type {@code windows} for a Windows platform. Otherwise empty, which means
     * Linux.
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
      Optional<String> mergedPlatform = platform.or(other::platform);
      return with()
          .platform(mergedPlatform)
          .osType(osTypeOf(mergedPlatform))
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
