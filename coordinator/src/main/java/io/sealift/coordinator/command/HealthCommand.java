package io.sealift.coordinator.command;

import io.sealift.copy.ImageId;
import java.util.Optional;

/** The commands about repairs. */
public sealed interface HealthCommand extends Command {
  /**
   * Repairs the damaged and lost disks of an image. Outcome: the id of a job for each of them,
   * separated by commas.
   *
   * @param from the region of the healthy copy; if empty, the hub, or else any region
   */
  record RepairImage(ImageId imageId, Optional<String> from) implements HealthCommand {}
}
