package io.sealift.coordinator.decision.consequence;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.command.RegionCommand;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Version;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.api.HostReportApi;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** No request releases an unapproved or incomplete version in passing. */
class ReleaseGuardTest {
  private static final Command STOP = new ImageVersionCommand.StopReplication("web");

  private final TestName web = new TestName().checked();

  private void secondVersionUnder(TestRule rule) {
    web.imported();
    web.set(rule);
    web.imported();
    assertThat(web.latest()).isEqualTo(1);
  }

  private void secondVersionWaitsForTheWest() {
    web.imported();
    web.set(TestRule.to(SOUTH, WEST).waitForever());
    web.stop(WEST);
    web.imported();
    assertThat(web.latest()).isEqualTo(1);
  }

  private void assertHeldBy(Command command) {
    CommandOutcome outcome = web.cluster.command(ACME, command);

    assertThat(outcome.refusal()).isEmpty();
    assertThat(outcome.consequences().orElseThrow().subjects(Consequence.Kind.RELEASE_HELD))
        .containsExactly("web:2");
    assertOnlyAUserReleases();
  }

  private void assertOnlyAUserReleases() {
    web.pass(Duration.ofMinutes(20));
    assertThat(web.latest()).isEqualTo(1);
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(2);
  }

  private void report(RegionId region, Optional<String> error) {
    web.run(
        new ImageVersionCommand.ReportHost(
            new HostReportApi.HostReport(
                "acme/web", region, "pve", "web-run", true, Optional.of(2), error, empty())));
  }

  @Test
  void stoppingAManualRuleLeavesTheUnapprovedVersionWaiting() {
    secondVersionUnder(TestRule.to(SOUTH).manual());

    assertHeldBy(STOP);
  }

  @Test
  void stoppingARuleLeavesTheIncompleteVersionWaiting() {
    secondVersionWaitsForTheWest();

    assertHeldBy(STOP);
  }

  @Test
  void stoppingARuleDuringAnImportLeavesThatVersionWaiting() {
    web.imported();
    web.set(TestRule.to(SOUTH).manual());
    TargetCopy upload = web.uploaded(ACME, web.request("web", empty(), empty(), empty()));

    web.run(STOP);
    web.completed(upload);

    assertOnlyAUserReleases();
  }

  @Test
  void anAutomaticRuleAfterAStoppedOneDoesNotReleaseWhatWaited() {
    secondVersionUnder(TestRule.to(SOUTH).manual());

    web.run(STOP);
    web.set(TestRule.to(SOUTH));

    assertOnlyAUserReleases();
  }

  @Test
  void makingARuleAutomaticReleasesOnlyLaterVersions() {
    secondVersionUnder(TestRule.to(SOUTH).manual());

    web.set(new TestRule("web").automatic());
    assertThat(web.latest()).isEqualTo(1);
    web.imported();

    assertThat(web.latest()).isEqualTo(3);
  }

  @Test
  void aVersionThatThePilotsHaveSkippedIsNotReleasedOnceItsSuccessorIsGone() {
    secondVersionUnder(TestRule.to(SOUTH, WEST).pilots(SOUTH));
    web.imported();

    web.set(new TestRule("web").pilots().automatic());
    web.run(TestName.delete("web:3", empty(), false));

    assertOnlyAUserReleases();
  }

  @Test
  void leavingApprovalsToThePilotsHostsDoesNotApproveTheVersionThatWaited() {
    secondVersionUnder(TestRule.to(SOUTH, WEST).pilots(SOUTH));
    report(SOUTH, empty());

    assertHeldBy(new TestRule("web").releaseAfter(Duration.ofMinutes(1)).command());
  }

  @Test
  void removingThePilotAtWhichAVersionFailsDoesNotApproveIt() {
    secondVersionUnder(
        TestRule.to(SOUTH, WEST).pilots(SOUTH, WEST).releaseAfter(Duration.ofMinutes(5)));
    report(SOUTH, empty());
    report(WEST, Optional.of("does not boot"));

    assertHeldBy(new TestRule("web").pilots(SOUTH).command());
  }

  @Test
  void takingTheLackingRegionOutOfTheRuleDoesNotReleaseTheVersion() {
    secondVersionWaitsForTheWest();

    assertHeldBy(new TestRule("web").remove(WEST).command());
  }

  @Test
  void removingTheLackingRegionFromTheClusterDoesNotReleaseTheVersion() {
    secondVersionWaitsForTheWest();

    web.administer(new RegionCommand.RemoveRegion(WEST.value(), false));

    assertOnlyAUserReleases();
  }

  @Test
  void makingTheLackingRegionOptionalAsksForTheReleaseAndSaysSo() {
    secondVersionWaitsForTheWest();

    CommandOutcome outcome =
        web.cluster.command(ACME, new TestRule("web").optional(WEST).command());
    web.work();

    assertThat(outcome.consequences().orElseThrow().consequences().getFirst().text())
        .startsWith("web:2 becomes the latest version in place of web:1");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void signingASkippedVersionBelowAnUnsignedLatestOneLeavesTheRuleAtRest() {
    TestPublisher publisher = new TestPublisher();
    secondVersionUnder(TestRule.to(SOUTH).pilots(SOUTH));
    web.imported();
    web.run(VersionAction.RELEASE, "web:3");
    web.set(new TestRule("web").trust(publisher));
    Build build = web.image(2, NORTH).build(web.cluster.state).orElseThrow();

    web.run(
        new ImageVersionCommand.SignVersion(
            "web:2", publisher.sign(TestName.WEB.version(2).statement(build))));

    assertThat(web.version(2).status()).isEqualTo(Version.Status.SKIPPED);
    assertThat(web.cluster.last.records()).isEmpty();
  }

  @Test
  void aWaitThatTheAbsenceHasJustExceededAsksForTheReleaseAndSaysSo() {
    secondVersionWaitsForTheWest();
    web.pass(Duration.ofMinutes(10));
    web.pass(Duration.ofMinutes(1));
    Instant since = RegionAbsence.of(web.cluster.state, WEST).orElseThrow().since();

    CommandOutcome outcome =
        web.cluster.command(
            ACME, new TestRule("web").maxWait(Duration.between(since, web.cluster.now)).command());

    assertThat(outcome.consequences().orElseThrow().subjects(Consequence.Kind.LATEST_CHANGES))
        .containsExactly("web");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aNewPilotIsNeverOfferedAnUnapprovedVersionBelowTheLatestOne() {
    secondVersionUnder(TestRule.to(NORTH, SOUTH).manual());
    web.set(new TestRule("web").remove(SOUTH));
    web.imported();
    web.run(VersionAction.RELEASE, "web:3");
    Command command = TestRule.to(NORTH, SOUTH).pilots(SOUTH).command();

    web.cluster
        .decider()
        .command(
            new BatchChanges(web.cluster.state, web.cluster.now),
            new CommandMessage("c-1", ACME, command, empty()),
            web.cluster.now);

    assertThat(web.versions.latestIn(SOUTH)).contains(web.image(1, SOUTH));
  }

  @Test
  void aChangeThatReleasesNothingHoldsNothing() {
    secondVersionWaitsForTheWest();

    web.set(new TestRule("web").keep(5));
    web.recover(WEST);

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aVersionThatWasWithdrawnUnapprovedStillNeedsItsApprovalWhenItsRuleHasEnded() {
    secondVersionUnder(TestRule.to(SOUTH).manual());
    web.run(VersionAction.WITHDRAW, "web:2");
    web.run(STOP);

    setStatusOverEcs("Available");

    assertOnlyAUserReleases();
  }

  @Test
  void makingADeprecatedImageAvailableOverEcsIsNoApproval() {
    secondVersionUnder(TestRule.to(SOUTH).manual());

    setStatusOverEcs("Deprecated", "Available");

    assertOnlyAUserReleases();
  }

  private void setStatusOverEcs(String... statuses) {

    String id = web.image(2, NORTH).imageId().value();

    for (String status : statuses) {
      web.run(
          new CatalogCommand.ModifyImage(
              new CatalogCommand.ImageChange(
                  NORTH.value(),
                  id,
                  empty(),
                  empty(),
                  Optional.of(status),
                  empty(),
                  empty(),
                  empty(),
                  empty(),
                  empty())));
    }
  }

  @Test
  void confirmingARestoreDoesNotReleaseTheImportOfAKeyThatStaysSuspended() {
    Account account =
        web.cluster
            .state
            .account(ACME)
            .orElseThrow()
            .withAccessKeys(List.of(new Account.StoredAccessKey("ak-ci", "sealed", true)));
    web.cluster.state.apply(account.key(), account);
    secondVersionWaitsForTheWest();
    Version imported =
        web.version(2).withImporter(Optional.of(new Version.Importer("ak-ci", true)));
    web.cluster.state.apply(imported.key(), imported);
    web.stores.backUp();
    web.stores.restore();
    web.recover(WEST);

    web.cluster.done(
        Account.FIRST_ADMINISTRATOR,
        new Command.ConfirmRestore(List.of(), false, Optional.of(List.of("regions"))));
    web.work();

    assertThat(web.availableIn(WEST)).contains(2);
    assertOnlyAUserReleases();
  }

  private void thirdVersionOvertakesTheUnapprovedSecond() {
    secondVersionUnder(TestRule.to(SOUTH).manual());
    web.imported();
    web.run(VersionAction.RELEASE, "web:3");
  }

  @Test
  void deprecatingTheLatestVersionOverEcsReleasesNoOlderUnapprovedOne() {
    thirdVersionOvertakesTheUnapprovedSecond();
    web.set(new TestRule("web").automatic());

    web.run(
        new CatalogCommand.ModifyImage(
            new CatalogCommand.ImageChange(
                NORTH.value(),
                web.image(3, NORTH).imageId().value(),
                empty(),
                empty(),
                Optional.of("Deprecated"),
                empty(),
                empty(),
                empty(),
                empty(),
                empty())));

    assertOnlyAUserReleases();
  }

  @Test
  void anUnapprovedVersionBelowTheLatestStaysSoAfterItsRuleIsStopped() {
    thirdVersionOvertakesTheUnapprovedSecond();

    web.run(STOP);
    web.run(VersionAction.ROLLBACK, "web:3");
    web.set(TestRule.to(SOUTH));

    assertOnlyAUserReleases();
  }
}
