package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The header of XFS, and the newest record of its log. See "XFS Algorithms &amp; Data Structures",
 * the chapters "Allocation Groups" and "Journaling Log".
 *
 * <p>Big-endian: 4 block size, 8 blocks, 48 first block of the log, 84 blocks per group, 88 groups,
 * 96 blocks of the log, 124 bits of a block's number in its group, 128 inodes, 136 free inodes, 144
 * free blocks.
 */
record XfsSuperblock(BoundedImageReader volume, ByteBuffer fields) implements FileSystemHeader {
  private static final String SIGNATURE = "XFSB";
  private static final int SECTOR_BYTES = PartitionTable.SECTOR_BYTES;
  private static final int RESERVED_INODES = 3;
  private static final int RECORD_SIGNATURE = 0xfeedbabe;
  private static final int MAX_RECORD_SECTORS = 1024;
  private static final int BYTES_PER_HEADER_SECTOR = 32 << 10;
  private static final int UNMOUNT_FLAG = 0x20;

  /** A transaction that changes only the superblock has this many operations. */
  private static final int IDLE_OPERATIONS = 5;

  static XfsSuperblock read(BoundedImageReader volume) throws IOException, ImageRefusedException {
    return new XfsSuperblock(
        volume, volume.readPadded(0, SECTOR_BYTES).order(ByteOrder.BIG_ENDIAN));
  }

  long sizeBytes() {
    return blocksToBytes(fields.getLong(8));
  }

  /** Returns the size of the blocks that are not free, including the log. */
  long allocatedBytes() {
    return blocksToBytes(fields.getLong(8) - fields.getLong(144));
  }

  @Override
  public VolumeUsage usage(String name) {
    return new VolumeUsage(
        name,
        allocatedBytes() - blocksToBytes(fields.getInt(96)),
        Optional.of(fields.getLong(128) - fields.getLong(136) - RESERVED_INODES));
  }

  @Override
  public List<Flaw> findFlaws(String name) throws IOException, ImageRefusedException {
    List<Flaw> flaws = new ArrayList<>();
    long lastGroup = blocksToBytes((fields.getInt(88) - 1L) * fields.getInt(84));
    if (volume.containsRange(lastGroup, SECTOR_BYTES)
        && !volume.hasSignature(lastGroup, SIGNATURE)) {
      flaws.add(Flaw.lacksBackupSuperblock(name, lastGroup, sizeBytes()));
    }
    long logBlock = fields.getLong(48);
    long group = logBlock >>> fields.get(124);
    long logOffset =
        blocksToBytes(group * fields.getInt(84) + logBlock - (group << fields.get(124)));
    BoundedImageReader log = volume.slice(logOffset, blocksToBytes(fields.getInt(96)));
    if (logBlock != 0 && log.size() >= SECTOR_BYTES && hasPendingChanges(log)) {
      flaws.add(Flaw.notUnmounted(name));
    }
    return flaws;
  }

  /**
   * The log is a ring. Its newest record is an unmount record after an unmount, and changes only
   * the superblock after a freeze. A record's header has: 0 signature, 4 cycle, 40 operations, 320
   * size of the log's buffer.
   */
  private static boolean hasPendingChanges(BoundedImageReader log)
      throws IOException, ImageRefusedException {
    long sectors = log.size() / SECTOR_BYTES;
    long head = findHead(log, sectors);
    for (long sector = head - 1; sector >= head - MAX_RECORD_SECTORS; sector--) {
      ByteBuffer header = readSector(log, Math.floorMod(sector, sectors));
      if (header.getInt(0) == RECORD_SIGNATURE) {
        int headerSectors = Math.max(1, Math.ceilDiv(header.getInt(320), BYTES_PER_HEADER_SECTOR));
        long data = Math.floorMod(sector + headerSectors, sectors);
        boolean isUnmount =
            header.getInt(40) == 1 && (readSector(log, data).get(9) & UNMOUNT_FLAG) != 0;
        boolean isIdle =
            header.getInt(40) == IDLE_OPERATIONS
                && log.readText(data * SECTOR_BYTES, SECTOR_BYTES).contains(SIGNATURE);
        return !isUnmount && !isIdle;
      }
    }
    return false;
  }

  /**
   * Returns the sector after the newest one. Each sector carries the number of its round through
   * the ring.
   */
  private static long findHead(BoundedImageReader log, long sectors)
      throws IOException, ImageRefusedException {
    int newestCycle = cycle(log, 0);
    long newest = 0;
    long older = sectors;
    while (older - newest > 1) {
      long middle = (newest + older) / 2;
      if (cycle(log, middle) == newestCycle) {
        newest = middle;
      } else {
        older = middle;
      }
    }
    return older;
  }

  private static int cycle(BoundedImageReader log, long sector)
      throws IOException, ImageRefusedException {
    ByteBuffer bytes = readSector(log, sector);
    return bytes.getInt(bytes.getInt(0) == RECORD_SIGNATURE ? 4 : 0);
  }

  private static ByteBuffer readSector(BoundedImageReader log, long sector)
      throws IOException, ImageRefusedException {
    return log.readPadded(sector * SECTOR_BYTES, SECTOR_BYTES).order(ByteOrder.BIG_ENDIAN);
  }

  private long blocksToBytes(long blocks) {
    return blocks * fields.getInt(4);
  }
}
