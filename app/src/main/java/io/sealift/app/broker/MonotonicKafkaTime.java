package io.sealift.app.broker;

import java.io.File;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/**
 * A wall clock for Kafka that never runs backwards, and accepts a forward jump of the system time
 * only after an hour.
 *
 * <p>With the system clock, setting the time back would stop the broker from connecting to its
 * controller until the time has caught up. Setting it forward would expire old records too early,
 * and give new records timestamps in the future.
 */
final class MonotonicKafkaTime implements Time {
  private static final long CONFIRMATION_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long MAX_DOWNTIME_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final long MIN_JUMP_MILLIS = TimeUnit.MINUTES.toMillis(1);

  /**
   * Kafka's {@code meta.properties}, which Kafka never rewrites. This clock regularly saves its
   * value as the file's modification time, so that the next start knows when the broker last ran,
   * even if the system clock is wrong.
   */
  private final File timestampFile;

  private long syncedAt = hiResClockMs();
  private long offsetMillis;
  private long savedAt = syncedAt - MIN_JUMP_MILLIS - 1;

  /**
   * Creates the clock, normally at the system time. A system time more than a week after the
   * broker's last run is suspect: the clock then starts at the time of that run, and catches up
   * only after an hour.
   */
  MonotonicKafkaTime(Path logDirectory) {
    timestampFile = logDirectory.resolve("meta.properties").toFile();
    long lastRun = timestampFile.lastModified();
    long wallMillis = System.currentTimeMillis();
    offsetMillis =
        (lastRun > 0 && wallMillis - lastRun > MAX_DOWNTIME_MILLIS ? lastRun : wallMillis)
            - syncedAt;
  }

  @Override
  public synchronized long milliseconds() {
    long wallMillis = System.currentTimeMillis();
    long monotonicMillis = hiResClockMs();
    if (wallMillis - monotonicMillis - offsetMillis < MIN_JUMP_MILLIS
        || monotonicMillis - syncedAt > CONFIRMATION_MILLIS) {
      offsetMillis = Math.max(offsetMillis, wallMillis - monotonicMillis);
      syncedAt = monotonicMillis;
    }
    if (monotonicMillis - savedAt > MIN_JUMP_MILLIS) {
      savedAt = monotonicMillis;
      var _ = timestampFile.setLastModified(monotonicMillis + offsetMillis);
    }
    return monotonicMillis + offsetMillis;
  }

  @Override
  public long nanoseconds() {
    return System.nanoTime();
  }

  @Override
  public void sleep(long millis) {
    Time.SYSTEM.sleep(millis);
  }
}
