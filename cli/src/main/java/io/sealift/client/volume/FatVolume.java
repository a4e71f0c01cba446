package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;

/**
 * Lists the files of FAT12, FAT16 and FAT32, as Microsoft's FAT specification defines them.
 *
 * <p>The boot sector is little-endian: 11 sector size, 13 sectors per cluster, 14 reserved sectors,
 * 16 tables, 17 entries of the root, 19 or 32 sectors, 22 or 36 sectors per table, 44 first cluster
 * of the root.
 */
record FatVolume(BoundedImageReader volume, ByteBuffer boot) {
  private static final int ENTRY_BYTES = 32;
  private static final int FILE_START_BYTES = 2048;
  private static final int MAX_FILES = 512;
  private static final int MAX_DIRECTORIES = 128;
  private static final int MAX_DIRECTORY_BYTES = 64 << 10;
  private static final int MAX_FAT12_CLUSTERS = 4084;
  private static final int LONG_NAME = 0x0f;
  private static final int LABEL = 0x08;
  private static final int DIRECTORY = 0x10;
  private static final byte DELETED = (byte) 0xe5;

  /**
   * A file or a directory.
   *
   * @param path without a leading slash, such as {@code EFI/BOOT/BOOTX64.EFI}
   * @param sizeBytes 0 for a directory
   * @param start the first bytes of its content
   */
  record Entry(String path, long sizeBytes, BoundedImageReader start) {}

  static FatVolume read(BoundedImageReader volume) throws IOException, ImageRefusedException {
    return new FatVolume(volume, volume.readPadded(0, PartitionTable.SECTOR_BYTES));
  }

  long sizeBytes() {
    return (boot.getChar(19) != 0 ? boot.getChar(19) : Integer.toUnsignedLong(boot.getInt(32)))
        * boot.getChar(11);
  }

  /**
   * Returns the files that are not empty, breadth first and up to a limit. The directory {@code
   * EFI} comes first.
   */
  List<Entry> files() throws IOException, ImageRefusedException {
    List<Entry> files = new ArrayList<>();
    Deque<Entry> directories = new ArrayDeque<>();
    directories.add(
        new Entry(
            "",
            0,
            isFat32()
                ? clusters(boot.getInt(44), MAX_DIRECTORY_BYTES)
                : volume.slice(rootOffset(), dataOffset() - rootOffset())));
    for (int count = 0;
        count < MAX_DIRECTORIES && !directories.isEmpty() && clusterBytes() > 0;
        count++) {
      list(directories.remove(), files, directories);
    }
    return files;
  }

  /**
   * An entry has: 0 short name, 11 attributes, 20 and 26 first cluster, 28 size. Entries with a
   * long name precede it.
   */
  private void list(Entry directory, List<Entry> files, Deque<Entry> directories)
      throws IOException, ImageRefusedException {
    ByteBuffer entries = directory.start.readPadded(0, MAX_DIRECTORY_BYTES);
    String longName = "";
    int remainingFiles = MAX_FILES / 8;
    for (int offset = 0;
        offset < entries.limit() && entries.get(offset) != 0;
        offset += ENTRY_BYTES) {
      ByteBuffer entry = entries.slice(offset, ENTRY_BYTES).order(ByteOrder.LITTLE_ENDIAN);
      if (entry.get(11) == LONG_NAME && entry.get(0) != DELETED) {
        longName = longNamePart(entry) + (longName.length() < 255 ? longName : "");
        continue;
      }
      String path = directory.path + (longName.isEmpty() ? shortName(entry) : longName);
      longName = "";
      long cluster = (isFat32() ? (long) entry.getChar(20) << 16 : 0) | entry.getChar(26);
      if (entry.get(0) == DELETED || entry.get(0) == '.' || (entry.get(11) & LABEL) != 0) {
        continue;
      }
      if ((entry.get(11) & DIRECTORY) == 0) {
        if (entry.getInt(28) != 0 && files.size() < MAX_FILES && remainingFiles-- > 0) {
          files.add(
              new Entry(
                  path,
                  Integer.toUnsignedLong(entry.getInt(28)),
                  clusters(cluster, FILE_START_BYTES)));
        }
      } else if (path.matches("(?i)EFI(/BOOT)?") && directories.size() < 2 * MAX_DIRECTORIES) {
        directories.addFirst(new Entry(path + "/", 0, clusters(cluster, MAX_DIRECTORY_BYTES)));
      } else if (directories.size() < MAX_DIRECTORIES) {
        directories.addLast(new Entry(path + "/", 0, clusters(cluster, MAX_DIRECTORY_BYTES)));
      }
    }
  }

  private static String shortName(ByteBuffer entry) {
    String name = StandardCharsets.ISO_8859_1.decode(entry.slice(0, 11)).toString();
    // Two flags stand for a base name and an extension in lower case.
    String lowerCase = name.toLowerCase(Locale.ROOT);
    String base = ((entry.get(12) & 0x08) == 0 ? name : lowerCase).substring(0, 8);
    String extension = ((entry.get(12) & 0x10) == 0 ? name : lowerCase).substring(8);
    return (base.strip() + "." + extension.strip()).replaceFirst("\\.$", "");
  }

  private static String longNamePart(ByteBuffer entry) {
    StringBuilder part = new StringBuilder();
    IntStream.of(1, 3, 5, 7, 9, 14, 16, 18, 20, 22, 24, 28, 30)
        .map(entry::getChar)
        .takeWhile(character -> character != 0)
        .forEach(part::appendCodePoint);
    return part.toString();
  }

  /** Follows a chain of clusters for at most this many bytes. */
  private BoundedImageReader clusters(long first, int maxBytes)
      throws IOException, ImageRefusedException {
    List<BoundedImageReader> clusters = new ArrayList<>();
    long count = clusterBytes() == 0 ? 0 : (sizeBytes() - dataOffset()) / clusterBytes();
    int bits = isFat32() ? 32 : count > MAX_FAT12_CLUSTERS ? 16 : 12;
    long cluster = first;
    while (cluster >= 2
        && cluster < count + 2
        && clusters.size() * Math.max(clusterBytes(), PartitionTable.SECTOR_BYTES) < maxBytes) {
      clusters.add(volume.slice(dataOffset() + (cluster - 2) * clusterBytes(), clusterBytes()));
      int word =
          volume
              .readPadded(
                  (long) boot.getChar(14) * boot.getChar(11) + cluster * bits / Byte.SIZE,
                  Integer.BYTES)
              .getInt();
      cluster = (word >>> (cluster * bits % Byte.SIZE)) & ((1L << Math.min(bits, 28)) - 1);
    }
    return BoundedImageReader.concatenate(clusters);
  }

  private boolean isFat32() {
    return boot.getChar(22) == 0;
  }

  private long clusterBytes() {
    return (boot.get(13) & 0xffL) * boot.getChar(11);
  }

  private long rootOffset() {
    long tableSectors = isFat32() ? Integer.toUnsignedLong(boot.getInt(36)) : boot.getChar(22);
    return (boot.getChar(14) + (boot.get(16) & 0xffL) * tableSectors) * boot.getChar(11);
  }

  private long dataOffset() {
    return rootOffset() + (long) boot.getChar(17) * ENTRY_BYTES;
  }
}
