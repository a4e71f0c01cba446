package io.sealift.coordinator.rules;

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
public record PilotVersion(ImageVersions named, ReplicationRule rule, Version version) {

  /** Empty if the rule has no pilots, or no version is ready. */
  public static Optional<PilotVersion> of(ImageVersions named, ReplicationRule rule) {
    return rule.pilots()
        .flatMap(any -> named.ready())
        .map(ready -> new PilotVersion(named, rule, ready));
  }

  /** Returns the earliest time of day of the automatic release; empty if a user must act first. */
  public Optional<Instant> releaseAt(Instant now) {
    // A dry run may add a pilot, which would restart the test.
    Instant start =
        version
            .pilotSince()
            .filter(any -> named.pilots().containsAll(rule.pilotRegions()))
            .map(since -> ClockReading.timeOfDay(named.state(), since))
            .orElse(now);
    return rule.releaseAfterSeconds()
        .filter(any -> !UnconfirmedImageName.isHeld(named.state(), named.id()))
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
    ClusterState state = named.state();
    List<FollowingHost> all =
        FollowingHost.of(state, named.id().account(), named.id()).stream()
            .filter(state.accessKeys()::isValid)
            .toList();
    List<ReleaseObstacle> found = new ArrayList<>();
    for (RegionId pilot : rule.pilotRegions()) {
      List<FollowingHost> hosts =
          all.stream().filter(host -> host.report().region().equals(pilot)).toList();
      if (RegionAbsence.of(state, pilot).isPresent()) {
        found.add(in(pilot, "the pilot %s is offline".formatted(pilot)));
      } else if (hosts.isEmpty()) {
        found.add(in(pilot, "no host of this account follows the image in " + pilot));
      }
      hosts.forEach(host -> obstacle(host).ifPresent(found::add));
    }
    named
        .lacking(version.id(), AwaitedRegions.of(state, rule))
        .forEach(region -> found.add(in(region, "it is not available in " + region)));
    if (!version.isTrusted()) {
      found.add(
          new ReleaseObstacle(
              Optional.empty(),
              "the access key of its import was disabled, or has expired",
              false));
    }
    found.sort(Comparator.comparing(obstacle -> !obstacle.failed()));
    return found;
  }

  private Optional<ReleaseObstacle> obstacle(FollowingHost host) {
    HostReportApi.HostReport report = host.report();
    String who = "host %s in %s (%s)".formatted(report.host(), report.region(), report.entry());
    boolean hasIt = report.version().equals(Optional.of(version.number()));
    if (host.isSilent(named.state())) {
      return Optional.of(in(report.region(), who + " has stopped reporting"));
    }
    // An error from before the test belongs to another version.
    if (report.error().isPresent()
        && (hasIt || version.pilotSince().filter(host.heardAt()::isAfter).isPresent())) {
      return Optional.of(
          new ReleaseObstacle(Optional.of(report.region()), who + " reports an error", true));
    }
    return hasIt
        ? Optional.empty()
        : Optional.of(in(report.region(), who + " has not reported success"));
  }

  private static ReleaseObstacle in(RegionId region, String reason) {
    return new ReleaseObstacle(Optional.of(region), reason, false);
  }
}
