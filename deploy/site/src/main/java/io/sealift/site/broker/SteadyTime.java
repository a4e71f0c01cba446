package io.sealift.site.broker;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.utils.Time;

/**
 * A time that never goes back, and follows a jump ahead only after it has lasted an hour. After a
 * step back by an hour, a broker would otherwise not connect to its controller for an hour. After a
 * step ahead, it would delete records early, and keep those that it dates in the future.
 */
final class SteadyTime implements Time {
  private static final long CONFIRMATION_MILLIS = TimeUnit.HOURS.toMillis(1);
  private static final long LONGEST_STOP_MILLIS = TimeUnit.DAYS.toMillis(7);
  private static final long LEAST_JUMP_MILLIS = TimeUnit.MINUTES.toMillis(1);

  private long agreedAt = hiResClockMs();
  private long lead;

  /** A start long after the last run counts as a jump, because the clock may be wrong. */
  SteadyTime(Path logDirectory) {
    // A running broker rewrites this file every few seconds.
    long lastRun = logDirectory.resolve("replication-offset-checkpoint").toFile().lastModified();
    long wall = System.currentTimeMillis();
    lead = (lastRun > 0 && wall - lastRun > LONGEST_STOP_MILLIS ? lastRun : wall) - agreedAt;
  }

  @Override
  public synchronized long milliseconds() {
    long wall = System.currentTimeMillis();
    long steady = hiResClockMs();
    if (wall - steady - lead < LEAST_JUMP_MILLIS || steady - agreedAt > CONFIRMATION_MILLIS) {
      lead = Math.max(lead, wall - steady);
      agreedAt = steady;
    }
    return steady + lead;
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
