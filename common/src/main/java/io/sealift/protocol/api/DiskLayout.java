package io.sealift.protocol.api;

import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.api.BootFindings.Firmware;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What an importing client has found inside its disks. The next version is compared with it.
 *
 * @param volumes the first disk's partitions and logical volumes, at most 64; empty for an ISO
 *     image and for unknown content
 * @param loaders the kinds of firmware with which a new VM finds a boot loader on the first disk
 * @param hasBackupGpt whether the first disk ends with the copy of its GPT; absent without a GPT
 * @param isWindows true for Windows, false for Linux; absent if the first disk shows neither or
 *     both
 * @param defects the defects of all disks, which the user has allowed; at most 64
 */
public record DiskLayout(
    List<VolumeUsage> volumes,
    List<Firmware> loaders,
    Optional<Boolean> hasBackupGpt,
    Optional<Boolean> isWindows,
    List<DiskDefect> defects) {
  public static final int MAX_ENTRIES = 64;

  /** Names appear in other users' messages, so they have only plain characters. */
  private static final Pattern NAME = Pattern.compile("[\\w :.+-]{1,80}");

  public DiskLayout {
    volumes = List.copyOf(volumes);
    loaders = List.copyOf(loaders);
    defects = List.copyOf(defects);
    if (volumes.size() > MAX_ENTRIES
        || defects.size() > MAX_ENTRIES
        || loaders.size() > Firmware.values().length) {
      throw new IllegalArgumentException("has too many volumes, loaders or defects");
    }
  }

  /**
   * How much a partition or logical volume holds.
   *
   * @param name such as {@code partition 2} or {@code logical volume root}
   * @param usedBytes an estimate of its data, without the file system's own tables
   * @param files the number of its files and directories; absent if the file system does not count
   *     them
   */
  public record VolumeUsage(String name, long usedBytes, Optional<Long> files) {
    public VolumeUsage {
      requireName(name);
      usedBytes = limit(usedBytes);
      files = files.map(DiskLayout::limit);
    }
  }

  /**
   * Evidence that a disk is not whole or not at rest.
   *
   * @param place such as {@code partition 2} or {@code disk 1: partition 2}
   * @param missingBytes how much is cut off; 0 for other defects
   */
  public record DiskDefect(DiskCheck check, String place, long missingBytes) {
    public DiskDefect {
      requireName(place);
      missingBytes = limit(missingBytes);
    }

    public static DiskDefect of(DiskCheck check, String place, long missingBytes) {
      return new DiskDefect(check, place, missingBytes);
    }

    /**
     * Whether the other defect is this one again. A disk that lacks a tenth more has a new defect.
     */
    public boolean covers(DiskDefect other) {
      return check.equals(other.check)
          && place.equals(other.place)
          && other.missingBytes <= missingBytes + missingBytes / 10;
    }
  }

  private static void requireName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException("a volume's name must have 1 to 80 plain characters");
    }
  }

  /** A damaged header can state any number, and sums of them must not overflow. */
  private static long limit(long number) {
    return Math.clamp(number, 0, SnapshotGeometry.MAX_SIZE_BYTES);
  }
}
