package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.decision.lifecycle.RevocationLog;
import io.sealift.coordinator.policy.replication.ReleasableVersions;
import io.sealift.coordinator.policy.replication.ReplicationPlanner;
import io.sealift.coordinator.policy.retention.UnsettledVersions;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.state.ExtendedImageAttributes;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.model.ShortList;
import io.sealift.protocol.api.RefusedException;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Releases, withdraws and rolls back the versions of a name. Under a replication rule, {@code
 * latest} moves only to a version that all required regions have, unless a user forces the release.
 * Regions that have been absent for too long are not waited for.
 */
public record VersionReleaseDecider(DecisionContext context, ImageVersions versions)
    implements Decider {
  private static final String FIELD = "imageId";

  private List<RegionId> requiredRegions() {
    return versions.rule().map(rule -> AwaitedRegions.of(state(), rule)).orElse(List.of());
  }

  private int latestNumber() {
    return versions.latest().map(Version::number).orElse(0);
  }

  /**
   * Moves one version to the status {@code READY} or {@code RELEASED}, as the replication rule
   * allows. If no version can advance, selects the next release candidate and returns false.
   */
  boolean advance(ReplicationPlanner planner) {
    syncSignatureStatus();
    if (UnconfirmedImageName.isHeld(state(), versions.id())) {
      // A restore may have lost a host's failure, so the test starts again after the confirmation.
      versionLifecycle().restartPilotTest(versions);
    }
    if (requiredRegions().stream().anyMatch(region -> Restore.awaitsComparison(state(), region))) {
      return false;
    }
    // If the newest version is marked as skipped, the version that superseded it was deleted. Queue
    // the skipped version for release again.
    versions
        .newestFirst()
        .filter(version -> versions.isReleased(version) || !versions.lacksSignature(version))
        .findFirst()
        .filter(newest -> newest.has(Status.SKIPPED))
        .ifPresent(newest -> versionLifecycle().changeStatus(newest, Status.WAITING));
    if (planner.rule().pilots().isPresent()) {
      new PilotDecider(context, versions, planner.rule()).advance();
    } else if (advanceOne(planner.rule())) {
      return true;
    }
    List<Version> openVersions =
        UnsettledVersions.of(versions)
            .newestFirst()
            .filter(version -> version.has(Status.WAITING) || version.has(Status.CANDIDATE))
            .toList();
    int readyNumber =
        UnsettledVersions.of(versions)
            .newestFirst()
            .filter(version -> version.has(Status.READY))
            .findFirst()
            .map(Version::number)
            .orElse(0);
    chooseCandidate(openVersions, Math.max(latestNumber(), readyNumber), planner);
    return false;
  }

  private boolean advanceOne(ReplicationRule rule) {
    ReleasableVersions releasable = new ReleasableVersions(versions, rule);
    // Advance ready versions first, then the oldest, so that each ready version is released before
    // the next one becomes ready.
    Optional<Version> next =
        releasable.fullyReplicated().stream()
            .filter(version ->
                (releasable.isAutomatic() && !version.needsApproval())
                    || !version.has(Status.READY))
            .min(
                Comparator.<Version, Boolean>comparing(version -> !version.has(Status.READY))
                    .thenComparingInt(Version::number));
    if (next.isPresent()) {
      versionLifecycle()
          .changeStatus(next.get(), next.get().has(Status.READY) ? Status.RELEASED : Status.READY);
      return true;
    }
    return false;
  }

  /**
   * Removes versions that lack a required signature from the release queue, and requeues versions
   * that have since been signed.
   */
  void syncSignatureStatus() {
    for (Version version : UnsettledVersions.of(versions).newestFirst().toList()) {
      if (version.status().isOpen() && versions.lacksSignature(version)) {
        versionLifecycle().changeStatus(version, Status.UNSIGNED);
      } else if (version.has(Status.UNSIGNED) && !versions.lacksSignature(version)) {
        versionLifecycle().changeStatus(version, Status.WAITING);
      }
    }
  }

  /**
   * Selects the candidate, the version to copy for the next release, and skips older versions. The
   * current candidate is kept when newer versions arrive, because slow links might otherwise never
   * complete any version. It is replaced only if its copies are stuck until a user acts, or if it
   * has no source while the newest version has one.
   */
  private void chooseCandidate(
      List<Version> openVersions, int passedNumber, ReplicationPlanner planner) {
    List<Version> eligible =
        openVersions.stream()
            .filter(version -> version.number() > passedNumber && versions.isFinished(version))
            .toList();
    Optional<Version> candidate =
        eligible.stream()
            .filter(version ->
                version.has(Status.CANDIDATE)
                    && planner.stuckRegions(version.id(), requiredRegions()).isEmpty())
            .filter(version ->
                !planner.sources(version.id()).isEmpty()
                    || planner.sources(eligible.get(0).id()).isEmpty())
            .findFirst()
            .or(() -> eligible.stream().findFirst());
    candidate.ifPresent(version -> versionLifecycle().changeStatus(version, Status.CANDIDATE));
    int candidateNumber = candidate.map(Version::number).orElse(passedNumber);
    openVersions.stream()
        .filter(version -> version.number() < candidateNumber)
        .forEach(version -> versionLifecycle().changeStatus(version, Status.SKIPPED));
  }

  /**
   * Releases a version at a user's request, or ends its withdrawal.
   *
   * @param force true to release it although required regions lack it; all other checks still apply
   * @throws RefusedException with {@code CONFLICT} if the version is unfinished, lacks a required
   *     signature or a required region, or a restore awaits its confirmation
   */
  public void release(Version version, boolean force) {
    boolean isUnsigned = !version.has(Status.RELEASED) && versions.lacksSignature(version);
    if ((isUnsigned || !versions.isFinished(version)) && version.has(Status.WITHDRAWN)) {
      endWithdrawal(version.number());
      return;
    }
    if (!versions.isFinished(version)) {
      throw RefusedException.conflict(
          FIELD, "%s is not finished in any region".formatted(version.id()));
    }
    if (isUnsigned && versions.rule().orElseThrow().trust().isEmpty()) {
      versionLifecycle().changeStatus(version, Status.WAITING);
      return;
    }
    if (isUnsigned) {
      throw RefusedException.conflict(FIELD, "no key of its rule has signed it")
          .remedy("if you have built it", "image sign", version.id(), "FILE");
    }
    if (versions.rule().isPresent() && version.number() > latestNumber()) {
      requireConfirmed();
      if (!versions.isComplete(version.id(), List.of())) {
        throw RefusedException.conflict(FIELD, "no region has a usable copy of " + version.id());
      }
      List<RegionId> lackingRegions = versions.regionsLacking(version.id(), requiredRegions());

      if (!lackingRegions.isEmpty() && !force) {
        String regions = ShortList.of(lackingRegions);
        throw RefusedException.conflict(
                FIELD, "%s is not available in %s".formatted(version.id(), regions))
            .remedy("to release it anyway", "image release", version.id(), "--force");
      }
    }
    endWithdrawal(version.number());
    reinstate(Version.of(state(), version.id()), Status.RELEASED);
  }

  /** Like {@link #release}, but gives no approval that the version still needs. */
  public void undoWithdrawal(Version version) {
    boolean needsApproval =
        versions.rule().filter(rule -> rule.manual() || version.needsApproval()).isPresent();
    if (version.isHeld() || (needsApproval && version.number() > latestNumber())) {
      endWithdrawal(version.number());
    } else {
      release(version, false);
    }
  }

  /**
   * Ends the withdrawal of a build for all versions that have it, including deleted ones. Under a
   * replication rule, these versions wait for their release like new versions.
   */
  void endWithdrawal(int number) {
    new RevocationLog(context).recordVersion(versions.id().version(number), false);
    ImageNameRecord record = ImageNameRecord.of(state(), versions.id());
    Stream<Integer> sameBuildNumbers =
        record.withdrawn().stream()
            .filter(entry -> entry.number() == number)
            .flatMap(entry -> record.withdrawnAs(entry.build()));

    for (int versionNumber :
        Stream.concat(Stream.of(number), sameBuildNumbers).distinct().toList()) {
      versions
          .find(versionNumber)
          .filter(version -> version.has(Status.WITHDRAWN))
          .ifPresent(version ->
              reinstate(version, version.isHeld() ? Status.WAITING : record.firstStatus()));
      versionLifecycle().updateWithdrawnBuilds(versions.id().version(versionNumber));
    }
  }

  private void reinstate(Version version, Status newStatus) {
    versionLifecycle().changeStatus(version, newStatus);
    versions
        .images(version.id())
        .map(image -> ExtendedImageAttributes.of(state(), image.imageId()))
        .filter(attributes -> attributes.status() == ExtendedImageAttributes.Status.DEPRECATED)
        .toList()
        .forEach(attributes ->
            changes().put(attributes.withStatus(ExtendedImageAttributes.Status.CURRENT)));
  }

  void requireConfirmed() {
    if (UnconfirmedImageName.isHeld(state(), versions.id())) {
      throw RefusedException.conflict(FIELD, "releases wait for the confirmation of a restore")
          .remedy("to confirm it", "confirm-restore");
    }
  }

  void rollBack(Version version, boolean force) {
    if (version.has(Status.WITHDRAWN)) {
      return;
    }
    if (version.number() < latestNumber()) {
      throw RefusedException.conflict(
              FIELD,
              "a rollback withdraws the latest version, and %s is not the latest"
                  .formatted(version.id()))
          .remedy("to go back one version", "image rollback", versions.latest().orElseThrow().id());
    }
    for (Version sameBuild : withdrawnWith(version)) {
      // The loop covers all versions with this build, which can include newer, unreleased ones, for
      // example after a restore. Step back only from the one that is `latest`.
      if (sameBuild.number() == latestNumber()) {
        stepBack(sameBuild, force);
      }
      markWithdrawn(sameBuild);
    }
  }

  /**
   * Withdraws a version, and all other versions with the same build.
   *
   * @throws RefusedException with {@code CONFLICT} if {@code latest} would move to an incomplete
   *     version and {@code force} is false, or if an unsigned or unfinished version has the build
   *     of a valid one
   */
  public void withdraw(Version version, boolean force) {
    for (Version sameBuild : withdrawnWith(version)) {
      stepBackIfLatest(sameBuild, force);
      markWithdrawn(sameBuild);
    }
  }

  private void markWithdrawn(Version version) {
    versionLifecycle().changeStatus(version, Status.WITHDRAWN);
    new RevocationLog(context).recordVersion(version.id(), true);
  }

  /**
   * Returns the versions to withdraw together with this one: all with the same build. They are
   * sorted oldest first, so that {@code latest} never falls back to one of them. Refuses to
   * withdraw an unfinished version if that would also withdraw a finished one, because an importer
   * can claim any digest.
   */
  private List<Version> withdrawnWith(Version version) {
    List<Version> sameBuildVersions = versions.withSameBuild(version);
    Optional<Version> released =
        sameBuildVersions.stream().filter(versions::isReleased).findFirst();
    if (version.has(Status.UNSIGNED) && released.isPresent()) {
      throw RefusedException.conflict(
              FIELD,
              "%s is unsigned, but has the build of %s, which would be withdrawn too"
                  .formatted(version.id(), released.get().id()))
          .remedy("to remove only the unsigned one", "image delete", version.id());
    }
    Optional<Version> finished =
        sameBuildVersions.stream()
            .filter(other -> versions.isFinished(other) && !other.has(Status.WITHDRAWN))
            .findFirst();
    if (finished.isPresent() && versions.builds(version.id()).findAny().isEmpty()) {
      throw RefusedException.conflict(
              FIELD,
              "%s is unfinished, and only claims the build of %s; cancel its job"
                  .formatted(version.id(), finished.get().id()))
          .remedy("or, to withdraw both", "image withdraw", finished.get().id());
    }
    return sameBuildVersions;
  }

  /**
   * Must be called before a released version is withdrawn or deleted. If it is {@code latest} under
   * a replication rule, steps back to an earlier release. Otherwise {@code latest} could fall to a
   * version that required regions lack.
   */
  void stepBackIfLatest(Version version, boolean force) {
    if (versions.rule().isPresent()
        && version.number() == latestNumber()
        && !earlierReleases(version).isEmpty()) {
      stepBack(version, force);
    }
  }

  private List<Version> earlierReleases(Version version) {
    return versions
        .newestFirst()
        .filter(other -> other.number() < version.number() && versions.isReleased(other))
        .toList();
  }

  private boolean canFollowRollback(Version version) {
    return versions.images(version.id()).findAny().isPresent()
        && versions.rollbackObstacles(version.id(), requiredRegions()).isEmpty();
  }

  /**
   * Moves {@code latest} back to the previous released version, skipping versions that no region
   * can use.
   */
  private void stepBack(Version latest, boolean force) {
    List<Version> earlier = earlierReleases(latest);
    if (earlier.stream().anyMatch(this::canFollowRollback)) {
      earlier.stream()
          .takeWhile(version -> !canFollowRollback(version))
          .toList()
          .forEach(version -> versionLifecycle().changeStatus(version, Status.SKIPPED));
    } else if (!force) {
      throw RefusedException.conflict(
              FIELD,
              earlier.isEmpty()
                  ? "%s has no earlier version that is complete".formatted(latest.id())
                  : "%s has no earlier version that is complete in %s"
                      .formatted(
                          latest.id(),
                          ShortList.of(
                              versions.rollbackObstacles(earlier.get(0).id(), requiredRegions()))))
          .remedy("to withdraw it anyway", "image withdraw", latest.id(), "--force");
    }
  }
}
