package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The contents of a partition or of a disk without partitions, recognized by a signature as blkid
 * does.
 */
enum VolumeKind {
  ISO(32_768, "\u0001CD001"),
  LUKS(0, "LUKS\u00ba\u00be"),
  BITLOCKER(3, "-FVE-FS-"),
  LVM(512, "LABELONE"),
  XFS(0, "XFSB"),
  SQUASHFS(0, "hsqs"),
  NTFS(3, "NTFS    "),
  EXFAT(3, "EXFAT   "),
  FAT16(54, "FAT1"),
  FAT32(82, "FAT32"),
  SWAP(4086, "SWAPSPACE2"),
  HIBERNATION(4086, "S1SUSPEND"),
  EROFS(1024, "\u00e2\u00e1\u00f5\u00e0"),
  EXT(1080, "S\u00ef"),
  BTRFS(65_600, "_BHRfS_M"),
  /** Matches any bytes, so it must be last. */
  UNKNOWN(0, "");

  private final int offset;
  private final String signature;

  VolumeKind(int offset, String signature) {
    this.offset = offset;
    this.signature = signature;
  }

  static VolumeKind of(BoundedImageReader volume) throws IOException, ImageRefusedException {
    for (VolumeKind kind : values()) {
      if (kind.matches(volume)) {
        return kind;
      }
    }
    return UNKNOWN;
  }

  boolean matches(BoundedImageReader volume) throws IOException, ImageRefusedException {
    return volume.hasSignature(offset, signature)
        && (this != EXT || ExtSuperblock.read(volume).isPlausible())
        && (this != ISO || hasSecondIsoDescriptor(volume));
  }

  /** An ISO has at least a terminator after its primary descriptor (ECMA-119, section 6.7.1). */
  private static boolean hasSecondIsoDescriptor(BoundedImageReader volume)
      throws IOException, ImageRefusedException {
    return volume.hasSignature(ISO.offset + 2048 + 1, "CD001");
  }

  /** Returns the size in bytes that the volume's header states, or 0 if it is unknown. */
  long statedBytes(BoundedImageReader volume) throws IOException, ImageRefusedException {
    ByteBuffer header = volume.readPadded(0, 2048);
    return switch (this) {
      case EXT -> ExtSuperblock.read(volume).sizeBytes();
      case XFS -> XfsSuperblock.read(volume).sizeBytes();
      case FAT16, FAT32 -> FatVolume.read(volume).sizeBytes();
      // These headers have a number of blocks, and the block size or its logarithm.

      case NTFS -> header.getLong(40) * header.getShort(11);
      case EROFS -> (long) header.getInt(1060) << header.get(1036);
      case ISO ->
          (long) volume.readPadded(32_848, 4).getInt() * volume.readPadded(32_896, 2).getShort();
      case SQUASHFS -> header.getShort(28) == 4 ? header.getLong(40) : 0; // bytes_used of version 4
      case BTRFS -> volume.readPadded(65_745, 8).getLong(); // dev_item.total_bytes
      default -> 0;
    };
  }
}
