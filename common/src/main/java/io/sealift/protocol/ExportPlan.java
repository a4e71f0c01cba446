package io.sealift.protocol;

import io.sealift.copy.AccountId;
import io.sealift.copy.SnapshotId;
import java.util.List;

/**
 * An image to write into a region's exchange directory, one file per disk.
 *
 * @param account owner of the image, and name of a folder in the exchange directory
 * @param bucket a folder in the account's folder
 * @param stem the beginning of the files' names
 * @param format {@code raw}, {@code qcow2}, {@code vmdk} or {@code vhd}
 */
public record ExportPlan(
    AccountId account, String bucket, String stem, String format, List<SnapshotId> snapshots) {
  public ExportPlan {
    snapshots = List.copyOf(snapshots);
  }

  /** Returns the same plan for other snapshots of the image, as after a repair. */
  public ExportPlan withSnapshots(List<SnapshotId> others) {
    return new ExportPlan(account, bucket, stem, format, others);
  }

  /**
   * Returns the file name of a disk. Disks are counted from 0, and the first one is the system
   * disk.
   */
  public String fileName(int disk) {
    return "%s_%s.%s".formatted(stem, disk == 0 ? "system" : "data" + disk, format);
  }
}
