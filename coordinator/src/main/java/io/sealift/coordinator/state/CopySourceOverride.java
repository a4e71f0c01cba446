package io.sealift.coordinator.state;

import io.sealift.model.ImageId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * Redirects a target to copy from a region other than its job's source: either a hub, or a fallback
 * for a faulty source.
 *
 * @param copy the snapshots to read in that region; empty until the hub has the image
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
