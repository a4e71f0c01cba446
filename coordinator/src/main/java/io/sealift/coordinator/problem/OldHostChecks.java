package io.sealift.coordinator.problem;

import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.cluster.ImageVersions;
import io.sealift.model.AccountId;
import io.sealift.model.Plurals;
import io.sealift.model.ShortList;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.ProgramJson;
import io.sealift.protocol.api.ProgramJson.ProgramAge;
import io.sealift.protocol.api.Remedy;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds the hosts whose last report came from a release that does not work with the head office.
 * One problem lists all hosts of an account, because one upgrade affects them all.
 */
final class OldHostChecks {
  private OldHostChecks() {}

  static void check(ClusterState state, List<ProblemFinding> findings) {
    state.all(FollowingHost.class, FollowingHost.KIND).stream()
        .filter(host ->
            host.report()
                .program()
                .filter(program -> ProgramJson.of(program).age() == ProgramAge.TOO_OLD)
                .isPresent())
        .filter(host ->
            new ImageVersions(state, host.nameId(), host.account())
                .newestFirst()
                .findAny()
                .isPresent())
        .collect(
            Collectors.groupingBy(FollowingHost::account, LinkedHashMap::new, Collectors.toList()))
        .forEach((account, hosts) -> findings.add(finding(account, hosts)));
  }

  private static ProblemFinding finding(AccountId account, List<FollowingHost> hosts) {
    List<String> names =
        hosts.stream()
            .map(host -> host.report().host() + " in " + host.report().region())
            .distinct()
            .toList();
    return new ProblemFinding(
            ProblemCode.PROGRAM_TOO_OLD,
            account + "/hosts",
            "Sealift is too old on " + Plurals.of(names.size(), "host"))
        .detail(
            "These hosts follow their sites, but cannot report: %s. Upgrade them to Sealift %s."
                .formatted(ShortList.of(names), ProgramRelease.CURRENT.version()))
        .remedy(Remedy.of("to see the hosts", "image list", HostChecks.imageOf(hosts.getFirst())))
        .ownedBy(account, Optional.empty())
        .shownTo(caller ->
            caller.account().equals(account)
                && hosts.stream()
                    .allMatch(host ->
                        caller.covers(host.nameId()) && caller.covers(host.report().region())));
  }
}
