package io.sealift.client.volume;

import io.sealift.client.format.BoundedImageReader;
import io.sealift.client.format.ImageRefusedException;
import io.sealift.client.report.QuantityFormat;
import io.sealift.protocol.api.BootFindings;
import io.sealift.protocol.api.BootFindings.DiskContent;
import io.sealift.protocol.api.BootFindings.Firmware;
import io.sealift.protocol.api.DiskCheck;
import io.sealift.protocol.api.DiskLayout;
import io.sealift.protocol.api.DiskLayout.DiskDefect;
import io.sealift.protocol.api.DiskLayout.VolumeUsage;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Examines a raw disk by its partition table, its logical volumes, and the headers of its file
 * systems. All methods throw {@link IOException} if the disk cannot be read, and {@link
 * ImageRefusedException} if it shrinks meanwhile. Not thread-safe.
 */
public final class DiskInspection {
  /** Less data than this is not worth a warning. */
  public static final long WARNING_THRESHOLD_BYTES = 8 << 20;

  /** The most bytes that one count of data reads. */
  private static final long MAX_SCAN_BYTES = 1L << 30;

  private static final int MAX_NAME_LENGTH = 48;
  private static final String TABLE = "the partition table";

  private final BoundedImageReader disk;
  private final PartitionTable table;
  private final boolean isIso;
  private final Optional<NonDiskMedium> archive;
  private final List<Volume> volumes = new ArrayList<>();
  private final BootLoaders loaders;

  /** Reads the tables and the signatures. The disk must stay open while this object is used. */
  public DiskInspection(BoundedImageReader disk) throws IOException, ImageRefusedException {
    this.disk = disk;
    Optional<NonDiskMedium> kind = NonDiskMedium.ofArchive(disk);
    // Compressed bytes may look like a table by chance.
    boolean isCompressed = kind.isPresent() && kind.get() != NonDiskMedium.TAR;
    table = PartitionTable.read(isCompressed ? disk.slice(0, 0) : disk);
    // An archive may hold an ISO image or a file system at any offset, but a disk has its table
    // first.
    archive = table.partitions().isEmpty() ? kind : Optional.empty();
    isIso = archive.isEmpty() && VolumeKind.ISO.matches(disk);
    for (var partition : table.partitions()) {
      if (!isIso && !PartitionTable.EXTENDED.contains(partition.type())) {
        add(
            Volume.of(
                "partition " + partition.number(),
                partition.type(),
                disk.slice(partition.offset(), partition.sizeBytes())));
      }
    }
    if (volumes.isEmpty()) {
      add(Volume.of("the disk", "", disk));
    }
    loaders = BootLoaders.read(disk, table, volumes);
  }

  /** Adds a volume, or else the logical volumes in it. */
  private void add(Volume volume) throws IOException, ImageRefusedException {
    LvmMetadata lvm =
        volume.kind() == VolumeKind.LVM
            ? LvmMetadata.read(volume.reader())
            : new LvmMetadata(Map.of(), false);
    List<Volume> found = new ArrayList<>();
    for (var entry : lvm.volumes().entrySet()) {
      String name = entry.getKey().substring(0, Math.min(entry.getKey().length(), MAX_NAME_LENGTH));
      found.add(Volume.of("logical volume " + name, "", entry.getValue()));
    }
    if (!lvm.isComplete()) {
      found.add(volume);
    }
    volumes.addAll(
        found.subList(0, Math.min(found.size(), DiskLayout.MAX_ENTRIES - volumes.size())));
  }

  PartitionTable table() {
    return table;
  }

  BootLoaders loaders() {
    return loaders;
  }

  boolean isIso() {
    return isIso;
  }

  boolean hasVolume(VolumeKind... kinds) {
    return volumes.stream().anyMatch(volume -> volume.isAnyOf(kinds));
  }

  /** Returns the kind of file, if the bytes are no hard disk. */
  public Optional<NonDiskMedium> nonDiskMedium() {
    if (isIso) {
      return Optional.of(NonDiskMedium.ISO);
    }
    return archive;
  }

  /**
   * Describes how the disk is shorter than its table says, if data may be missing. Some builders
   * end the file with the last file system, and leave out the rest of its partition.
   */
  public Optional<String> findCutPartition() throws IOException, ImageRefusedException {
    // A GPT that is cut off lists no partitions.
    boolean isCut = table.isDamaged();
    for (var partition : table.partitions()) {
      Volume volume = Volume.of("", "", disk.slice(partition.offset(), partition.sizeBytes()));
      long statedBytes = volume.kind().statedBytes(volume.reader());
      isCut |=
          volume.reader().size() < partition.sizeBytes()
              && (statedBytes <= 0 || statedBytes > volume.reader().size());
    }
    return isCut ? table.truncation(disk) : Optional.empty();
  }

  /** Returns each sign that the disk is not whole or not at rest. */
  public List<Flaw> findFlaws() throws IOException, ImageRefusedException {
    List<Flaw> flaws = new ArrayList<>();
    // Makers of ISO images write unusual tables, which no CD drive reads.
    Optional<String> truncation = isIso ? Optional.empty() : findCutPartition();
    if (truncation.isPresent()) {
      flaws.add(
          new Flaw(
              DiskDefect.of(DiskCheck.TRUNCATED, TABLE, table.diskBytes() - disk.size()),
              truncation.get() + "; get the whole file"));
    } else if (table.isDamaged() && !isIso) {
      flaws.add(
          new Flaw(
              DiskDefect.of(DiskCheck.DAMAGED, TABLE, 0),
              "its GPT is damaged; get the whole file"));
    }
    for (Volume volume : volumes) {
      flaws.addAll(volume.findFlaws());
    }
    return flaws;
  }

  /** Whether a new VM finds a boot loader on this disk. */
  public boolean isBootable() throws IOException, ImageRefusedException {
    return content() == DiskContent.SYSTEM
        && (loaders.hasBiosLoader() || loaders.hasDefaultEfiLoader());
  }

  /** Adds what the coordinator compares with the version before. */
  public BootFindings addTo(BootFindings findings, List<DiskDefect> defects)
      throws IOException, ImageRefusedException {
    DiskContent content = content();
    List<VolumeUsage> usage = new ArrayList<>();
    List<Firmware> firmware = new ArrayList<>();
    if (content == DiskContent.SYSTEM || content == DiskContent.DATA) {
      for (Volume volume : volumes) {
        usage.add(volume.usage(MAX_SCAN_BYTES / volumes.size()));
      }
    }
    if (content == DiskContent.SYSTEM) {
      if (loaders.hasBiosLoader()) {
        firmware.add(Firmware.BIOS);
      }
      if (loaders.hasDefaultEfiLoader()) {
        firmware.add(Firmware.UEFI);
      }
    }
    return findings
        .withContent(Optional.of(content))
        .withProcessor(loaders.processor())
        .withLayout(
            Optional.of(
                new DiskLayout(
                    usage,
                    firmware,
                    isIso ? Optional.empty() : table.hasBackup(),
                    isWindows(),
                    defects)));
  }

  private DiskContent content() throws IOException, ImageRefusedException {
    if (isIso) {
      return DiskContent.ISO;
    }
    // An appliance may have its whole system in the EFI system partition.
    if (!loaders.efiPrograms().isEmpty()) {
      return DiskContent.SYSTEM;
    }
    // FAT and NTFS start with boot code even on a data disk.
    if (PartitionTable.hasBootCode(disk)
        && (!table.partitions().isEmpty() || hasVolume(VolumeKind.EXT, VolumeKind.BTRFS))) {
      boolean hasOnlyFirmware = volumes.stream().allMatch(Volume::isForFirmware);
      for (Volume volume : volumes) {
        if ((hasOnlyFirmware || !volume.isForFirmware())
            && volume.kind() != VolumeKind.SWAP
            && volume.hasData()) {
          return DiskContent.SYSTEM;
        }
      }
    }
    return volumes.stream().allMatch(volume -> volume.kind() == VolumeKind.UNKNOWN)
        ? DiskContent.UNKNOWN
        : DiskContent.DATA;
  }

  private Optional<Boolean> isWindows() throws IOException, ImageRefusedException {
    boolean isLinux =
        hasVolume(
            VolumeKind.EXT, VolumeKind.XFS, VolumeKind.BTRFS, VolumeKind.LVM, VolumeKind.LUKS);
    boolean isWindows =
        table.hasAnyType(Set.of(PartitionTable.MICROSOFT_RESERVED))
            && table.hasAnyType(PartitionTable.ESP)
            && hasVolume(VolumeKind.NTFS, VolumeKind.BITLOCKER);
    for (Volume volume : volumes) {
      isWindows |=
          volume.kind() == VolumeKind.NTFS && new NtfsVolume(volume.reader()).hasWindowsDirectory();
    }
    return isWindows != isLinux && content() == DiskContent.SYSTEM
        ? Optional.of(isWindows)
        : Optional.empty();
  }

  /**
   * Describes each property of this system disk that may keep a new VM from booting, with the cure.
   *
   * @param bootMode the firmware that the user has chosen
   */
  public List<String> findBootObstacles(Optional<Firmware> bootMode)
      throws IOException, ImageRefusedException {
    List<String> obstacles = new ArrayList<>();
    if (nonDiskMedium().isPresent()) {
      return obstacles;
    }
    boolean triesUefi =
        bootMode
            .map(Firmware.UEFI::equals)
            .orElse(!loaders.hasBiosLoader() || FirmwareDetector.isWindowsGpt(table));
    boolean triesBios = bootMode.map(Firmware.BIOS::equals).orElse(loaders.efiPrograms().isEmpty());
    if (triesUefi) {
      loaders
          .efiProblem()
          .ifPresent(problem -> obstacles.add("a new VM cannot boot by UEFI: " + problem));
    }
    if (triesBios) {
      loaders
          .biosProblem()
          .ifPresent(problem -> obstacles.add("a new VM cannot boot by BIOS: " + problem));
    }
    if (triesUefi
        && loaders.efiPrograms().isEmpty()
        && volumes.stream().anyMatch(volume -> volume.isFat() && volume.isForFirmware())) {
      obstacles.add(
          "a new VM cannot boot by UEFI: the EFI system partition has no complete boot loader;"
              + " install one, for example with 'grub-install --removable'");
    }
    if (table.sectorBytes() != PartitionTable.SECTOR_BYTES && !table.isDamaged()) {
      obstacles.add(
          "the disk has sectors of 4096 bytes, but VMs get sectors of 512 bytes and then find no"
              + " partitions; build it with sectors of 512 bytes");
    }
    if (hasVolume(VolumeKind.BITLOCKER)) {
      obstacles.add(
          "BitLocker encrypts the disk, so a VM with a new TPM asks for the recovery key; end the"
              + " build with 'manage-bde -off C:'");
    }
    if (table.truncation(disk).isPresent() && findCutPartition().isEmpty()) {
      obstacles.add(
          "%s; its file systems are whole, but a guest may need the rest: run 'truncate -s %d' on the raw file"
              .formatted(table.truncation(disk).orElseThrow(), table.diskBytes()));
    } else if (table.truncation(disk).isEmpty() && !table.hasBackup().orElse(true)) {
      obstacles.add(
          "the backup GPT is missing; unless the builder leaves it out, get the whole file");
    }
    return obstacles;
  }

  /** Names the volumes of a system whose state {@link #findFlaws} cannot see. */
  public Optional<String> describeUnchecked() throws IOException, ImageRefusedException {
    List<String> names = new ArrayList<>();
    for (Volume volume : content() == DiskContent.SYSTEM ? volumes : List.<Volume>of()) {
      // A small partition without a file system holds a boot loader.
      if (!volume.isUnderstood()
          && volume.reader().size() > WARNING_THRESHOLD_BYTES
          && volume.hasData()) {
        names.add(
            "%s (%s)"
                .formatted(
                    volume.name(),
                    volume.kind() == VolumeKind.UNKNOWN ? "unknown content" : volume.kind()));
      }
    }
    return names.isEmpty()
        ? Optional.empty()
        : Optional.of(
            "not checked: whether the files are complete and at rest on "
                + String.join(", ", names));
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
      if (volume.kind() == VolumeKind.EXT) {
        deletedBytes -= ExtSuperblock.read(volume.reader()).liveBytes();
      } else if (volume.kind() == VolumeKind.XFS) {
        deletedBytes -= XfsSuperblock.read(volume.reader()).allocatedBytes();
      } else {
        boolean isSparse = volume.isForFirmware() || volume.kind() == VolumeKind.SWAP;
        BoundedImageReader scanned = volume.reader().slice(0, isSparse ? remainingScanBytes : 0);
        remainingScanBytes -= scanned.size();
        long writtenBytes = scanned.countDataBytes();
        if (volume.kind() == VolumeKind.SWAP && writtenBytes >= thresholdBytes) {
          return Optional.of(
              "%s has %s of old swap data; end the build with swapoff, blkdiscard and mkswap"
                  .formatted(volume.name(), QuantityFormat.bytes(writtenBytes)));
        }
        deletedBytes -= writtenBytes + volume.reader().size() - scanned.size();
      }
    }
    long unpartitionedBytes =
        Math.max(
            0, disk.size() - volumes.stream().mapToLong(volume -> volume.reader().size()).sum());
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
    if (archive.isPresent() && archive.get() != NonDiskMedium.TAR) {
      return "the archive is compressed; for smaller transfers, import it as a plain .tar file";
    }
    Volume largest =
        Collections.max(volumes, Comparator.comparingLong(volume -> volume.reader().size()));
    return switch (largest.kind()) {
      case LUKS, BITLOCKER ->
          largest.name()
              + " is encrypted, so each new key changes all bytes; encrypt at the first boot";
      case SQUASHFS, EROFS, ISO ->
          largest.name() + " is probably compressed; keep the same compression, or use none";
      default ->
          "the usual causes are a new base system, compressed or encrypted files, and deleted"
              + " files, which 'fstrim -a' removes";
    };
  }
}
