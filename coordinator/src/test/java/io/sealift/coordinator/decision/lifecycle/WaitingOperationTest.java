package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.AccountCommand;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.decision.TestAccounts;
import io.sealift.coordinator.decision.message.JobDirectiveFactory;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.query.CatalogReader;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildProgress;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class WaitingOperationTest {
  private static final Instant NOW = Instant.EPOCH;

  private final FakeRegions cluster = new FakeRegions();
  private final LiveAgents agents = new LiveAgents();

  private Optional<String> waitingReason(CopyJobId id) {
    return new CatalogReader(new ProgressAggregator(), agents)
        .operation(cluster.state, ACME, id, NOW)
        .orElseThrow()
        .waitingReason();
  }

  private TaskMessage.ReadManifests rebuild() {
    Account administrator = TestAccounts.account(ACME, AccountRole.ADMINISTRATOR);
    cluster.state.apply(administrator.key(), administrator);
    cluster.agents(NORTH, 4, 4);
    cluster.accepted(
        ACME, new Command.RebuildRegion(NORTH.value(), Operation.Effect.ADD, List.of()));
    return cluster.take(TaskMessage.ReadManifests.class);
  }

  @Test
  void aRebuildSaysThatItWaitsUntilAnAgentIsHeard() {
    CopyJobId id = rebuild().head().jobId();
    assertThat(waitingReason(id)).contains("region north-1 is offline");

    agents.recordRegistration(TestAgents.withVault("one", NORTH, Optional.empty(), NOW), NOW);

    assertThat(waitingReason(id)).isEmpty();
  }

  @Test
  void aCancelledRebuildIgnoresLateReportsAndFreesItsRegion() {
    Image image = cluster.image(0);
    TaskMessage.ReadManifests task = rebuild();
    CopyJobId id = task.head().jobId();

    cluster.done(ACME, new Command.CancelOperation(id));
    cluster.report(
        new ReportMessage.ManifestsRead(
            task.head(), cluster.attempt(), new AgentId("one"), Optional.empty()));

    assertThat(cluster.operation(id).state()).isEqualTo(OperationState.CANCELLED);
    assertThat(cluster.state.image(image.imageId())).contains(image);
    assertThat(cluster.state.task(task.head().taskId())).isEmpty();
    assertThat(RebuildScheduler.mayDelete(cluster.state, NORTH)).isTrue();
  }

  @Test
  void aRebuildThatHasBegunOrIsAutomaticCannotBeCancelled() {
    Operation operation = cluster.operation(rebuild().head().jobId());
    Command cancel = new Command.CancelOperation(operation.operationId());

    cluster.state.apply(
        operation.key(),
        operation.withKind(
            RebuildScheduler.newRebuild(Operation.Effect.ADD)
                .withTally(RebuildProgress.NONE.countAdded())));
    assertThat(cluster.refusal(ACME, cancel)).contains("already added");

    cluster.state.apply(
        operation.key(),
        operation.withKind(
            new Operation.Rebuild(
                Operation.Effect.ADD, RebuildProgress.NONE, List.of(), true, List.of(), false)));
    assertThat(cluster.refusal(ACME, cancel)).contains("recovery needs");
  }

  @Test
  void onlyItsOwnerCancelsAVerificationAndMayRepeatThat() {
    CopyJobId id = verify(cluster.image(0));
    Command cancel = new Command.CancelOperation(id);
    assertThat(cluster.refusal(FakeRegions.BOLD, cancel)).startsWith("NOT_FOUND");

    cluster.done(ACME, cancel);
    cluster.done(ACME, cancel);

    assertThat(cluster.operation(id).state()).isEqualTo(OperationState.CANCELLED);
  }

  @Test
  void aKeyChangeCannotBeCancelled() {
    Command disable =
        new Command.ChangeKey(
            cluster.key(ACME, NORTH).value(), KeyAction.DISABLE, Optional.empty());
    Command cancel = new Command.CancelOperation(cluster.accepted(ACME, disable));
    assertThat(cluster.refusal(ACME, cancel)).contains("may already have changed the key");

    cluster.work();

    assertThat(cluster.refusal(ACME, cancel)).endsWith("it has ended");
  }

  @Test
  void onlyTheOwnerCancelsSoTheApiSendsAnAdministratorsCancelAsTheOwner() {
    CopyJobId id = verify(cluster.image(0));
    Account administrator = TestAccounts.account(FakeRegions.BOLD, AccountRole.ADMINISTRATOR);
    cluster.state.apply(administrator.key(), administrator);

    assertThat(cluster.refusal(FakeRegions.BOLD, new Command.CancelOperation(id)))
        .endsWith("there is no operation " + id);
  }

  /** Its task may wait in Kafka for a day, and an agent runs a task without a directive. */
  @Test
  void agentsKnowOfACancelUntilTheOperationIsArchived() {
    CopyJobId id = verify(cluster.image(0));
    cluster.done(ACME, new Command.CancelOperation(id));

    cluster.pass(Duration.ofDays(2));
    assertThat(JobDirectiveFactory.expired(cluster.last)).doesNotContain(id);

    cluster.pass(Duration.ofDays(30));
    assertThat(JobDirectiveFactory.expired(cluster.last)).contains(id);
  }

  @Test
  void verificationsTakeTurnsAndLeaveSlotsForOtherWork() {
    Image image = cluster.image(0);
    cluster.agents(NORTH, 2, 2);
    agents.recordRegistration(TestAgents.withVault("one", NORTH, Optional.empty(), NOW), NOW);
    CopyJobId first = verify(image);
    CopyJobId second = verify(image);

    assertThat(cluster.all(TaskMessage.VerifySnapshots.class)).hasSize(1);
    assertThat(waitingReason(first)).isEmpty();
    assertThat(waitingReason(second).orElseThrow()).endsWith("come first");
    assertThat(verify(image)).isEqualTo(second);

    cluster.work();

    assertThat(cluster.operation(second).state()).isEqualTo(OperationState.SUCCEEDED);
  }

  @Test
  void theVerificationsOfAnAccountHaveALimitAndEndWithItsLastKey() {
    Account account = TestAccounts.account(ACME, AccountRole.OPERATOR);
    Account administrator = TestAccounts.account(FakeRegions.BOLD, AccountRole.ADMINISTRATOR);
    List.of(account, administrator).forEach(each -> cluster.state.apply(each.key(), each));
    Image image = cluster.image(0);
    IntStream.range(0, 50).mapToObj(i -> cluster.image(0)).toList().forEach(this::verify);
    assertThat(cluster.refusal(ACME, new Command.VerifyImage(image.imageId())))
        .contains("50 unfinished verifications");

    cluster.done(
        FakeRegions.BOLD,
        new AccountCommand.ChangeAccessKey(
            ACME.value(), "ak-" + ACME, AccountCommand.KeyChange.DISABLE));

    assertThat(cluster.state.references().operationsOf(ACME)).isEmpty();
  }

  @Test
  void aKeyThatIsBeingCreatedKeepsItsName() {
    Command create =
        new Command.CreateKey(
            NORTH.value(), Optional.empty(), Optional.empty(), Optional.of("prod"));
    cluster.accepted(ACME, create);
    assertThat(cluster.refusal(ACME, create)).contains("is still being created");

    cluster.work();

    assertThat(cluster.refusal(ACME, create)).endsWith("already exists");
  }

  private CopyJobId verify(Image image) {
    return cluster.accepted(ACME, new Command.VerifyImage(image.imageId()));
  }
}
