package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.digest.DiskSketch;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.DiskContent;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.config.ByteSize;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Compares an import with the version before, so that a failed or mistaken build does not replace
 * it. The evidence comes from the client, so this guards only against accidents.
 */
public record NextVersionValidator(ImageVersions versions, ImportRequest request) {
  static final String ARM = "arm64";

  /** Empty file systems have less data than this, and even small operating systems have more. */
  static final long MIN_SYSTEM_BYTES = 8 << 20;

  static final int SUSPICIOUS_SHRINK_FACTOR = 20;

  /** Partition tables, or a server's error message, have no more data than this. */
  private static final long MAX_BLANK_BYTES = 64 << 10;

  /** A version of unknown kind with this much data may be a system that 0.1.0 has imported. */
  private static final long TYPICAL_SYSTEM_BYTES = 256 << 20;

  /** A failed check, and the evidence for it. */
  private record Conflict(DiskCheck check, String evidence) {}

  /**
   * Refuses the import with {@code CONFLICT} if it fails a check that the user has not allowed.
   *
   * @return a notice if the volumes could not be compared
   */
  Optional<String> requireCompatible() {
    Optional<Image> previous = previousImage(versions);
    Optional<BootFacts> facts = previous.map(image -> BootFacts.of(versions.state(), image));
    requireArchitectureOfLoader(facts);
    // An import of the same bytes only corrects the boot facts.
    if (previous.isEmpty()
        || previous.get().digest(versions.state()).equals(Optional.of(request.build().digest()))) {
      return Optional.empty();
    }
    requireSameArchitecture(facts.orElseThrow());
    Optional<DiskContent> content = request.findings().flatMap(BootFindings::content);
    Optional<DiskLayout> layout = request.findings().flatMap(BootFindings::layout);
    Optional<Conflict> conflict =
        Stream.concat(
                contentConflicts(
                    versions.state(),
                    content,
                    request.disks().get(0).sketch(),
                    request.disks().size(),
                    previous.get()),
                layoutConflicts(request.findings(), request.bootMode(), facts.orElseThrow()))
            .filter(each -> !request.allows(each.check))
            .findFirst();
    if (conflict.isPresent()) {
      throw RefusedException.conflict(
          "name",
          "%s; check the build, or add %s"
              .formatted(conflict.get().evidence, conflict.get().check.option()));
    }
    return layout
        .filter(any ->
            content.equals(Optional.of(DiskContent.SYSTEM))
                && facts.orElseThrow().layout().isEmpty())
        .map(any ->
            "not checked: the partitions cannot be compared with %s, which was not imported by release 0.3.0 or later"
                .formatted(previous.get().version()));
  }

  private Optional<String> detectedArchitecture() {
    return request
        .findings()
        .flatMap(BootFindings::processor)
        .map(family -> family == ProcessorFamily.ARM ? ARM : Build.DEFAULT_ARCHITECTURE);
  }

  /**
   * Whether the version before had a boot loader for the same processor, whatever its architecture
   * says.
   */
  private boolean hasSameProcessor(BootFacts previous) {
    return previous
        .traits()
        .findings()
        .filter(findings ->
            findings.processor().equals(request.findings().flatMap(BootFindings::processor)))
        .isPresent();
  }

  private void requireArchitectureOfLoader(Optional<BootFacts> previous) {
    Optional<String> detected = detectedArchitecture();
    if (detected.isPresent()
        && areIncompatible(detected.get(), request.architecture().orElse(detected.get()))
        && !request.allows(DiskCheck.ARCHITECTURE)
        && previous
            .filter(this::hasSameProcessor)
            .filter(facts -> areIncompatible(detected.get(), facts.architecture()))
            .isEmpty()) {
      throw RefusedException.conflict(
          "architecture",
          "the disk's boot loader is for %s; correct the option, or add %s"
              .formatted(detected.get(), DiskCheck.ARCHITECTURE.option()));
    }
  }

  private void requireSameArchitecture(BootFacts previous) {
    Optional<String> architecture =
        request
            .architecture()
            .or(() -> detectedArchitecture().filter(any -> !hasSameProcessor(previous)));
    Optional<String> conflict = architecture.flatMap(name -> architectureConflict(name, previous));
    if (conflict.isPresent() && !request.allows(DiskCheck.ARCHITECTURE)) {
      throw RefusedException.conflict(
          "name",
          "%s, or import with --architecture %s %s"
              .formatted(
                  conflict.get(), architecture.orElseThrow(), DiskCheck.ARCHITECTURE.option()));
    }
  }

  /** Returns the defects that the version before was allowed to have. */
  public List<DiskLayout.DiskDefect> allowedDefects() {
    return previousImage(versions)
        .flatMap(image -> BootFacts.of(versions.state(), image).layout())
        .map(DiskLayout::defects)
        .orElse(List.of());
  }

  /** Compares two systems. A disk for the other firmware is left to {@link BootFactsResolver}. */
  private static Stream<Conflict> layoutConflicts(
      Optional<BootFindings> findings, Optional<String> bootMode, BootFacts previous) {
    Optional<DiskLayout> layout = findings.flatMap(BootFindings::layout);
    if (layout.isEmpty() || previous.layout().isEmpty()) {
      return Stream.empty();
    }
    var comparison =
        new LayoutComparison(layout.get(), previous.layout().get(), previous.version());
    Firmware firmware = previous.firmware();
    boolean keepsFirmware =
        bootMode.orElse(firmware.name()).startsWith(firmware.name())
            && findings.flatMap(BootFindings::onlyFirmware).orElse(firmware) == firmware;
    // Another operating system has other volumes, and needs --platform anyway.
    boolean isSameSystem =
        previous.traits().content().equals(Optional.of(DiskContent.SYSTEM))
            && !comparison.changesPlatform();
    return Stream.of(
            comparison.findLostEnd().map(text -> new Conflict(DiskCheck.TRUNCATED, text)),
            comparison
                .findEmptiedVolume()
                .filter(any -> isSameSystem)
                .map(text -> new Conflict(DiskCheck.EMPTY, text)),
            comparison
                .findLostLoader(firmware)
                .filter(any -> keepsFirmware)
                .map(text -> new Conflict(DiskCheck.KIND, text)))
        .flatMap(Optional::stream);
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
    Traits traits = BootFacts.of(state, source).traits();
    return previousImage(versions).stream()
        .flatMap(previous ->
            Stream.concat(
                contentConflicts(
                    state,
                    traits.content(),
                    sketch(state, source),
                    source.snapshots().size(),
                    previous),
                layoutConflicts(
                    traits.findings(), traits.bootMode(), BootFacts.of(state, previous))))
        .map(Conflict::evidence)
        .findFirst();
  }

  /** Without {@code detectedContent}, which a REST client may omit, it compares only the sizes. */
  private static Stream<Conflict> contentConflicts(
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
    Stream.Builder<Conflict> conflicts = Stream.builder();
    if (isEmptied) {
      conflicts.add(
          new Conflict(
              DiskCheck.EMPTY,
              "the disk is almost empty: it has %s of data, but %s has %s"
                  .formatted(
                      ByteSize.formatRounded(bytes),
                      previous.version(),
                      ByteSize.formatRounded(oldBytes))));
    }
    boolean gainsBootLoader = oldContent == DiskContent.DATA && content == DiskContent.SYSTEM;
    if (oldContent != DiskContent.UNKNOWN && content != oldContent && !gainsBootLoader) {
      conflicts.add(
          new Conflict(
              DiskCheck.KIND,
              "the disk %s, but %s %s"
                  .formatted(describe(content), previous.version(), describe(oldContent))));
    }
    if (oldContent == DiskContent.SYSTEM && diskCount < previous.snapshots().size()) {
      conflicts.add(
          new Conflict(
              DiskCheck.DISKS,
              "%s has %d disks, but this build has only %d"
                  .formatted(previous.version(), previous.snapshots().size(), diskCount)));
    }
    return conflicts.build();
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
        .flatMap(oldSketch ->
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
