package io.sealift.benchmark.product;

import java.time.Duration;

/** A line that works for a time, is gone for a time, and repeats that. */
public record OutageSchedule(Duration up, Duration down) {
  /** How many outages have started, this long after the line first came up. */
  long startedAfter(Duration elapsed) {
    return elapsed.plus(down).dividedBy(up.plus(down));
  }

  /** How long the line will still be gone. Zero while it works. */
  Duration leftAfter(Duration elapsed) {
    Duration left = up.plus(down).multipliedBy(startedAfter(elapsed)).minus(elapsed);
    return left.isNegative() ? Duration.ZERO : left;
  }
}
