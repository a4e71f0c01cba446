package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.EntityLookup;
import io.sealift.coordinator.state.FollowingHost;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Collects the hourly reports of hosts that say nothing new. They are only heartbeats, so they stay
 * out of the journal, and the engine gets them in batches. Thread-safe.
 */
public final class RepeatedHostReports {
  /**
   * The time between two batches. It is short compared with {@link FollowingHost#SILENCE_TIMEOUT}.
   */
  public static final Duration INTERVAL = Duration.ofMinutes(15);

  private static final int BATCH_SIZE = 1_000;

  // Both use the journal's keys of the hosts.
  private final Map<String, Instant> lastReportAt = new ConcurrentHashMap<>();
  private final Set<String> unsent = ConcurrentHashMap.newKeySet();

  /**
   * Notes the report if the journal has an equal one. Returns false if the engine must decide it.
   */
  public boolean absorb(EntityLookup state, FollowingHost host, Instant now) {
    boolean isRepeated =
        state
            .find(FollowingHost.class, host.key())
            .filter(stored -> stored.keepsReporting() && stored.report().equals(host.report()))
            .filter(stored -> stored.accessKeyId().equals(host.accessKeyId()))
            .isPresent();
    if (isRepeated) {
      lastReportAt.put(host.key(), now);
      unsent.add(host.key());
    }
    return isRepeated;
  }

  /** Returns the time of day of the host's last report that this coordinator knows of. */
  public Instant reportedAt(EntityLookup state, FollowingHost host) {
    Instant recorded = ClockReading.timeOfDay(state, host.heardAt());
    return Collections.max(List.of(recorded, lastReportAt.getOrDefault(host.key(), recorded)));
  }

  /**
   * Returns the hosts that have reported since the last call, each with the report's age in
   * seconds.
   */
  public List<Map<String, Long>> takeBatches(EntityLookup state, Instant now) {
    lastReportAt.keySet().removeIf(key -> state.find(FollowingHost.class, key).isEmpty());
    List<Map<String, Long>> batches = new ArrayList<>();
    int count = 0;
    for (String key : List.copyOf(unsent)) {
      unsent.remove(key);
      if (count++ % BATCH_SIZE == 0) {
        batches.add(new TreeMap<>());
      }
      // The bounds keep a jump of the clock from making a host silent.
      long age = Duration.between(lastReportAt.getOrDefault(key, now), now).toSeconds();
      batches.getLast().put(key, Math.clamp(age, 0, INTERVAL.toSeconds()));
    }
    return batches;
  }

  /** Puts back the hosts of a batch that did not reach the engine. */
  public void sendAgain(Set<String> keys) {
    unsent.addAll(keys);
  }
}
