package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.replication.PilotVersion;
import io.sealift.coordinator.query.HostVersionStatusResolver;
import io.sealift.coordinator.state.ClockReading;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Version;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.VersionJson;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The south is the pilot, and uses web:2. The west is an ordinary region. */
class PilotTest {
  private static final Duration TIME = Duration.ofMinutes(10);

  private final TestName web = new TestName().checked();

  @BeforeEach
  void offerTheSecondVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST).pilots(SOUTH).releaseAfter(TIME).keep(1).noGrace());
    web.imported();
  }

  private ImageReference name() {
    return ImageReference.require(web.cluster.state, ACME, "web");
  }

  private List<Integer> southAndWest() {
    return Stream.of(SOUTH, WEST).map(region -> name().in(region).version().number()).toList();
  }

  private static Command report(RegionId region, String host, int version, Optional<String> error) {
    return new ImageVersionCommand.ReportHost(
        new HostReportApi.HostReport(
            "acme/web",
            region,
            host,
            "web-run",
            true,
            Optional.of(version),
            error,
            Optional.empty()));
  }

  private void passes(int version) {
    web.run(report(SOUTH, "test", version, Optional.empty()));
  }

  private List<String> obstacles() {
    return PilotVersion.of(web.versions, web.versions.rule().orElseThrow())
        .orElseThrow()
        .obstacles()
        .stream()
        .map(VersionJson.ReleaseObstacle::reason)
        .toList();
  }

  private void assertHeld(String reason) {
    web.pass(TIME);
    assertThat(obstacles()).containsExactly(reason);
    assertThat(web.latest()).isEqualTo(1);
  }

  private void assertReleasedOnlyAfterTheWholeTime() {
    web.pass(TIME.minusSeconds(10));
    assertThat(web.latest()).isEqualTo(1);
    web.pass(Duration.ofSeconds(15));
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void onlyThePilotUsesAVersionBeforeItsRelease() {
    assertThat(southAndWest()).containsExactly(2, 1);
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(southAndWest()).containsExactly(2, 2);
  }

  @Test
  void aKeyThatAlsoCoversOtherRegionsGetsTheReleasedVersion() {
    assertThat(name().inAnyOf(List.of(SOUTH, WEST)).version().number()).isEqualTo(1);
    assertThat(name().inAnyOf(List.of(SOUTH)).version().number()).isEqualTo(2);
  }

  @Test
  void successReleasesOnlyAfterTheTime() {
    passes(2);
    assertReleasedOnlyAfterTheWholeTime();
  }

  @Test
  void aFailedVersionStopsAtThePilotAndTheNextGoodOneReachesAll() {
    web.pass(Duration.ofSeconds(1));
    web.run(report(SOUTH, "test", 1, Optional.of("no boot")));
    assertHeld("host test in south-1 (web-run) reports an error");

    web.imported();
    assertHeld("host test in south-1 (web-run) has not reported success");

    passes(3);
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(southAndWest()).containsExactly(3, 3);
    assertThat(web.events()).doesNotContain("released 2");
  }

  @Test
  void oneHostOfSeveralHoldsTheRelease() {
    passes(2);
    web.run(report(SOUTH, "pve", 2, Optional.of("no space")));
    assertHeld("host pve in south-1 (web-run) reports an error");
  }

  @Test
  void hostsOfOtherAccountsAndRegionsApproveNothing() {
    web.share(web.image(2, SOUTH), true);
    web.cluster.done(BOLD, report(SOUTH, "test", 2, Optional.empty()));
    web.run(report(WEST, "test", 2, Optional.empty()));
    assertHeld("no host of this account follows the image in south-1");
  }

  @Test
  void anOfflinePilotHoldsTheReleaseAlsoWhenItIsLeftOut() {
    web.set(TestRule.to().maxWait(Duration.ZERO));
    passes(2);
    web.stop(SOUTH);
    assertHeld("the pilot south-1 is offline");
  }

  @Test
  void aHostThatFallsSilentAfterItsSuccessHoldsTheRelease() {
    web.set(TestRule.to().releaseAfter(Duration.ofHours(4)));
    passes(2);
    web.pass(Duration.ofMinutes(235));
    ClockReading reading = ClockReading.next(web.cluster.state, web.cluster.now, web.cluster.now);
    web.cluster.state.apply(reading.key(), reading);
    assertHeld("host test in south-1 (web-run) has stopped reporting");
  }

  @Test
  void aDisabledImporterHoldsTheRelease() {
    passes(2);
    Version stolen = web.version(2).withImporter(Optional.of(new Version.Importer("ak-ci", false)));
    web.cluster.state.apply(stolen.key(), stolen);
    assertHeld("the access key of its import was disabled, or has expired");
  }

  @Test
  void aNewPilotGetsTheWholeTime() {
    web.pass(TIME);
    web.set(TestRule.to().pilots(WEST));
    web.run(report(WEST, "test", 2, Optional.empty()));
    assertReleasedOnlyAfterTheWholeTime();
  }

  @Test
  void afterARestoreTheTimeStartsAtTheConfirmation() {
    passes(2);
    web.stores.backUp();
    web.stores.restore();
    web.work();
    web.pass(TIME);

    assertThat(web.administer(new Command.ConfirmRestore(List.of()))).isEmpty();
    assertReleasedOnlyAfterTheWholeTime();
  }

  @Test
  void aNewPilotIsAcceptedAfterARestoreAndGetsTheVersionWithTheConfirmation() {
    web.stores.backUp();
    web.stores.restore();
    web.work();

    web.set(TestRule.to().pilots(WEST));
    assertThat(southAndWest()).containsExactly(1, 1);

    assertThat(web.administer(new Command.ConfirmRestore(List.of()))).isEmpty();
    assertThat(southAndWest()).containsExactly(1, 2);
  }

  @Test
  void aVersionFromAfterTheBackupReachesOnlyThePilotAfterTheConfirmation() {
    web.stores.backUp();
    web.imported();
    web.stores.restore();
    web.work();
    assertThat(southAndWest()).containsExactly(2, 1);

    assertThat(web.administer(new Command.ConfirmRestore(List.of()))).isEmpty();
    assertThat(southAndWest()).containsExactly(3, 1);
  }

  @Test
  void badBuildsNeitherPushOutTheGoodOneNorReturnByARollback() {
    web.imports(3);
    web.run(VersionAction.ROLLBACK, "web:5");
    assertThat(southAndWest()).containsExactly(1, 1);
  }

  @Test
  void aTestedVersionCanBeReleasedAfterANewerOneHasReplacedIt() {
    web.imported();
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(southAndWest()).containsExactly(3, 2);
  }

  @Test
  void removingTheLastPilotRegionReleasesNothing() {
    assertThat(web.administer(new RegionCommand.RemoveRegion(SOUTH.value(), true))).isEmpty();
    web.pass(TIME);
    assertThat(web.versions.rule().orElseThrow().pilots()).isEmpty();
    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void theHostOfAFormerPilotIsBehind() {
    passes(2);
    FollowingHost host = FollowingHost.of(web.cluster.state, ACME).get(0);
    assertThat(HostVersionStatusResolver.of(web.cluster.state, host)).hasToString("CURRENT");

    web.set(TestRule.to().pilots());
    assertThat(HostVersionStatusResolver.of(web.cluster.state, host)).hasToString("BEHIND");
  }

  @Test
  void commandsThatWouldHitAllRegionsAreRefused() {
    assertThat(
            List.of(
                TestName.change(VersionAction.ROLLBACK, "web"),
                new ImageVersionCommand.StopReplication("web")))
        .allSatisfy(command -> assertThat(web.refusal(command)).endsWith("image rollback web:2"));
  }

  @Test
  void aPilotMustStayARequiredRegion() {
    assertThat(
            List.of(TestRule.to(WEST), TestRule.to().optional(SOUTH), TestRule.to().remove(SOUTH)))
        .allSatisfy(
            rule -> assertThat(web.refusal(rule.command())).contains("the pilot south-1 must be"));
  }

  @Test
  void askingForManualReleasesEndsTheAutomaticOnes() {
    web.set(TestRule.to(SOUTH, WEST).manual());
    passes(2);

    web.pass(TIME.multipliedBy(2));

    assertThat(southAndWest()).containsExactly(2, 1);
  }
}
