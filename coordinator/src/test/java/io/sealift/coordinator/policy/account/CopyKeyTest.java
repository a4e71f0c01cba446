package io.sealift.coordinator.policy.account;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Optional.empty;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.AccountCommand.AddAccessKey;
import io.sealift.coordinator.command.AccountCommand.ChangeAccessKey;
import io.sealift.coordinator.command.AccountCommand.KeyChange;
import io.sealift.coordinator.command.AccountCommand.NewKey;
import io.sealift.coordinator.command.CatalogCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.SubmitCopy;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.command.CopyOption;
import io.sealift.coordinator.command.ImageVersionCommand.VersionAction;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.TestImages;
import io.sealift.coordinator.decision.TestName;
import io.sealift.coordinator.decision.TestRule;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.AccessScope;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.KeyPermission;
import io.sealift.protocol.message.CopyRequest;
import io.sealift.protocol.message.CopyTargetRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the engine lets a copy key do, and how the key's jobs end with it. */
class CopyKeyTest {
  private static final AccountId ROOT = new AccountId("root");
  private static final String KEY = "ak-producer";
  private static final AccessScope WEB_TO_SOUTH =
      new AccessScope(KeyPermission.COPY, List.of(NORTH, SOUTH), List.of("web"));

  private final TestName web = new TestName();
  private final FakeRegions cluster = web.cluster;
  private final Image image = web.imported();
  private final Image db = web.imported(ACME, web.request("db", empty(), empty(), empty()));

  CopyKeyTest() {
    Account root = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    cluster.state.apply(root.key(), root);
  }

  private void addKey(String id, AccessScope scope, Optional<Instant> expiresAt) {
    cluster.done(
        ROOT,
        new AddAccessKey(
            ACME.value(), new NewKey(id, "sealed"), Optional.of(scope), expiresAt, empty(), false));
  }

  private CommandOutcome send(String key, Command command) {
    return cluster.command(
        new CommandMessage("c-" + cluster.next(), ACME, command, Optional.of(key)));
  }

  private String refusal(Command command) {
    return send(KEY, command).refusal().orElseThrow().message();
  }

  private Command copy(String source, CopyTargetRequest target) {
    return new SubmitCopy(web.copy(source, target));
  }

  private TargetCopy started(String key, RegionId region) {
    return cluster.target(
        new CopyJobId(send(key, copy("web", to(region))).subject().orElseThrow()), region);
  }

  private static Command cancel(TargetCopy target) {
    return new Command.ControlJob(target.jobId(), empty(), Command.Action.CANCEL);
  }

  private void assertFailed(TargetCopy target, String reason) {
    assertThat(cluster.again(target).state())
        .isInstanceOfSatisfying(
            TargetState.CreateFailed.class,
            failed -> {
              assertThat(failed.code()).isEqualTo(FailureCode.RIGHT_WITHDRAWN);
              assertThat(failed.reason()).contains(KEY, reason);
            });
  }

  @Test
  void aProducerInAJournalOfRelease020CanOnlyCopy() throws Exception {
    Account full = TestAccounts.account(ROOT, AccountRole.ADMINISTRATOR);
    String old =
        new String(JournalCodec.encode(full), UTF_8)
            .replace("\"enabled\":true", "\"enabled\":true,\"kafka\":true");

    Account read = (Account) JournalCodec.decode(old.getBytes(UTF_8)).orElseThrow();

    assertThat(read.accessKeys().get(0).scope()).contains(AccessScope.ALL_COPIES);
    // Release 0.2.0 does not know this constant, so it refuses the record.
    assertThat(new String(JournalCodec.encode(read), UTF_8)).contains("\"allow\":\"COPY\"");
  }

  @Test
  void theEngineRefusesAllOtherCommands() {
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    TargetCopy own = started(KEY, SOUTH);

    assertThat(
            List.of(
                TestName.delete("db", empty(), true),
                new Command.VerifyImage(image.imageId()),
                new Command.ControlJob(own.jobId(), empty(), Command.Action.PAUSE)))
        .allSatisfy(command -> assertThat(refusal(command)).contains("may only copy"));
  }

  @Test
  void aLimitedKeyCopiesOnlyItsImagesBetweenItsRegions() {
    addKey(KEY, WEB_TO_SOUTH, empty());
    CopyRequest allowed = web.copy("web", to(SOUTH));

    assertThat(
            List.of(
                copy("web", to(WEST)),
                copy("db", to(SOUTH)),
                copy("missing", to(SOUTH)),
                copy(db.imageId().value(), TestImages.named(SOUTH, "web", empty())),
                copy("web", TestImages.named(SOUTH, "other", empty())),
                copy("web", to(SOUTH).withBaseId(Optional.of(db.imageId().value()))),
                new SubmitCopy(allowed.withRegion(WEST.value())),
                new SubmitCopy(
                    allowed
                        .withImageId(empty())
                        .withSnapshotId(Optional.of(db.snapshots().get(0).value()))),
                new SubmitCopy(
                    allowed.withImageId(Optional.of(image.imageId().value())), CopyOption.ECS)))
        .allSatisfy(command ->
            assertThat(refusal(command)).contains("may only copy web in north-1, south-1"));
    assertThat(send(KEY, new SubmitCopy(allowed)).refusal()).isEmpty();
  }

  @Test
  void itGivesNoOtherNameToAVersionThatIsNotReleased() {
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    web.imported();
    web.run(VersionAction.ROLLBACK, "web:2");

    assertThat(refusal(copy("web:2", TestImages.named(SOUTH, "prod", empty()))))
        .contains("not released");
  }

  @Test
  void aVersionThatItPutsUnderAnotherNameIsItsRecord() {
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    started(KEY, WEST);

    send(KEY, copy("web", TestImages.named(SOUTH, "prod", empty())));

    assertThat(new AccessKeyRecords(cluster.state, ACME, KEY).versions())
        .extracting(version -> version.id().nameId().name())
        .containsExactly("prod");
  }

  @Test
  void itAddsNoVersionToANameWithImportsOrARule() {
    addKey(KEY, AccessScope.ALL_COPIES, empty());

    assertThat(refusal(copy("web", TestImages.named(SOUTH, "db", empty()))))
        .contains("cannot add a version to db");
    web.copied("web", to(SOUTH));
    web.work();
    web.run(TestName.delete("web:1", Optional.of(NORTH), false));
    assertThat(send(KEY, copy("db", TestImages.named(WEST, "web", empty()))).refusal()).isEmpty();

    web.set(TestRule.to(SOUTH));

    assertThat(refusal(copy("db", TestImages.named(SOUTH, "web", empty()))))
        .contains("cannot add a version to web");
  }

  @Test
  void itCancelsOnlyItsOwnJobs() {
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    TargetCopy own = started(KEY, SOUTH);
    TargetCopy owners = started("ak-acme", WEST);

    assertThat(
            List.of(
                cancel(owners),
                new CatalogCommand.CancelCopy(
                    WEST.value(), owners.imageId().orElseThrow().value())))
        .allSatisfy(command ->
            assertThat(refusal(command)).contains("only the jobs that it has submitted"));
    assertThat(send(KEY, cancel(own)).refusal()).isEmpty();
  }

  @ParameterizedTest
  @EnumSource(names = {"DISABLE", "DELETE"})
  void itsJobEndsWithIt(KeyChange change) {
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    TargetCopy own = started(KEY, SOUTH);
    TargetCopy owners = started("ak-acme", WEST);
    assertThat(cluster.job(own.jobId()).accessKeyId()).contains(KEY);

    cluster.done(ROOT, new ChangeAccessKey(ACME.value(), KEY, change));

    assertFailed(own, "is disabled or deleted");
    assertThat(cluster.again(owners).state().isTerminal()).isFalse();
    assertThat(
            cluster.refusal(
                ACME, new Command.ControlJob(own.jobId(), empty(), Command.Action.RETRY)))
        .contains(KEY);
  }

  @Test
  void itsPausedJobEndsWhenItExpires() {
    addKey(KEY, AccessScope.ALL_COPIES, Optional.of(cluster.now.plusSeconds(60)));
    TargetCopy own = started(KEY, SOUTH);
    cluster.control(own.jobId(), Command.Action.PAUSE);
    cluster.pass(Duration.ofSeconds(59));
    assertThat(cluster.again(own).state()).isInstanceOf(TargetState.Paused.class);

    cluster.pass(Duration.ofSeconds(11));

    assertFailed(own, "has expired");
  }

  @Test
  void aRequestInFlightGainsNothingFromTheDeletionOfItsKey() {
    addKey(KEY, WEB_TO_SOUTH, empty());
    cluster.done(ROOT, new ChangeAccessKey(ACME.value(), KEY, KeyChange.DELETE));

    assertThat(refusal(copy("db", to(WEST)))).contains("this access key was deleted");
  }

  @Test
  void onlyASuccessorWithTheSameScopeInheritsItsJobs() {
    addKey("ak-first", AccessScope.ALL_COPIES, empty());
    addKey(KEY, AccessScope.ALL_COPIES, empty());
    addKey("ak-narrow", WEB_TO_SOUTH, empty());
    TargetCopy copy = started("ak-first", WEST);

    cluster.done(
        ROOT, new ChangeAccessKey(ACME.value(), "ak-first", KeyChange.DISABLE, Optional.of(KEY)));
    assertThat(cluster.again(copy).state().isTerminal()).isFalse();
    cluster.done(
        ROOT, new ChangeAccessKey(ACME.value(), KEY, KeyChange.DISABLE, Optional.of("ak-narrow")));

    assertFailed(copy, "is disabled");
  }
}
