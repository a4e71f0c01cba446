package io.sealift.coordinator.command;

import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RegionChange;
import java.util.List;
import java.util.Optional;

/** The commands about regions. Only for administrators. Outcome: the regions. */
public sealed interface RegionCommand extends Command {
  /**
   * Adds a region, unless it exists. Its topics must exist.
   *
   * @param generation the lowest one that it may get
   */
  record AddRegion(RegionId region, int generation) implements RegionCommand {}

  /**
   * Removes a region with its images and keys.
   *
   * @param force also if data would be lost
   */
  record RemoveRegion(String region, boolean force) implements RegionCommand {}

  /**
   * Gives up a region's certificates, store and key ring. Outcome: the operation with the losses.
   *
   * @param generation the lowest one that it may get
   * @param force also if the only copy of an image is in the region
   * @param keyRingId the region keeps this ring, because a backup brings it back
   */
  record ReplaceMachine(
      RegionId region, int generation, boolean force, Optional<KeyRingId> keyRingId)
      implements RegionCommand {}

  /** Changes all of the regions, or none. */
  record SetRegions(List<String> regions, RegionChange change) implements RegionCommand {}
}
