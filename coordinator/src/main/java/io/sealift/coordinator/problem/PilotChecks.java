package io.sealift.coordinator.problem;

import io.sealift.coordinator.account.CallerIdentity;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionJson.ReleaseObstacle;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Finds versions that do not get beyond their rule's pilots. */
final class PilotChecks {
  /** So many unapproved versions in a row suggest that nobody approves them. */
  private static final int UNAPPROVED_THRESHOLD = 4;

  private PilotChecks() {}

  static Optional<ProblemFinding> of(PilotVersion pilot, Instant now) {
    ImageNameId id = pilot.versions().id();
    List<ReleaseObstacle> obstacles =
        pilot.obstacles().stream()
            .filter(obstacle -> obstacle.failed() || pilot.isDue(now))
            .toList();
    Predicate<CallerIdentity> audience =
        caller ->
            caller.account().equals(id.account())
                && caller.covers(id)
                && obstacles.stream()
                    .flatMap(obstacle -> obstacle.region().stream())
                    .allMatch(caller::covers);
    return (obstacles.isEmpty()
            ? checkUnapproved(pilot)
            : Optional.of(heldFinding(pilot, obstacles, now)))
        .map(finding -> finding.ownedBy(id.account(), Optional.of(id.name())).shownTo(audience));
  }

  /** Matches the held release that explains why a pilot's host lacks its version. */
  static Predicate<ProblemFinding> heldRelease(ImageNameId id) {
    return finding -> finding.identity().equals(ProblemCode.RELEASE_HELD + " " + id);
  }

  private static ProblemFinding heldFinding(
      PilotVersion pilot, List<ReleaseObstacle> obstacles, Instant now) {
    VersionId id = pilot.version().id();
    boolean hasFailed = obstacles.get(0).failed();
    ProblemFinding finding =
        new ProblemFinding(
                ProblemCode.RELEASE_HELD,
                id.nameId(),
                id + (hasFailed ? " fails at a pilot" : " is held at its pilots"))
            .detail(
                "It is not released: %s."
                    .formatted(
                        ShortList.clauses(
                            obstacles.stream().map(ReleaseObstacle::reason).toList())));
    if (hasFailed) {
      return finding.remedy(
          Remedy.of("import a better build, or take the pilots back", "image rollback", id));
    }
    obstacles.forEach(obstacle ->
        finding.causedBy(
            obstacle.region().map(RootCauseAnalysis::outageOf).orElse(RootCauseAnalysis.NONE)));
    finding.remedy(Remedy.of("if you have tested it yourself", "image release", id));
    // The rule's time may be shorter than the hosts need for their next pass.
    boolean isEarly = pilot.version().readyAt().orElse(now).plus(HostChecks.MAX_LAG).isAfter(now);
    return isEarly ? finding.warning() : finding;
  }

  private static Optional<ProblemFinding> checkUnapproved(PilotVersion pilot) {
    ImageVersions versions = pilot.versions();
    long count =
        versions
            .newestFirst()
            .takeWhile(version -> !versions.isReleased(version))
            .filter(
                version -> version.has(Version.Status.READY) || version.has(Version.Status.SKIPPED))
            .filter(versions::isFinished)
            .count();
    if (count < UNAPPROVED_THRESHOLD) {
      return Optional.empty();
    }
    String advice =
        pilot.rule().releaseAfterSeconds().isPresent()
            ? " Each build restarts the time of --release-after, so it must be shorter than their"
                + " interval."
            : "";
    return Optional.of(
        new ProblemFinding(
                ProblemCode.VERSIONS_UNAPPROVED,
                versions.id(),
                "%s has %d unapproved versions".formatted(versions.id().name(), count))
            .detail("Retention deletes none of them until a newer version is released." + advice)
            .warning()
            .remedy(Remedy.of("after your test", "image release", pilot.version().id())));
  }
}
