package io.sealift.coordinator.command;

import io.sealift.copy.ImageId;
import java.util.Optional;

/** The commands about scrub and repair. */
public sealed interface HealthCommand extends Command {
  /**
   * Changes a region's scrub. Missing values remain unchanged. Only for administrators. Outcome:
   * the region.
   *
   * @param everySeconds 0 turns the scrub off
   */
  record SetScrub(String region, Optional<Long> everySeconds, Optional<Long> bytesPerSecond)
      implements HealthCommand {}

  /**
   * Repairs the damaged and lost disks of an image. Outcome: the id of a job for each of them,
   * separated by commas.
   *
   * @param from the region of the healthy copy; any region if empty
   */
  record RepairImage(ImageId imageId, Optional<String> from) implements HealthCommand {}
}
