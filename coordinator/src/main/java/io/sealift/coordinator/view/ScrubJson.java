package io.sealift.coordinator.view;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.coordinator.state.Scrub;
import io.sealift.copy.RegionId;
import java.time.Instant;
import java.util.Optional;

/**
 * The check of a region's snapshots for damage.
 *
 * @param everySeconds time between the starts of two checks; 0 if they are off
 * @param bytesPerSecond the limit for reading. The check is slower while copies use the region
 * @param nextAt when the next check starts; absent while one runs, and if the region is empty
 * @param lastEndedAt when the last check of all snapshots ended
 * @param uncheckedSnapshots how many snapshots that check left out, for example for a disabled key
 */
@JsonInclude(JsonInclude.Include.NON_ABSENT)
public record ScrubJson(
    long everySeconds,
    long bytesPerSecond,
    boolean running,
    Optional<Instant> nextAt,
    Optional<Instant> lastEndedAt,
    long uncheckedSnapshots) {
  static ScrubJson of(ClusterState state, RegionId region) {
    Scrub scrub = Scrub.of(state, region);
    boolean running = scrub.pass().isPresent() || scrub.hasStep(state);
    return new ScrubJson(
        scrub.everySeconds(),
        scrub.bytesPerSecond(),
        running,
        scrub.dueAt(state).filter(due -> !running),
        scrub.last().map(Scrub.Ended::endedAt),
        scrub.last().map(Scrub.Ended::unchecked).orElse(0L));
  }
}
