package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.policy.retention.RetainedVersions;
import io.sealift.coordinator.policy.routing.AwaitedRegions;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.runtime.telemetry.SiteMetricNames;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Gauges of the regions and hosts that lack a version. Used by one thread at a time. */
final class ReplicationLagGauges {
  /**
   * The maximum number of time series that are labelled with a missing version. It applies
   * separately to regions and to hosts. The counts per region are not limited.
   */
  private static final int MAX_LABELLED_SERIES = 200;

  /**
   * A version that a region or a host lacks. {@code host} is empty if the region itself lacks it.
   */
  private record MissingVersion(RegionId region, String host, VersionId version, Instant since) {
    Tags tags() {
      return Tags.of("region", region.value(), "host", host)
          .and("account", version.nameId().account().value())
          .and("image", version.nameId().name());
    }
  }

  /**
   * The versions of one image name that a region should have but lacks.
   *
   * @param oldest when the oldest of them was created
   * @param latest the newest wanted version; empty if the region lacks only older versions
   */
  private record Backlog(RegionId region, Instant oldest, Optional<MissingVersion> latest) {}

  private final IncrementalRuleScanner<List<Backlog>> scan = new IncrementalRuleScanner<>();
  private final ClusterStateReplica replica;
  private final MultiGaugeUpdater gauges;

  ReplicationLagGauges(ClusterStateReplica replica, MultiGaugeUpdater gauges) {
    this.replica = replica;
    this.gauges = gauges;
  }

  void add(Instant now) {
    List<Backlog> backlogs =
        replica.read(state -> scan.next(state, ReplicationLagGauges::backlogs)).stream()
            .flatMap(List::stream)
            .toList();
    List<MissingVersion> hostGaps = replica.read(ReplicationLagGauges::gapsOfHosts);
    for (RegionId region : replica.regions()) {
      Tags tags = Tags.of("region", region.value());
      List<Instant> oldestTimes =
          backlogs.stream()
              .filter(backlog -> backlog.region().equals(region))
              .map(Backlog::oldest)
              .toList();
      gauges.count(SiteMetricNames.REPLICATION_BEHIND, tags, oldestTimes.size());
      gauges.between(
          SiteMetricNames.REPLICATION_LAG,
          tags,
          oldestTimes.isEmpty() ? now : Collections.min(oldestTimes),
          now);
      gauges.count(
          SiteMetricNames.HOSTS_BEHIND,
          tags,
          hostGaps.stream()
              .filter(gap -> gap.region().equals(region))
              .map(MissingVersion::host)
              .distinct()
              .count());
    }
    addOldest(backlogs.stream().flatMap(backlog -> backlog.latest().stream()).toList(), now);
    addOldest(hostGaps, now);
    for (Version version : replica.read(ReplicationLagGauges::unapproved)) {
      ImageNameId name = version.id().nameId();
      gauges.between(
          SiteMetricNames.VERSION_UNAPPROVED,
          Tags.of("account", name.account().value(), "image", name.name()),
          version.readyAt().orElseThrow(),
          now);
    }
  }

  private static List<Version> unapproved(ClusterState state) {
    return state.names().withRules().stream()
        .map(id -> new ImageVersions(state, id))
        .filter(versions -> versions.rule().orElseThrow().manual())
        .flatMap(versions -> versions.ready().stream())
        .filter(version -> version.readyAt().isPresent())
        .sorted(Comparator.comparing(version -> version.readyAt().orElseThrow()))
        .limit(MAX_LABELLED_SERIES)
        .toList();
  }

  /**
   * Exports how long each version has been missing, for the {@link #MAX_LABELLED_SERIES} oldest
   * gaps. Skips gaps with the same metric tags, which occur if a host keeps one image in several
   * places.
   */
  private void addOldest(List<MissingVersion> gaps, Instant now) {
    Set<Tags> exportedTags = new HashSet<>();
    for (MissingVersion gap :
        gaps.stream().sorted(Comparator.comparing(MissingVersion::since)).toList()) {
      if (exportedTags.size() < MAX_LABELLED_SERIES && exportedTags.add(gap.tags())) {
        gauges.between(SiteMetricNames.VERSION_MISSING, gap.tags(), gap.since(), now);
      }
    }
  }

  private static Optional<List<Backlog>> backlogs(
      ImageVersions imageVersions, RetainedVersions retained) {
    Map<RegionId, List<VersionId>> wanted = new TreeMap<>();
    for (VersionId version : retained.wanted()) {
      retained
          .regions(version)
          .forEach(region -> wanted.computeIfAbsent(region, any -> new ArrayList<>()).add(version));
    }
    List<Backlog> backlogs = new ArrayList<>();
    wanted.forEach((region, versions) ->
        backlog(imageVersions, region, versions)
            .or(() -> missedRollback(imageVersions, region))
            .ifPresent(backlogs::add));
    return backlogs.isEmpty() ? Optional.empty() : Optional.of(backlogs);
  }

  private static Optional<Backlog> backlog(
      ImageVersions versions, RegionId region, List<VersionId> wanted) {
    Predicate<VersionId> lacks =
        version -> !versions.regionsSeemingToLack(version, List.of(region)).isEmpty();
    Optional<Instant> oldest = firstCreated(versions, wanted.stream().filter(lacks));
    if (oldest.isEmpty()
        || AwaitedRegions.unjoinedOnRouteTo(versions.state(), region).isPresent()) {
      return Optional.empty();
    }
    // Report the newest version as missing even if it is not released yet, because the release
    // waits for this region.
    VersionId newest = Collections.max(wanted);
    // A settled version is not among the wanted ones, but it also ends the gap.
    Stream<VersionId> gap =
        versions
            .newestFirst()
            .dropWhile(version -> version.number() > newest.number())
            .takeWhile(version ->
                lacks.test(version.id())
                    || !(versions.isReleased(version) || wanted.contains(version.id())))
            .map(Version::id)
            .filter(Set.copyOf(wanted)::contains);
    Optional<MissingVersion> latest =
        firstCreated(versions, gap).map(since -> new MissingVersion(region, "", newest, since));
    return Optional.of(new Backlog(region, oldest.get(), latest));
  }

  /**
   * Reports an offline region as behind if it has missed a rollback, because it may still serve the
   * withdrawn version.
   */
  private static Optional<Backlog> missedRollback(ImageVersions versions, RegionId region) {
    Optional<Instant> missedDecisionAt =
        RegionAbsence.of(versions.state(), region)
            .map(absence -> absence.lastContact().orElse(Instant.EPOCH))
            .flatMap(
                contact -> lastDecision(versions).filter(at -> at.plusSeconds(1).isAfter(contact)));
    boolean hasWithdrawn =
        missedDecisionAt.isPresent()
            && versions
                .newestFirst()
                .takeWhile(version -> !versions.isReleased(version))
                .anyMatch(version ->
                    version.has(Version.Status.WITHDRAWN)
                        && versions.in(version.id(), region).filter(Image::isFinished).isPresent());
    if (!hasWithdrawn) {
      return Optional.empty();
    }
    return missedDecisionAt.map(since ->
        new Backlog(
            region,
            since,
            versions.latest().map(latest -> new MissingVersion(region, "", latest.id(), since))));
  }

  /**
   * Returns the time of the image name's last decision, such as a release or rollback. The
   * decision's sequence number doubles as its time in epoch seconds.
   */
  private static Optional<Instant> lastDecision(ImageVersions versions) {
    return ImageNameRecord.of(versions.state(), versions.id())
        .decided()
        .map(last -> Instant.ofEpochSecond(last.sequence()));
  }

  private static List<MissingVersion> gapsOfHosts(ClusterState state) {
    List<MissingVersion> gaps = new ArrayList<>();
    for (FollowingHost host : state.all(FollowingHost.class, FollowingHost.KIND)) {
      ImageVersions versions = new ImageVersions(state, host.nameId(), host.account());
      int hostVersion = host.report().version().orElse(0);
      versions
          .offeredIn(host.report().region())
          .map(Version::id)
          .filter(latest -> latest.number() != hostVersion)
          .map(latest ->
              new MissingVersion(
                  host.report().region(),
                  host.report().host(),
                  latest,
                  missingSince(versions, hostVersion, latest, host.report().region())))
          .ifPresent(gaps::add);
    }
    return gaps;
  }

  private static Instant missingSince(
      ImageVersions versions, int hostVersion, VersionId latest, RegionId region) {
    if (hostVersion == 0) {
      return versions.createdAt(latest);
    }
    return firstCreated(
            versions,
            versions.offeredAfter(versions.id().version(hostVersion), region).stream()
                .map(versions.id()::version))
        // If nothing newer was released, the host has missed a rollback, so count from that.
        .or(() -> lastDecision(versions))
        .orElseGet(() -> versions.createdAt(latest));
  }

  private static Optional<Instant> firstCreated(
      ImageVersions imageVersions, Stream<VersionId> versions) {
    return versions.map(imageVersions::createdAt).min(Comparator.naturalOrder());
  }
}
