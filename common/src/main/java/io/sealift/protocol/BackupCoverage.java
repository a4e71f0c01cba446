package io.sealift.protocol;

import java.time.Instant;
import java.util.Optional;

/**
 * How well the last backup covers a region's key ring.
 *
 * @param lastAt the time of the last backup; absent if the ring was never backed up
 * @param unsavedKeys number of keys that are newer than the last backup, or have a newer version
 */
public record BackupCoverage(Optional<Instant> lastAt, int unsavedKeys) {
  public BackupCoverage {
    if (unsavedKeys < 0) {
      throw new IllegalArgumentException("unsavedKeys must not be negative");
    }
  }
}
