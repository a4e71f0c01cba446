package io.sealift.coordinator.state;

import io.sealift.copy.ImageId;
import io.sealift.copy.KeyReference;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import java.util.List;
import java.util.Optional;

/**
 * The region that a target reads in place of its job's source: its hub, or the replacement of a
 * faulty source.
 *
 * @param copy what the target reads there; empty while it waits for the hub
 */
public record Hop(RegionId via, Optional<HubCopy> copy) {
  /** The hub's disks in the target's order, with their images and keys. */
  public record HubCopy(List<SnapshotId> disks, List<ImageId> images, List<KeyReference> keys) {}

  public static Hop waitingFor(RegionId hub) {
    return new Hop(hub, Optional.empty());
  }
}
