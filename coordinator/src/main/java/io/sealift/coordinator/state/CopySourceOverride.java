package io.sealift.coordinator.state;

import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * The region that a target reads in place of its job's source: its hub, or the replacement of a
 * faulty source.
 *
 * @param copy the copy that the target reads there; empty while it waits for the hub
 */
public record CopySourceOverride(RegionId via, Optional<HubCopy> copy) {
  /**
   * The hub's snapshots that a target reads, in disk order, with their images and encryption keys.
   */
  public record HubCopy(List<SnapshotId> disks, List<ImageId> images, List<KeyReference> keys) {}

  public static CopySourceOverride waitingFor(RegionId hub) {
    return new CopySourceOverride(hub, Optional.empty());
  }
}
