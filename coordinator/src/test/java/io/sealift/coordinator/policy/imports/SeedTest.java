package io.sealift.coordinator.policy.imports;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.decision.version.ReplicationReconciler;
import io.sealift.coordinator.policy.routing.HubRouting;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.ImageStatus;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** An import at a site fills a version that other regions have. */
final class SeedTest {
  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;

  private ImportRequest request(String build, RegionId region) {
    return web.request("web", empty(), empty(), empty())
        .withRegion(region.value())
        .withDisks(List.of(TestDigests.disk(200L << 20, build)));
  }

  private TargetCopy started(ImportRequest request) {
    cluster.now = cluster.now.plusSeconds(1);
    CopyJobId job = cluster.accepted(ACME, submitImport(request));
    web.slow.clear();
    web.work();
    return cluster.target(job, new RegionId(request.region()));
  }

  private Image imported(ImportRequest request) {
    TargetCopy target = started(request);
    cluster.upload(target, target.snapshots().get(0), 0);
    return web.completed(target);
  }

  /** Sets a rule, and returns its copy to the south, which makes no progress. */
  private TargetCopy slowCopy() {
    web.slow.add(SOUTH);
    web.set(TestRule.to(SOUTH));
    return cluster.target(web.image(1, SOUTH).jobId(), SOUTH);
  }

  @Test
  void itEndsTheRunningCopyAndCountsAsACopy() {
    Image original = imported(request("a", NORTH).withBootMode(Optional.of("UEFI")));
    TargetCopy copy = slowCopy();

    Image seed = imported(request("a", SOUTH));

    assertThat(cluster.again(copy).state()).isInstanceOf(TargetState.Cancelled.class);
    assertThat(seed.version()).isEqualTo(original.version());
    assertThat(seed.build(cluster.state)).isEqualTo(original.build(cluster.state));
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
    assertThat(HubRouting.copiesAtHub(cluster.state, SOUTH, original.disks(cluster.state).toList()))
        .isPresent();
  }

  @Test
  void theRuleCopiesAgainIfTheImportIsCancelled() {
    imported(request("a", NORTH));
    slowCopy();

    cluster.control(started(request("a", SOUTH)).jobId(), Command.Action.CANCEL);
    web.pass(ReplicationReconciler.POLL_INTERVAL);

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void theRuleCopiesAgainAnHourAfterTheImportWasAbandoned() {
    imported(request("a", NORTH));
    slowCopy();
    started(request("a", SOUTH));

    for (int minute = 0; minute < 62; minute++) {
      web.pass(Duration.ofMinutes(1));
    }

    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void aBuildThatTravelledForDaysDoesNotBecomeTheLatest() {
    imported(request("a", NORTH));
    imported(request("b", NORTH));

    assertThat(imported(request("a", SOUTH)).version().number()).isEqualTo(1);
    assertThat(web.latest()).isEqualTo(2);
  }

  @Test
  void aRepeatedOrLateSeedIsUpToDateButTheBuildingRegionCanRevert() {
    imported(request("a", NORTH));
    imported(request("b", NORTH));
    web.copied("web:2", FakeRegions.to(SOUTH));

    assertThat(imported(request("a", SOUTH)).version().number()).isEqualTo(1);
    assertThat(verdict(request("a", SOUTH), image -> true).version())
        .contains(TestName.WEB.version(1));
    assertThat(imported(request("a", NORTH)).version().number()).isEqualTo(3);
  }

  @Test
  void itKeepsTheKeyOfTheCopyThatItEnds() {
    imported(request("a", NORTH));
    KeyId key = web.key(SOUTH, "prod");
    web.slow.add(SOUTH);
    web.copied("web", FakeRegions.to(SOUTH, Optional.of(true), Optional.of(key.value())));

    assertThat(web.refusal(submitImport(request("a", SOUTH).withEncrypt(Optional.of(false)))))
        .contains("prod");
    assertThat(imported(request("a", SOUTH)).keyReference()).isEqualTo(KeyReference.of(key));
  }

  @Test
  void itKeepsTheKeyOfACopyThatHasFailed() {
    imported(request("a", NORTH));
    KeyId key = web.key(SOUTH, "prod");
    web.slow.add(SOUTH);
    web.copied("web", FakeRegions.to(SOUTH, Optional.of(true), Optional.of(key.value())));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);

    assertThat(web.image(1, SOUTH).status()).isEqualTo(ImageStatus.CREATE_FAILED);
    assertThat(imported(request("a", SOUTH)).keyReference()).isEqualTo(KeyReference.of(key));
  }

  @Test
  void aLinkedDiskReadsTheSourceUntilTheImportHasFinished() {
    imported(request("a", NORTH));
    ImageId held = slowCopy().imageId().orElseThrow();
    cluster.done(
        ACME, new CatalogCommand.AddHold(held, new UUID(1, 1), "pve1", "/vm1.qcow2", "ak-host"));
    TargetCopy seed = started(request("a", SOUTH));
    Image ended = cluster.state.image(held).orElseThrow();

    assertThat(web.versions.replacement(ended)).isEmpty();
    cluster.upload(seed, seed.snapshots().get(0), 0);
    Image finished = web.completed(seed);
    assertThat(web.versions.replacement(ended)).contains(finished);
  }

  @Test
  void itContinuesAnotherImportAndNeverEndsIt() {
    imported(request("a", NORTH));
    TargetCopy first = started(request("a", SOUTH));
    ImportRequest otherKey = request("a", SOUTH).withEncrypt(Optional.of(true));

    assertThat(cluster.accepted(ACME, submitImport(request("a", SOUTH)))).isEqualTo(first.jobId());
    assertThat(web.refusal(submitImport(otherKey))).contains(first.jobId().value());
    web.pass(Duration.ofMinutes(1));
    assertThat(web.refusal(submitImport(otherKey.withRequestToken("later"))))
        .contains(first.jobId().value(), "or cancel it");
  }

  @Test
  void anHonestImportNeverFillsAVersionThatRepeatsAnEarlierOne() {
    imported(request("a", NORTH));
    Account account = cluster.state.account(ACME).orElseThrow();
    AccessScope south = new AccessScope(KeyPermission.PUSH, List.of(SOUTH), List.of());
    cluster.state.apply(
        account.key(),
        account.withAccessKeys(
            List.of(
                new Account.StoredAccessKey("ak-south", "sealed", true)
                    .withScope(Optional.of(south)))));
    CopyJobId job =
        cluster.accepted(
            ACME, new Command.SubmitImport(request("a", SOUTH), Optional.of("ak-south")));
    web.work();
    TargetCopy claim = cluster.target(job, SOUTH);
    cluster.upload(claim, claim.snapshots().get(0), 0);

    assertThat(web.completed(claim).version().number()).isEqualTo(2);
    assertThat(verdict(request("a", NORTH), image -> true).seed()).isEmpty();
  }

  @Test
  void aKeyOfTheSiteDoesNotFillAVersionThatTheRuleDoesNotKeepThere() {
    imported(request("a", NORTH));
    imported(request("b", NORTH));
    web.slow.add(SOUTH);
    web.set(TestRule.to(NORTH, SOUTH).keep(5).keepIn(SOUTH, 1));

    assertThat(verdict(request("a", SOUTH), image -> image.region().equals(SOUTH)).seed())
        .isEmpty();
  }

  /** A hostile site could claim the digest, report damage, and get the bytes as a repair. */
  @Test
  void aKeyOfTheSiteFillsOnlyAVersionThatTheSiteWouldGet() {
    imported(request("a", NORTH));
    Predicate<Image> onlySouth = image -> image.region().equals(SOUTH);

    assertThat(verdict(request("a", SOUTH), onlySouth).seed()).isEmpty();
    slowCopy();
    assertThat(verdict(request("a", SOUTH), onlySouth).seed()).isPresent();
  }

  private ImportVersionMatch verdict(ImportRequest request, Predicate<Image> isInScope) {
    return new ImportVersionMatcher(cluster.state, ACME, request, isInScope).match();
  }
}
