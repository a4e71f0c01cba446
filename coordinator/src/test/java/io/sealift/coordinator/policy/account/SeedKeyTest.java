package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.TestCommands.submitImport;
import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TestDigests;
import io.sealift.coordinator.state.Version;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.api.ImportAnswer;
import io.sealift.protocol.api.ImportAnswer.Outcome;
import io.sealift.protocol.api.ImportRequest;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.TaskMessage;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A seed key can fill an existing version, and the engine refuses all else that it asks for. */
final class SeedKeyTest {
  private static final AccessScope SCOPE =
      new AccessScope(KeyPermission.SEED, List.of(SOUTH), List.of("web"));

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final SeedKeyRestrictions key = new SeedKeyRestrictions(cluster.state, ACME, SCOPE);

  @BeforeEach
  void createKeyAndFirstVersion() {
    setKeys(
        List.of(
            new Account.StoredAccessKey("ak-seed", "sealed", true).withScope(Optional.of(SCOPE))));
    web.imported(ACME, request("a", NORTH).withLabel(Optional.of("build 1")));
  }

  private void setKeys(List<Account.StoredAccessKey> keys) {
    Account account = cluster.state.account(ACME).orElseThrow();
    cluster.state.apply(account.key(), account.withAccessKeys(keys));
  }

  private ImportRequest request(String build, RegionId region) {
    return web.request("web", empty(), empty(), empty())
        .withRegion(region.value())
        .withDisks(List.of(TestDigests.disk(200L << 20, build)));
  }

  private static Command byKey(ImportRequest request) {
    return new Command.SubmitImport(request, Optional.of("ak-seed"));
  }

  private ImportAnswer answer(ImportRequest request) {
    CommandOutcome outcome = cluster.command(ACME, byKey(request));
    web.work();
    return outcome.importAnswer().orElseThrow(() -> new AssertionError(outcome));
  }

  private TargetCopy started(ImportRequest request) {
    cluster.now = cluster.now.plusSeconds(1);
    return cluster.target(answer(request).jobId().orElseThrow(), SOUTH);
  }

  private Image seeded(ImportRequest request) {
    TargetCopy target = started(request);
    cluster.upload(target, target.snapshots().get(0), 0);
    return web.completed(target);
  }

  @Test
  void itFillsAVersionContinuesAndIsThenUpToDate() {
    CopyJobId job = started(request("a", SOUTH)).jobId();

    assertThat(seeded(request("a", SOUTH)).jobId()).isEqualTo(job);

    assertThat(answer(request("a", SOUTH)).outcome()).isEqualTo(Outcome.UP_TO_DATE);
    assertThat(web.availableIn(SOUTH)).containsExactly(1);
  }

  @Test
  void itCreatesNoVersionAndNoName() {
    for (ImportRequest request :
        List.of(
            request("backdoor", SOUTH),
            request("backdoor", SOUTH).withVersion(Optional.of(1)),
            request("a", SOUTH).withBootMode(Optional.of("UEFI")),
            request("a", SOUTH).withName("other"))) {
      assertThat(web.refusal(byKey(request))).contains("a seed key cannot create one");
    }
  }

  @Test
  void itCannotMakeAnOldBuildTheLatestWhereVersionsAreImported() {
    web.copied("web:1", FakeRegions.to(SOUTH));
    CopyJobId job = cluster.accepted(ACME, submitImport(request("b", SOUTH)));
    web.work();
    TargetCopy second = cluster.target(job, SOUTH);
    cluster.upload(second, second.snapshots().get(0), 0);
    web.completed(second);

    assertThat(web.refusal(byKey(request("a", SOUTH)))).contains("a seed key cannot create one");
  }

  @Test
  void itCannotJoinOrSeeTheImportOfANewVersion() {
    ImportRequest ofCi = request("b", SOUTH);
    CopyJobId job = cluster.accepted(ACME, submitImport(ofCi));
    web.work();

    assertThat(web.refusal(byKey(request("b", SOUTH)))).doesNotContain(job.value());
    assertThat(web.refusal(byKey(ofCi))).as("with its token").contains("is no seed");
    assertThat(key.canSee(cluster.job(job))).isFalse();
    assertThat(key.canSee(web.image(2, SOUTH))).isFalse();
    assertThat(answer(request("a", SOUTH)).unfinished()).isEmpty();
  }

  @Test
  void itSeesItsCancelledSeedButNoCopy() {
    CopyJobId seed = started(request("a", SOUTH)).jobId();
    cluster.control(seed, Command.Action.CANCEL);
    CopyJobId copy = web.copied("web", FakeRegions.to(SOUTH)).jobId();

    assertThat(key.canSee(cluster.job(seed))).isTrue();
    assertThat(key.canSee(cluster.job(copy))).isFalse();
    assertThat(key.canSee(cluster.job(web.image(1, NORTH).jobId()))).isFalse();
  }

  @Test
  void itChangesNoFactOfTheVersion() {
    Version before = web.version(1);

    Image seed =
        seeded(
            request("a", SOUTH)
                .withLabel(Optional.of("mine"))
                .withDescription(Optional.of("mine"))
                .withTags(Optional.of(Map.of("env", "mine"))));

    assertThat(web.version(1)).isEqualTo(before);
    assertThat(seed.attributes()).isEqualTo(web.image(1, NORTH).attributes());
  }

  @Test
  void itGetsTheKeyOfTheRuleAndCannotChooseAnother() {
    KeyId prod = web.key(SOUTH, "prod");
    web.slow.add(SOUTH);
    web.copied("web", FakeRegions.to(SOUTH, Optional.of(true), Optional.of(prod.value())));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NO_SPACE);
    web.slow.clear();

    assertThat(web.refusal(byKey(request("a", SOUTH).withEncrypt(Optional.of(false)))))
        .contains("cannot choose");
    assertThat(web.refusal(byKey(request("a", SOUTH).withTransfer(Optional.of("full")))))
        .contains("cannot choose");
    assertThat(seeded(request("a", SOUTH)).keyReference()).isEqualTo(KeyReference.of(prod));
  }

  @Test
  void itRevivesNoWithdrawnBuild() {
    web.imported(ACME, request("b", NORTH));
    web.run(VersionAction.WITHDRAW, "web:2");

    assertThat(web.refusal(byKey(request("b", SOUTH)))).contains("is withdrawn");
  }

  @Test
  void itFillsNoVersionThatRetentionHasGivenUp() {
    web.imported(ACME, request("b", NORTH));
    web.set(TestRule.to(NORTH, SOUTH).keep(5).keepIn(SOUTH, 1));

    assertThat(web.refusal(byKey(request("a", SOUTH)))).contains("no longer keeps");
  }

  /** An import shows its sender which pages the older version has. */
  @Test
  void itsImportGetsNoOlderVersion() {
    web.copied("web:1", FakeRegions.to(SOUTH));
    web.imported(ACME, request("b", NORTH));

    SnapshotId disk = started(request("b", SOUTH)).snapshots().get(0);

    assertThat(cluster.state.snapshot(disk).orElseThrow().base()).isEmpty();
  }

  @Test
  void aClaimWithoutDisksTellsItNothing() {
    Image there = seeded(request("a", SOUTH));

    ImportAnswer answer =
        answer(request("a", SOUTH).withDisks(List.of()).withDigest(there.digest(cluster.state)));

    assertThat(answer.outcome()).isEqualTo(Outcome.DISKS_NEEDED);
    assertThat(answer.imageId()).isEmpty();
  }

  @Test
  void deletingTheKeyDoesNotWidenARequestThatIsOnItsWay() {
    setKeys(List.of());

    assertThat(web.refusal(byKey(request("backdoor", SOUTH)))).contains("was deleted");
  }
}
