package io.sealift.operations.backup;

import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The retention policy for one machine's stored backups. It keeps at most 102 files. A flood of
 * backups from a hostile machine can displace only backups from the same day, and never the first
 * backup of that day.
 */
public final class BackupRetention {
  private static final int RETAINED_NEWEST = 8;

  /**
   * The number of days for which daily backups are kept. A destroyed key remains in these backups
   * until they expire.
   */
  private static final int RETAINED_DAYS = 30;

  /**
   * The maximum number of backup series (one per key ring or cluster) for which the last backup is
   * kept permanently. Older series take priority, so a hostile sender cannot displace real backups
   * by inventing key ring ids.
   */
  private static final int MAX_SERIES = 32;

  private BackupRetention() {}

  /**
   * Returns the newest backup of each series: a series is all backups of the same key ring or, for
   * the head office, of the same cluster. The argument and the result are sorted newest first.
   */
  public static List<StoredBackup> lastOfEachSeries(List<StoredBackup> backups) {
    Set<String> seenSeries = new HashSet<>();
    return backups.stream()
        .filter(stored -> seenSeries.add(stored.backup().label().series()))
        .toList();
  }

  /**
   * Returns the backups to delete.
   *
   * @param backups all stored backups, newest first
   * @param nowLowerBound a time that has certainly passed, from which ages are measured, so that a
   *     clock that is ahead expires nothing early
   */
  static List<StoredBackup> expired(List<StoredBackup> backups, Instant nowLowerBound) {
    List<StoredBackup> lastOfSeries = lastOfEachSeries(backups);
    List<StoredBackup> permanent =
        lastOfSeries.subList(Math.max(0, lastOfSeries.size() - MAX_SERIES), lastOfSeries.size());
    Map<Instant, StoredBackup> firstOfDay = new HashMap<>();
    backups.forEach(backup -> firstOfDay.put(day(backup), backup));
    Set<Instant> seenDays = new HashSet<>();
    List<StoredBackup> expired = new ArrayList<>();
    boolean wasReplacedLongAgo = false;
    for (int index = 0; index < backups.size(); index++) {
      StoredBackup backup = backups.get(index);
      boolean isDailyBackup =
          (seenDays.add(day(backup)) || firstOfDay.containsValue(backup))
              && seenDays.size() <= RETAINED_DAYS + 1;
      boolean isRecent = !wasReplacedLongAgo && (index < RETAINED_NEWEST || isDailyBackup);
      if (!isRecent && !permanent.contains(backup)) {
        expired.add(backup);
      }
      wasReplacedLongAgo |=
          backup.storedAt().plus(Duration.ofDays(RETAINED_DAYS)).isBefore(nowLowerBound);
    }
    return expired;
  }

  private static Instant day(StoredBackup backup) {
    return backup.storedAt().truncatedTo(ChronoUnit.DAYS);
  }
}
