package io.sealift.client.format;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.DiskContent;
import io.sealift.protocol.api.BootFindings.ProcessorFamily;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Examines a raw disk by its partition table and the headers of its volumes. It does not look into
 * LVM, logical partitions or encrypted volumes. All methods throw {@link IOException} if the disk
 * cannot be read, and {@link ImageRefusedException} if it shrinks meanwhile. Not thread-safe.
 */
public final class DiskInspection {
  /** Less data than this is not worth a warning. */
  public static final long WARNING_THRESHOLD_BYTES = 8 << 20;

  private static final int MAX_VOLUMES = 32;

  /** The most bytes that a search for boot loaders, or a count of data, reads. */
  private static final long MAX_SCAN_BYTES = 1L << 30;

  private static final int CHUNK_BYTES = BoundedImageReader.MAX_READ_BYTES;
  private static final int EFI_APPLICATION = 10;

  /** The machine types of the PE format, which EFI programs have. */
  private static final Map<Integer, ProcessorFamily> PE_MACHINE_TYPES =
      Map.of(0x14c, ProcessorFamily.X86, 0x8664, ProcessorFamily.X86, 0xaa64, ProcessorFamily.ARM);

  private final FileDisk.SparseFile file;
  private final BoundedImageReader disk;
  private final PartitionTable table;
  private final List<Volume> volumes = new ArrayList<>();

  /** A partition, or a whole disk with the empty string as its type. */
  private record Volume(String name, String type, VolumeKind kind, BoundedImageReader reader) {
    boolean isForFirmware() {
      return PartitionTable.ESP.contains(type) || type.equals(PartitionTable.BIOS_BOOT);
    }

    boolean isAnyOf(VolumeKind... kinds) {
      return List.of(kinds).contains(kind);
    }
  }

  /** Reads the table and the signatures. The disk must stay open while this object is used. */
  public DiskInspection(FileDisk.SparseFile file) throws IOException, ImageRefusedException {
    this.file = file;
    disk = BoundedImageReader.of(file);
    table = PartitionTable.read(disk);
    if (table.partitions().isEmpty() || VolumeKind.ISO.matches(disk)) {
      volumes.add(new Volume("the disk", "", VolumeKind.of(disk), disk));
    } else {
      for (var partition : table.partitions().stream().limit(MAX_VOLUMES).toList()) {
        BoundedImageReader reader = disk.slice(partition.offset(), partition.sizeBytes());
        volumes.add(
            new Volume(
                "partition " + partition.number(),
                partition.type(),
                VolumeKind.of(reader),
                reader));
      }
    }
  }

  /** Names the kind of file, such as "an ISO image", if the bytes are no hard disk. */
  public Optional<String> nonDiskMedium() throws IOException, ImageRefusedException {
    if (VolumeKind.ISO.matches(disk)) {
      return Optional.of("an ISO image");
    }
    return FileKind.of(disk).contains(FileKind.TAR)
        ? Optional.of("a tar archive")
        : Optional.empty();
  }

  /** Describes the first sign that the disk is not whole or not at rest, with its cure. */
  public Optional<String> findDefect(boolean allowsTruncated)
      throws IOException, ImageRefusedException {
    // Makers of ISO images write unusual tables, which no CD drive reads.
    Optional<String> tableDefect =
        VolumeKind.ISO.matches(disk) ? Optional.empty() : table.truncation(disk).or(table::damage);
    if (tableDefect.isPresent() && !allowsTruncated) {
      return Optional.of(tableDefect.get() + "; get the whole file");
    }
    for (Volume volume : volumes) {
      long statedBytes = volume.kind.statedBytes(volume.reader);
      if (statedBytes > volume.reader.size() && !allowsTruncated) {
        return Optional.of(
            "%s has %d bytes, but its file system needs %d; get the whole file"
                .formatted(volume.name, volume.reader.size(), statedBytes));
      }
      if (volume.kind == VolumeKind.HIBERNATION) {
        return Optional.of(
            volume.name + " has the memory of a hibernated system; shut the VM down");
      }
      Optional<String> defect =
          volume.kind == VolumeKind.EXT
              ? ExtSuperblock.read(volume.reader).findDefect()
              : Optional.empty();
      if (defect.isPresent()) {
        return Optional.of("the file system on %s %s".formatted(volume.name, defect.get()));
      }
    }
    return Optional.empty();
  }

  /** Adds the kind of this disk, and the processor if all its boot loaders need the same one. */
  public BootFindings addTo(BootFindings findings) throws IOException, ImageRefusedException {
    Set<ProcessorFamily> loaderProcessors = EnumSet.noneOf(ProcessorFamily.class);
    boolean searchedAll = findEfiPrograms(loaderProcessors);
    if (StandardCharsets.ISO_8859_1
        .decode(disk.readPadded(0, PartitionTable.SECTOR_BYTES))
        .toString()
        .contains("GRUB \0")) {
      loaderProcessors.add(ProcessorFamily.X86);
    }
    // FAT and NTFS start with boot code even on a data disk.
    boolean hasBootCode =
        PartitionTable.hasBootCode(disk)
            && (!table.partitions().isEmpty()
                || volumes.get(0).isAnyOf(VolumeKind.EXT, VolumeKind.BTRFS));
    DiskContent content =
        classifyContent(
            hasBootCode
                || !loaderProcessors.isEmpty()
                || (!searchedAll && table.hasAnyType(PartitionTable.ESP)));
    return findings
        .withContent(Optional.of(content))
        .withProcessor(
            loaderProcessors.size() == 1
                ? loaderProcessors.stream().findFirst()
                : Optional.empty());
  }

  private DiskContent classifyContent(boolean mayBoot) throws IOException, ImageRefusedException {
    if (VolumeKind.ISO.matches(disk)) {
      return DiskContent.ISO;
    }
    // An appliance may have its whole system in the EFI system partition.
    boolean hasOnlyFirmware = volumes.stream().allMatch(Volume::isForFirmware);
    for (Volume volume : volumes) {
      if (mayBoot
          && (hasOnlyFirmware || !volume.isForFirmware())
          && volume.kind != VolumeKind.SWAP
          && volume.reader.slice(0, CHUNK_BYTES).countDataBytes() > 0) {
        return DiskContent.SYSTEM;
      }
    }
    return volumes.stream().allMatch(volume -> volume.kind == VolumeKind.UNKNOWN)
        ? DiskContent.UNKNOWN
        : DiskContent.DATA;
  }

  /**
   * Searches FAT volumes for the headers of EFI programs. Returns false if it stopped at its limit.
   */
  private boolean findEfiPrograms(Set<ProcessorFamily> processors)
      throws IOException, ImageRefusedException {
    long remainingScanBytes = MAX_SCAN_BYTES;
    for (Volume volume : volumes) {
      if (!volume.isForFirmware() && !volume.isAnyOf(VolumeKind.FAT16, VolumeKind.FAT32)) {
        continue;
      }
      long end = volume.reader.start() + volume.reader.size();
      for (long offset = file.nextData(volume.reader.start());
          offset < end;
          offset = file.nextData(offset + CHUNK_BYTES)) {
        remainingScanBytes -= CHUNK_BYTES;
        if (remainingScanBytes < 0) {
          return false;
        }
        addEfiPrograms(disk.slice(offset, end - offset).readPadded(0, CHUNK_BYTES), processors);
      }
    }
    return true;
  }

  /**
   * Each file starts at a sector. A program starts with "MZ", and has the offset of "PE" at byte
   * 60.
   */
  private static void addEfiPrograms(ByteBuffer chunk, Set<ProcessorFamily> processors) {
    for (int offset = 0; offset < CHUNK_BYTES; offset += PartitionTable.SECTOR_BYTES) {
      int peOffset = offset + chunk.getChar(offset + 60);
      if (chunk.getChar(offset) == 0x5a4d
          && peOffset + 94 <= CHUNK_BYTES
          && chunk.getInt(peOffset) == 0x4550
          && chunk.getChar(peOffset + 92) == EFI_APPLICATION) {
        Optional.ofNullable(PE_MACHINE_TYPES.get((int) chunk.getChar(peOffset + 4)))
            .ifPresent(processors::add);
      }
    }
  }

  /**
   * Describes data that no file needs, with the cure: deleted files of ext and XFS, or used swap
   * space.
   *
   * @param dataBytes the size of all the disk's pages that are not zero
   */
  public Optional<String> describeWastedSpace(long dataBytes)
      throws IOException, ImageRefusedException {
    // The estimate is rough, so less than 2 % of the data proves nothing.
    long thresholdBytes = Math.max(WARNING_THRESHOLD_BYTES, dataBytes / 50);
    long deletedBytes = dataBytes;
    long remainingScanBytes = MAX_SCAN_BYTES;
    for (Volume volume : volumes) {
      if (volume.kind == VolumeKind.EXT) {
        deletedBytes -= ExtSuperblock.read(volume.reader).liveBytes();
      } else if (volume.kind == VolumeKind.XFS) {
        // 4 block size, 8 blocks, 144 free blocks
        ByteBuffer superblock = volume.reader.readPadded(0, 152).order(ByteOrder.BIG_ENDIAN);
        deletedBytes -= (superblock.getLong(8) - superblock.getLong(144)) * superblock.getInt(4);
      } else {
        boolean isSparse = volume.isForFirmware() || volume.kind == VolumeKind.SWAP;
        BoundedImageReader scanned = volume.reader.slice(0, isSparse ? remainingScanBytes : 0);
        remainingScanBytes -= scanned.size();
        long writtenBytes = scanned.countDataBytes();
        if (volume.kind == VolumeKind.SWAP && writtenBytes >= thresholdBytes) {
          return Optional.of(
              "%s has %s of old swap data; end the build with swapoff, blkdiscard and mkswap"
                  .formatted(volume.name, QuantityFormat.bytes(writtenBytes)));
        }
        deletedBytes -= writtenBytes + volume.reader.size() - scanned.size();
      }
    }
    long unpartitionedBytes =
        Math.max(0, disk.size() - volumes.stream().mapToLong(volume -> volume.reader.size()).sum());
    return deletedBytes - unpartitionedBytes < thresholdBytes
        ? Optional.empty()
        : Optional.of(
            "about %s of the disk are probably deleted files; end the build with 'fstrim -a', or run 'virt-sparsify --in-place'"
                .formatted(QuantityFormat.bytes(deletedBytes - unpartitionedBytes)));
  }

  /**
   * Names the likely reason why this disk has little in common with its previous build, and the
   * cure.
   */
  public String causeOfDifference() {
    Volume largest =
        Collections.max(volumes, Comparator.comparingLong(volume -> volume.reader.size()));
    return switch (largest.kind) {
      case LUKS, BITLOCKER ->
          largest.name
              + " is encrypted, so each new key changes all bytes; encrypt at the first boot";
      case SQUASHFS, EROFS, ISO ->
          largest.name + " is probably compressed; keep the same compression, or use none";
      default ->
          "the usual causes are a new base system, compressed or encrypted files, and deleted"
              + " files, which 'fstrim -a' removes";
    };
  }
}
