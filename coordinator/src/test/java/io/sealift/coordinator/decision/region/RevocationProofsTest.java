package io.sealift.coordinator.decision.region;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.TestStores;
import io.sealift.coordinator.query.RestoreStatusReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Region;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Revocations;
import io.sealift.coordinator.state.Share;
import io.sealift.coordinator.state.SuspendedRight;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.RestoreJson;
import io.sealift.protocol.message.SignedRevocations;
import io.sealift.security.signature.TextSigner;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A restore goes back to before a revocation, and the sites show their signed lists. */
class RevocationProofsTest {
  private static final String KEY = "ak-stolen";
  private final TestName web = new TestName();
  private final ClusterState state = web.cluster.state;

  RevocationProofsTest() {
    Account owner =
        state
            .account(ACME)
            .orElseThrow()
            .withAccessKeys(
                List.of(
                    new Account.StoredAccessKey(KEY, "sealed", true),
                    new Account.StoredAccessKey("ak-good", "sealed", true)));
    state.apply(owner.key(), owner);
    change(KeyChange.ENABLE);
    web.imported();
    web.set(TestRule.to(SOUTH));
    web.share(web.imported(), true);
    web.stores.backUp();
  }

  private void change(KeyChange change) {
    assertThat(web.administer(new AccountCommand.ChangeAccessKey(ACME.value(), KEY, change)))
        .isEmpty();
  }

  private void revoke() {
    change(KeyChange.DISABLE);
    web.run(VersionAction.ROLLBACK, "web:2");
  }

  private void allowAgain() {
    change(KeyChange.ENABLE);
    web.run(VersionAction.RELEASE, "web:2");
  }

  private void sendView(RegionId region) {
    sendView(region, TestSigner.SIGNER);
  }

  private void sendView(RegionId region, TextSigner signer) {
    web.stores.revocations.put(
        region,
        Stream.of(
                Revocations.of(state, Optional.empty()),
                Revocations.of(state, Optional.of(TestName.WEB)))
            .map(list ->
                new SignedRevocations(
                    list.text(), signer.sign(SignedRevocations.PURPOSE, list.text())))
            .toList());
  }

  private RestoreJson restore() {
    web.stores.restore();
    web.work();
    return new RestoreStatusReader(state).read();
  }

  private void confirm(String... except) {
    assertThat(web.administer(TestStores.enablingAll(except))).isEmpty();
  }

  private boolean works(String key) {
    return state.account(ACME).orElseThrow().accessKey(key).orElseThrow().enabled();
  }

  private void assertRevoked(boolean expected) {
    assertThat(works(KEY)).isEqualTo(!expected);
    assertThat(web.latest()).isEqualTo(expected ? 1 : 2);
    assertThat(works("ak-good")).isTrue();
  }

  @ParameterizedTest
  @EnumSource(names = {"DISABLE", "DELETE"})
  void aKeyAShareAndAVersionStayWithdrawn(KeyChange end) {
    change(end);
    web.share(web.image(2, NORTH), false);
    web.run(VersionAction.ROLLBACK, "web:2");
    state.regions().forEach(this::sendView);

    RestoreJson shown = restore();
    confirm();

    assertRevoked(true);
    assertThat(state.byPrefix(Share.KIND)).isEmpty();
    assertThat(shown.recovered())
        .map(RestoreJson.RecoveredRevocation::name)
        .hasSize(3)
        .contains(KEY, "acme/web:2");
  }

  /** The view in the north is as old as the backup, and the south shows an outdated one. */
  @Test
  void oneLyingSiteRemovesNoDoubt() {
    state.regions().forEach(this::sendView);
    web.run(VersionAction.ROLLBACK, "web:2");

    assertThat(restore().doubtful()).contains("acme/web");
  }

  @Test
  void threeSitesThatKnowNoRevocationRemoveTheDoubt() {
    web.set(TestRule.to(SOUTH, WEST));
    web.stores.backUp();
    state.regions().forEach(this::sendView);

    assertThat(restore().doubtful()).isEmpty();
  }

  @Test
  void withoutTheSiteAllIsDoubtfulAndItsLateProofStillCounts() {
    sendView(NORTH);
    revoke();
    sendView(SOUTH);
    web.down.add(SOUTH);

    assertThat(restore().doubtful()).contains(KEY, "acme/web");
    confirm();
    web.recover(SOUTH);

    assertRevoked(true);
  }

  @Test
  void aDeletedBuildThatTheBackupNeverKnewStaysBlocked() {
    Build bad = web.imported().build(state).orElseThrow();
    web.run(VersionAction.ROLLBACK, "web:3");
    web.run(TestName.delete("web:3", Optional.empty(), false));
    sendView(SOUTH);

    restore();
    confirm();

    assertThat(ImageNameRecord.of(state, TestName.WEB).withdrawnAs(bad)).containsExactly(3);
    assertThat(web.imported().version()).hasToString("web:4");
  }

  @Test
  void aForgedProofChangesNothingAndRemovesNoDoubt() {
    revoke();
    sendView(SOUTH, new TextSigner(List.of(new byte[] {7})));

    assertThat(restore().doubtful()).contains(KEY);
    confirm();

    assertRevoked(false);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anOutdatedProofLosesInAnyOrder(boolean isFirst) {
    revoke();
    sendView(isFirst ? NORTH : SOUTH);
    allowAgain();
    sendView(isFirst ? SOUTH : NORTH);

    restore();
    confirm();

    assertRevoked(false);
  }

  @Test
  void aProofFromBeforeTheBackupIsIgnored() {
    revoke();
    sendView(SOUTH);
    allowAgain();
    web.stores.backUp();

    restore();
    confirm();

    assertRevoked(false);
  }

  @Test
  void noSeriesOfProofsAllowsWhatTheBackupForbids() {
    revoke();
    web.stores.backUp();
    allowAgain();
    revoke();
    sendView(NORTH);
    allowAgain();
    sendView(SOUTH);

    restore();
    confirm();

    assertRevoked(true);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void noProofOverrulesTheAdministrator(boolean byException) {
    revoke();
    sendView(NORTH);
    allowAgain();
    sendView(SOUTH);
    web.down.add(SOUTH);

    restore();
    if (byException) {
      confirm(KEY, "acme/web:2");
    } else {
      confirm(KEY);
      web.run(VersionAction.WITHDRAW, "web:2");
    }
    web.recover(SOUTH);

    assertRevoked(true);
  }

  private void confirmWithoutNames() {
    assertThat(web.administer(new Command.ConfirmRestore(List.of()))).isEmpty();
  }

  private List<String> doubtful() {
    return new RestoreStatusReader(state).read().doubtful();
  }

  @Test
  void aRevocationThatNoSiteKnowsIsNotUndoneByTheConfirmation() {
    revoke();

    restore();
    confirmWithoutNames();

    assertThat(works(KEY)).isFalse();
    assertThat(state.byPrefix(Share.KIND)).isEmpty();
    assertThat(doubtful()).contains(KEY, "ak-good");
    assertThat(state.accessKeys().find("ak-new").orElseThrow().enabled()).isTrue();
  }

  @Test
  void theListOfALateSiteClearsTheKeysAndSharesThatItDoesNotRevoke() {
    web.set(TestRule.to(SOUTH, WEST));
    web.stores.backUp();
    state.regions().forEach(this::sendView);
    change(KeyChange.DISABLE);
    sendView(SOUTH);
    web.down.add(SOUTH);
    restore();
    confirmWithoutNames();
    assertThat(works("ak-good")).isFalse();

    web.recover(SOUTH);

    assertThat(works("ak-good")).isTrue();
    assertThat(works(KEY)).isFalse();
    assertThat(state.byPrefix(Share.KIND)).hasSize(1);
    assertThat(SuspendedRight.all(state)).isEmpty();
  }

  @Test
  void aLateSiteThatLiftsARevocationLeavesTheKeyDoubtful() {
    revoke();
    sendView(NORTH);
    allowAgain();
    sendView(SOUTH);
    web.down.add(SOUTH);
    restore();
    confirmWithoutNames();

    web.recover(SOUTH);

    assertThat(works(KEY)).isFalse();
    assertThat(doubtful()).contains(KEY);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void onlyTheHeadOfficesOwnRegionMayLackItsList(boolean isOwn) {
    state.regions().forEach(this::sendView);
    RegionId east = new RegionId("east");
    restore();
    Region region = Region.added(state, east, 1);
    state.apply(region.key(), isOwn ? Region.configured(east) : region);
    state.apply(Restore.KEY, Restore.of(state).orElseThrow().plusCompared(east));

    confirmWithoutNames();

    assertThat(works(KEY)).isEqualTo(isOwn);
  }

  @Test
  void theListsAfterAnotherRestoreClearNoRightThatTheFirstOneLeftSuspended() {
    revoke();
    restore();
    confirmWithoutNames();
    assertThat(web.administer(enabling("ak-good"))).isEmpty();
    web.stores.backUp();
    state.regions().forEach(this::sendView);

    restore();
    confirmWithoutNames();

    assertThat(works("ak-good")).isTrue();
    assertThat(works(KEY)).isFalse();
    assertThat(doubtful()).contains(KEY);
  }

  @Test
  void namingAKeyDoesNotOverruleAProof() {
    revoke();
    sendView(SOUTH);
    restore();

    assertThat(web.administer(enabling(KEY, "ak-good"))).isEmpty();

    assertRevoked(true);
  }

  @Test
  void sharingAgainEndsTheSuspensionOfAShare() {
    restore();
    confirmWithoutNames();

    web.share(web.image(2, NORTH), true);

    assertThat(new RestoreStatusReader(state).read().shares()).isEmpty();
  }

  private static Command enabling(String... names) {
    return new Command.ConfirmRestore(List.of(), false, Optional.of(List.of(names)));
  }

  @Test
  void theSitesAreAdmittedWhileTheKeysAreStillSuspended() {
    restore();
    SuspendedRight site = new SuspendedRight.SuspendedRegion(SOUTH);
    state.apply(site.key(), site);

    assertThat(
            web.administer(
                new Command.ConfirmRestore(List.of(), true, Optional.of(List.of("all")))))
        .isEmpty();

    assertThat(SuspendedRight.SuspendedRegion.isSet(state, SOUTH)).isFalse();
    assertThat(works(KEY)).isFalse();
    confirm();
    assertRevoked(false);
  }
}
