package io.sealift.coordinator.progress;

import java.util.ArrayList;
import java.util.List;

/**
 * The throughput history of a copy: the bytes transferred in each time step since its start. A step
 * takes one second at first. Its length doubles whenever there would be more than {@value
 * #MAX_STEPS} steps. Not thread-safe.
 */
final class RateHistory {
  static final int MAX_STEPS = 240;
  private static final long MAX_SPREAD_SECONDS = 10;

  private final List<Long> steps = new ArrayList<>();
  private long startSecond;
  private long stepSeconds = 1;

  /**
   * Adds bytes to the time bucket that contains this epoch second. A second before the start of the
   * history goes into the first bucket.
   */
  void add(long second, long bytes) {
    if (steps.isEmpty()) {
      startSecond = second;
    }
    while (stepIndex(second) >= MAX_STEPS) {
      halveResolution();
    }
    int step = stepIndex(second);
    while (steps.size() <= step) {
      steps.add(0L);
    }
    steps.set(step, steps.get(step) + bytes);
  }

  /**
   * Spreads bytes evenly over the epoch seconds from {@code from} (exclusive) to {@code to}
   * (inclusive), but at most over the last {@link #MAX_SPREAD_SECONDS} of them.
   */
  void add(long from, long to, long bytes) {
    long seconds = Math.clamp(to - from, 1, MAX_SPREAD_SECONDS);
    for (long second = to - seconds + 1; second < to; second++) {
      add(second, bytes / seconds);
    }
    add(to, bytes - bytes / seconds * (seconds - 1));
  }

  private int stepIndex(long second) {
    return Math.clamp((second - startSecond) / stepSeconds, 0, Integer.MAX_VALUE);
  }

  private void halveResolution() {
    for (int i = 0; i < steps.size(); i += 2) {
      long next = i + 1 < steps.size() ? steps.get(i + 1) : 0;
      steps.set(i / 2, steps.get(i) + next);
    }
    steps.subList((steps.size() + 1) / 2, steps.size()).clear();
    stepSeconds *= 2;
  }

  TargetStatistics.Rates rates() {
    return new TargetStatistics.Rates(startSecond, stepSeconds, steps);
  }
}
