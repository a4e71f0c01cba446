package io.sealift.coordinator.decision.consequence;

import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.policy.replication.ReleasableVersions;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.protocol.api.VersionJson;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Finds the versions that a request would release in passing: by taking away the approval or the
 * region that they wait for. It is created after the request, and asked in the state before it.
 *
 * @param rule the name's rule after the request
 * @param due the versions that this rule would release at once
 * @param hasFailedTest whether a pilot's host still reports an error
 */
record ReleaseGuard(
    ImageVersions versions,
    Optional<ReplicationRule> rule,
    List<VersionId> due,
    boolean hasFailedTest,
    Instant now) {

  static ReleaseGuard of(ImageVersions versions, Instant now) {
    Optional<ReplicationRule> rule = versions.rule();
    return new ReleaseGuard(
        versions,
        rule,
        rule.map(present -> due(versions, present, now)).orElse(List.of()),
        hasFailedTest(versions),
        now);
  }

  private static List<VersionId> due(ImageVersions versions, ReplicationRule rule, Instant now) {
    return new ReleasableVersions(versions, rule)
        .dueForRelease(now).stream().map(Version::id).toList();
  }

  private static boolean hasFailedTest(ImageVersions versions) {
    return versions.rule().flatMap(rule -> PilotVersion.of(versions, rule)).stream()
        .flatMap(pilot -> pilot.obstacles().stream())
        .anyMatch(VersionJson.ReleaseObstacle::failed);
  }

  /** Must be called in the state before the request. */
  Stream<VersionId> versionsToHold() {
    Optional<ReplicationRule> old = versions.rule();
    if (old.isEmpty()) {
      // A restore or a rebuild can leave such versions. A new rule is how they go on.
      return Stream.empty();
    }
    if (rule.isEmpty() || approvesMoreEasily(old.get(), rule.get())) {
      // Also those below the latest version, which a rollback can put in front again.
      return versions
          .newestFirst()
          .filter(version ->
              !version.has(Version.Status.RELEASED) && !version.has(Version.Status.WITHDRAWN))
          .map(Version::id);
    }
    List<VersionId> intended = due(versions, withWaitsOf(old.get(), rule.get()), now);
    // A version that was unsigned is due because the rule trusts its signer, which is an approval.
    return Stream.concat(
        due.stream()
            .filter(
                id -> !intended.contains(id) && Version.of(versions.state(), id).status().isOpen()),
        versions
            .ready()
            .filter(_ ->
                hasFailedTest(versions)
                    && !hasFailedTest
                    && rule.get().releaseAfterSeconds().isPresent())
            .map(Version::id)
            .stream());
  }

  private static boolean approvesMoreEasily(ReplicationRule old, ReplicationRule rule) {
    return old.manual()
        && (!rule.manual()
            || (old.releaseAfterSeconds().isEmpty() && rule.releaseAfterSeconds().isPresent()));
  }

  /** {@code --optional} and {@code --max-wait} have no other purpose than to let releases go on. */
  private static ReplicationRule withWaitsOf(ReplicationRule old, ReplicationRule rule) {
    return old.withMaxWaitSeconds(rule.maxWaitSeconds())
        .withOptional(Stream.concat(old.optional().stream(), rule.optional().stream()).toList());
  }
}
