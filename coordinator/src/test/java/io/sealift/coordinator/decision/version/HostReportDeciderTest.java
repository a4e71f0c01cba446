package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.progress.RepeatedHostReports;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Operation;
import io.sealift.model.RegionId;
import io.sealift.model.release.ProgramRelease;
import io.sealift.protocol.api.HostReportApi;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The reports of hosts in the journal. */
class HostReportDeciderTest {
  private final TestName web = new TestName();

  @BeforeEach
  void importAVersion() {
    web.imports(1);
  }

  private static Command report(RegionId region, String host, String error) {
    return new ImageVersionCommand.ReportHost(
        new HostReportApi.HostReport(
            "web",
            region,
            host,
            "web-incus",
            true,
            Optional.of(1),
            Optional.of(error),
            Optional.of(ProgramRelease.CURRENT)));
  }

  private List<String> hosts() {
    return FollowingHost.of(web.cluster.state, ACME, TestName.WEB).stream()
        .map(it -> it.report().host() + ": " + it.report().error().orElseThrow())
        .toList();
  }

  @Test
  void aReportReplacesTheLastOneUntilTheHostOrItsRegionIsRemoved() {
    web.run(report(NORTH, "a", "first"));
    web.run(report(NORTH, "a", "second"));
    web.run(report(SOUTH, "b", "third"));
    assertThat(hosts()).containsExactly("a: second", "b: third");
    var removal =
        new ImageVersionCommand.RemoveHost(
            new HostReportApi.HostRemoval("web", NORTH, "a", Optional.empty()));

    web.run(removal);
    web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), false));

    assertThat(hosts()).isEmpty();
    assertThat(web.refusal(removal)).contains("no such host");
  }

  @Test
  void malformedReportsAndThoseOfOtherAccountsAreRefused() {
    assertThat(web.refusal(report(NORTH, "a/b", "x"))).contains("letters");
    assertThat(web.refusal(report(NORTH, "a", "x\033[2J"))).contains("printable");
    assertThat(web.refusal(report(NORTH, "a", "x".repeat(1001)))).contains("1000");
    assertThat(web.cluster.refusal(FakeRegions.BOLD, report(NORTH, "a", "x"))).contains("no image");
  }

  @Test
  void aVersionThatCannotExistIsRefusedAndNotFound() {
    var report =
        new HostReportApi.HostReport(
            "web",
            NORTH,
            "a",
            "b",
            true,
            Optional.of(0),
            Optional.empty(),
            Optional.of(ProgramRelease.CURRENT));

    assertThat(web.refusal(new ImageVersionCommand.ReportHost(report))).contains("must be 1 to");
    assertThat(web.versions.find(0)).isEmpty();
  }

  @Test
  void oneRegionCannotUseUpThePlacesOfAnother() {
    for (int n = 0; n < 200; n++) {
      web.run(report(NORTH, "host-" + n, "x"));
    }

    assertThat(web.refusal(report(NORTH, "more", "x"))).contains("200 hosts");
    web.run(report(NORTH, "host-7", "y"));
    web.run(report(SOUTH, "more", "x"));
  }

  @Test
  void aWipedHostIsForgottenAndItsCommandIsPrinted() {
    web.run(report(SOUTH, "pve1", "x"));
    web.cluster.pass(Duration.ofMinutes(5));

    assertThat(web.administer(new RegionCommand.ReplaceMachine(SOUTH, 1, true, Optional.empty())))
        .isEmpty();

    assertThat(hosts()).isEmpty();
    assertThat(web.cluster.state.all(Operation.class, Operation.KIND).toString())
        .contains("host pve1", "sealift image follow web --into incus");
  }

  @Test
  void oneRegionCannotFillTheBackupWithLongReports() {
    String error = "一".repeat(1000);
    for (int n = 0; n < 180; n++) {
      web.cluster.command(ACME, report(NORTH, "host-" + n, error));
    }
    var padded =
        new HostReportApi.HostReport(
            "web:" + "1".repeat(60_000),
            SOUTH,
            "a",
            "b",
            true,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());

    assertThat(web.refusal(report(NORTH, "one-more", error)))
        .contains("account acme in " + NORTH, "512 KiB");
    assertThat(web.refusal(new ImageVersionCommand.ReportHost(padded)))
        .contains("without a version");
    web.run(report(NORTH, "host-7", "shorter"));
    web.run(report(SOUTH, "other", error));
  }

  private FollowingHost host() {
    return FollowingHost.of(web.cluster.state, ACME).get(0);
  }

  private boolean isSilentAfter(int minutes) {
    web.cluster.pass(Duration.ofMinutes(minutes));
    return !host().keepsReporting();
  }

  @Test
  void repeatedReportsChangeNoRecordUntilTheHostFallsSilent() {
    web.run(report(NORTH, "a", "same"));
    FollowingHost first = host();
    RepeatedHostReports repeated = new RepeatedHostReports();
    for (int hour = 0; hour < 24; hour++) {
      assertThat(isSilentAfter(60)).isFalse();
      assertThat(repeated.absorb(web.cluster.state, first, web.cluster.now)).isTrue();
      repeated
          .takeBatches(web.cluster.state, web.cluster.now)
          .forEach(batch ->
              web.cluster.done(
                  Account.FIRST_ADMINISTRATOR, new ImageVersionCommand.HostsHeard(batch)));
    }
    assertThat(host()).isSameAs(first);

    assertThat(isSilentAfter(179)).isFalse();
    assertThat(isSilentAfter(2)).isTrue();
    assertThat(Duration.between(first.heardAt(), host().heardAt()).toHours()).isEqualTo(24);
    assertThat(repeated.absorb(web.cluster.state, first, web.cluster.now))
        .as("its return is a change")
        .isFalse();
  }

  @Test
  void afterATakeoverTheSilenceCountsFromZero() {
    web.run(report(NORTH, "a", "same"));
    assertThat(isSilentAfter(170)).isFalse();
    web.cluster.takeOver(web.cluster.policy);

    assertThat(isSilentAfter(20)).isFalse();
    assertThat(isSilentAfter(181)).isTrue();
  }
}
