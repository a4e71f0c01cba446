package io.sealift.coordinator.policy.replication;

import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import java.time.Instant;
import java.util.List;

/**
 * Finds the versions that are fully replicated, and so can be released under a replication rule.
 * The engine and dry runs share this code.
 */
public record ReleasableVersions(ImageVersions versions, ReplicationRule rule) {
  /**
   * Returns the unreleased versions that are newer than {@code latest} and present in all required
   * regions, newest first.
   */
  public List<Version> fullyReplicated() {
    List<RegionId> awaited = AwaitedRegions.of(versions.state(), rule);
    return versions
        .newestFirst()
        .takeWhile(version -> !versions.isReleased(version))
        .filter(version -> !version.has(Status.WITHDRAWN) && !version.has(Status.SKIPPED))
        .filter(version ->
            versions.isAcceptedBy(rule, version) && versions.isComplete(version.id(), awaited))
        .toList();
  }

  /**
   * Whether a version is released automatically once all required regions have it. False if the
   * replication rule requires manual releases, or a restore awaits confirmation.
   */
  public boolean isAutomatic() {
    return !rule.manual() && !UnconfirmedImageName.isHeld(versions.state(), versions.id());
  }

  /** Predicts the versions that the rule releases at this time of day without a user. */
  public List<Version> dueForRelease(Instant now) {
    return isAutomatic()
        ? fullyReplicated().stream().filter(version -> !version.needsApproval()).toList()
        : PilotVersion.of(versions, rule)
            .filter(pilot -> pilot.isDue(now) && pilot.obstacles().isEmpty())
            .map(PilotVersion::version)
            .filter(fullyReplicated()::contains)
            .stream()
            .toList();
  }
}
