package io.sealift.coordinator.decision.version;

import io.sealift.coordinator.decision.batch.DecisionContext;
import io.sealift.coordinator.decision.lifecycle.Decider;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.policy.replication.ReleasableVersions;
import io.sealift.coordinator.policy.retention.UnsettledVersions;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.cluster.ImageVersions;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Gives a rule's pilots the newest complete version, and releases it after their test. */
record PilotDecider(DecisionContext context, ImageVersions versions, ReplicationRule rule)
    implements Decider {

  /** Does all that is due. The rule must have pilots. */
  void advance() {
    if (UnconfirmedImageName.isHeld(state(), versions.id())) {

      return;
    }
    List<Version> complete = new ReleasableVersions(versions, rule).fullyReplicated();
    // Release first, so that a new build cannot replace a version that has passed.
    PilotVersion.of(versions, rule)
        .filter(pilot -> complete.contains(pilot.version()) && hasPassed(pilot))
        .ifPresent(pilot -> versionLifecycle().changeStatus(pilot.version(), Status.RELEASED));
    complete.stream()
        .filter(Version::isTrusted)
        .findFirst()
        .filter(newest -> newest.number() > offeredNumber())
        .ifPresent(newest -> versionLifecycle().changeStatus(newest, Status.READY));
    skipReplaced();
    versions
        .ready()
        .filter(version -> version.pilotSince().isEmpty())
        .map(version -> version.withReadyAt(Optional.of(version.readyAt().orElse(now()))))
        .ifPresent(version -> changes().put(version.withPilotSince(Optional.of(engineTime()))));
  }

  /** Skips replaced versions, so that a rollback cannot bring the pilots to one that has failed. */
  void skipReplaced() {
    UnsettledVersions.of(versions)
        .newestFirst()
        .filter(version -> version.has(Status.READY) && version.number() < offeredNumber())
        .toList()
        .forEach(version -> versionLifecycle().changeStatus(version, Status.SKIPPED));
  }

  private int offeredNumber() {
    return versions.ready().or(versions::latest).map(Version::number).orElse(0);
  }

  private boolean hasPassed(PilotVersion pilot) {
    // After a restart, an offline pilot has no record of its absence yet.
    return testEnd().filter(end -> !end.isAfter(engineTime())).isPresent()
        && rule.pilotRegions().stream().allMatch(this::hasAgent)
        && pilot.obstacles().isEmpty();
  }

  private Optional<Instant> testEnd() {
    return rule.releaseAfterSeconds()
        .flatMap(seconds ->
            versions
                .ready()
                .filter(ready -> !ready.isHeld())
                .flatMap(Version::pilotSince)
                .map(since -> since.plusSeconds(seconds)));
  }

  /** Returns the delay until the test's result must be checked; empty if no test can release. */
  Optional<Duration> nextCheck() {
    return testEnd()
        .map(end ->
            end.isAfter(engineTime())
                ? Duration.between(engineTime(), end)
                : ReplicationReconciler.POLL_INTERVAL);
  }
}
