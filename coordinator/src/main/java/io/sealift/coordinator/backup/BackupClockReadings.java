package io.sealift.coordinator.backup;

import java.time.Duration;
import java.time.Instant;

/**
 * The clock readings for one pass of the periodic backup loop.
 *
 * @param now the wall-clock time
 * @param monotonic a monotonic time, for measuring waits
 * @param lowerBound a time that has passed even if the wall clock has jumped ahead; used to decide
 *     which backups are old enough to delete
 */
public record BackupClockReadings(Instant now, Instant monotonic, Instant lowerBound) {
  /** The interval at which each machine is backed up even if nothing has changed. */
  static final Duration BACKUP_INTERVAL = Duration.ofDays(1);

  /**
   * Whether a time is more than {@code age} ago. A time far in the future also counts, so that a
   * wrong clock cannot delay backups.
   */
  boolean isOlderThan(Instant time, Duration age) {
    return Duration.between(time, now).abs().compareTo(age) > 0;
  }
}
