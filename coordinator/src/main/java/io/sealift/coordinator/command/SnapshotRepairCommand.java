package io.sealift.coordinator.command;

import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/** The commands that report and repair damaged snapshots. */
public sealed interface SnapshotRepairCommand extends Command {
  /**
   * Repairs the damaged and lost disks of an image. Outcome: the comma-separated ids of the repair
   * jobs, one per disk.
   *
   * @param from the region to repair from; defaults to the hub, falling back to any region with a
   *     healthy copy
   */
  record RepairImage(ImageId imageId, Optional<String> from) implements SnapshotRepairCommand {}

  /** Reports that a client got wrong bytes from a snapshot's region. Outcome: the snapshot's id. */
  record ReportMismatch(SnapshotId snapshotId, String accessKeyId)
      implements SnapshotRepairCommand {}
}
