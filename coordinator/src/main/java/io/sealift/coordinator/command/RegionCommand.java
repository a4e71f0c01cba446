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
   * @param generation the lowest generation that the region may get
   */
  record AddRegion(RegionId region, int generation) implements RegionCommand {}

  /**
   * Removes a region with its images and keys.
   *
   * @param force true to remove the region even if data would be lost
   */
  record RemoveRegion(String region, boolean force) implements RegionCommand {}

  /**
   * Gives up a region's certificates, store and key ring. Outcome: the id of the operation that
   * lists the lost data.
   *
   * @param generation the lowest generation that the region may get
   * @param force true to continue even if the only copy of an image is in the region
   * @param keyRingId the region keeps this ring, because a backup brings it back
   */
  record ReplaceMachine(
      RegionId region, int generation, boolean force, Optional<KeyRingId> keyRingId)
      implements RegionCommand {}

  /** Changes the settings of several regions atomically. */
  record SetRegions(List<String> regions, RegionChange change) implements RegionCommand {}
}
