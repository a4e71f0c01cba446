package io.sealift.protocol.api;

import java.time.Instant;
import java.util.Optional;

/**
 * The schedule and status of a region's scrub, which regularly checks all snapshots for damage.
 *
 * @param everySeconds time between the starts of two checks; 0 if they are off
 * @param bytesPerSecond the limit for reading. The check is slower while copies use the region
 * @param nextAt when the next check starts; absent while one runs, and if the region is empty
 * @param lastEndedAt when the last check of all snapshots ended
 * @param uncheckedSnapshots how many snapshots that check left out, for example for a disabled key
 */
public record ScrubJson(
    long everySeconds,
    long bytesPerSecond,
    boolean running,
    Optional<Instant> nextAt,
    Optional<Instant> lastEndedAt,
    long uncheckedSnapshots) {}
