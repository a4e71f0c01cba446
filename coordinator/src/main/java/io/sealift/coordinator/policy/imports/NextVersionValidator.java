package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.DiskContent;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.config.ByteSize;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Compares an import with the version before, so that a failed or mistaken build does not replace
 * it. The evidence comes from the client, so this guards only against accidents.
 */
public record NextVersionValidator(ImageVersions versions, ImportRequest request) {
  static final String ARM = "arm64";

  /** Empty file systems have less data than this, and even small operating systems have more. */
  private static final long MIN_SYSTEM_BYTES = 8 << 20;

  private static final int SUSPICIOUS_SHRINK_FACTOR = 20;

  /** Partition tables, or a server's error message, have no more data than this. */
  private static final long MAX_BLANK_BYTES = 64 << 10;

  /** A version of unknown kind with this much data may be a system that 0.1.0 has imported. */
  private static final long TYPICAL_SYSTEM_BYTES = 256 << 20;

  /**
   * Refuses the import with {@code CONFLICT} if it cannot be the next version, unless it is forced.
   */
  void requireCompatible() {
    if (request.force().orElse(false)) {
      return;
    }
    Optional<String> detected =
        request
            .findings()
            .flatMap(BootFindings::processor)
            .map(family -> family == ProcessorFamily.ARM ? ARM : Build.DEFAULT_ARCHITECTURE);
    Optional<String> architecture = request.architecture().or(() -> detected);
    if (detected.isPresent() && areIncompatible(detected.get(), architecture.orElseThrow())) {
      throw RefusedException.conflict(
          "architecture",
          "the disk's boot loader is for %s; correct the option, or add --force"
              .formatted(detected.get()));
    }
    Optional<Image> previous = previousImage(versions);
    // An import of the same bytes only corrects the boot facts.
    if (previous.isEmpty()
        || previous.get().digest(versions.state()).equals(Optional.of(request.build().digest()))) {
      return;
    }
    BootFacts facts = BootFacts.of(versions.state(), previous.get());
    Optional<String> conflict =
        architecture
            .flatMap(
                newArchitecture ->
                    architectureConflict(newArchitecture, facts)
                        .map(
                            text ->
                                "%s, or import with --architecture %s --force"
                                    .formatted(text, newArchitecture)))
            .or(
                () ->
                    contentConflict(
                            versions.state(),
                            request.findings().flatMap(BootFindings::content),
                            request.disks().get(0).sketch(),
                            request.disks().size(),
                            previous.get())
                        .map(text -> text + "; check the build, or add --force"));
    if (conflict.isPresent()) {
      throw RefusedException.conflict("name", conflict.get());
    }
  }

  /** Describes the conflict if the hosts of the version before cannot run this architecture. */
  public static Optional<String> architectureConflict(String architecture, BootFacts previous) {
    return areIncompatible(architecture, previous.architecture())
        ? Optional.of(
            "this build is for %s, but %s is for %s; use one name for each architecture, such as %s-%1$s"
                .formatted(
                    architecture,
                    previous.version(),
                    previous.architecture(),
                    previous.version().nameId().name()))
        : Optional.empty();
  }

  private static boolean areIncompatible(String architecture, String other) {
    return architecture.equals(ARM) != other.equals(ARM);
  }

  /** Describes why a copy of this image cannot be the name's next version, if that is so. */
  public static Optional<String> contentConflict(ImageVersions versions, Image source) {
    ClusterState state = versions.state();
    return previousImage(versions)
        .flatMap(
            previous ->
                contentConflict(
                    state,
                    BootFacts.of(state, source).traits().content(),
                    sketch(state, source),
                    source.snapshots().size(),
                    previous));
  }

  /**
   * Without {@code detectedContent}, as from a client of release 0.1.0, it compares only the sizes.
   */
  private static Optional<String> contentConflict(
      ClusterState state,
      Optional<DiskContent> detectedContent,
      Optional<DiskSketch> sketch,
      int diskCount,
      Image previous) {
    DiskContent oldContent =
        BootFacts.of(state, previous).traits().content().orElse(DiskContent.UNKNOWN);
    DiskContent content = detectedContent.orElse(oldContent);
    long bytes = sketch.map(DiskSketch::dataBytes).orElse(Long.MAX_VALUE);
    long oldBytes = sketch(state, previous).map(DiskSketch::dataBytes).orElse(0L);
    boolean isEmptied =
        oldContent == DiskContent.SYSTEM
            ? bytes < Math.min(MIN_SYSTEM_BYTES, oldBytes / SUSPICIOUS_SHRINK_FACTOR)
            : bytes <= MAX_BLANK_BYTES && oldBytes >= TYPICAL_SYSTEM_BYTES;
    if (isEmptied) {
      return Optional.of(
          "the disk is almost empty: it has %s of data, but %s has %s"
              .formatted(
                  ByteSize.formatRounded(bytes),
                  previous.version(),
                  ByteSize.formatRounded(oldBytes)));
    }
    boolean gainsBootLoader = oldContent == DiskContent.DATA && content == DiskContent.SYSTEM;
    if (oldContent != DiskContent.UNKNOWN && content != oldContent && !gainsBootLoader) {
      return Optional.of(
          "the disk %s, but %s %s"
              .formatted(describe(content), previous.version(), describe(oldContent)));
    }
    return oldContent == DiskContent.SYSTEM && diskCount < previous.snapshots().size()
        ? Optional.of(
            "%s has %d disks, but this build has only %d"
                .formatted(previous.version(), previous.snapshots().size(), diskCount))
        : Optional.empty();
  }

  private static String describe(DiskContent content) {
    return switch (content) {
      case SYSTEM -> "has a bootable system";
      case DATA -> "has a file system without a boot loader or system partition";
      case ISO -> "is an ISO image";
      case UNKNOWN -> "has no known file system";
    };
  }

  static Optional<DiskContent> knownContent(ImportRequest request) {
    return request
        .findings()
        .flatMap(BootFindings::content)
        .filter(content -> content != DiskContent.UNKNOWN);
  }

  /**
   * Estimates how much of the first disk's data the version before has, from 0 to 100. Empty for an
   * unknown kind of disk, or if the access key may not read that version.
   */
  public Optional<Integer> sharedPercent(Predicate<Image> isInScope) {
    return knownContent(request)
        .flatMap(content -> previousImage(versions))
        .filter(image -> versions.images(image.version()).anyMatch(isInScope))
        .flatMap(image -> sketch(versions.state(), image))
        .flatMap(
            oldSketch ->
                request
                    .disks()
                    .get(0)
                    .sketch()
                    .map(newSketch -> (int) (100 * newSketch.sharedFraction(oldSketch))));
  }

  /** Ignores a withdrawn version, because that may have been the mistaken build. */
  private static Optional<Image> previousImage(ImageVersions versions) {
    return BootFacts.ofNewest(versions)
        .map(BootFacts::version)
        .filter(id -> !Version.of(versions.state(), id).has(Version.Status.WITHDRAWN))
        .flatMap(id -> versions.images(id).filter(Image::isFinished).findFirst());
  }

  private static Optional<DiskSketch> sketch(ClusterState state, Image image) {
    return state.snapshot(image.snapshots().get(0)).flatMap(Snapshot::sketch);
  }
}
