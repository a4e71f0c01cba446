package io.sealift.coordinator.problem;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Keeps problems from flapping. Load alone can delay a view or fail a probe, so such a finding must
 * last before it becomes a problem, and must stay away before that problem ends. Not thread-safe:
 * its {@link ProblemMonitor} serializes the calls.
 */
final class ProblemHysteresis {
  private static final Duration RAISE_DELAY = Duration.ofMinutes(1);
  private static final Duration CLEAR_DELAY = Duration.ofSeconds(30);

  private static final Predicate<ProblemFinding> NOISY =
      RootCauseAnalysis.any(
          ProblemCode.SITE_BEHIND,
          ProblemCode.LINK_CLOSED,
          ProblemCode.SOURCE_CLOSED,
          ProblemCode.AGENT_CANNOT_TAKE_TASKS,
          ProblemCode.KAFKA_DEGRADED,
          ProblemCode.STANDBY_MISSING);

  /** Only heartbeats carry these problems, so a late heartbeat must not end them. */
  private static final Predicate<ProblemFinding> FROM_HEARTBEATS =
      RootCauseAnalysis.any(
          ProblemCode.SITE_CANNOT_WRITE,
          ProblemCode.STORE_UNAVAILABLE,
          ProblemCode.STORE_NEARLY_FULL,
          ProblemCode.KEYS_UNAVAILABLE);

  /** The consequences of these outages need some time to end after them. */
  private static final Predicate<ProblemFinding> OUTAGE =
      RootCauseAnalysis.any(ProblemCode.NO_AGENT, ProblemCode.HEAD_OFFICE_CUT_OFF);

  /**
   * The history of one finding.
   *
   * @param dueAt when it becomes a problem of its own, if no other finding explains it until then
   * @param isRaised whether it was a problem of its own at the last check
   */
  private record Track(ProblemFinding finding, Instant seenAt, Instant dueAt, boolean isRaised) {}

  private Map<String, Track> tracks = Map.of();
  private Instant checkedAt = Instant.MIN;

  /**
   * Adds the problems that must not end yet to {@code findings}, and sets the start of all. Returns
   * the findings that must not be shown as problems yet.
   */
  Set<ProblemFinding> apply(List<ProblemFinding> findings, Instant now) {
    // After the clock was set back, the old times would delay problems for as long as its step.
    Map<String, Track> previousTracks = now.isBefore(checkedAt) ? Map.of() : tracks;
    checkedAt = now;
    tracks = new LinkedHashMap<>();
    Set<String> presentIdentities =
        findings.stream().map(ProblemFinding::identity).collect(Collectors.toSet());
    previousTracks.values().stream()
        .filter(previous ->
            !presentIdentities.contains(previous.finding().identity())
                && lingers(previous, findings, now))
        .toList()
        .forEach(previous -> findings.add(previous.finding()));

    Map<ProblemFinding, Set<ProblemFinding>> roots = new HashMap<>();
    findings.forEach(
        finding -> roots.put(finding, RootCauseAnalysis.roots(finding, findings, Set.of())));
    Set<ProblemFinding> pending = new HashSet<>();
    // Causes come first, because their consequences wait with them.
    for (ProblemFinding finding :
        findings.stream()
            .sorted(
                Comparator.comparing(
                    candidate -> !roots.getOrDefault(candidate, Set.of()).contains(candidate)))
            .toList()) {
      Set<ProblemFinding> causes = roots.getOrDefault(finding, Set.of());
      Instant due = now.plus(NOISY.test(finding) ? RAISE_DELAY : Duration.ZERO);
      Track previous =
          previousTracks.getOrDefault(finding.identity(), new Track(finding, now, due, false));
      boolean isRoot = causes.contains(finding);
      boolean isUnexplained = isRoot || pending.containsAll(causes);
      if (isRoot) {
        due = previous.dueAt();
      } else if (finding.code != ProblemCode.NO_AGENT && causes.stream().anyMatch(OUTAGE)) {
        due = now.plus(NOISY.test(finding) ? RAISE_DELAY : CLEAR_DELAY);
      }
      boolean isRaised =
          isUnexplained
              && !finding.isTentative()
              && (previous.isRaised() || (isRoot && !due.isAfter(now)));
      if (finding.isTentative() || (isUnexplained && !isRaised)) {
        pending.add(finding);
      }
      finding.since(now).since(previous.finding().since());
      tracks.put(
          finding.identity(),
          new Track(
              finding,
              presentIdentities.contains(finding.identity()) ? now : previous.seenAt(),
              due,
              isRaised));
    }
    return pending;
  }

  /** Returns the start of each finding of the last check, by its identity. */
  Map<String, Instant> starts() {
    Map<String, Instant> starts = new HashMap<>();
    tracks.forEach((identity, track) -> starts.put(identity, track.finding().since()));
    return starts;
  }

  private static boolean lingers(Track previous, List<ProblemFinding> findings, Instant now) {
    ProblemFinding absentFinding = previous.finding();
    if (NOISY.test(absentFinding)) {
      return previous.isRaised() && previous.seenAt().plus(CLEAR_DELAY).isAfter(now);
    }
    return FROM_HEARTBEATS.test(absentFinding)
        && findings.stream()
            .anyMatch(
                other -> other.isTentative() && other.region().equals(absentFinding.region()));
  }
}
