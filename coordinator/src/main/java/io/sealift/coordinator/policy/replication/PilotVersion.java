package io.sealift.coordinator.policy.replication;

import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.ReplicationRule;
import io.sealift.coordinator.state.UnconfirmedImageName;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.VersionJson.ReleaseObstacle;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The version that a rule's pilots use, and the result of their test. The engine, lists, problems
 * and dry runs share this code, so that they agree.
 */
public record PilotVersion(ImageVersions versions, ReplicationRule rule, Version version) {

  /** Empty if the rule has no pilots, or no version is ready. */
  public static Optional<PilotVersion> of(ImageVersions versions, ReplicationRule rule) {
    return rule.pilots()
        .flatMap(_ -> versions.ready())
        .map(ready -> new PilotVersion(versions, rule, ready));
  }

  /** Returns the earliest time of day of the automatic release; empty if a user must act first. */
  public Optional<Instant> releaseAt(Instant now) {
    // A dry run may add a pilot, which would restart the test.
    Instant start =
        version
            .pilotSince()
            .filter(_ -> versions.pilots().containsAll(rule.pilotRegions()))
            .map(since -> ClockReading.timeOfDay(versions.state(), since))
            .orElse(now);
    return rule.releaseAfterSeconds()
        .filter(
            _ -> !version.isHeld() && !UnconfirmedImageName.isHeld(versions.state(), versions.id()))
        .map(start::plusSeconds);
  }

  /** Whether {@link #releaseAt} has come. The engine uses its own clock instead. */
  public boolean isDue(Instant now) {
    return releaseAt(now).filter(at -> !at.isAfter(now)).isPresent();
  }

  /**
   * Returns all that holds the automatic release besides the time, failures first. Only the owner's
   * hosts count, so that an account with a share can neither approve nor block a version.
   */
  public List<ReleaseObstacle> obstacles() {
    ClusterState state = versions.state();
    List<FollowingHost> validHosts =
        FollowingHost.of(state, versions.id().account(), versions.id()).stream()
            .filter(state.accessKeys()::isValid)
            .toList();
    List<ReleaseObstacle> obstacles = new ArrayList<>();
    for (RegionId pilot : rule.pilotRegions()) {
      List<FollowingHost> hosts =
          validHosts.stream().filter(host -> host.report().region().equals(pilot)).toList();
      if (RegionAbsence.of(state, pilot).isPresent()) {
        obstacles.add(obstacleIn(pilot, "the pilot %s is offline".formatted(pilot)));
      } else if (hosts.isEmpty()) {
        obstacles.add(obstacleIn(pilot, "no host of this account follows the image in " + pilot));
      }
      hosts.forEach(host -> obstacle(host).ifPresent(obstacles::add));
    }
    versions
        .regionsLacking(version.id(), AwaitedRegions.of(state, rule))
        .forEach(region -> obstacles.add(obstacleIn(region, "it is not available in " + region)));
    if (!version.isTrusted()) {
      obstacles.add(
          new ReleaseObstacle(
              Optional.empty(),
              "the access key of its import was disabled, or has expired",
              false));
    }
    obstacles.sort(Comparator.comparing(obstacle -> !obstacle.failed()));
    return obstacles;
  }

  /**
   * Whether a pilot's host reports an error. One from before the test belongs to another version.
   */
  public boolean hasFailedOn(FollowingHost host) {
    return rule.pilotRegions().contains(host.report().region())
        && host.report().error().isPresent()
        && (host.report().version().equals(Optional.of(version.number()))
            || version.pilotSince().filter(host.heardAt()::isAfter).isPresent());
  }

  private Optional<ReleaseObstacle> obstacle(FollowingHost host) {
    HostReportApi.HostReport report = host.report();
    String hostDescription =
        "host %s in %s (%s)".formatted(report.host(), report.region(), report.entry());
    boolean hasVersion = report.version().equals(Optional.of(version.number()));
    if (host.isSilent(versions.state())) {
      return Optional.of(obstacleIn(report.region(), hostDescription + " has stopped reporting"));
    }
    if (hasFailedOn(host)) {
      return Optional.of(
          new ReleaseObstacle(
              Optional.of(report.region()), hostDescription + " reports an error", true));
    }
    return hasVersion
        ? Optional.empty()
        : Optional.of(obstacleIn(report.region(), hostDescription + " has not reported success"));
  }

  private static ReleaseObstacle obstacleIn(RegionId region, String reason) {
    return new ReleaseObstacle(Optional.of(region), reason, false);
  }
}
