package io.sealift.coordinator.job;

import static io.sealift.coordinator.job.TestCluster.ACME;
import static io.sealift.coordinator.job.TestCluster.NORTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.job.lifecycle.Rebuilding;
import io.sealift.coordinator.progress.LiveAgents;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.Operation;
import io.sealift.coordinator.state.RebuildTally;
import io.sealift.coordinator.view.CatalogReader;
import io.sealift.copy.AgentId;
import io.sealift.copy.CopyJobId;
import io.sealift.protocol.ReportMessage;
import io.sealift.protocol.TaskMessage;
import io.sealift.protocol.TaskMessage.KeyAction;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class WaitingOperationTest {
  private static final Instant NOW = Instant.EPOCH;

  private final TestCluster cluster = new TestCluster();
  private final LiveAgents agents = new LiveAgents();

  private Optional<String> waitingReason(CopyJobId id) {
    return new CatalogReader(new ProgressAggregator(), agents)
        .operation(cluster.state, ACME, id, NOW)
        .orElseThrow()
        .waitingReason();
  }

  private TaskMessage.ReadManifests rebuild() {
    Account administrator = TestAccounts.account(ACME, Account.Role.ADMINISTRATOR);
    cluster.state.apply(administrator.key(), administrator);
    cluster.agents(NORTH, 4, 4);
    cluster.accepted(ACME, new Command.RebuildRegion(NORTH.value(), Operation.Effect.ADD));
    return cluster.take(TaskMessage.ReadManifests.class);
  }

  @Test
  void aRebuildSaysThatItWaitsUntilAnAgentIsHeard() {
    CopyJobId id = rebuild().head().jobId();
    assertThat(waitingReason(id)).contains("region north-1 has no running agent");

    agents.heard(TestAgents.withVault("one", NORTH, Optional.empty(), NOW), NOW);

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

    assertThat(cluster.operation(id).state()).isEqualTo(Operation.State.CANCELLED);
    assertThat(cluster.state.image(image.imageId())).contains(image);
    assertThat(cluster.state.task(task.head().taskId())).isEmpty();
    assertThat(Rebuilding.mayDelete(cluster.state, NORTH)).isTrue();
  }

  @Test
  void aRebuildThatHasBegunOrIsAutomaticCannotBeCancelled() {
    Operation operation = cluster.operation(rebuild().head().jobId());
    Command cancel = new Command.CancelOperation(operation.operationId());

    cluster.state.apply(
        operation.key(),
        operation.with(Rebuilding.begun(Operation.Effect.ADD).with(RebuildTally.NONE.withAdded())));
    assertThat(cluster.refusal(ACME, cancel)).contains("already rebuilt");

    cluster.state.apply(
        operation.key(),
        operation.with(
            new Operation.Rebuild(Operation.Effect.ADD, RebuildTally.NONE, List.of(), true)));
    assertThat(cluster.refusal(ACME, cancel)).contains("recovery needs");
  }

  @Test
  void onlyItsOwnerCancelsAVerificationAndMayRepeatThat() {
    CopyJobId id = cluster.accepted(ACME, new Command.VerifyImage(cluster.image(0).imageId()));
    Command cancel = new Command.CancelOperation(id);
    assertThat(cluster.refusal(TestCluster.BOLD, cancel)).startsWith("NOT_FOUND");

    cluster.done(ACME, cancel);
    cluster.done(ACME, cancel);

    assertThat(cluster.operation(id).state()).isEqualTo(Operation.State.CANCELLED);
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
}
