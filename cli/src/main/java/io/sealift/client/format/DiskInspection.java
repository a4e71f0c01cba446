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
  public static final long NOTABLE_BYTES = 8 << 20;

  private static final int MAX_VOLUMES = 32;

  /** The most bytes that a search for boot loaders, or a count of data, reads. */
  private static final long MAX_SCAN_BYTES = 1L << 30;

  private static final int CHUNK_BYTES = BoundedImageReader.MAX_READ;
  private static final int EFI_APPLICATION = 10;

  /** The machine types of the PE format, which EFI programs have. */
  private static final Map<Integer, ProcessorFamily> MACHINES =
      Map.of(0x14c, ProcessorFamily.X86, 0x8664, ProcessorFamily.X86, 0xaa64, ProcessorFamily.ARM);

  private final FileDisk.SparseFile file;
  private final BoundedImageReader disk;
  private final PartitionTable table;
  private final List<Volume> volumes = new ArrayList<>();

  /** A partition, or a whole disk with the empty string as its type. */
  private record Volume(String name, String type, VolumeKind kind, BoundedImageReader bytes) {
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
      for (var each : table.partitions().stream().limit(MAX_VOLUMES).toList()) {
        BoundedImageReader bytes = disk.part(each.offset(), each.sizeBytes());
        volumes.add(
            new Volume("partition " + each.number(), each.type(), VolumeKind.of(bytes), bytes));
      }
    }
  }

  /** Names the kind of file, such as "an ISO image", if the bytes are no hard disk. */
  public Optional<String> otherMedium() throws IOException, ImageRefusedException {
    if (VolumeKind.ISO.matches(disk)) {
      return Optional.of("an ISO image");
    }
    return FileKind.of(disk).contains(FileKind.TAR)
        ? Optional.of("a tar archive")
        : Optional.empty();
  }

  /** Describes the first sign that the disk is not whole or not at rest, with its cure. */
  public Optional<String> defect(boolean allowsTruncated)
      throws IOException, ImageRefusedException {
    // Makers of ISO images write unusual tables, which no CD drive reads.
    Optional<String> cut =
        VolumeKind.ISO.matches(disk) ? Optional.empty() : table.truncation(disk).or(table::damage);
    if (cut.isPresent() && !allowsTruncated) {
      return Optional.of(cut.get() + "; get the whole file");
    }
    for (Volume volume : volumes) {
      long stated = volume.kind.statedBytes(volume.bytes);
      if (stated > volume.bytes.size() && !allowsTruncated) {
        return Optional.of(
            "%s has %d bytes, but its file system needs %d; get the whole file"
                .formatted(volume.name, volume.bytes.size(), stated));
      }
      if (volume.kind == VolumeKind.HIBERNATION) {
        return Optional.of(
            volume.name + " has the memory of a hibernated system; shut the VM down");
      }
      Optional<String> defect =
          volume.kind == VolumeKind.EXT
              ? ExtSuperblock.read(volume.bytes).defect()
              : Optional.empty();
      if (defect.isPresent()) {
        return Optional.of("the file system on %s %s".formatted(volume.name, defect.get()));
      }
    }
    return Optional.empty();
  }

  /** Adds the kind of this disk, and the processor if all its boot loaders need the same one. */
  public BootFindings addTo(BootFindings findings) throws IOException, ImageRefusedException {
    Set<ProcessorFamily> loaders = EnumSet.noneOf(ProcessorFamily.class);
    boolean searchedAll = findEfiPrograms(loaders);
    if (StandardCharsets.ISO_8859_1
        .decode(disk.fields(0, PartitionTable.SECTOR_BYTES))
        .toString()
        .contains("GRUB \0")) {
      loaders.add(ProcessorFamily.X86);
    }
    // FAT and NTFS start with boot code even on a data disk.
    boolean hasCode =
        PartitionTable.hasBootCode(disk)
            && (!table.partitions().isEmpty()
                || volumes.get(0).isAnyOf(VolumeKind.EXT, VolumeKind.BTRFS));
    DiskContent content =
        content(hasCode || !loaders.isEmpty() || (!searchedAll && table.has(PartitionTable.ESP)));
    return findings
        .withContent(Optional.of(content))
        .withProcessor(loaders.size() == 1 ? loaders.stream().findFirst() : Optional.empty());
  }

  private DiskContent content(boolean mayBoot) throws IOException, ImageRefusedException {
    if (VolumeKind.ISO.matches(disk)) {
      return DiskContent.ISO;
    }
    // An appliance may have its whole system in the EFI system partition.
    boolean hasOnlyFirmware = volumes.stream().allMatch(Volume::isForFirmware);
    for (Volume volume : volumes) {
      if (mayBoot
          && (hasOnlyFirmware || !volume.isForFirmware())
          && volume.kind != VolumeKind.SWAP
          && volume.bytes.part(0, CHUNK_BYTES).dataBytes() > 0) {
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
  private boolean findEfiPrograms(Set<ProcessorFamily> found)
      throws IOException, ImageRefusedException {
    long left = MAX_SCAN_BYTES;
    for (Volume volume : volumes) {
      if (!volume.isForFirmware() && !volume.isAnyOf(VolumeKind.FAT16, VolumeKind.FAT32)) {
        continue;
      }
      long end = volume.bytes.start() + volume.bytes.size();
      for (long at = file.nextData(volume.bytes.start());
          at < end;
          at = file.nextData(at + CHUNK_BYTES)) {
        left -= CHUNK_BYTES;
        if (left < 0) {
          return false;
        }
        addEfiPrograms(disk.part(at, end - at).fields(0, CHUNK_BYTES), found);
      }
    }
    return true;
  }

  /**
   * Each file starts at a sector. A program starts with "MZ", and has the offset of "PE" at byte
   * 60.
   */
  private static void addEfiPrograms(ByteBuffer chunk, Set<ProcessorFamily> found) {
    for (int at = 0; at < CHUNK_BYTES; at += PartitionTable.SECTOR_BYTES) {
      int header = at + chunk.getChar(at + 60);
      if (chunk.getChar(at) == 0x5a4d
          && header + 94 <= CHUNK_BYTES
          && chunk.getInt(header) == 0x4550
          && chunk.getChar(header + 92) == EFI_APPLICATION) {
        Optional.ofNullable(MACHINES.get((int) chunk.getChar(header + 4))).ifPresent(found::add);
      }
    }
  }

  /**
   * Describes data that no file needs, with the cure: deleted files of ext and XFS, or used swap
   * space.
   *
   * @param dataBytes the size of all the disk's pages that are not zero
   */
  public Optional<String> waste(long dataBytes) throws IOException, ImageRefusedException {
    // The estimate is rough, so less than 2 % of the data proves nothing.
    long notable = Math.max(NOTABLE_BYTES, dataBytes / 50);
    long deleted = dataBytes;
    long left = MAX_SCAN_BYTES;
    for (Volume volume : volumes) {
      if (volume.kind == VolumeKind.EXT) {
        deleted -= ExtSuperblock.read(volume.bytes).liveBytes();
      } else if (volume.kind == VolumeKind.XFS) {
        // 4 block size, 8 blocks, 144 free blocks
        ByteBuffer head = volume.bytes.fields(0, 152).order(ByteOrder.BIG_ENDIAN);
        deleted -= (head.getLong(8) - head.getLong(144)) * head.getInt(4);
      } else {
        boolean isSparse = volume.isForFirmware() || volume.kind == VolumeKind.SWAP;
        BoundedImageReader counted = volume.bytes.part(0, isSparse ? left : 0);
        left -= counted.size();
        long written = counted.dataBytes();
        if (volume.kind == VolumeKind.SWAP && written >= notable) {
          return Optional.of(
              "%s has %s of old swap data; end the build with swapoff, blkdiscard and mkswap"
                  .formatted(volume.name, QuantityFormat.bytes(written)));
        }
        deleted -= written + volume.bytes.size() - counted.size();
      }
    }
    long outside =
        Math.max(0, disk.size() - volumes.stream().mapToLong(each -> each.bytes.size()).sum());
    return deleted - outside < notable
        ? Optional.empty()
        : Optional.of(
            "about %s of the disk are probably deleted files; end the build with 'fstrim -a', or run 'virt-sparsify --in-place'"
                .formatted(QuantityFormat.bytes(deleted - outside)));
  }

  /**
   * Names the likely reason why this disk has little in common with its previous build, and the
   * cure.
   */
  public String causeOfDifference() {
    Volume largest = Collections.max(volumes, Comparator.comparingLong(each -> each.bytes.size()));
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
