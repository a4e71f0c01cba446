package io.sealift.coordinator.command;

import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.RegionChange;
import java.util.List;
import java.util.Optional;

/** The commands about regions. Only for administrators. Outcome: the regions. */
public sealed interface RegionCommand extends Command {
  /**
   * Adds a region, unless it exists. The region's Kafka topics must already exist.
   *
   * @param generation the lowest generation number to assign to the region; only certificates of
   *     its current generation are valid
   */
  record AddRegion(RegionId region, int generation) implements RegionCommand {}

  /**
   * Removes a region with its images and keys.
   *
   * @param force true to remove the region even if data would be lost
   */
  record RemoveRegion(String region, boolean force) implements RegionCommand {}

  /**
   * Prepares a region for a replacement machine: invalidates the old machine's certificates, and
   * treats its store and key ring as lost. Outcome: the id of the operation that lists the lost
   * data.
   *
   * @param generation the lowest generation number to assign to the region; only certificates of
   *     its current generation are valid
   * @param force true to continue even if the only copy of an image is in the region
   * @param keyRingId set if this key ring is not lost, because it will be restored from a backup
   */
  record ReplaceMachine(
      RegionId region, int generation, boolean force, Optional<KeyRingId> keyRingId)
      implements RegionCommand {}

  /** Changes the settings of several regions atomically. */
  record SetRegions(List<String> regions, RegionChange change) implements RegionCommand {}
}
