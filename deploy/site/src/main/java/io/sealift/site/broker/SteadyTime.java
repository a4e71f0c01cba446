package io.sealift.site.broker;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.utils.Time;

/**
 * A time that goes forward with the wall clock, but never back. Kafka uses it to measure waits.
 * After a step back by an hour, a broker would otherwise not connect to its controller for an hour.
 */
final class SteadyTime implements Time {
  private final AtomicLong highestLead = new AtomicLong(Long.MIN_VALUE);

  @Override
  public long milliseconds() {
    long steady = TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    long lead = System.currentTimeMillis() - steady;
    long highest = highestLead.get();
    return steady + (lead <= highest ? highest : highestLead.accumulateAndGet(lead, Math::max));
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
