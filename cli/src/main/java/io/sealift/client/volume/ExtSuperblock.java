package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The header of ext2, ext3 and ext4. No directory, inode or bitmap is read.
 *
 * <p>Little-endian: 0 inodes, 4 blocks, 12 free blocks, 16 free inodes, 20 first block, 24 block
 * size, 32 blocks per group, 56 signature, 58 state, 76 revision, 88 inode size, 92 compatible
 * features, 96 incompatible features, 100 read-only features, 206 reserved descriptor blocks, 268
 * the journal's extents (270 count, 274 depth, 280 entries with 4 length and 8 start), 332 the
 * journal's size, 584 blocks of metadata. The upper halves of the counts are ignored, so sizes from
 * 16 TiB on are too low.
 */
record ExtSuperblock(BoundedImageReader volume, ByteBuffer fields) implements FileSystemHeader {
  private static final int CLEAN = 1;
  private static final int HAS_ERRORS = 2;
  private static final int NEEDS_RECOVERY = 4;
  private static final int JOURNAL_DEVICE = 8;
  private static final int RESERVED_INODES = 11;
  private static final int SPARSE_SUPER = 1;
  private static final int SPARSE_SUPER2 = 0x200;

  private static final int EXTENT_SIGNATURE = 0xf30a;

  static ExtSuperblock read(BoundedImageReader volume) throws IOException, ImageRefusedException {
    return new ExtSuperblock(volume, volume.readPadded(1024, 1024));
  }

  /** The signature has only two bytes, so random data can have it too. */
  boolean isPlausible() {
    return unsignedInt(24) <= 6
        && unsignedInt(76) <= 1
        && unsignedInt(32) > 0
        && (unsignedInt(96) & JOURNAL_DEVICE) == 0;
  }

  long sizeBytes() {
    return blocksToBytes(unsignedInt(4));
  }

  @Override
  public List<Flaw> findFlaws(String name) throws IOException, ImageRefusedException {
    List<Flaw> flaws = new ArrayList<>();
    if ((fields.getShort(58) & HAS_ERRORS) != 0) {
      flaws.add(
          Flaw.ofFileSystem(
              DiskCheck.DAMAGED, name, "is marked as having errors; repair it with e2fsck"));
    }
    if ((fields.getShort(58) & CLEAN) == 0 || (unsignedInt(96) & NEEDS_RECOVERY) != 0) {
      flaws.add(Flaw.notUnmounted(name));
    }
    // With this layout, each block group whose number is a power of 3 starts with a backup of this
    // header. Builders such as genext2fs use another layout, and write no backups.
    boolean hasBackups =
        (unsignedInt(100) & SPARSE_SUPER) != 0 && (unsignedInt(92) & SPARSE_SUPER2) == 0;
    for (long group = 1; hasBackups && group < unsignedInt(4) / unsignedInt(32); group *= 3) {
      long offset = blocksToBytes(unsignedInt(20) + group * unsignedInt(32));
      if (volume.containsRange(offset, 1024)
          && volume.readPadded(offset, 1024).getShort(56) != fields.getShort(56)) {
        flaws.add(Flaw.lacksBackupSuperblock(name, offset, sizeBytes()));
        break;
      }
    }
    return flaws;
  }

  @Override
  public VolumeUsage usage(String name) {
    long metadataBytes =
        unsignedInt(584) != 0
            ? blocksToBytes(unsignedInt(584))
            : unsignedInt(0) * fields.getChar(88) + unsignedInt(332);
    return new VolumeUsage(
        name,
        blocksToBytes(unsignedInt(4) - unsignedInt(12)) - metadataBytes,
        Optional.of(unsignedInt(0) - unsignedInt(16) - RESERVED_INODES));
  }

  /** Estimates how many bytes would not be zero after trimming. */
  long liveBytes() throws IOException, ImageRefusedException {
    long usedBytes = blocksToBytes(unsignedInt(4) - unsignedInt(12));
    if (unsignedInt(584) == 0
        || fields.getChar(268) != EXTENT_SIGNATURE
        || fields.getChar(274) != 0) {
      return usedBytes;
    }
    // Inode tables and the journal count as used, but are mostly zeros, and would hide deleted
    // data.
    long inodeBytes = (unsignedInt(0) - unsignedInt(16)) * fields.getShort(88);
    long journalBytes = 0;
    for (int extent = 0; extent < Math.min(4, fields.getChar(270)); extent++) {
      int offset = 280 + 12 * extent;
      journalBytes +=
          volume
              .slice(
                  blocksToBytes(unsignedInt(offset + 8)),
                  Math.min(blocksToBytes(fields.getChar(offset + 4)), 128 << 20))
              .countDataBytes();
    }
    long bitmapsAndDescriptors = 2 * (unsignedInt(4) / unsignedInt(32)) + fields.getShort(206);
    return usedBytes
        - blocksToBytes(unsignedInt(584) - bitmapsAndDescriptors)
        + inodeBytes
        + journalBytes;
  }

  private long blocksToBytes(long blocks) {
    return blocks << (10 + unsignedInt(24));
  }

  private long unsignedInt(int offset) {
    return Integer.toUnsignedLong(fields.getInt(offset));
  }
}
