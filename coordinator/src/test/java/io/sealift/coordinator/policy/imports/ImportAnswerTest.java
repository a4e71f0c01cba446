package io.sealift.coordinator.policy.imports;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.ErrorJson;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportAnswer.UnfinishedImport;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.ImportedFrom;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.api.RefusalReason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The engine decides in one step what an import is, so its request can be repeated. */
class ImportAnswerTest {
  private static final ImportedFrom FILE =
      new ImportedFrom(empty(), Optional.of("sha256:" + "1".repeat(64)), empty());

  private final TestName web = new TestName();

  /** Each request has a new token, as each run of a command has. */
  private ImportRequest request(String content) {
    return web.request("web", empty(), empty(), empty())
        .withDisks(List.of(TestDigests.disk(200L << 20, content)));
  }

  private ImportRequest unread() {
    return request("").withDisks(List.of()).withImportedFrom(Optional.of(FILE));
  }

  private ImportAnswer answer(Command command, Outcome expected) {
    CommandOutcome outcome = web.cluster.command(ACME, command);
    assertThat(outcome.importAnswer().map(ImportAnswer::outcome))
        .as("%s", outcome)
        .contains(expected);
    return outcome.importAnswer().orElseThrow();
  }

  private ImportAnswer answer(ImportRequest request, Outcome expected) {
    return answer(submitImport(request), expected);
  }

  private Command withPushKey(ImportRequest request, RegionId... regions) {
    Account account = web.cluster.state.account(ACME).orElseThrow();
    AccessScope scope = new AccessScope(KeyPermission.PUSH, List.of(regions), List.of());
    var key = new Account.StoredAccessKey("ak-push", "sealed", true).withScope(Optional.of(scope));
    web.cluster.state.apply(account.key(), account.withAccessKeys(List.of(key)));
    return new Command.SubmitImport(request, Optional.of(key.id()));
  }

  @Test
  void theSameDisksContinueTheirImportAndAreThenUpToDate() {
    TargetCopy first = web.uploaded(ACME, request("a"));

    assertThat(answer(request("a"), Outcome.CONTINUES).jobId()).contains(first.jobId());
    Image image = web.completed(first);

    assertThat(answer(request("a"), Outcome.UP_TO_DATE).imageId()).contains(image.imageId());
    assertThat(web.versions.highestNumber()).isEqualTo(1);
  }

  @Test
  void aLackOfSpaceRefusesOnlyAnImportThatNeedsANewJob() {
    web.imported(ACME, request("a"));
    web.uploaded(ACME, request("b"));
    Optional<Refusal> noRoom = Optional.of(Refusal.of(RefusalReason.NO_SPACE, "cluster", "full"));
    Function<ImportRequest, Command> whileFull =
        request -> new Command.SubmitImport(request, empty(), noRoom);

    answer(whileFull.apply(request("a")), Outcome.UP_TO_DATE);
    answer(whileFull.apply(request("b")), Outcome.CONTINUES);
    assertThat(web.refusal(whileFull.apply(request("c")))).startsWith("NO_SPACE");
    assertThat(web.refusal(whileFull.apply(request("a").withRegion(SOUTH.value()))))
        .startsWith("NO_SPACE");
  }

  @Test
  void aTokenKeepsItsJobAndIsRefusedForOtherDisks() {
    ImportRequest request = request("a");
    Image image = web.imported(ACME, request);
    web.imported(ACME, request("b"));

    assertThat(answer(request, Outcome.CONTINUES).jobId()).contains(image.jobId());
    assertThat(web.refusal(submitImport(request("c").withRequestToken(request.requestToken()))))
        .startsWith("TOKEN_REUSED");
  }

  @Test
  void aRivalWaitsForAsLongAsASegmentOfTheRunningImportArrives() {
    TargetCopy first = web.uploaded(ACME, request("a").withLabel(Optional.of("build 1")));
    ImportRequest second = request("a").withLabel(Optional.of("build 2"));
    for (int i = 1; i <= 12; i++) {
      web.pass(Duration.ofSeconds(5));
      web.cluster.report(web.cluster.uploading(first, i * 1000L));
    }
    assertThat(web.refusal(submitImport(second))).contains("is importing the same disks");

    for (int i = 0; i < 3; i++) {
      web.pass(Duration.ofSeconds(5));
    }

    web.cluster.done(ACME, submitImport(second));
  }

  @Test
  void anotherLabelWaitsForTheRunningImportAndThenMakesNoVersion() {
    TargetCopy first = web.uploaded(ACME, request("a").withLabel(Optional.of("build 1")));
    ImportRequest second = request("a").withLabel(Optional.of("build 2"));

    Refusal refusal = web.cluster.command(ACME, submitImport(second)).refusal().orElseThrow();
    web.completed(first);

    assertThat(ErrorJson.of(refusal, "").reason()).contains("IMPORT_RUNNING");
    assertThat(ErrorJson.of(refusal, "").jobId()).contains(first.jobId().value());
    answer(second, Outcome.UP_TO_DATE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"label", "key", "region"})
  void anAbandonedImportIsNotContinuedWithAnother(String difference) {
    web.uploaded(ACME, request("a"));
    ImportRequest other =
        switch (difference) {
          case "label" -> request("a").withLabel(Optional.of("build 2"));
          case "key" -> request("a").withEncrypt(Optional.of(true));
          default -> request("a").withRegion(SOUTH.value());
        };
    assertThat(web.refusal(submitImport(other))).contains("is importing the same disks");

    web.pass(Duration.ofSeconds(15));

    assertThat(answer(other, Outcome.NEW_VERSION).version()).contains(2);
  }

  @Test
  void anImportThatCannotStartHoldsUpNoOtherRegion() {
    web.stop(SOUTH);
    answer(request("a").withRegion(SOUTH.value()), Outcome.NEW_VERSION);
    web.pass(Duration.ofSeconds(15));

    answer(request("a"), Outcome.NEW_VERSION);
  }

  @Test
  void anOlderImportThatEndsLastDoesNotBecomeTheLatestVersion() {
    TargetCopy older = web.uploaded(ACME, request("a"));
    web.imported(ACME, request("b"));

    web.completed(older);

    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void anOvertakenImportStartsAgainAndNamesItsOldJob() {
    TargetCopy older = web.uploaded(ACME, request("a"));
    web.imported(ACME, request("b"));

    ImportAnswer again = answer(request("a"), Outcome.NEW_VERSION);

    assertThat(again.version()).contains(3);
    assertThat(again.unfinished()).containsExactly(new UnfinishedImport(1, older.jobId()));
  }

  @Test
  void aKnownChecksumOrDigestNeedsNoDisks() {
    answer(unread(), Outcome.DISKS_NEEDED);
    web.imported(ACME, request("a").withImportedFrom(Optional.of(FILE)));
    answer(unread(), Outcome.UP_TO_DATE);

    web.imported(ACME, request("b"));

    answer(unread(), Outcome.DISKS_NEEDED);
    answer(unread().withDigest(Optional.of(request("b").build().digest())), Outcome.UP_TO_DATE);
    assertThat(web.versions.highestNumber()).isEqualTo(2);
  }

  @Test
  void aKnownChecksumStartsOneCopyButANumberWantsTheFile() {
    web.imported(ACME, request("a").withImportedFrom(Optional.of(FILE)));
    answer(unread().withRegion(SOUTH.value()).withVersion(Optional.of(1)), Outcome.DISKS_NEEDED);

    ImportAnswer first = answer(unread().withRegion(SOUTH.value()), Outcome.COPIES);
    ImportAnswer second = answer(unread().withRegion(SOUTH.value()), Outcome.COPIES);
    web.work();

    assertThat(second).isEqualTo(first);
    assertThat(first.imageId()).contains(web.image(1, SOUTH).imageId());
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aClaimedChecksumOrDigestGivesAKeyWithAScopeNoCopy() {
    web.imported(ACME, request("a").withImportedFrom(Optional.of(FILE)));
    ImportRequest claim = unread().withRegion(SOUTH.value());
    Optional<ImageDigest> digest = Optional.of(request("a").build().digest());

    answer(withPushKey(claim, SOUTH), Outcome.DISKS_NEEDED);
    answer(withPushKey(claim.withDigest(digest), SOUTH), Outcome.DISKS_NEEDED);
    answer(withPushKey(claim, NORTH, SOUTH), Outcome.DISKS_NEEDED);
    web.work();

    assertThat(web.availableIn(SOUTH)).isEmpty();
  }

  @Test
  void anEqualVersionUnderAnotherKeyNeedsAnotherName() {
    web.imported(ACME, request("a"));

    assertThat(web.refusal(submitImport(request("a").withEncrypt(Optional.of(true)))))
        .contains("needs another name");
  }

  @Test
  void aDemandedVersionNeverBecomesANewOne() {
    web.imported(ACME, request("a"));
    Optional<Integer> seventh = Optional.of(7);

    assertThat(web.refusal(submitImport(request("a").withVersion(seventh))))
        .contains("the file is version 1", "image show web:7");
    assertThat(web.refusal(submitImport(request("b").withVersion(seventh))))
        .contains("the file equals no version");
    answer(request("a").withVersion(Optional.of(1)).withRegion(SOUTH.value()), Outcome.FILLS);
  }
}
