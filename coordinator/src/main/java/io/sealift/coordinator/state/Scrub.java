package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * The settings and the progress of a region's scrub. A pass checks the region's snapshots for
 * damage, from the oldest to the newest. One cursor therefore describes its progress, and no record
 * per snapshot is needed.
 *
 * @param everySeconds the time from the start of one pass to the start of the next; 0 for never
 * @param bytesPerSecond the limit for reading while no copy uses the region
 * @param pass the pass that has not ended
 * @param last the last pass that has ended
 */
@RecordBuilder
public record Scrub(
    RegionId region,
    long everySeconds,
    long bytesPerSecond,
    Optional<Pass> pass,
    Optional<FinishedPass> last)
    implements Entity, ScrubBuilder.With {
  public static final String KIND = "scrub/";
  private static final Duration DEFAULT_INTERVAL = Duration.ofDays(30);
  private static final long DEFAULT_BYTES_PER_SECOND = 50L << 20;

  /**
   * A scrub pass in progress. It checks all snapshots that were created before {@code startedAt}.
   *
   * @param next the first segment that is not checked yet
   * @param unchecked how many snapshots could not be checked, for example because of their key
   */
  public record Pass(Instant startedAt, Position next, long unchecked) {
    public Pass skipping(long snapshots) {
      return new Pass(startedAt, next, unchecked + snapshots);
    }
  }

  /**
   * The cursor of a scrub pass, which visits segments by snapshot creation time, snapshot id and
   * segment number. The cursor stays valid if its snapshot is deleted.
   */
  public record Position(Instant createdAt, SnapshotId snapshotId, int segment) {
    public static Position of(Snapshot snapshot, int segment) {
      return new Position(snapshot.createdAt(), snapshot.snapshotId(), segment);
    }
  }

  /**
   * A finished run of the scrub over the region's snapshots. {@code unchecked} counts those that it
   * could not check.
   */
  public record FinishedPass(Instant startedAt, Instant endedAt, long unchecked) {}

  public static Scrub of(EntityLookup state, RegionId region) {
    return state
        .find(Scrub.class, KIND + region)
        .orElseGet(() ->
            new Scrub(
                region,
                DEFAULT_INTERVAL.toSeconds(),
                DEFAULT_BYTES_PER_SECOND,
                Optional.empty(),
                Optional.empty()));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  /** How long a check of a file counts: the interval, or the default one if the scrub is off. */
  public Duration maxCheckAge() {
    return everySeconds > 0 ? Duration.ofSeconds(everySeconds) : DEFAULT_INTERVAL;
  }

  public Scrub at(Pass progress) {
    return withPass(Optional.of(progress));
  }

  public Scrub ended(Pass finishedPass, Instant now) {
    return withPass(Optional.empty())
        .withLast(
            Optional.of(new FinishedPass(finishedPass.startedAt(), now, finishedPass.unchecked())));
  }
}
