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
  private static final Duration INTERVAL = Duration.ofMinutes(1);
  private static final int AT_ONCE = 1_000;

  private final Map<String, Instant> lastHeard = new HashMap<>();
  private Optional<Instant> firstCheck = Optional.empty();
  private Instant nextCheck = Instant.MIN;

  void heard(BatchChanges changes, ImageVersionCommand.HostsHeard hosts) {
    hosts
        .secondsAgo()
        .forEach(
            (key, age) -> {
              Instant at = changes.time().minusSeconds(age);
              lastHeard.merge(key, at, (one, other) -> one.isAfter(other) ? one : other);
              changes
                  .state()
                  .find(FollowingHost.class, key)
                  .filter(host -> host.report().hasTimer() && !host.keepsReporting())
                  .ifPresent(host -> changes.put(host.heard(at, true)));
            });
  }

  void check(BatchChanges changes) {
    Instant time = changes.time();
    if (time.isBefore(nextCheck)) {
      return;
    }
    nextCheck = time.plus(INTERVAL);
    // A host may have reported to the engine's previous owner until this one took over.
    Instant start = firstCheck.orElse(time);
    firstCheck = Optional.of(start);
    lastHeard.keySet().removeIf(key -> changes.state().find(key).isEmpty());
    changes.state().all(FollowingHost.class, FollowingHost.KIND).stream()
        .filter(FollowingHost::keepsReporting)
        .map(
            host ->
                host.heard(
                    Collections.max(
                        List.of(host.heardAt(), lastHeard.getOrDefault(host.key(), start))),
                    false))
        .filter(host -> host.heardAt().plus(FollowingHost.SILENCE).isBefore(time))
        .limit(AT_ONCE)
        .toList()
        .forEach(changes::put);
  }
}
