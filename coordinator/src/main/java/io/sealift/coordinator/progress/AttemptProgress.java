package io.sealift.coordinator.progress;

import io.sealift.model.TaskId;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The progress of one attempt, as a time series of the byte counts that it has reported. The result
 * does not depend on the order of the reports, nor on duplicates. Not thread-safe.
 */
final class AttemptProgress {
  /** How long an attempt counts as running after a report. */
  private static final int ALIVE_SECONDS = 3;

  private final TaskId taskId;
  private final TreeMap<Long, Long> bytesBySecond = new TreeMap<>();
  private long maxBytes;
  private long lastSecond = Long.MIN_VALUE;
  private boolean hasDroppedSamples;
  private boolean hasReportedTimes;
  private boolean hasEnded;

  AttemptProgress(TaskId taskId) {
    this.taskId = taskId;
  }

  /**
   * Records that the attempt had finished this many bytes at this time. Returns how many of them
   * are new.
   */
  long recordProgress(long bytesDone, Instant at) {
    long newBytes = Math.max(0, bytesDone - maxBytes);
    long second = at.getEpochSecond();
    maxBytes = Math.max(maxBytes, bytesDone);
    lastSecond = Math.max(lastSecond, second);
    Map.@Nullable Entry<Long, Long> previous = bytesBySecond.floorEntry(second);
    if (previous == null || previous.getValue() < bytesDone) {
      bytesBySecond.put(second, bytesDone);
      bytesBySecond.tailMap(second, false).values().removeIf(laterBytes -> laterBytes <= bytesDone);
    }
    // Drop samples older than the rate estimator's window, except two, from which the last rate can
    // still be computed.
    while (bytesBySecond.headMap(lastSecond - EtaEstimator.WINDOW_SECONDS).size() > 2) {
      bytesBySecond.pollFirstEntry();
      hasDroppedSamples = true;
    }
    return newBytes;
  }

  /**
   * Returns the epoch second in which the byte count last grew, or the second before {@code at} if
   * there is no report yet.
   */
  long lastGain(Instant at) {
    return bytesBySecond.isEmpty() ? at.getEpochSecond() - 1 : bytesBySecond.lastKey();
  }

  void end() {
    hasEnded = true;
  }

  boolean hasEnded() {
    return hasEnded;
  }

  /**
   * Records that the attempt has reported how long each stage of the copy took. Returns whether it
   * is the first time.
   */
  boolean markTimesReported() {
    boolean first = !hasReportedTimes;
    hasReportedTimes = true;
    return first;
  }

  TaskId taskId() {
    return taskId;
  }

  long maxBytes() {
    return maxBytes;
  }

  boolean isSilentSince(Instant time) {
    return lastSecond < time.getEpochSecond();
  }

  void addGains(EtaEstimator estimator) {
    if (bytesBySecond.isEmpty()) {
      return;
    }
    // An attempt starts at 0 bytes. If its first reports were already dropped, the oldest remaining
    // one is the starting point.
    long previousBytes = hasDroppedSamples ? bytesBySecond.firstEntry().getValue() : 0;
    long since = hasDroppedSamples ? bytesBySecond.firstKey() : bytesBySecond.firstKey() - 1;
    for (Map.Entry<Long, Long> entry : bytesBySecond.entrySet()) {
      if (entry.getValue() > previousBytes) {
        estimator.addGain(entry.getValue() - previousBytes, since, entry.getKey());
        previousBytes = entry.getValue();
      }
      since = entry.getKey();
    }
    // Agents report only whole blocks. So extrapolate a slow attempt's last rate until its next
    // block is due.
    Map.@Nullable Entry<Long, Long> previous = bytesBySecond.lowerEntry(since);
    if (previous != null && !hasEnded) {
      long step = since - previous.getKey();
      estimator.addExpectedGain(
          (double) (previousBytes - previous.getValue()) / step,
          since,
          Math.min(since + step, lastSecond + ALIVE_SECONDS));
    }
  }

  /** The time of the last report, in epoch seconds. */
  long lastSecond() {
    return lastSecond;
  }

  /**
   * Whether the attempt's last report was at most {@link #ALIVE_SECONDS} before this epoch second.
   */
  boolean wasAliveIn(long second) {
    return lastSecond + ALIVE_SECONDS >= second;
  }

  /**
   * Whether this attempt has overtaken {@code other}: it has copied more bytes, and its last report
   * is at least as recent.
   */
  boolean hasPassed(AttemptProgress other) {
    return maxBytes > other.maxBytes && lastSecond >= other.lastSecond;
  }
}
