package io.sealift.coordinator.problem;

import io.sealift.coordinator.query.HostVersionStatusResolver;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.ImageNameId;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.FollowerState;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.Remedy;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Finds the problems of hosts that run {@code sealift image follow}. Not thread-safe: its {@link
 * ProblemMonitor} serializes the calls.
 */
final class HostChecks {
  /**
   * How long a host may lack the latest version before that is a problem. It allows for the host's
   * next poll, the download, and the import into its hypervisor.
   */
  static final Duration MAX_LAG = Duration.ofHours(1);

  /**
   * When each host was first seen to lack the latest version, by the engine's clock. The map key is
   * the host's journal key plus its version. Kept only in memory: after a restart the wait begins
   * again, and the problem is reported later.
   */
  private Map<String, Instant> behindSince = Map.of();

  /**
   * Adds the hosts' problems to {@code findings}. Hosts are grouped by kind of problem, account and
   * image name, to keep the list short.
   */
  void check(ClusterState state, List<ProblemFinding> findings) {
    Map<List<Object>, List<FollowingHost>> unknownGroups = new LinkedHashMap<>();
    Map<String, Instant> stillBehindSince = new HashMap<>();
    Map<List<Object>, List<FollowingHost>> groups = new LinkedHashMap<>();
    for (FollowingHost host : state.all(FollowingHost.class, FollowingHost.KIND)) {
      if (new ImageVersions(state, host.nameId(), host.account())
          .newestFirst()
          .findAny()
          .isEmpty()) {
        continue;
      }
      FollowerState followerState = HostVersionStatusResolver.lastKnownState(state, host);
      RegionId region = host.report().region();
      boolean isAbsent = RegionAbsence.of(state, region).isPresent();
      // While the site is offline, judge the host as of the moment the site went offline, so that
      // the outage neither starts nor ends a host's problem.
      Instant time = host.knownUntil(state);
      boolean isLate =
          host.report().error().isPresent() && !(isAbsent && host.heardAt().isAfter(time));
      if (followerState == FollowerState.BEHIND) {
        String id = host.key() + host.report().version();
        Instant since = behindSince.getOrDefault(id, time);
        isLate |= since.plus(MAX_LAG).isBefore(time);
        if (isLate || !isAbsent) {
          stillBehindSince.put(id, since);
        }
      }
      if (followerState == FollowerState.SILENT || isLate) {
        groups
            .computeIfAbsent(
                List.of(followerState == FollowerState.SILENT, host.account(), host.nameId()),
                any -> new ArrayList<>())
            .add(host);
      } else if (isAbsent
          && findings.stream().anyMatch(RootCauseAnalysis.in(region, ProblemCode.NO_AGENT))) {
        unknownGroups
            .computeIfAbsent(
                List.of(region, host.account(), host.nameId()), any -> new ArrayList<>())
            .add(host);
      }
    }
    behindSince = stillBehindSince;
    groups.values().forEach(hosts -> findings.add(finding(state, hosts)));
    unknownGroups.values().forEach(hosts -> findings.add(unknownFinding(hosts)));
    checkWithdrawn(state, findings);
  }

  private static ProblemFinding unknownFinding(List<FollowingHost> hosts) {
    FollowingHost first = hosts.get(0);
    RegionId region = first.report().region();
    String subject = "%s/%s/%s".formatted(first.account(), imageOf(first), region);
    String message =
        "The version of %s on %s is unknown".formatted(imageOf(first), hostSummary(hosts));
    return restrictToAccount(
        new ProblemFinding(ProblemCode.HOST_UNKNOWN, subject, message)
            .in(region)
            .warning()
            .causedBy(RootCauseAnalysis.in(region, ProblemCode.NO_AGENT))
            .textUnderCause(any -> Optional.of(message)),
        hosts);
  }

  private static String hostSummary(List<FollowingHost> hosts) {
    return hosts.size() > 1 ? hosts.size() + " hosts" : "host " + hosts.get(0).report().host();
  }

  /**
   * Reports hosts with a withdrawn version, including the hosts of an absent site. Otherwise a site
   * could hide them by going silent.
   */
  private static void checkWithdrawn(ClusterState state, List<ProblemFinding> findings) {
    state.all(FollowingHost.class, FollowingHost.KIND).stream()
        .filter(host -> HostVersionStatusResolver.hasWithdrawn(state, host))
        .filter(host ->
            new ImageVersions(state, host.nameId(), host.account())
                .newestFirst()
                .findAny()
                .isPresent())
        .collect(
            Collectors.groupingBy(
                host -> List.of(host.account(), host.nameId()),
                LinkedHashMap::new,
                Collectors.toList()))
        .values()
        .forEach(hosts -> findings.add(withdrawnFinding(state, hosts)));
  }

  private static ProblemFinding withdrawnFinding(ClusterState state, List<FollowingHost> hosts) {
    FollowingHost first = hosts.get(0);
    HostReport report = first.report();
    String image = imageOf(first);
    String message =
        "%s has reported %s:%d, which is withdrawn. New VMs there may still start from it."
            .formatted(describeHosts(report, hosts), image, report.version().orElseThrow());
    var removal =
        new HostReportApi.HostRemoval(image, report.region(), report.host(), Optional.empty());
    Remedy remedy =
        report.hasTimer()
                && HostVersionStatusResolver.lastKnownState(state, first) != FollowerState.SILENT
            ? Remedy.of("to see all hosts", "image list", image)
            : removal.remedy("make a pass on the host; or, if it is gone");
    return restrictToAccount(
        new ProblemFinding(
                ProblemCode.HOST_WITHDRAWN,
                first.account() + "/" + image,
                "A withdrawn %s is on %s".formatted(image, hostSummary(hosts)))
            .detail(message)
            .remedy(remedy),
        hosts);
  }

  static String imageOf(FollowingHost host) {
    ImageNameId nameId = host.nameId();
    return nameId.account().equals(host.account()) ? nameId.name() : nameId.toString();
  }

  private static String describeHosts(HostReport report, List<FollowingHost> hosts) {
    return "Host %s in %s%s"
        .formatted(
            report.host(),
            report.region(),
            hosts.size() > 1 ? " (and %d more)".formatted(hosts.size() - 1) : "");
  }

  private static ProblemFinding finding(ClusterState state, List<FollowingHost> hosts) {
    Optional<FollowingHost> firstBehind =
        hosts.stream()
            .filter(host ->
                HostVersionStatusResolver.lastKnownState(state, host) == FollowerState.BEHIND)
            .findFirst();
    FollowingHost first = firstBehind.orElse(hosts.get(0));
    HostReport report = first.report();
    String image = imageOf(first);
    String hostDescription = describeHosts(report, hosts);
    String subject = first.account() + "/" + image;
    var removal =
        new HostReportApi.HostRemoval(image, report.region(), report.host(), Optional.empty());
    ProblemFinding finding;
    if (HostVersionStatusResolver.lastKnownState(state, first) == FollowerState.SILENT) {

      finding =
          new ProblemFinding(
                  ProblemCode.HOST_SILENT,
                  subject,
                  "%s has no report from %s".formatted(image, hostSummary(hosts)))
              .detail(
                  "%s has not reported on %s for three hours. Check 'sealift image follow' there."
                      .formatted(hostDescription, image))
              // Hosts cannot report during an unconfirmed restore, which suspends their access
              // keys.
              .causedBy(
                  Restore.isUnconfirmed(state)
                      ? RootCauseAnalysis.any(ProblemCode.RESTORE_UNCONFIRMED)
                      : RootCauseAnalysis.NONE)
              .remedy(removal.remedy("if the host is gone"));
    } else {
      String message =
          "%s %s %s: %s."
              .formatted(
                  hostDescription,
                  firstBehind.isPresent()
                      ? "lacks the %s version of"
                          .formatted(isTesting(state, first, report.region()) ? "pilot" : "latest")
                      : "cannot follow",
                  image,
                  report.quotedError().orElse("it has not taken it within an hour"));
      finding =
          new ProblemFinding(
                  ProblemCode.HOST_LATE,
                  subject,
                  "%s %s on %s"
                      .formatted(
                          image,
                          firstBehind.isPresent() ? "is outdated" : "cannot update",
                          hostSummary(hosts)))
              .detail(message)
              .remedy(
                  report.hasTimer()
                      ? Remedy.of("to see all hosts", "image list", image)
                      : removal.remedy("it has no timer; to forget it"));
      for (RegionId region :
          hosts.stream().map(host -> host.report().region()).distinct().toList()) {
        finding.causedBy(lateCauses(state, first, region));
      }
      // Downgrade to a warning if the hosts report errors but none of them lacks the latest
      // version.
      finding = firstBehind.isPresent() ? finding : finding.warning();
    }
    return restrictToAccount(finding, hosts);
  }

  private static Predicate<ProblemFinding> lateCauses(
      ClusterState state, FollowingHost host, RegionId region) {
    return RootCauseAnalysis.in(region, ProblemCode.STORE_UNAVAILABLE, ProblemCode.KEYS_UNAVAILABLE)
        .or(
            isTesting(state, host, region)
                ? PilotChecks.heldRelease(host.nameId())
                : RootCauseAnalysis.NONE);
  }

  private static boolean isTesting(ClusterState state, FollowingHost host, RegionId region) {
    return new ImageVersions(state, host.nameId(), host.account())
        .offeredIn(region)
        .filter(version -> version.has(Version.Status.READY))
        .isPresent();
  }

  private static ProblemFinding restrictToAccount(
      ProblemFinding finding, List<FollowingHost> hosts) {
    FollowingHost first = hosts.get(0);
    ImageNameId nameId = first.nameId();
    String image = imageOf(first);
    return finding
        .ownedBy(
            first.account(), image.equals(nameId.name()) ? Optional.of(image) : Optional.empty())
        .shownTo(caller ->
            caller.account().equals(first.account())
                && caller.covers(nameId)
                && hosts.stream().allMatch(host -> caller.covers(host.report().region())));
  }
}
