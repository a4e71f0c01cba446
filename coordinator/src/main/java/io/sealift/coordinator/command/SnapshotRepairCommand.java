package io.sealift.coordinator.command;

import io.sealift.model.ImageId;
import io.sealift.model.SnapshotId;
import java.util.Optional;

/** The commands that report and repair damaged snapshots. */
public sealed interface SnapshotRepairCommand extends Command {
  /**
   * Repairs the damaged and lost disks of an image. Outcome: the id of a job for each of them,
   * separated by commas.
   *
   * @param from the region of the healthy copy; if empty, the hub, or else any region
   */
  record RepairImage(ImageId imageId, Optional<String> from) implements SnapshotRepairCommand {}

  /** Reports that a client got wrong bytes from a snapshot's region. Outcome: the snapshot's id. */
  record ReportMismatch(SnapshotId snapshotId, String accessKeyId)
      implements SnapshotRepairCommand {}
}
