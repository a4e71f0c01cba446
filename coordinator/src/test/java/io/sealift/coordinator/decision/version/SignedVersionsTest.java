package io.sealift.coordinator.decision.version;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestPublisher;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.policy.imports.ImportVersionMatcher;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.Version.Status;
import io.sealift.coordinator.state.VersionId;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import io.sealift.protocol.publisher.PublisherSignature;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A rule that requires a signature, and a thief who can import whatever he likes. */
class SignedVersionsTest {
  private static final AccountId ADMIN = Account.FIRST_ADMINISTRATOR;

  private final TestName web = new TestName().checked();
  private final FakeRegions cluster = web.cluster;
  private final TestPublisher publisher = new TestPublisher();
  private final TestPublisher thief = new TestPublisher();
  private final ImportRequest first = signed(build(), publisher);

  @BeforeEach
  void releaseOneVersion() {
    web.imported(ACME, first);
    web.set(TestRule.to(SOUTH).keep(1).noGrace().trust(publisher));
  }

  private ImportRequest build() {
    return web.request("web", empty(), empty(), empty());
  }

  private ImportRequest signed(ImportRequest request, TestPublisher by) {
    var matcher = new ImportVersionMatcher(cluster.state, ACME, request, any -> true);
    return request.withSignature(matcher.statement(matcher.match()).map(by::sign));
  }

  private Command signing(int number, TestPublisher by) {
    VersionId id = TestName.WEB.version(number);
    return new ImageVersionCommand.SignVersion(
        id.toString(), by.sign(id.statement(web.versions.builds(id).findFirst().orElseThrow())));
  }

  private Stream<String> signers(int number) {
    return web.versions.signatures(web.version(number)).map(PublisherSignature::signer);
  }

  private static Command submit(ImportRequest request) {
    return new Command.SubmitImport(request, empty());
  }

  @Test
  void aSignedVersionIsReleasedAndReplacesTheOldOne() {
    web.imported(ACME, signed(build(), publisher));

    assertThat(web.latest()).isEqualTo(2);
    assertThat(web.availableIn(SOUTH)).containsExactly(2);
  }

  @Test
  void aThiefGetsNothingCopiedOrReleasedAndMakesNothingExpire() {
    web.imported();
    web.imported(ACME, signed(build(), thief));
    web.pass(Duration.ofDays(30));

    assertThat(web.latest()).isEqualTo(1);
    assertThat(web.availableIn(NORTH)).containsExactly(1, 2, 3);
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(web.version(3).status()).isEqualTo(Status.UNSIGNED);
    assertThat(web.versions.versionsBehind(SOUTH)).isZero();
    assertThat(web.refusal(TestName.change(VersionAction.RELEASE, "web:3")))
        .contains("no key of its rule has signed it");
  }

  @Test
  void anOlderBuildWithItsOldSignatureIsRefusedAlsoAfterItsDeletion() {
    web.imported(ACME, signed(build(), publisher));
    ImportRequest again = first.withRequestToken("again");

    assertThat(web.refusal(submit(again))).contains("is not a signature of", "version=3");

    web.imported(ACME, again.withSignature(empty()));

    assertThat(
            web.refusal(
                new ImageVersionCommand.SignVersion("web:3", first.signature().orElseThrow())))
        .contains("is not a signature of");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aSignatureFitsNoOtherBootFactsOrAccount() {
    ImportRequest next = signed(build(), publisher);

    assertThat(web.refusal(submit(next.withBootMode(Optional.of("UEFI")))))
        .contains("boot-mode=UEFI");
    assertThat(cluster.refusal(FakeRegions.BOLD, submit(first))).contains("is not a signature of");
  }

  @Test
  void unsignedVersionsTakeNoTurnFromASignedOne() {
    web.slow.add(SOUTH);
    web.imported(ACME, signed(build(), publisher));
    web.imported(ACME, signed(build(), publisher));
    web.imports(2);

    web.recover(SOUTH);

    assertThat(web.latest()).isEqualTo(3);
    assertThat(web.copiesTo(SOUTH)).containsExactly(1, 2, 3);
  }

  @Test
  void aSignedVersionInheritsNoBootFactsFromAnUnsignedOne() {
    web.imported(ACME, build().withPlatform(Optional.of("Windows")));

    Image next = web.imported(ACME, signed(build(), publisher));

    assertThat(next.build(cluster.state).orElseThrow().platform()).isEmpty();
  }

  @Test
  void aLaterSignatureReleasesAVersionAndCreatesNone() {
    web.imported();

    web.run(signing(2, publisher));
    web.run(signing(2, publisher));

    assertThat(web.latest()).isEqualTo(2);
    assertThat(web.versions.highestNumber()).isEqualTo(2);
    assertThat(signers(2)).containsExactly(publisher.fingerprint());
  }

  @Test
  void anImportOfTheSameDisksOnlyAddsItsSignature() {
    ImportRequest next = build();
    web.imported(ACME, next);

    cluster.command(ACME, submit(signed(next.withRequestToken("again"), publisher)));
    web.work();

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aVersionOnItsWayStopsWhenItsKeyLeavesTheRule() {
    web.slow.add(SOUTH);
    web.imported(ACME, signed(build(), publisher));

    web.set(TestRule.to().trust(new TestPublisher()));
    web.recover(SOUTH);

    assertThat(web.latest()).isEqualTo(1);
    assertThat(web.version(2).status()).isEqualTo(Status.UNSIGNED);
  }

  @Test
  void aFloodOfSignaturesKeepsOutNoKeyOfTheRule() {
    web.imported();
    for (int i = 0; i < 8; i++) {
      web.run(signing(2, new TestPublisher()));
    }

    assertThat(web.refusal(signing(2, thief))).contains("has 8 signatures");

    web.run(signing(2, publisher));

    assertThat(web.latest()).isEqualTo(2);
    assertThat(signers(2)).hasSize(8);
  }

  @Test
  void theEndOfTheRuleReleasesNoUnsignedVersion() {
    web.imported();

    web.run(new ImageVersionCommand.StopReplication("web"));

    assertThat(web.latest()).isEqualTo(1);

    web.run(VersionAction.RELEASE, "web:2");

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aRuleWithoutKeysReleasesAnUnsignedVersionOnlyOnRequest() {
    web.imported();

    web.set(TestRule.to().trust());

    assertThat(web.availableIn(SOUTH)).containsExactly(1);

    web.run(VersionAction.RELEASE, "web:2");

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aBackupFromBeforeTheKeysReleasesNoVersionThatTheyHaveRefused() {
    web.set(TestRule.to().trust());
    web.stores.backUp();
    web.set(TestRule.to().trust(publisher));
    web.imported();

    web.stores.restore();
    web.work();
    cluster.done(ADMIN, new Command.ConfirmRestore(List.of()));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.version(2).status()).isEqualTo(Status.UNSIGNED);
  }

  @Test
  void aCopyUnderAnotherNameIsUnsigned() {
    TargetCopy copy =
        web.copied("web:1", CopyTargetRequest.to(SOUTH).withName(Optional.of("mail")));

    assertThat(Version.of(cluster.state, cluster.image(copy).version()).signatures()).isEmpty();
  }

  @Test
  void aRestoreKeepsSignaturesAlsoOfVersionsFromAfterTheBackup() {
    web.set(TestRule.to().keep(5));
    web.run(signing(1, thief));
    web.stores.backUp();
    web.imported(ACME, signed(build(), publisher));
    web.imported();

    web.stores.restore();
    web.work();
    cluster.done(ADMIN, new Command.ConfirmRestore(List.of()));
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(signers(1)).containsExactly(publisher.fingerprint(), thief.fingerprint());
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aRebuildKeepsTheSignatureOfTheImportAndReleasesNothingThatTheRuleHadRefused() {
    web.imported();
    Account admin = TestAccounts.account(ADMIN, AccountRole.ADMINISTRATOR);
    web.stores.replaceJournal(
        Map.of(admin.key(), admin, Account.KIND + ACME, cluster.state.account(ACME).orElseThrow()));
    web.work();

    for (RegionId region : List.of(NORTH, SOUTH)) {
      cluster.done(
          ADMIN, new Command.RebuildRegion(region.value(), Operation.Effect.ADD, List.of()));
      web.work();
    }

    assertThat(signers(1)).containsExactly(publisher.fingerprint());
    assertThat(web.version(2).status()).isEqualTo(Status.UNSIGNED);
    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aThiefCannotChooseTheBootFactsThatThePublisherSigns() {
    ImportRequest next = build();
    ImportRequest forged = next.withPlatform(Optional.of("Windows")).withRequestToken("thief");
    web.imported(ACME, forged);
    web.uploaded(
        ACME,
        forged.withArchitecture(Optional.of("arm64")).withForce(true).withRequestToken("running"));

    Image released = web.imported(ACME, signed(next, publisher));

    assertThat(released.build(cluster.state).orElseThrow().isSameAs(next.build())).isTrue();
    assertThat(web.latest()).isEqualTo(4);
  }

  @Test
  void anUnchangedBuildStaysUpToDateBehindUnsignedVersions() {
    web.imported(
        ACME,
        first
            .withSignature(empty())
            .withRequestToken("thief")
            .withPlatform(Optional.of("Windows")));
    web.imported();

    cluster.command(ACME, submit(signed(first.withRequestToken("nightly"), publisher)));
    web.work();

    assertThat(web.latest()).isEqualTo(1);
    assertThat(web.versions.highestNumber()).isEqualTo(3);
    assertThat(web.versions.withDigest(first.build().digest()).map(Version::number))
        .containsExactly(1, 2);
  }

  @Test
  void theWithdrawalOfAReplayTakesNoReleasedVersionAlong() {
    web.set(TestRule.to().keep(5));
    web.imported(ACME, signed(build(), publisher));
    web.imported(ACME, first.withSignature(empty()).withRequestToken("thief"));

    assertThat(web.refusal(TestName.change(VersionAction.WITHDRAW, "web:3")))
        .contains("image delete web:3");
  }

  @Test
  void cancellingTheFirstImportDoesNotEndTheNeedForSignatures() {
    TargetCopy upload = web.uploaded(ACME, web.request("mail", empty(), empty(), empty()));
    web.set(new TestRule("mail").all().trust(publisher));

    web.run(new Command.ControlJob(upload.jobId(), empty(), Command.Action.CANCEL));
    web.pass(Duration.ofDays(1));
    Image next = web.imported(ACME, web.request("mail", empty(), empty(), empty()));

    assertThat(Version.of(cluster.state, next.version()).status()).isEqualTo(Status.UNSIGNED);
  }
}
