package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.SnapshotRepairCommand;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.protocol.api.HostReportApi.HostReport;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.SignedRevocations;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each record of a scoped access key stops counting when the key is disabled or expires. */
class AccessKeyRecordsTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final String GENUINE = "ak-genuine";
  private static final String STOLEN = "ak-stolen";
  private static final Duration LIFETIME = Duration.ofMinutes(30);
  private static final Duration PILOT_TEST = Duration.ofMinutes(1);

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  enum Ending {
    DISABLED,
    DELETED,
    EXPIRED
  }

  AccessKeyRecordsTest() {
    Account root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    addKey(GENUINE, empty());
    addKey(STOLEN, Optional.of(cluster.now.plus(LIFETIME)));
    web.imported();
  }

  private void addKey(String id, Optional<Instant> expiresAt) {
    var scope = new AccessScope(KeyPermission.PUSH, List.of(), List.of("web"));
    cluster.done(
        ROOT,
        new AddAccessKey(
            ACME.value(), new NewKey(id, "sealed"), Optional.of(scope), expiresAt, empty(), false));
  }

  private void end(Ending ending) {
    switch (ending) {
      case DISABLED ->
          cluster.done(ROOT, new ChangeAccessKey(ACME.value(), STOLEN, KeyChange.DISABLE));
      case DELETED ->
          cluster.done(ROOT, new ChangeAccessKey(ACME.value(), STOLEN, KeyChange.DELETE));
      case EXPIRED -> web.pass(LIFETIME);
    }
    cluster.pass(Duration.ofSeconds(11));
    web.pass(ReplicationReconciler.POLL_INTERVAL);
  }

  private CommandOutcome send(String key, Command command) {
    return cluster.command(
        new CommandMessage("c-" + cluster.next(), ACME, command, Optional.of(key)));
  }

  private CommandOutcome report(String key, String host, int version) {
    return send(
        key,
        new ImageVersionCommand.ReportHost(
            new HostReport(
                "web", SOUTH, host, "web-run", true, Optional.of(version), empty(), empty())));
  }

  private CommandOutcome reportFailure(String key, String host) {
    return send(
        key,
        new ImageVersionCommand.ReportHost(
            new HostReport(
                "web",
                SOUTH,
                host,
                "web-run",
                true,
                Optional.of(2),
                Optional.of("it does not boot"),
                empty())));
  }

  private void offerSecondVersionToPilot() {
    web.set(TestRule.to(SOUTH).pilots(SOUTH).releaseAfter(PILOT_TEST));
    web.imported();
  }

  private ImportRequest nextBuild() {
    return web.request("web", empty(), empty(), empty());
  }

  private TargetCopy startImport(String key, ImportRequest request) {
    String job =
        send(key, new Command.SubmitImport(request, Optional.of(key))).subject().orElseThrow();
    web.work();
    return cluster.target(new CopyJobId(job), NORTH);
  }

  private void importVersion(String key, ImportRequest request) {
    TargetCopy target = startImport(key, request);
    cluster.upload(target, target.snapshots().get(0), 0);
    web.completed(target);
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void inventedHostsHoldNoReleaseAfterwards(Ending ending) {
    offerSecondVersionToPilot();
    IntStream.range(0, 150).forEach(number -> report(STOLEN, "ghost" + number, 1));
    report(GENUINE, "pve1", 2);
    web.pass(PILOT_TEST.multipliedBy(2));
    assertThat(web.latest()).isEqualTo(1);

    end(ending);

    // A request that ends a key does not ask for a release, so only the next version gets its own.
    assertThat(web.latest()).isEqualTo(ending == Ending.EXPIRED ? 2 : 1);
    web.imported();
    report(GENUINE, "pve1", 3);
    web.pass(PILOT_TEST.multipliedBy(2));
    assertThat(web.latest()).isEqualTo(3);
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void anInventedSuccessReleasesNothingAfterwards(Ending ending) {
    web.set(TestRule.to(SOUTH).pilots(SOUTH).releaseAfter(Duration.ofHours(1)));
    web.imported();
    report(STOLEN, "ghost", 2);

    end(ending);
    web.pass(Duration.ofHours(1));

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aKeyThatReportsFirstCannotKeepAHostsFailureOut() {
    offerSecondVersionToPilot();
    report(STOLEN, "pve1", 2);

    assertThat(reportFailure(GENUINE, "pve1").refusal()).isEmpty();
    web.pass(PILOT_TEST.multipliedBy(2));

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aHostWithANewKeyReplacesItsOldErrorOutsideOfAPilotsTest() {
    reportFailure(STOLEN, "pve1");

    assertThat(report(GENUINE, "pve1", 1).refusal()).isEmpty();
  }

  @Test
  void theVersionsOfARotatedKeyEndWithItsSuccessor() {
    importVersion(GENUINE, nextBuild());
    cluster.done(
        ROOT, new ChangeAccessKey(ACME.value(), GENUINE, KeyChange.DISABLE, Optional.of(STOLEN)));

    end(Ending.DISABLED);

    assertThat(web.versions.find(2).orElseThrow().isTrusted()).isFalse();
  }

  @Test
  void aVersionStaysUntrustedIfARestoreHasForgottenItsKey() {
    web.stores.backUp();
    addKey("ak-later", empty());
    importVersion("ak-later", nextBuild());
    cluster.done(ROOT, new ChangeAccessKey(ACME.value(), "ak-later", KeyChange.DISABLE));
    String list = Revocations.of(cluster.state, empty()).text();
    web.stores.revocations.put(
        SOUTH,
        List.of(
            new SignedRevocations(list, TestSigner.SIGNER.sign(SignedRevocations.PURPOSE, list))));

    web.stores.restore();
    web.work();

    assertThat(Version.of(cluster.state, TestName.WEB.version(2)).importer())
        .contains(new Version.Importer("ak-later", false));
  }

  @Test
  void aKeyCanNeitherReplaceNorRemoveAPilotsFailureOfAnotherKey() {
    offerSecondVersionToPilot();
    reportFailure(GENUINE, "pve1");
    var removal = new HostReportApi.HostRemoval("web", SOUTH, "pve1", empty());

    assertThat(
            List.of(
                report(STOLEN, "pve1", 2),
                send(STOLEN, new ImageVersionCommand.RemoveHost(removal))))
        .allSatisfy(outcome ->
            assertThat(outcome.refusal().orElseThrow().message())
                .contains("reports with another access key"));
  }

  @Test
  void aMachineThatJoinsAgainReplacesTheFailureThatItHasReported() {
    Account account = cluster.state.account(ACME).orElseThrow();
    Account joined =
        account.withAccessKeys(
            account.accessKeys().stream()
                .map(key -> key.withJoinedRegion(Optional.of(SOUTH)))
                .toList());
    cluster.state.apply(joined.key(), joined);
    offerSecondVersionToPilot();
    reportFailure(GENUINE, "pve1");

    assertThat(report(STOLEN, "pve1", 2).refusal()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void aHostTakesItsNameBackAfterwards(Ending ending) {
    report(STOLEN, "pve1", 1);

    end(ending);

    assertThat(report(GENUINE, "pve1", 1).refusal()).isEmpty();
  }

  @Test
  void aKeyLeavesRoomForTheOwnersSignature() {
    VersionId id = TestName.WEB.version(1);
    var statement = id.statement(web.versions.builds(id).findFirst().orElseThrow());
    Supplier<Command> signing =
        () -> new ImageVersionCommand.SignVersion("web:1", new TestPublisher().sign(statement));
    IntStream.range(0, 8).forEach(_ -> send(STOLEN, signing.get()));
    assertThat(web.version(1).signatures()).hasSize(4);

    cluster.done(ACME, signing.get());

    assertThat(web.version(1).signatures()).hasSize(5);
  }

  @Test
  void oneKeyCannotUseUpTheRoomOfOthers() {
    IntStream.range(0, 200).forEach(number -> report(STOLEN, "ghost" + number, 1));

    assertThat(report(STOLEN, "one-more", 1).refusal()).isPresent();
    assertThat(report(GENUINE, "pve1", 1).refusal()).isEmpty();
  }

  @Test
  void aRotatedKeyPassesItsHostsAndRunningImportsOn() {
    report(STOLEN, "pve1", 1);
    TargetCopy running = startImport(STOLEN, nextBuild());

    cluster.done(
        ROOT, new ChangeAccessKey(ACME.value(), STOLEN, KeyChange.DISABLE, Optional.of(GENUINE)));
    cluster.done(ROOT, new ChangeAccessKey(ACME.value(), STOLEN, KeyChange.DELETE));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(new AccessKeyRecords(cluster.state, ACME, GENUINE).hosts()).hasSize(1);
    assertThat(cluster.again(running).state().isTerminal()).isFalse();
  }

  @Test
  void aReportThatWasInFlightIsRefused() {
    end(Ending.DISABLED);

    assertThat(report(STOLEN, "ghost", 1).refusal()).isPresent();
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void aReportOfWrongBytesIsRemoved(Ending ending) {
    Image image = web.image(1, NORTH);
    send(STOLEN, new SnapshotRepairCommand.ReportMismatch(image.snapshots().get(0), STOLEN));
    assertThat(DigestMismatch.isReportedByOwner(cluster.state, image)).isTrue();

    end(ending);

    assertThat(DigestMismatch.isReportedByOwner(cluster.state, image)).isFalse();
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void aRunningImportFails(Ending ending) {
    TargetCopy running = startImport(STOLEN, nextBuild());

    end(ending);

    assertThat(cluster.again(running).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.RIGHT_WITHDRAWN));
  }

  @ParameterizedTest
  @EnumSource(Ending.class)
  void aRuleReleasesAnImportedVersionOnlyWhenAValidKeyImportsItAgain(Ending ending) {
    web.set(TestRule.to(SOUTH));
    web.stop(SOUTH);
    ImportRequest build = nextBuild();
    importVersion(STOLEN, build);

    end(ending);
    web.recover(SOUTH);
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(web.availableIn(SOUTH)).contains(2);
    assertThat(web.latest()).isEqualTo(1);

    send(GENUINE, new Command.SubmitImport(build.withRequestToken("again"), Optional.of(GENUINE)));
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void pilotsGetNoVersionOfADisabledKey() {
    web.set(TestRule.to(SOUTH).pilots(SOUTH));
    web.stop(SOUTH);
    importVersion(STOLEN, nextBuild());

    end(Ending.DISABLED);
    web.recover(SOUTH);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(SOUTH)).contains(2);
    assertThat(web.versions.ready()).isEmpty();
  }
}
