package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.TestCommands.addAccessKey;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.cluster.CatalogEntry;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the thief of a narrow access key can do, and how it is undone. */
class StolenKeyTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final String CI = "ak-ci";
  private static final String NEXT = "ak-next";
  private static final String OTHER = "ak-other";
  private static final Duration WEEK = Duration.ofDays(7);
  private static final ImportedFrom FILE =
      new ImportedFrom(
          Optional.of("https://example.org/web.raw"),
          Optional.of("sha256:" + "a".repeat(64)),
          empty());

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  @BeforeEach
  void threeGoodVersions() {
    Account root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
    for (String key : List.of(CI, NEXT, OTHER)) {
      cluster.done(ROOT, addAccessKey(ACME, new NewKey(key, "sealed")));
    }
    imports(CI, 3);
    web.set(TestRule.to(SOUTH).keep(3));
  }

  private void imports(String key, int count) {
    for (int i = 0; i < count; i++) {
      ImportRequest request =
          web.request("web", empty(), empty(), empty()).withImportedFrom(Optional.of(FILE));
      CopyJobId job = cluster.accepted(ACME, new Command.SubmitImport(request, Optional.of(key)));
      web.work();
      TargetCopy target = cluster.target(job, NORTH);
      cluster.upload(target, target.snapshots().get(0), 0);
      web.completed(target);
    }
  }

  private void change(String key, KeyChange change) {
    cluster.done(ROOT, new ChangeAccessKey(ACME.value(), key, change));
    web.work();
  }

  private static Command replace(String key, String successor) {
    return new ChangeAccessKey(ACME.value(), key, KeyChange.DISABLE, Optional.of(successor));
  }

  private Optional<String> checksum(int number) {
    return web.versions.find(number).flatMap(Version::importedFrom).flatMap(ImportedFrom::checksum);
  }

  @Test
  void disablingSuspendsTheDeletionsAndWithdrawingBringsTheGoodVersionsBack() {
    imports(CI, 3);
    web.pass(Duration.ofHours(23));

    change(CI, KeyChange.DISABLE);
    web.pass(WEEK);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 4, 5, 6);

    List.of("web:4", "web:5", "web:6").forEach(junk -> web.run(VersionAction.WITHDRAW, junk));
    assertThat(web.versions.latest().map(Version::number)).contains(3);
    imports(NEXT, 1);
    web.pass(WEEK);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 7);
  }

  @Test
  void retentionGoesOnWhenEnoughTrustedVersionsHaveFollowed() {
    change(CI, KeyChange.DISABLE);
    imports(NEXT, 2);
    web.pass(WEEK);
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 4, 5);

    imports(NEXT, 1);
    web.pass(WEEK);

    assertThat(web.availableIn(SOUTH)).containsExactly(4, 5, 6);
  }

  @Test
  void aKeyThatIsLeftOutAfterARestoreCountsAsStolen() {
    web.stores.backUp();
    imports(CI, 3);
    web.stores.restore();
    web.work();

    cluster.done(Account.FIRST_ADMINISTRATOR, TestStores.enablingAll(CI));
    web.pass(WEEK);

    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 4, 5, 6);
  }

  @Test
  void sparedVersionsAreNotCopied() {
    imports(CI, 3);
    change(CI, KeyChange.DISABLE);

    web.set(TestRule.to(SOUTH, WEST).keep(3));

    assertThat(web.availableIn(WEST)).containsExactly(4, 5, 6);
  }

  @Test
  void enablingTheKeyBeginsANewGracePeriod() {
    imports(CI, 1);
    change(CI, KeyChange.DISABLE);
    web.pass(WEEK);

    change(CI, KeyChange.ENABLE);
    web.pass(Duration.ofHours(23));
    assertThat(web.availableIn(SOUTH)).containsExactly(1, 2, 3, 4);
    web.pass(Duration.ofHours(1));
    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3, 4);
  }

  @Test
  void aReleaseVouchesForAVersion() {
    imports(CI, 1);
    change(CI, KeyChange.DISABLE);

    List.of("web:2", "web:3", "web:4").forEach(good -> web.run(VersionAction.RELEASE, good));
    web.pass(WEEK);

    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3, 4);
  }

  @Test
  void onlyTheChecksumsOfTheDisabledKeyAreVoidEvenAfterItsDeletion() {
    imports(OTHER, 1);
    change(CI, KeyChange.DELETE);

    change(CI, KeyChange.DISABLE);

    assertThat(checksum(3)).isEmpty();
    assertThat(checksum(4)).isEqualTo(FILE.checksum());
  }

  @Test
  void aRotationChangesNeitherRetentionNorChecksums() {
    cluster.done(ROOT, replace(CI, NEXT));
    imports(NEXT, 1);
    web.pass(WEEK);

    assertThat(web.availableIn(SOUTH)).containsExactly(2, 3, 4);
    assertThat(checksum(3)).isEqualTo(FILE.checksum());
  }

  @Test
  void aManifestNamesTheImporterForARebuild() {
    Snapshot disk = web.image(3, SOUTH).disks(cluster.state).findFirst().orElseThrow();

    assertThat(
            CatalogEntry.of(cluster.state, disk)
                .image()
                .flatMap(CatalogEntry.ImageDetails::importer))
        .contains(new Version.Importer(CI, true));
  }

  private String hold(String key) {
    Command add =
        new CatalogCommand.AddHold(
            web.image(3, SOUTH).imageId(), new UUID(0, 1), "pve1", "/vm1", key);
    return cluster.command(ACME, add).subject().orElseThrow();
  }

  private Command removal(String hold, String key) {
    return new CatalogCommand.RemoveHold(web.image(3, SOUTH).imageId(), hold, Optional.of(key));
  }

  @Test
  void anotherKeyCannotRemoveAHoldEvenAfterItHasRepeatedIt() {
    String hold = hold(CI);
    assertThat(hold(OTHER)).isEqualTo(hold);

    assertThat(web.refusal(removal(hold, OTHER))).contains("another access key", "pve1:/vm1");

    web.run(removal(hold, CI));
    assertThat(cluster.state.counts().holds(SOUTH)).isZero();
  }

  @Test
  void theSuccessorOfASuccessorRemovesTheHold() {
    String hold = hold(CI);
    cluster.done(ROOT, replace(CI, NEXT));
    change(CI, KeyChange.DELETE);
    cluster.done(ROOT, replace(NEXT, OTHER));

    web.run(removal(hold, OTHER));

    assertThat(cluster.state.counts().holds(SOUTH)).isZero();
  }

  @Test
  void aSuccessorIsAnotherKeyOfTheAccount() {
    cluster.done(ROOT, addAccessKey(BOLD, new NewKey("ak-foreign", "sealed")));

    for (String wrong : List.of(CI, "ak-foreign", "ak-unknown")) {
      assertThat(cluster.refusal(ROOT, replace(CI, wrong)).toString())
          .contains("another access key");
    }
  }
}
