package io.sealift.coordinator.policy.imports;

import io.sealift.coordinator.state.VersionId;
import io.sealift.model.Plurals;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import io.sealift.runtime.config.ByteSize;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * Compares a system disk with its predecessor, volume by volume.
 *
 * @param version the predecessor
 */
record LayoutComparison(DiskLayout layout, DiskLayout previous, VersionId version) {
  /** The loss of less data than this proves nothing. */
  private static final long MIN_LOSS_BYTES = 1 << 20;

  /** A root with more data than this may be a small system, whatever was there before. */
  private static final long MAX_EMPTY_BYTES = 64 << 20;

  /**
   * Describes the first volume that has lost its data, unless the data has moved to other volumes.
   */
  Optional<String> findEmptiedVolume() {
    long lostBytes = usedBytes(previous) - usedBytes(layout);
    if (!hasLostRank(VolumeUsage::usedBytes, MIN_LOSS_BYTES)
        && !hasLostRank(volume -> volume.files().orElse(0L), 1)) {
      return Optional.empty();
    }
    return previous.volumes().stream()
        .filter(old -> old.usedBytes() >= MIN_LOSS_BYTES && lostBytes >= old.usedBytes() / 2)
        .flatMap(old -> describeLoss(old).stream())
        .findFirst();
  }

  /**
   * Compares the largest volumes with each other, then the second largest, and so on, because a
   * build may renumber its partitions.
   */
  private boolean hasLostRank(Function<VolumeUsage, Long> size, long minSize) {
    List<Long> oldSizes =
        previous.volumes().stream().map(size).sorted(Comparator.reverseOrder()).toList();
    List<Long> sizes =
        layout.volumes().stream().map(size).sorted(Comparator.reverseOrder()).toList();
    return IntStream.range(0, oldSizes.size())
        .filter(rank -> oldSizes.get(rank) >= minSize)
        .anyMatch(rank ->
            rank >= sizes.size()
                || sizes.get(rank) * NextVersionValidator.SUSPICIOUS_SHRINK_FACTOR
                    < oldSizes.get(rank));
  }

  boolean changesPlatform() {
    return layout.isWindows().isPresent()
        && previous.isWindows().isPresent()
        && !layout.isWindows().equals(previous.isWindows());
  }

  private Optional<String> describeLoss(VolumeUsage old) {
    Optional<VolumeUsage> volume =
        layout.volumes().stream().filter(each -> each.name().equals(old.name())).findFirst();
    if (volume.isEmpty()) {
      return hasShrunk(old.usedBytes(), 0)
          ? Optional.of(
              "%s is missing, but has %s of data in %s"
                  .formatted(old.name(), ByteSize.formatRounded(old.usedBytes()), version))
          : Optional.empty();
    }
    Optional<Long> files = volume.get().files();
    if (files.isPresent()
        && files.get() * NextVersionValidator.SUSPICIOUS_SHRINK_FACTOR < old.files().orElse(0L)) {
      return Optional.of(
          "%s is almost empty: it has %s, but %s has %d there"
              .formatted(
                  old.name(), Plurals.of(files.get(), "file"), version, old.files().orElseThrow()));
    }
    return hasShrunk(old.usedBytes(), volume.get().usedBytes())
        ? Optional.of(
            "%s is almost empty: it has %s of data, but %s has %s there"
                .formatted(
                    old.name(),
                    ByteSize.formatRounded(volume.get().usedBytes()),
                    version,
                    ByteSize.formatRounded(old.usedBytes())))
        : Optional.empty();
  }

  private static boolean hasShrunk(long oldBytes, long bytes) {
    return oldBytes >= NextVersionValidator.MIN_SYSTEM_BYTES
        && bytes
            < Math.min(MAX_EMPTY_BYTES, oldBytes / NextVersionValidator.SUSPICIOUS_SHRINK_FACTOR);
  }

  private static long usedBytes(DiskLayout layout) {
    return layout.volumes().stream().mapToLong(VolumeUsage::usedBytes).sum();
  }

  /** Some builders never write a backup GPT, so only its disappearance is evidence. */
  Optional<String> findLostEnd() {
    return previous.hasBackupGpt().orElse(false) && !layout.hasBackupGpt().orElse(true)
        ? Optional.of(
            "the disk's backup GPT is missing, but %s has one, so the disk's end may not have been written"
                .formatted(version))
        : Optional.empty();
  }

  /** Describes the loss of the boot loader that a VM with this firmware needs. */
  Optional<String> findLostLoader(Firmware firmware) {
    if (!previous.loaders().contains(firmware) || layout.loaders().contains(firmware)) {
      return Optional.empty();
    }
    return Optional.of(
        "the disk has no boot loader %s, but %s has one"
            .formatted(
                firmware == Firmware.UEFI ? "in EFI/BOOT, where a new VM looks for it" : "for BIOS",
                version));
  }
}
