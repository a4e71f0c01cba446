package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state of NTFS, by the same signs for which ntfs-3g refuses to write to a volume. It reads the
 * first records of the master file table (MFT), and the root directory.
 *
 * <p>The boot sector is little-endian: 11 sector size, 13 sectors per cluster, 48 first cluster of
 * the MFT, 64 size of a record.
 */
final class NtfsVolume implements FileSystemHeader {
  // The numbers of the files that every volume has.
  private static final int MFT = 0;
  private static final int LOG = 2;
  private static final int VOLUME = 3;
  private static final int ROOT = 5;
  private static final int BITMAP = 6;

  // The types of a file's attributes.
  private static final int VOLUME_INFORMATION = 0x70;
  private static final int DATA = 0x80;
  private static final int INDEX_ROOT = 0x90;
  private static final int INDEX_BLOCKS = 0xa0;

  private static final int SECTOR_BYTES = PartitionTable.SECTOR_BYTES;
  private static final int PAGE_BYTES = 4096;
  private static final int MAX_BITMAP_BYTES = 64 << 20;
  private static final int MAX_ROOT_BYTES = 256 << 10;

  /** The distance from the start of a directory's entry to the file's name. */
  private static final int NAME_OFFSET = 82;

  private final BoundedImageReader volume;
  private final long clusterBytes;
  private final int recordBytes;
  private BoundedImageReader mft;

  NtfsVolume(BoundedImageReader volume) throws IOException, ImageRefusedException {
    this.volume = volume;
    ByteBuffer boot = volume.readPadded(0, SECTOR_BYTES);
    clusterBytes =
        boot.getChar(11)
            * (boot.get(13) >= 0 || boot.get(13) == Byte.MIN_VALUE
                ? boot.get(13) & 0xffL
                : 1L << -boot.get(13));
    recordBytes = boot.get(64) == -10 || boot.get(64) * clusterBytes == 1024 ? 1024 : PAGE_BYTES;
    // The MFT's first record says where its other extents are.
    mft = volume.slice(boot.getLong(48) * clusterBytes, recordBytes);
    mft = attribute(MFT, DATA);
  }

  @Override
  public List<Flaw> findFlaws(String name) throws IOException, ImageRefusedException {
    List<Flaw> flaws = new ArrayList<>();
    Optional<Long> hibernationFile = findInRoot("hiberfil.sys");
    boolean isHibernated =
        hibernationFile.isPresent()
            && attribute(hibernationFile.get(), DATA).readText(0, 4).equalsIgnoreCase("hibr");
    if (isHibernated || isLogOpen()) {
      flaws.add(
          Flaw.ofFileSystem(
              DiskCheck.UNCLEAN,
              name,
              "belongs to a running or hibernated Windows, which includes Fast Startup; end the"
                  + " build with 'shutdown /s /t 0'"));
    }
    if ((attribute(VOLUME, VOLUME_INFORMATION).readPadded(0, 12).get(10) & 1) != 0) {
      flaws.add(
          Flaw.ofFileSystem(DiskCheck.DAMAGED, name, "is marked as dirty; repair it with chkdsk"));
    }
    return flaws;
  }

  /**
   * Reads the newer of the log's two restart pages: 24 offset of the restart area, 28 major
   * version. The area has: 0 sequence number, 12 first client, 14 flags. Windows uses version 2
   * until it has flushed its cache.
   */
  private boolean isLogOpen() throws IOException, ImageRefusedException {
    BoundedImageReader log = attribute(LOG, DATA);
    long newest = -1;
    boolean isOpen = false;
    for (int offset = 0; offset <= PAGE_BYTES; offset += PAGE_BYTES) {
      ByteBuffer page = log.readPadded(offset, SECTOR_BYTES);
      ByteBuffer area = log.readPadded(offset + (long) page.getChar(24), 16);
      if (log.hasSignature(offset, "RSTR") && area.getLong(0) > newest) {
        newest = area.getLong(0);
        isOpen =
            page.getShort(28) == 2 || (area.getShort(12) != -1 && (area.getShort(14) & 2) == 0);
      }
    }
    return isOpen;
  }

  @Override
  public VolumeUsage usage(String name) throws IOException, ImageRefusedException {
    BoundedImageReader bitmap = attribute(BITMAP, DATA).slice(0, MAX_BITMAP_BYTES);
    long clusters = 0;
    for (long offset = 0; offset < bitmap.size(); offset += BoundedImageReader.MAX_READ_BYTES) {
      clusters +=
          BitSet.valueOf(bitmap.readPadded(offset, BoundedImageReader.MAX_READ_BYTES))
              .cardinality();
    }
    return new VolumeUsage(
        name,
        clusters * clusterBytes - attribute(LOG, DATA).size() - bitmap.size(),
        Optional.empty());
  }

  boolean hasWindowsDirectory() throws IOException, ImageRefusedException {
    return findInRoot("Windows").isPresent();
  }

  /**
   * Returns the number of a file in the root directory. Its entry has the name's length two bytes
   * before the name.
   */
  private Optional<Long> findInRoot(String name) throws IOException, ImageRefusedException {
    Pattern entry =
        Pattern.compile(
            "(?is)\\x%02x.%s".formatted(name.length(), name.replaceAll("(.)", "[$1]\\\\x00")));
    for (int type : List.of(INDEX_ROOT, INDEX_BLOCKS)) {
      BoundedImageReader index = attribute(ROOT, type).slice(0, MAX_ROOT_BYTES);
      for (long offset = 0; offset < index.size(); offset += PAGE_BYTES) {
        ByteBuffer block = index.readPadded(offset, PAGE_BYTES);
        Matcher matcher =
            entry.matcher(
                StandardCharsets.ISO_8859_1.decode(
                    type == INDEX_BLOCKS ? restoreSectorEnds(block) : block));
        if (matcher.find() && matcher.start() + 2 >= NAME_OFFSET) {
          return Optional.of(block.getLong(matcher.start() + 2 - NAME_OFFSET) & 0xffff_ffff_ffffL);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns the value of a file's attribute; no bytes if the file or the attribute does not exist.
   * A record has: 20 offset of the first attribute, 22 flags. An attribute has: 0 type, 4 length, 8
   * whether the value is outside of the record; then 16 size and 20 offset of the value, or 32
   * offset of the extents and 48 size.
   */
  private BoundedImageReader attribute(long file, int type)
      throws IOException, ImageRefusedException {
    ByteBuffer record = restoreSectorEnds(mft.readPadded(file * recordBytes, recordBytes));
    boolean isInUse = mft.hasSignature(file * recordBytes, "FILE") && (record.get(22) & 1) != 0;
    var bytes =
        new BoundedImageReader(
            (target, position) -> copy(record, (int) position, target), 0, recordBytes);
    for (long offset = record.getChar(20); isInUse && offset < recordBytes; ) {
      ByteBuffer header = bytes.readPadded(offset, 56);
      if (header.getInt(0) == type) {
        return header.get(8) == 0
            ? bytes.slice(offset + header.getChar(20), header.getInt(16))
            : extents(bytes.readPadded(offset + header.getChar(32), recordBytes + 32))
                .slice(0, header.getLong(48));
      }
      offset += header.getInt(0) == -1 || header.getInt(4) <= 0 ? recordBytes : header.getInt(4);
    }
    return volume.slice(0, 0);
  }

  private static int copy(ByteBuffer source, int position, ByteBuffer target) {
    int count = target.remaining();
    target.put(source.slice(position, count));
    return count;
  }

  /**
   * Each extent has a byte with the lengths of two numbers: its clusters, and its distance from the
   * extent before.
   */
  private BoundedImageReader extents(ByteBuffer list) {
    List<BoundedImageReader> extents = new ArrayList<>();
    long cluster = 0;
    for (int lengths = list.get() & 0xff; lengths != 0; lengths = list.get() & 0xff) {
      long count = readNumber(list, lengths & 0xf);
      cluster += readNumber(list, lengths >> 4);
      extents.add(volume.slice(cluster * clusterBytes, count * clusterBytes));
    }
    return BoundedImageReader.concatenate(extents);
  }

  private static long readNumber(ByteBuffer list, int length) {
    long number = 0;
    for (int index = 0; index < length; index++) {
      long octet = list.get();
      number |= (index + 1 == length ? octet : octet & 0xff) << (Byte.SIZE * index);
    }
    return number;
  }

  /**
   * NTFS stamps the last two bytes of each sector of a record, and keeps the real ones in an array,
   * whose offset is at byte 4.
   */
  private static ByteBuffer restoreSectorEnds(ByteBuffer record) {
    int array = record.getChar(4);
    for (int sector = 1;
        array < SECTOR_BYTES / 2 && sector * SECTOR_BYTES <= record.limit();
        sector++) {
      record.putShort(sector * SECTOR_BYTES - 2, record.getShort(array + 2 * sector));
    }
    return record;
  }
}
