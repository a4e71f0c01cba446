package io.sealift.coordinator.decision;

import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.FollowingHost;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Keeps the time of each host's last report in memory, and journals it only when the host falls
 * silent or returns. Confined to the engine's thread.
 */
final class HostSilenceDetector {
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);
  private static final int BATCH_SIZE = 1_000;

  private final Map<String, Instant> lastReportAt = new HashMap<>();
  private Optional<Instant> firstCheck = Optional.empty();
  private Instant nextCheck = Instant.MIN;

  void recordReports(BatchChanges changes, ImageVersionCommand.HostsHeard command) {
    command
        .secondsAgo()
        .forEach((key, ageSeconds) -> {
          Instant reportedAt = changes.time().minusSeconds(ageSeconds);
          lastReportAt.merge(
              key, reportedAt, (first, second) -> first.isAfter(second) ? first : second);
          changes
              .state()
              .find(FollowingHost.class, key)
              .filter(host -> host.report().hasTimer() && !host.keepsReporting())
              .ifPresent(host -> changes.put(host.reportedAt(reportedAt, true)));
        });
  }

  void check(BatchChanges changes) {
    Instant time = changes.time();
    if (time.isBefore(nextCheck)) {
      return;
    }
    nextCheck = time.plus(CHECK_INTERVAL);
    // A host may have reported to the engine's previous owner until this one took over.
    Instant start = firstCheck.orElse(time);
    firstCheck = Optional.of(start);
    lastReportAt.keySet().removeIf(key -> changes.state().find(key).isEmpty());
    changes.state().all(FollowingHost.class, FollowingHost.KIND).stream()
        .filter(FollowingHost::keepsReporting)
        .map(host ->
            host.reportedAt(
                Collections.max(
                    List.of(host.heardAt(), lastReportAt.getOrDefault(host.key(), start))),
                false))
        .filter(host -> host.heardAt().plus(FollowingHost.SILENCE_TIMEOUT).isBefore(time))
        .limit(BATCH_SIZE)
        .toList()
        .forEach(changes::put);
  }
}
