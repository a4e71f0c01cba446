package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.DiskLayout;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The boot mode, architecture and platform of a version. Hypervisors make templates from them. */
public record BootFacts(VersionId version, Traits traits) {
  public static BootFacts of(ClusterState state, Image image) {
    return new BootFacts(
        image.version(), ExtendedImageAttributes.of(state, image.imageId()).traits());
  }

  /**
   * Returns the boot facts of the newest finished version, which the next version inherits. Skips
   * withdrawn versions unless there are no others, because wrong boot facts may have caused the
   * withdrawal. Always skips unsigned versions, which may come from a stolen access key.
   */
  public static Optional<BootFacts> ofNewest(ImageVersions versions) {
    Supplier<Stream<Version>> signedVersions =
        () -> versions.newestFirst().filter(version -> !version.has(Version.Status.UNSIGNED));
    return ofFirstFinished(
            versions,
            signedVersions.get().filter(version -> !version.has(Version.Status.WITHDRAWN)))
        .or(() -> ofFirstFinished(versions, signedVersions.get()));
  }

  private static Optional<BootFacts> ofFirstFinished(
      ImageVersions imageVersions, Stream<Version> versions) {
    return versions
        .flatMap(version ->
            imageVersions
                .images(version.id())
                .filter(Image::isFinished)
                .min(Comparator.comparing(Image::createdAt))
                .stream())
        .findFirst()
        .map(image -> of(imageVersions.state(), image));
  }

  /** Returns the firmware for the boot mode. The ECS API's {@code UEFI-Preferred} maps to UEFI. */
  Firmware firmware() {
    return traits.bootMode().orElse("").startsWith("UEFI") ? Firmware.UEFI : Firmware.BIOS;
  }

  public String architecture() {
    return traits.architecture().orElse(Build.DEFAULT_ARCHITECTURE);
  }

  Optional<DiskLayout> layout() {
    return traits.findings().flatMap(BootFindings::layout);
  }

  boolean isWindows() {
    return Traits.osTypeOf(traits.platform()).isPresent();
  }

  /**
   * Lists the boot facts of this version that {@code other} lacks, such as {@code boot mode UEFI,
   * platform Debian}. Omits facts that have their default value.
   */
  public Optional<String> missingIn(Traits other) {
    return Stream.of(
            describeIfMissing("boot mode", Traits::bootMode, Build.DEFAULT_BOOT_MODE, other),
            describeIfMissing(
                "architecture", Traits::architecture, Build.DEFAULT_ARCHITECTURE, other),
            describeIfMissing("platform", Traits::platform, Build.DEFAULT_PLATFORM, other))
        .flatMap(Optional::stream)
        .reduce((first, next) -> first + ", " + next);
  }

  private Optional<String> describeIfMissing(
      String name, Function<Traits, Optional<String>> fact, String defaultValue, Traits other) {
    return fact.apply(traits)
        .filter(value -> fact.apply(other).isEmpty() && !value.equalsIgnoreCase(defaultValue))
        .map(value -> name + " " + value);
  }
}
