package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout.DiskDefect;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A partition, a logical volume, or a disk without partitions.
 *
 * @param name such as "partition 2"
 * @param type the partition's type; otherwise empty
 */
record Volume(String name, String type, VolumeKind kind, BoundedImageReader reader) {
  /** How much of a volume is searched for data if it has no header that counts its data. */
  private static final long MAX_SCAN_BYTES = 128 << 20;

  // Offsets in the superblock of Btrfs.
  private static final int BTRFS_LOG_ROOT = 65_632;
  private static final int BTRFS_USED_BYTES = 65_656;

  static Volume of(String name, String type, BoundedImageReader reader)
      throws IOException, ImageRefusedException {
    return new Volume(name, type, VolumeKind.of(reader), reader);
  }

  boolean isForFirmware() {
    return PartitionTable.ESP.contains(type) || type.equals(PartitionTable.BIOS_BOOT);
  }

  boolean isFat() {
    return isAnyOf(VolumeKind.FAT16, VolumeKind.FAT32);
  }

  boolean isAnyOf(VolumeKind... kinds) {
    return List.of(kinds).contains(kind);
  }

  /** Whether the first MiB has any data. */
  boolean hasData() throws IOException, ImageRefusedException {
    return reader.slice(0, BoundedImageReader.MAX_READ_BYTES).countDataBytes() > 0;
  }

  /**
   * Whether {@link #findFlaws} sees if the volume is whole and at rest. Read-only file systems are
   * always at rest.
   */
  boolean isUnderstood() {
    return !isAnyOf(
        VolumeKind.LUKS,
        VolumeKind.BITLOCKER,
        VolumeKind.LVM,
        VolumeKind.BTRFS,
        VolumeKind.EXFAT,
        VolumeKind.UNKNOWN);
  }

  List<Flaw> findFlaws() throws IOException, ImageRefusedException {
    List<Flaw> flaws = new ArrayList<>();
    long statedBytes = kind.statedBytes(reader);
    // Some builders of FAT round its size up, so only a whole missing MiB counts there.
    if (statedBytes - (isFat() ? 1 << 20 : 0) > reader.size()) {
      flaws.add(
          new Flaw(
              DiskDefect.of(DiskCheck.TRUNCATED, name, statedBytes - reader.size()),
              "%s has %d bytes, but its file system needs %d; get the whole file"
                  .formatted(name, reader.size(), statedBytes)));
    }
    if (kind == VolumeKind.HIBERNATION) {
      flaws.add(
          new Flaw(
              DiskDefect.of(DiskCheck.UNCLEAN, name, 0),
              name + " has the memory of a hibernated system; shut the VM down"));
    }
    if (kind == VolumeKind.BTRFS && reader.readPadded(BTRFS_LOG_ROOT, Long.BYTES).getLong() != 0) {
      flaws.add(Flaw.notUnmounted(name));
    }
    Optional<FileSystemHeader> header = header();
    if (header.isPresent()) {
      flaws.addAll(header.get().findFlaws(name));
    }
    return flaws;
  }

  /**
   * Estimates the volume's data. Without a header that counts it, at most {@code scanBytes} are
   * read.
   */
  VolumeUsage usage(long scanBytes) throws IOException, ImageRefusedException {
    Optional<FileSystemHeader> header = header();
    if (header.isPresent()) {
      return header.get().usage(name);
    }
    long usedBytes =
        switch (kind) {
          case BTRFS -> reader.readPadded(BTRFS_USED_BYTES, Long.BYTES).getLong();
          case SQUASHFS, EROFS -> kind.statedBytes(reader);
          case SWAP, HIBERNATION -> 0;
          // Every file system has a header in its first MiB, so data without one is only a remnant.
          default ->
              hasData() ? reader.slice(0, Math.min(scanBytes, MAX_SCAN_BYTES)).countDataBytes() : 0;
        };
    return new VolumeUsage(name, usedBytes, Optional.empty());
  }

  private Optional<FileSystemHeader> header() throws IOException, ImageRefusedException {
    return switch (kind) {
      case EXT -> Optional.of(ExtSuperblock.read(reader));
      case XFS -> Optional.of(XfsSuperblock.read(reader));
      case NTFS -> Optional.of(new NtfsVolume(reader));
      default -> Optional.empty();
    };
  }
}
