package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.Replicate;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.Version;
import io.sealift.model.AccountId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.api.VersionApi.RuleChange;
import io.sealift.protocol.message.ManifestProblem;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Versions and rules after the restore of a backup, and after a rebuild. */
class VersionRestoreTest {
  private static final AccountId ADMIN = Account.FIRST_ADMINISTRATOR;

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void backUpOneVersion() {
    web.imported();
    web.set(TestRule.to(SOUTH).keep(2).noGrace());
    web.stores.backUp();
  }

  private Image importLabelled() {
    return web.imported(ACME, web.request("web", empty(), Optional.of("build 1041"), empty()));
  }

  private void restore() {
    web.stores.restore();
    web.work();
  }

  private void confirm() {
    cluster.done(ADMIN, new Command.ConfirmRestore(List.of()));
    int atOnce = web.latest();
    web.pass(ReplicationReconciler.POLL_INTERVAL);
    assertThat(atOnce).as("the latest that sites get first").isEqualTo(web.latest());
  }

  @Test
  void aVersionFromAfterTheBackupComesBackAndItsReleaseWaitsForTheAdministrator() {
    importLabelled();

    restore();
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    assertThat(web.version(2).label()).contains("build 1041");
    assertThat(web.latest()).isEqualTo(1);
    assertThat(web.refusal(TestName.change(VersionAction.RELEASE, "web:2")))
        .endsWith("sealift confirm-restore");

    confirm();
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aPinThatWasLostCanBeSetAgainBeforeRetentionRuns() {
    web.run(VersionAction.PIN, "web:1");
    web.imports(2);
    restore();
    web.pass(Duration.ofDays(2));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);

    web.run(VersionAction.PIN, "web:1");
    confirm();

    assertThat(web.latest()).isEqualTo(3);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3);
  }

  @Test
  void aGracePeriodFromTheBackupStartsAgainWithTheConfirmation() {
    web.imported();
    web.run(
        new Replicate(
            new RuleChange(
                "web",
                empty(),
                empty(),
                empty(),
                Optional.of(1),
                false,
                Optional.empty(),
                Optional.empty(),
                false,
                Optional.of(3_600L),
                empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false)));
    web.stores.backUp();
    restore();
    web.pass(Duration.ofDays(2));

    confirm();
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    web.pass(Duration.ofHours(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(2);
  }

  @Test
  void numbersGoOnWithoutAGapWhenAllRegionsAreCompared() {
    web.imported();

    restore();

    assertThat(web.imported().version()).hasToString("web:3");
  }

  @ParameterizedTest
  @ValueSource(ints = {-24, 0, 24})
  void numbersAreLeftOutOnceWhileARegionIsNotComparedWhateverTheClockSays(int hours) {
    web.imported();
    web.down.add(SOUTH);
    restore();
    cluster.clockError = Duration.ofHours(hours);

    assertThat(web.imported().version()).hasToString("web:1002");
    assertThat(web.imported().version()).hasToString("web:1003");
  }

  @Test
  void numbersAreLeftOutAfterTheConfirmationWhileSnapshotsCannotBeRead() {
    restore();
    confirm();
    UnreadableSnapshotsMarker unread =
        UnreadableSnapshotsMarker.of(cluster.state, SOUTH).with(new KeyId("key-1"));
    cluster.state.apply(unread.key(), unread);

    assertThat(web.imported().version()).hasToString("web:1002");
  }

  @Test
  void aRebuildBringsBackNamesNumbersAndLabelsAndAsksForAConfirmation() {
    importLabelled();
    Account admin = TestAccounts.account(ADMIN, AccountRole.ADMINISTRATOR);
    web.stores.replaceJournal(
        Map.of(admin.key(), admin, Account.KIND + ACME, cluster.state.account(ACME).orElseThrow()));
    web.work();

    for (RegionId region : List.of(NORTH, SOUTH)) {
      cluster.done(
          ADMIN, new Command.RebuildRegion(region.value(), Operation.Effect.ADD, List.of()));
      web.work();
    }
    web.set(TestRule.to(SOUTH).keep(1).noGrace());

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    assertThat(web.version(2).label()).contains("build 1041");
    assertThat(web.imported().version()).hasToString("web:3");
    assertThat(web.latest()).as("these sites do not show that 2 was released").isEqualTo(1);
    confirm();
    assertThat(web.availableIn(SOUTH)).containsExactly(3);
  }

  @Test
  void aVersionThatComesBackAfterTheConfirmationHoldsOnlyItsOwnName() {
    web.imported();
    for (RegionId region : List.of(NORTH, SOUTH)) {
      SnapshotId id = web.image(2, region).snapshots().get(0);
      web.stores.problems.put(
          id,
          new ManifestProblem(
              id,
              FailureCode.KEY_NOT_FOUND,
              new UntrustedText("no key"),
              empty(),
              Optional.empty()));
    }
    restore();
    confirm();

    web.stores.problems.clear();
    UnreadableSnapshotsMarker unread = new UnreadableSnapshotsMarker(NORTH, List.of(), true);
    cluster.state.apply(unread.key(), unread);
    web.work();
    web.imported(ACME, web.request("db", empty(), empty(), empty()));
    web.run(
        new Replicate(
            new RuleChange(
                "db",
                Optional.of(true),
                empty(),
                empty(),
                empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                false,
                empty(),
                empty(),
                Optional.empty(),
                false,
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                Optional.empty(),
                false)));
    Image other = web.imported(ACME, web.request("db", empty(), empty(), empty()));

    assertThat(Version.of(cluster.state, other.version()).status())
        .isEqualTo(Version.Status.RELEASED);
    assertThat(Restore.isUnconfirmed(cluster.state)).as("keys are destroyed on time").isFalse();
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2);
    assertThat(web.latest()).isEqualTo(1);
    RestoreJson shown = new RestoreStatusReader(cluster.state).read();
    assertThat(shown.confirmed()).isFalse();
    assertThat(shown.restoredAt()).isPresent();
    assertThat(shown.rules()).extracting(RestoreJson.HeldRule::name).containsExactly("web");

    confirm();
    assertThat(web.latest()).isEqualTo(2);
    assertThat(new RestoreStatusReader(cluster.state).read().confirmed()).isTrue();
  }

  @Test
  void aSiteThatIsAbsentSinceTheRestoreBlocksNoForcedRelease() {
    web.imported();
    web.stop(SOUTH);
    restore();
    confirm();
    assertThat(web.refusal(TestName.change(VersionAction.RELEASE, "web:2"))).endsWith("--force");

    web.run(new ImageVersionCommand.ChangeVersion("web:2", VersionAction.RELEASE, true));

    assertThat(web.latest()).isEqualTo(2);
  }
}
