package io.sealift.coordinator.state;

import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records that a region has no running agent. It is stored in the journal, so that the time of the
 * last contact survives a coordinator's restart.
 *
 * @param since the start in {@code EngineClock}, which leaves out stops and jumps of the clock
 * @param lastContact the wall-clock time of the last contact; empty if the active coordinator has
 *     never heard from the region
 * @param notedSeconds the length of the absence when it last exceeded a rule's maximum wait
 * @param program the Sealift release of the agent that was heard last; empty if none was heard
 */
public record RegionAbsence(
    RegionId region,
    Instant since,
    Optional<Instant> lastContact,
    long notedSeconds,
    Optional<ProgramRelease> program)
    implements Entity {
  public static final String KIND = "region-absence/";

  public static Optional<RegionAbsence> of(EntityLookup state, RegionId region) {
    return state.find(RegionAbsence.class, KIND + region);
  }

  /**
   * Returns the absence records of the region and of its hubs. Any of these absences prevents
   * copies to the region.
   */
  public static Stream<RegionAbsence> onRouteTo(EntityLookup state, RegionId region) {
    return Stream.concat(
        of(state, region).stream(),
        RegionSettings.of(state, region).via().stream().flatMap(hub -> onRouteTo(state, hub)));
  }

  @Override
  public String key() {
    return KIND + region;
  }

  /**
   * Returns how many seconds the region has been absent. Uses only journal records, not the local
   * clock, so that the engine and all readers get the same result.
   */
  public long seconds(EntityLookup state) {
    Instant engineTime = ClockReading.of(state).map(ClockReading::engineTime).orElse(since);
    return Math.max(notedSeconds, Duration.between(since, engineTime).toSeconds());
  }

  public RegionAbsence notedAt(Instant engineTime) {
    return new RegionAbsence(
        region, since, lastContact, Duration.between(since, engineTime).toSeconds(), program);
  }
}
