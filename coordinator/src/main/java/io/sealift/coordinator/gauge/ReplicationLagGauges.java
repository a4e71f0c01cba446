package io.sealift.coordinator.gauge;

import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.query.IncrementalRuleScanner;
import io.sealift.coordinator.rules.AwaitedRegions;
import io.sealift.coordinator.rules.RetainedVersions;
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
  private static final int MAX_NAMED = 200;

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
  private final ClusterStateReplica view;
  private final MultiGaugeUpdater rows;

  ReplicationLagGauges(ClusterStateReplica view, MultiGaugeUpdater rows) {
    this.view = view;
    this.rows = rows;
  }

  void add(Instant now) {
    List<Backlog> backlogs =
        view.read(state -> scan.next(state, ReplicationLagGauges::backlogs)).stream()
            .flatMap(List::stream)
            .toList();
    List<MissingVersion> hosts = view.read(ReplicationLagGauges::gapsOfHosts);
    for (RegionId region : view.regions()) {
      Tags tags = Tags.of("region", region.value());
      List<Instant> since =
          backlogs.stream()
              .filter(one -> one.region().equals(region))
              .map(Backlog::oldest)
              .toList();
      rows.count(SiteMetricNames.REPLICATION_BEHIND, tags, since.size());
      rows.between(
          SiteMetricNames.REPLICATION_LAG,
          tags,
          since.isEmpty() ? now : Collections.min(since),
          now);
      rows.count(
          SiteMetricNames.HOSTS_BEHIND,
          tags,
          hosts.stream()
              .filter(gap -> gap.region().equals(region))
              .map(MissingVersion::host)
              .distinct()
              .count());
    }
    addOldest(backlogs.stream().flatMap(backlog -> backlog.latest().stream()).toList(), now);
    addOldest(hosts, now);
    for (Version version : view.read(ReplicationLagGauges::unapproved)) {
      ImageNameId name = version.id().nameId();
      rows.between(
          SiteMetricNames.VERSION_UNAPPROVED,
          Tags.of("account", name.account().value(), "image", name.name()),
          version.readyAt().orElseThrow(),
          now);
    }
  }

  private static List<Version> unapproved(ClusterState state) {
    return state.names().withRules().stream()
        .map(id -> new ImageVersions(state, id))
        .filter(named -> named.rule().orElseThrow().manual())
        .flatMap(named -> named.ready().stream())
        .filter(version -> version.readyAt().isPresent())
        .sorted(Comparator.comparing(version -> version.readyAt().orElseThrow()))
        .limit(MAX_NAMED)
        .toList();
  }

  /**
   * Exports how long each version has been missing, for the {@link #MAX_NAMED} oldest gaps. Skips
   * gaps with the same metric tags, which occur if a host keeps one image in several places.
   */
  private void addOldest(List<MissingVersion> gaps, Instant now) {
    Set<Tags> named = new HashSet<>();
    for (MissingVersion gap :
        gaps.stream().sorted(Comparator.comparing(MissingVersion::since)).toList()) {
      if (named.size() < MAX_NAMED && named.add(gap.tags())) {
        rows.between(SiteMetricNames.VERSION_MISSING, gap.tags(), gap.since(), now);
      }
    }
  }

  private static Optional<List<Backlog>> backlogs(ImageVersions named, RetainedVersions kept) {
    Map<RegionId, List<VersionId>> wanted = new TreeMap<>();
    for (VersionId version : kept.wanted()) {
      kept.regions(version)
          .forEach(region -> wanted.computeIfAbsent(region, any -> new ArrayList<>()).add(version));
    }
    List<Backlog> backlogs = new ArrayList<>();
    wanted.forEach(
        (region, versions) ->
            backlog(named, region, versions)
                .or(() -> missedRollback(named, region))
                .ifPresent(backlogs::add));
    return backlogs.isEmpty() ? Optional.empty() : Optional.of(backlogs);
  }

  private static Optional<Backlog> backlog(
      ImageVersions named, RegionId region, List<VersionId> wanted) {
    Predicate<VersionId> lacks = version -> !named.seenLacking(version, List.of(region)).isEmpty();
    Optional<Instant> oldest = firstCreated(named, wanted.stream().filter(lacks));
    if (oldest.isEmpty() || AwaitedRegions.unjoinedOnRouteTo(named.state(), region).isPresent()) {
      return Optional.empty();
    }
    // Report the newest version as missing even if it is not released yet, because the release
    // waits for this region.
    VersionId newest = Collections.max(wanted);
    // A settled version is not among the wanted ones, but it also ends the gap.
    Stream<VersionId> gap =
        named
            .newestFirst()
            .dropWhile(version -> version.number() > newest.number())
            .takeWhile(
                version ->
                    lacks.test(version.id())
                        || !(named.isReleased(version) || wanted.contains(version.id())))
            .map(Version::id)
            .filter(Set.copyOf(wanted)::contains);
    Optional<MissingVersion> latest =
        firstCreated(named, gap).map(since -> new MissingVersion(region, "", newest, since));
    return Optional.of(new Backlog(region, oldest.get(), latest));
  }

  /**
   * Reports an offline region as behind if it has missed a rollback, because it may still serve the
   * withdrawn version.
   */
  private static Optional<Backlog> missedRollback(ImageVersions named, RegionId region) {
    Optional<Instant> unheard =
        RegionAbsence.of(named.state(), region)
            .map(absence -> absence.lastContact().orElse(Instant.EPOCH))
            .flatMap(
                contact -> lastDecision(named).filter(at -> at.plusSeconds(1).isAfter(contact)));
    boolean hasWithdrawn =
        unheard.isPresent()
            && named
                .newestFirst()
                .takeWhile(version -> !named.isReleased(version))
                .anyMatch(
                    version ->
                        version.has(Version.Status.WITHDRAWN)
                            && named
                                .in(version.id(), region)
                                .filter(Image::isFinished)
                                .isPresent());
    if (!hasWithdrawn) {
      return Optional.empty();
    }
    return unheard.map(
        since ->
            new Backlog(
                region,
                since,
                named.latest().map(latest -> new MissingVersion(region, "", latest.id(), since))));
  }

  /**
   * Returns the time of the image name's last decision, such as a release or rollback. The
   * decision's sequence number doubles as its time in epoch seconds.
   */
  private static Optional<Instant> lastDecision(ImageVersions named) {
    return ImageNameRecord.of(named.state(), named.id())
        .decided()
        .map(last -> Instant.ofEpochSecond(last.sequence()));
  }

  private static List<MissingVersion> gapsOfHosts(ClusterState state) {
    List<MissingVersion> gaps = new ArrayList<>();
    for (FollowingHost host : state.all(FollowingHost.class, FollowingHost.KIND)) {
      ImageVersions named = new ImageVersions(state, host.nameId(), host.account());
      int has = host.report().version().orElse(0);
      named
          .offeredIn(host.report().region())
          .map(Version::id)
          .filter(latest -> latest.number() != has)
          .map(
              latest ->
                  new MissingVersion(
                      host.report().region(),
                      host.report().host(),
                      latest,
                      since(named, has, latest, host.report().region())))
          .ifPresent(gaps::add);
    }
    return gaps;
  }

  private static Instant since(ImageVersions named, int has, VersionId latest, RegionId region) {
    if (has == 0) {
      return named.createdAt(latest);
    }
    return firstCreated(
            named,
            named.offeredAfter(named.id().version(has), region).stream().map(named.id()::version))
        // If nothing newer was released, the host has missed a rollback, so count from that.
        .or(() -> lastDecision(named))
        .orElseGet(() -> named.createdAt(latest));
  }

  private static Optional<Instant> firstCreated(ImageVersions named, Stream<VersionId> versions) {
    return versions.map(named::createdAt).min(Comparator.naturalOrder());
  }
}
