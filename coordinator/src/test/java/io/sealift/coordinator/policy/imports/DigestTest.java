package io.sealift.coordinator.policy.imports;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.BOLD;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.TestName.WEB;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.CatalogCommand.CreateImageRequest;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.VersionsTest;
import io.sealift.coordinator.policy.ImageReference;
import io.sealift.coordinator.policy.copy.DeltaBaseSelector;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.ExtendedImageAttributes.Traits;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.ImageNameRecord;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.coordinator.state.VersionId;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.Remedy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What the catalogue does with digests: names, events, claims, and withdrawn builds. */
class DigestTest {
  private final TestName web = new TestName();
  private final ClusterState state = web.cluster.state;

  private ImportRequest request(String name, String content) {
    return web.request(name, empty(), empty(), empty())
        .withDisks(List.of(TestDigests.disk(200L << 20, content)));
  }

  private Image imported(String content) {
    return web.imported(ACME, request("web", content));
  }

  /** Starts a second version of a build, as happens while no copy of the first one is usable. */
  private TargetCopy uploadedAgain(ImportRequest request) {
    List<Image> all =
        web.versions.newestFirst().flatMap(version -> web.versions.images(version.id())).toList();
    all.forEach(image -> state.apply(image.key(), image.withStatus(ImageStatus.DAMAGED)));
    web.cluster.accepted(ACME, submitImport(request));
    all.forEach(image -> state.apply(image.key(), image));
    return web.uploaded(ACME, request);
  }

  private Image importedAgain(String content) {
    return web.completed(uploadedAgain(request("web", content)));
  }

  private ImageDigest digest(String content) {
    return request("web", content).build().digest();
  }

  private int find(AccountId caller, String text) {
    return ImageReference.require(state, caller, text).version().number();
  }

  private Optional<Integer> upToDate(ImportRequest request) {
    return new ImportVersionMatcher(state, ACME, request, image -> true)
        .match()
        .version()
        .map(VersionId::number);
  }

  private void assertWithdrawnAs(String version, Command command) {
    Refusal refusal = web.cluster.command(ACME, command).refusal().orElseThrow();
    assertThat(refusal.message()).contains("equals %s, which is withdrawn".formatted(version));
    assertThat(refusal.remedy()).contains(Remedy.of("to allow it again", "image release", version));
  }

  @Test
  void aDigestNamesTheNewestVersionThatHasIt() {
    imported("a");
    importedAgain("a");
    imported("b");

    assertThat(find(ACME, "web@" + digest("a"))).isEqualTo(2);
    assertThat(find(ACME, "acme/web@" + digest("b"))).isEqualTo(3);
    assertThatThrownBy(() -> find(ACME, "web@" + digest("c")))
        .hasMessageContaining("no such version");
    assertThatThrownBy(() -> find(ACME, "web@sl1-abc")).hasMessageContaining("64 lower-case");
    assertThat(web.refusal(submitImport(request("web@" + digest("a"), "a"))))
        .startsWith("INVALID name");
  }

  @Test
  void commandsTakeADigestInPlaceOfANumber() {
    imported("a");
    imported("b");
    String first = "web@" + digest("a");

    web.copied(first, FakeRegions.to(SOUTH));
    web.run(VersionAction.PIN, first);

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(web.version(1).pinned()).isTrue();
  }

  @Test
  void anotherAccountFindsOnlyTheDigestsOfWhatIsShared() {
    web.share(imported("a"), true);
    importedAgain("a");
    imported("b");

    assertThat(find(BOLD, "acme/web@" + digest("a"))).isEqualTo(1);
    assertThatThrownBy(() -> find(BOLD, "acme/web@" + digest("b")))
        .hasMessageContaining("no such version");
  }

  @Test
  void anUnfinishedImportOnlyClaimsItsDigest() {
    imported("a");
    Image secret = web.imported(ACME, request("secret", "s"));
    uploadedAgain(request("web", "a"));
    TargetCopy claim = web.uploaded(ACME, request("web", "s"));
    Snapshot claimed = state.snapshot(claim.snapshots().get(0)).orElseThrow();

    assertThat(find(ACME, "web@" + digest("a"))).isEqualTo(1);
    assertThat(
            new ImportVersionMatcher(state, ACME, request("web", "s"), image -> true)
                .match()
                .outcome())
        .isEqualTo(ImportAnswer.Outcome.CONTINUES);
    assertThat(
            new DeltaBaseSelector(state)
                .selectForImport(claim, 0, claimed, image -> image.version().nameId().equals(WEB)))
        .contains(web.image(1, NORTH).snapshots().get(0));
    assertThat(HubRouting.isInTransitToHub(state, NORTH, secret.disks(state).toList())).isFalse();
    TargetCopy copy = web.copied("secret", TestImages.named(SOUTH, "web", empty()));
    assertThat(web.cluster.image(copy).version()).isEqualTo(WEB.version(4));
  }

  @Test
  void anImportIsUpToDateIfItEqualsTheNewestVersion() {
    imported("a");
    web.imported(ACME, request("web", "b").withBootMode(Optional.of("UEFI")));

    assertThat(upToDate(request("web", "b"))).contains(2);
    assertThat(upToDate(request("web", "b").withBootMode(Optional.of("UEFI")))).contains(2);
    assertThat(upToDate(request("web", "b").withBootMode(Optional.of("BIOS")))).isEmpty();
    assertThat(upToDate(request("web", "b").withPlatform(Optional.of("Debian")))).isEmpty();
    assertThat(upToDate(request("web", "a"))).isEmpty();
    assertThat(upToDate(request("other", "b"))).isEmpty();
  }

  @Test
  void aVersionWithoutAUsableCopyIsNotUpToDate() {
    Snapshot lost = imported("a").disks(state).findFirst().orElseThrow();
    Image image = web.image(1, NORTH).withStatus(ImageStatus.LOST);
    state.apply(lost.key(), lost.lost());
    state.apply(image.key(), image);

    assertThat(upToDate(request("web", "a"))).isEmpty();
  }

  @Test
  void aCopyForAnotherMachineDoesNotJoinAVersionWithItsBytes() {
    imported("a");
    web.imported(ACME, request("other", "a").withBootMode(Optional.of("UEFI")));

    TargetCopy copy = web.copied("other", TestImages.named(SOUTH, "web", empty()));

    assertThat(web.cluster.image(copy).version()).isEqualTo(WEB.version(2));
    assertThat(web.cluster.image(copy).digest(state)).contains(digest("a"));
  }

  @Test
  void aCopyUnderTheNameDoesNotLoseItsBootMode() {
    web.imported(ACME, request("web", "a").withBootMode(Optional.of("UEFI")));
    web.imported(ACME, request("staging", "b"));

    assertThat(
            web.refusal(
                new Command.SubmitCopy(
                    web.copy("staging", TestImages.named(SOUTH, "web", empty())))))
        .contains("web:1 has boot mode UEFI, which a copy of staging:1 would lose");
  }

  @Test
  void anImageFromSnapshotsHasTheFactsOfItsDiskAndOfTheVersionBefore() {
    web.imported(ACME, request("web", "a").withPlatform(Optional.of("Windows")));
    web.cluster.accepted(
        ACME, submitImport(request("web", "unfinished").withPlatform(Optional.of("Debian"))));
    Image source = web.imported(ACME, request("staging", "b").withBootMode(Optional.of("UEFI")));

    web.run(
        new CatalogCommand.CreateImage(
            new CreateImageRequest(
                NORTH.value(),
                List.of(source.snapshots().get(0).value()),
                Optional.of("web-3"),
                empty(),
                empty(),
                Map.of(),
                Traits.NONE.withFamily(Optional.of("web")),
                "making")));

    assertThat(web.image(3, NORTH).build(state))
        .contains(new Build(digest("b"), Optional.of("UEFI"), empty(), Optional.of("Windows")));
  }

  @Test
  void eventsOfJobsTargetsAndVersionsHaveTheDigest() {
    imported("a");
    web.copied("web", FakeRegions.to(SOUTH));
    web.run(TestName.delete("web:1", empty(), false));

    assertThat(web.cluster.events)
        .filteredOn(event -> event.type().matches("io.sealift.(job|target|version)\\..*"))
        .allSatisfy(event -> assertThat(event.data()).containsEntry("digest", digest("a").value()))
        .extracting(event -> event.type())
        .contains(
            "io.sealift.job.accepted",
            "io.sealift.job.succeeded",
            "io.sealift.target.available",
            "io.sealift.version.released",
            "io.sealift.version.deleted");
  }

  @Test
  void aBuildThatWasRolledBackIsRefusedUntilItsRelease() {
    imported("good");
    imported("bad");
    web.run(VersionAction.ROLLBACK, "web");

    assertWithdrawnAs("web:2", submitImport(request("web", "bad")));
    assertThatThrownBy(() -> upToDate(request("web", "bad"))).hasMessageContaining("withdrawn");

    web.run(VersionAction.RELEASE, "web:2");
    assertThat(upToDate(request("web", "bad"))).contains(2);
    imported("newer");
    assertThat(imported("bad").version()).isEqualTo(WEB.version(4));
  }

  @Test
  void aWithdrawalOutlivesItsVersionAndEndsWithARelease() {
    imported("bad");
    web.run(VersionAction.WITHDRAW, "web:1");
    web.run(TestName.delete("web:1", empty(), false));

    assertWithdrawnAs("web:1", submitImport(request("web", "bad")));
    assertThat(web.refusal(TestName.change(VersionAction.PIN, "web:1"))).startsWith("NOT_FOUND");

    web.run(VersionAction.RELEASE, "web:1");
    assertThat(imported("bad").version()).isEqualTo(WEB.version(2));
  }

  @Test
  void aWithdrawalHoldsOnlyForItsNameAndMachine() {
    web.imported(ACME, request("web", "bad").withBootMode(Optional.of("BIOS")));
    web.run(VersionAction.WITHDRAW, "web:1");

    assertWithdrawnAs("web:1", submitImport(request("web", "bad")));
    assertThat(web.imported(ACME, request("other", "bad")).isFinished()).isTrue();
    assertThat(
            web.imported(ACME, request("web", "bad").withBootMode(Optional.of("UEFI"))).version())
        .isEqualTo(WEB.version(2));
  }

  @Test
  void aCopyUnderTheNameDoesNotBringAWithdrawnBuildBack() {
    web.imported(ACME, request("staging", "bad"));
    imported("bad");
    imported("good");
    web.run(VersionAction.WITHDRAW, "web:1");

    assertWithdrawnAs(
        "web:1",
        new Command.SubmitCopy(web.copy("staging", TestImages.named(SOUTH, "web", empty()))));
  }

  @Test
  void aRollbackWithdrawsEqualVersionsAndAReleaseBringsAllBack() {
    imported("good");
    imported("bad");
    web.completed(uploadedAgain(request("web", "bad").withBootMode(Optional.of("BIOS"))));

    web.run(VersionAction.ROLLBACK, "web:3");
    assertThat(web.latest()).isEqualTo(1);

    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(3);
    assertThat(ImageNameRecord.of(state, WEB).withdrawn()).isEmpty();
  }

  @Test
  void aRollbackNeedsAnEarlierVersionOfAnotherBuild() {
    imported("a");
    importedAgain("a");
    assertThat(web.refusal(TestName.change(VersionAction.ROLLBACK, "web")))
        .contains("web:2 has no earlier version");

    web.imported(ACME, request("web", "a").withBootMode(Optional.of("UEFI")));
    web.run(VersionAction.ROLLBACK, "web");
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void underARuleAnEqualVersionComesBackOnlyOnceItIsComplete() {
    imported("good");
    imported("bad");
    web.set(TestRule.to(SOUTH));
    web.slow.add(SOUTH);
    importedAgain("bad");

    web.run(VersionAction.WITHDRAW, "web:3");
    assertThat(web.version(2).status()).isEqualTo(Version.Status.WITHDRAWN);
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.latest()).isEqualTo(2);

    web.recover(SOUTH);
    assertThat(web.latest()).isEqualTo(3);
  }

  @Test
  void aRollbackWithdrawsAnUnfinishedImportOfItsBuild() {
    imported("good");
    imported("bad");
    TargetCopy upload = uploadedAgain(request("web", "bad"));

    web.run(VersionAction.ROLLBACK, "web:2");
    web.completed(upload);

    assertThat(web.latest()).isEqualTo(1);
  }

  @Test
  void aClaimIsNoReasonToWithdrawAFinishedVersion() {
    imported("good");
    uploadedAgain(request("web", "good"));

    assertThat(web.refusal(TestName.change(VersionAction.WITHDRAW, "web:2")))
        .contains("web:2 is unfinished, and only claims the build of web:1");
  }

  @Test
  void aWithdrawnBuildThatArrivesWithoutAnImportIsWithdrawn() {
    Image staged = web.imported(ACME, request("staging", "bad"));
    imported("good");
    imported("bad");
    web.run(VersionAction.ROLLBACK, "web:2");
    web.run(TestName.delete("web:2", empty(), false));

    web.run(VersionsTest.modify(staged, empty(), empty(), Optional.of("web")));

    assertThat(web.version(3).status()).isEqualTo(Version.Status.WITHDRAWN);
  }

  @Test
  void aStatedDefaultOrAnotherCaseIsTheSameBuild() {
    ImportRequest bad = request("web", "bad").withPlatform(Optional.of("Debian"));
    web.imported(ACME, bad);
    web.run(VersionAction.WITHDRAW, "web:1");

    for (ImportRequest same :
        List.of(
            bad.withBootMode(Optional.of("BIOS")),
            bad.withArchitecture(Optional.of("x86_64")),
            bad.withPlatform(Optional.of("debian")))) {
      assertWithdrawnAs("web:1", submitImport(same.withRequestToken("again")));
    }
    assertThat(upToDate(bad.withArchitecture(Optional.of("arm64")))).isEmpty();
    assertThat(upToDate(bad.withPlatform(Optional.of("Ubuntu")))).isEmpty();
  }

  @Test
  void aDeletionRefusesADigestOfSeveralVersions() {
    imported("a");
    importedAgain("a");

    assertThat(web.refusal(TestName.delete("web@" + digest("a"), empty(), false)))
        .contains("web:2, web:1");
  }

  @Test
  void aDigestWithoutAVersionIsWithdrawnOnlyByForce() {
    web.imported(ACME, request("web", "good").withBootMode(Optional.of("UEFI")));
    String bad = "web@" + digest("bad");
    assertThat(web.refusal(TestName.change(VersionAction.WITHDRAW, bad)))
        .contains("no such version");

    Command withdraw = new ImageVersionCommand.ChangeVersion(bad, VersionAction.WITHDRAW, true);
    web.run(withdraw);
    web.run(withdraw);

    ImportRequest again = request("web", "bad").withBootMode(Optional.of("UEFI"));
    assertWithdrawnAs("web:2", submitImport(again));
    web.run(VersionAction.RELEASE, "web:2");
    assertThat(web.imported(ACME, again).version().number()).isEqualTo(3);
  }

  @Test
  void aNameRemembersOnlyItsLastWithdrawals() {
    ImageNameRecord named = ImageNameRecord.of(state, WEB);
    for (int number = 1; number <= ImageNameRecord.MAX_WITHDRAWN + 1; number++) {
      named = named.withWithdrawn(number, Stream.of(request("web", "v" + number).build()));
    }

    assertThat(named.withdrawn()).hasSize(ImageNameRecord.MAX_WITHDRAWN);
    assertThat(named.hasWithdrawn(1)).isFalse();
    assertThat(named.hasWithdrawn(2)).isTrue();
  }
}
