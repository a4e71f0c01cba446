package io.sealift.coordinator.problem;

import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.Plurals;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.AgentJson;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.ProgramJson.ProgramAge;
import io.sealift.protocol.api.RegionJson;
import io.sealift.protocol.api.Remedy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds sites and hosts whose Sealift software is too old or too new for the head office. One
 * problem lists many machines, because a single upgrade can affect them all at once.
 */
final class ReleaseSkewChecks {
  private static final int MAX_LISTED = 3;

  private ReleaseSkewChecks() {}

  static void check(
      ClusterState state,
      List<RegionJson> regions,
      List<AgentJson> agents,
      List<ProblemFinding> findings) {
    List<String> oldSites =
        regions.stream()
            .flatMap(site ->
                describeIfAge("region " + site.region(), site.program(), ProgramAge.TOO_OLD))
            .toList();
    if (!oldSites.isEmpty()) {
      findings.add(
          tooOld("cluster", "site", oldSites).remedy(Remedy.of("to see all sites", "region list")));
    }
    List<FollowingHost> hosts =
        state.all(FollowingHost.class, FollowingHost.KIND).stream()
            .filter(host ->
                new ImageVersions(state, host.nameId(), host.account())
                    .newestFirst()
                    .findAny()
                    .isPresent())
            .toList();
    hosts.stream()
        .filter(host -> describeIfAge(host, ProgramAge.TOO_OLD).findAny().isPresent())
        .collect(
            Collectors.groupingBy(FollowingHost::account, LinkedHashMap::new, Collectors.toList()))
        .forEach((account, accountHosts) -> findings.add(oldHosts(account, accountHosts)));
    List<String> newerMachines =
        Stream.concat(
                agents.stream()
                    .filter(AgentJson::alive)
                    .flatMap(agent ->
                        describeIfAge(
                            "region " + agent.region(),
                            Optional.of(agent.program()),
                            ProgramAge.NEWER)),
                hosts.stream().flatMap(host -> describeIfAge(host, ProgramAge.NEWER)))
            .distinct()
            .toList();
    if (!newerMachines.isEmpty()) {
      findings.add(
          new ProblemFinding(
                  ProblemCode.PROGRAM_TOO_NEW, "cluster", "The head office needs an upgrade")
              .warning()
              .detail(
                  "It has Sealift %s, but %s. New features wait until you upgrade the head office."
                      .formatted(ProgramRelease.CURRENT.version(), joinLimited(newerMachines))));
    }
  }

  private static ProblemFinding oldHosts(AccountId account, List<FollowingHost> hosts) {
    List<String> names =
        hosts.stream().flatMap(host -> describeIfAge(host, ProgramAge.TOO_OLD)).distinct().toList();
    return tooOld(account + "/hosts", "host", names)
        .remedy(Remedy.of("to see the hosts", "image list", HostChecks.imageOf(hosts.get(0))))
        .ownedBy(account, Optional.empty())
        .shownTo(caller ->
            caller.account().equals(account)
                && hosts.stream()
                    .allMatch(host ->
                        caller.covers(host.nameId()) && caller.covers(host.report().region())));
  }

  private static ProblemFinding tooOld(String subject, String kind, List<String> machines) {
    return new ProblemFinding(
            ProblemCode.PROGRAM_TOO_OLD,
            subject,
            "Sealift is too old on " + Plurals.of(machines.size(), kind))
        .detail(
            "The head office has %s, and supports releases of the twelve months before it, but %s. Upgrade Sealift there."
                .formatted(ProgramRelease.CURRENT.version(), joinLimited(machines)));
  }

  private static Stream<String> describeIfAge(FollowingHost host, ProgramAge age) {
    HostReportApi.HostReport report = host.report();
    return describeIfAge(
        "host " + report.host() + " in " + report.region(),
        report.program().map(ProgramJson::of),
        age);
  }

  private static Stream<String> describeIfAge(
      String machine, Optional<ProgramJson> program, ProgramAge age) {
    return program
        .filter(release -> release.age() == age)
        .map(release -> machine + " has " + release.version())
        .stream();
  }

  private static String joinLimited(List<String> machines) {
    int omitted = machines.size() - MAX_LISTED;
    return machines.stream().limit(MAX_LISTED).collect(Collectors.joining(", "))
        + (omitted > 0 ? " (and %d more)".formatted(omitted) : "");
  }
}
