package io.sealift.client.format;

import static io.sealift.client.format.ImageRefusedException.refuseIf;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.zip.CRC32C;

/**
 * Checks a VHDX's headers, log, regions, metadata and block table, as [MS-VHDX] describes them.
 * Refuses differencing disks, a log with changes, and parts that are outside the file or overlap.
 *
 * <p>All numbers are little-endian. Two headers, at 64 and 128 KiB: 0 {@code head}, 4 checksum, 8
 * sequence number, 48 log id, 64 log version, 66 version, 68 log length, 72 log offset. Region
 * table, at 192 KiB: 0 {@code regi}, 4 checksum, 8 count, 16 entries (0 id, 16 offset, 24 length,
 * 28 flags). Metadata: 0 {@code metadata}, 10 count, 32 entries (0 id, 16 offset, 20 length, 24
 * flags).
 */
final class VhdxInspection {
  private static final int MEBIBYTE = ExtentOverlapDetector.MEBIBYTE;
  private static final int PAGE_BYTES = 4 << 10;
  private static final int TABLE_BYTES = 64 << 10;
  private static final int ENTRY_BYTES = 32;
  private static final int MAX_ENTRIES = 2_047;
  private static final int SECTOR_BYTES = 512;
  private static final int MAX_BLOCK_BYTES = 256 << 20;

  /**
   * The disk bytes in one VHDX chunk. In the block table, a sector bitmap entry follows the entries
   * of each chunk.
   */
  private static final long CHUNK_BYTES = 4L << 30;

  private static final int REQUIRED_REGION = 1;
  private static final int REQUIRED_ITEM = 4;
  private static final int HAS_PARENT = 2;
  private static final int STATE_MASK = 7;
  private static final int LAST_STATE_OF_ZEROS = 3;
  private static final int PRESENT = 6;

  private static final UUID NIL_UUID = new UUID(0, 0);
  private static final UUID BLOCK_TABLE = UUID.fromString("2dc27766-f623-4200-9d64-115e9bfd4a08");
  private static final UUID METADATA = UUID.fromString("8b7ca206-4790-4b9a-b8fe-575f050f886e");
  private static final UUID FILE_PARAMETERS =
      UUID.fromString("caa16737-fa36-4d43-b3b6-33f0aa44e76b");
  private static final UUID DISK_SIZE = UUID.fromString("2fa54224-cd1b-4876-b211-5dbed83bf4b8");
  private static final UUID DISK_ID = UUID.fromString("beca12ab-b2e6-4523-93ef-c309e000c746");
  private static final UUID LOGICAL_SECTOR_SIZE =
      UUID.fromString("8141bf1d-a96f-4709-ba47-f233a8faab5f");
  private static final UUID PHYSICAL_SECTOR_SIZE =
      UUID.fromString("cda348c7-445d-4471-9cc9-e9885251c556");
  private static final UUID PARENT_LOCATOR =
      UUID.fromString("a8d35f2d-b30b-454d-abf7-d3d84834ab0c");
  private static final Set<UUID> KNOWN_ITEMS =
      Set.of(
          FILE_PARAMETERS,
          DISK_SIZE,
          DISK_ID,
          LOGICAL_SECTOR_SIZE,
          PHYSICAL_SECTOR_SIZE,
          PARENT_LOCATOR);

  private final BoundedImageReader reader;
  private final ExtentOverlapDetector overlaps = new ExtentOverlapDetector();
  private final long sizeBytes;

  /**
   * A byte range of the VHDX file, such as a VHDX region or a metadata item. The offset counts from
   * the start of the file.
   */
  private record Part(long offset, long length) {}

  VhdxInspection(BoundedImageReader reader) throws IOException, ImageRefusedException {
    this.reader = reader;
    claim(new Part(0, MEBIBYTE), "the header");
    checkLog(currentHeader());
    Map<UUID, Part> regions = readRegions();
    Map<UUID, Part> items = readMetadataItems(required(regions, METADATA));
    ByteBuffer parameters = readItem(items, FILE_PARAMETERS, 8);
    refuseIf(
        (parameters.getInt(4) & HAS_PARENT) != 0 || items.containsKey(PARENT_LOCATOR),
        "it is a differencing disk, which needs its parent; merge them in Hyper-V with"
            + " Convert-VHD FILE WHOLE.vhdx -VHDType Dynamic");
    // Check only the logical sector size. The physical size (4 KiB by default in Hyper-V) is just a
    // hint for the guest.
    refuseIf(
        readItem(items, LOGICAL_SECTOR_SIZE, 4).getInt(0) != SECTOR_BYTES,
        "its logical sectors do not have 512 bytes, so a VM would not find its partitions; copy"
            + " its files to a disk from New-VHD -LogicalSectorSizeBytes 512");
    sizeBytes = readItem(items, DISK_SIZE, 8).getLong(0);
    ImageInspector.requireSize(sizeBytes);
    refuseIf(sizeBytes % SECTOR_BYTES != 0, "the disk's size is not a multiple of 512 bytes");
    int blockBytes = parameters.getInt(0);
    refuseIf(
        blockBytes < MEBIBYTE || blockBytes > MAX_BLOCK_BYTES || Integer.bitCount(blockBytes) != 1,
        "its block size is wrong");
    checkBlocks(required(regions, BLOCK_TABLE), blockBytes);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /**
   * Returns the valid header with the higher sequence number. Writers alternate between two, so a
   * crash may damage one.
   */
  private ByteBuffer currentHeader() throws IOException, ImageRefusedException {
    Optional<ByteBuffer> first = readHeader(TABLE_BYTES);
    Optional<ByteBuffer> second = readHeader(2L * TABLE_BYTES);
    if (first.isEmpty() || second.isEmpty()) {
      return first
          .or(() -> second)
          .orElseThrow(() -> new ImageRefusedException("both of its headers are damaged"));
    }
    int order = Long.compareUnsigned(first.get().getLong(8), second.get().getLong(8));
    // Allow equal sequence numbers only if the headers are identical, as Disk2vhd writes them.
    refuseIf(order == 0 && !first.equals(second), "its two headers contradict each other");
    return order > 0 ? first.get() : second.get();
  }

  private Optional<ByteBuffer> readHeader(long offset) throws IOException, ImageRefusedException {
    return readVerified(offset, PAGE_BYTES, "head").filter(header -> header.getShort(66) == 1);
  }

  /**
   * Refuses a VHDX whose write-ahead log has changes that were not applied yet. A log entry counts
   * as pending if it carries the log id from the current header.
   */
  private void checkLog(ByteBuffer header) throws IOException, ImageRefusedException {
    refuseIf(header.getShort(64) != 0, "its log's version is unknown");
    Part log = new Part(header.getLong(72), Integer.toUnsignedLong(header.getInt(68)));
    claim(log, "its log");
    UUID id = readGuid(header, 48);
    for (long offset = 0; !id.equals(NIL_UUID) && offset < log.length; offset += PAGE_BYTES) {
      refuseIf(
          readGuid(read(log.offset + offset, 48), 32).equals(id)
              && reader.hasSignature(log.offset + offset, "loge"),
          "it is in use or was not closed, and its log contains changes; stop the VM, then apply"
              + " them with qemu-img check -r all FILE");
    }
  }

  private Map<UUID, Part> readRegions() throws IOException, ImageRefusedException {
    ByteBuffer table =
        readVerified(3L * TABLE_BYTES, TABLE_BYTES, "regi")
            .orElseThrow(() -> new ImageRefusedException("its region table is damaged"));
    int count = table.getInt(8);
    refuseIf(count < 0 || count > MAX_ENTRIES, "it has too many regions");
    Map<UUID, Part> regions = new HashMap<>();
    for (int entryOffset = 16; entryOffset < 16 + count * ENTRY_BYTES; entryOffset += ENTRY_BYTES) {
      UUID id = readGuid(table, entryOffset);
      Part region =
          new Part(
              table.getLong(entryOffset + 16),
              Integer.toUnsignedLong(table.getInt(entryOffset + 24)));
      boolean isKnown = id.equals(BLOCK_TABLE) || id.equals(METADATA);
      refuseIf(
          !isKnown && (table.getInt(entryOffset + 28) & REQUIRED_REGION) != 0,
          "it needs an unknown region");
      refuseIf(regions.put(id, region) != null, "it has a region twice");
      claim(region, "a region");
    }
    return regions;
  }

  private Map<UUID, Part> readMetadataItems(Part region) throws IOException, ImageRefusedException {
    refuseIf(
        region.length < TABLE_BYTES || !reader.hasSignature(region.offset, "metadata"),
        "its metadata is damaged");
    ByteBuffer table = read(region.offset, TABLE_BYTES);
    int count = Short.toUnsignedInt(table.getShort(10));
    refuseIf(count > MAX_ENTRIES, "it has too much metadata");
    Map<UUID, Part> items = new HashMap<>();
    for (int entryOffset = ENTRY_BYTES;
        entryOffset <= count * ENTRY_BYTES;
        entryOffset += ENTRY_BYTES) {
      UUID id = readGuid(table, entryOffset);
      long offset = Integer.toUnsignedLong(table.getInt(entryOffset + 16));
      long length = Integer.toUnsignedLong(table.getInt(entryOffset + 20));
      if (KNOWN_ITEMS.contains(id)) {
        refuseIf(offset + length > region.length, "its metadata is damaged");
        refuseIf(
            items.put(id, new Part(region.offset + offset, length)) != null,
            "it has an item of metadata twice");
      } else {
        refuseIf(
            (table.getInt(entryOffset + 24) & REQUIRED_ITEM) != 0, "it needs unknown metadata");
      }
    }
    return items;
  }

  private ByteBuffer readItem(Map<UUID, Part> items, UUID id, int length)
      throws IOException, ImageRefusedException {
    Part item = required(items, id);
    refuseIf(item.length < length, "its metadata is damaged");
    return read(item.offset, length);
  }

  /**
   * Checks that every block in the block allocation table lies inside the file, and overlaps
   * nothing else. Otherwise the missing data of a truncated file would be read as zeros.
   */
  private void checkBlocks(Part table, int blockBytes) throws IOException, ImageRefusedException {
    long blockCount = Math.ceilDiv(sizeBytes, blockBytes);
    long blocksPerChunk = CHUNK_BYTES / blockBytes;
    refuseIf(
        (blockCount + (blockCount - 1) / blocksPerChunk) * 8 > table.length,
        "its block table is too small for the disk");
    for (long first = 0; first < blockCount; first += blocksPerChunk) {
      int count = (int) Math.min(blocksPerChunk, blockCount - first);
      ByteBuffer entries = read(table.offset + (first + first / blocksPerChunk) * 8, count * 8);
      for (int i = 0; i < count; i++) {
        long entry = entries.getLong(i * 8);
        long state = entry & STATE_MASK;
        if (state == PRESENT) {
          long length = Math.min(blockBytes, sizeBytes - (first + i) * blockBytes);
          claim(new Part(entry & -MEBIBYTE, length), "a block");
        } else {
          refuseIf(state > LAST_STATE_OF_ZEROS, "a block needs a parent or has an unknown state");
        }
      }
    }
  }

  private void claim(Part part, String name) throws ImageRefusedException {
    refuseIf(
        !reader.containsRange(part.offset, part.length),
        "%s is outside the file, which may be cut off",
        name);
    overlaps.claim(part.offset, part.length);
  }

  /**
   * Reads a structure if its signature and CRC-32C are valid. The CRC is computed with its field
   * zeroed.
   */
  private Optional<ByteBuffer> readVerified(long offset, int length, String signature)
      throws IOException, ImageRefusedException {
    ByteBuffer bytes = read(offset, length);
    int storedChecksum = bytes.getInt(4);
    CRC32C checksum = new CRC32C();
    checksum.update(bytes.putInt(4, 0).duplicate());
    return reader.hasSignature(offset, signature) && storedChecksum == (int) checksum.getValue()
        ? Optional.of(bytes)
        : Optional.empty();
  }

  private ByteBuffer read(long offset, int length) throws IOException, ImageRefusedException {
    return reader.read(offset, length, ByteOrder.LITTLE_ENDIAN);
  }

  /** Reads a GUID as Windows stores it: only its first three fields are little-endian. */
  private static UUID readGuid(ByteBuffer bytes, int offset) {
    long high =
        (long) bytes.getInt(offset) << 32
            | Short.toUnsignedLong(bytes.getShort(offset + 4)) << 16
            | Short.toUnsignedLong(bytes.getShort(offset + 6));
    return new UUID(high, Long.reverseBytes(bytes.getLong(offset + 8)));
  }

  private static Part required(Map<UUID, Part> parts, UUID id) throws ImageRefusedException {
    return Optional.ofNullable(parts.get(id))
        .orElseThrow(
            () -> new ImageRefusedException("its block table or some of its metadata is missing"));
  }
}
