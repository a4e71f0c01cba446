package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.coordinator.state.TargetState;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.ImageId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

/** What it means, and what it does not mean, that nothing is heard of a task. */
class SilenceTest {
  private final FakeRegions cluster = new FakeRegions();

  private CopyJobId verification() {
    return verification(cluster.image(0).imageId());
  }

  private CopyJobId verification(ImageId image) {
    return cluster.accepted(ACME, new Command.VerifyImage(image));
  }

  private TaskMessage taskWithANewReport() {
    verification();
    TaskMessage task = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.listen(Duration.ofMinutes(5), NORTH, 2, 1);
    cluster.tasks.clear();
    cluster.running(task, 0);
    return task;
  }

  private AgentTask task(TaskMessage message) {
    return cluster
        .state
        .find(AgentTask.class, AgentTask.KIND + message.head().taskId())
        .orElseThrow();
  }

  @Test
  void outagesOfKafkaEndNoTaskHoweverManyAndLong() {
    CopyJobId verification = verification();
    TaskMessage task = cluster.take(TaskMessage.VerifySnapshots.class);

    for (long seconds : new long[] {31, 31, 31, 31, 31, 86_400}) {
      cluster.agents(NORTH, 1, 0);
      cluster.running(task, 0);
      cluster.pass(Duration.ofSeconds(seconds));
    }
    cluster.agents(NORTH, 1, 0);

    assertThat(cluster.tasks).isEmpty();
    assertThat(task(task).failures()).isZero();
    cluster.perform(task);
    assertThat(cluster.operation(verification).state()).isEqualTo(OperationState.SUCCEEDED);
  }

  @Test
  void whatAnOutageHasLostIsPublishedAgainAndHasNotFailed() {
    verification();
    TaskMessage task = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.agents(NORTH, 1, 0);
    cluster.running(task, 0);
    cluster.pass(Duration.ofHours(1));

    cluster.listen(Duration.ofSeconds(16), NORTH, 1, 1);

    assertThat(cluster.take(TaskMessage.VerifySnapshots.class).head().dispatch()).isEqualTo(2);
    assertThat(task(task).failures()).isZero();
  }

  @Test
  void aTaskThatLaterOnesHaveOvertakenIsPublishedAgainInABusyRegion() {
    ImageId image = cluster.image(0).imageId();
    cluster.listen(Duration.ofSeconds(10), NORTH, 4, 0);
    verification(image);
    TaskMessage lost = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.listen(Duration.ofSeconds(30), NORTH, 4, 0);
    verification(image);
    TaskMessage later = cluster.take(TaskMessage.VerifySnapshots.class);
    assertThat(cluster.tasks).isEmpty();

    cluster.running(later, 0);
    cluster.listen(Duration.ofSeconds(1), NORTH, 4, 0);

    assertThat(cluster.tasks)
        .singleElement()
        .satisfies(again -> assertThat(again.head().taskId()).isEqualTo(lost.head().taskId()));
    assertThat(task(lost).failures()).isZero();
  }

  @Test
  void aNewOwnerListensBeforeItPublishesAgain() {
    TaskMessage task = taskWithANewReport();

    cluster.takeOver(cluster.policy);
    cluster.listen(Duration.ofSeconds(5), NORTH, 2, 1);
    assertThat(cluster.tasks).isEmpty();
    cluster.running(task, 0);
    cluster.listen(Duration.ofSeconds(14), NORTH, 2, 1);

    assertThat(cluster.tasks).isEmpty();
  }

  @Test
  void aNewOwnerDoesNotCountTheTimeBeforeItReadReports() {
    taskWithANewReport();

    cluster.takeOver(cluster.policy);
    cluster
        .decider()
        .agentRegistered(
            TestAgents.agent("agent", NORTH, 2, 1, cluster.now), cluster.now.minusSeconds(7));
    cluster.pass(Duration.ofSeconds(1));

    assertThat(cluster.tasks).isEmpty();
  }

  @Test
  void aLateReportOfAFailedAttemptPublishesNoOtherTaskAgain() {
    ImageId image = cluster.image(0).imageId();
    cluster.listen(Duration.ofSeconds(10), NORTH, 4, 0);
    verification(image);
    TaskMessage failing = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.listen(Duration.ofSeconds(1), NORTH, 4, 0);
    verification(image);
    TaskMessage waiting = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.listen(Duration.ofSeconds(10), NORTH, 4, 0);

    cluster.fail(failing, FailureCode.STORE_FAILED);
    cluster.running(failing, 0);
    cluster.listen(Duration.ofSeconds(1), NORTH, 4, 0);

    assertThat(cluster.tasks)
        .noneMatch(task -> task.head().taskId().equals(waiting.head().taskId()));
  }

  @Test
  void anAgentThatStartsInABusyRegionCausesNoSecondPublication() {
    ImageId image = cluster.image(0).imageId();
    cluster.listen(Duration.ofSeconds(10), NORTH, 1, 0);
    verification(image);
    TaskMessage waiting = cluster.take(TaskMessage.VerifySnapshots.class);
    cluster.listen(Duration.ofSeconds(10), NORTH, 1, 0);

    cluster.agent(NORTH, "new", 1, 1);
    cluster.pass(Duration.ofSeconds(1));
    assertThat(cluster.tasks).isEmpty();

    cluster.listen(Duration.ofSeconds(8), NORTH, 1, 1);
    assertThat(cluster.tasks)
        .extracting(task -> task.head().taskId())
        .contains(waiting.head().taskId());
  }

  @Test
  void failuresAreForgottenWhenAnAttemptGetsFurtherThanAllBeforeIt() {
    CopyJobId verification = verification();
    for (long bytes = 1; bytes <= 20; bytes++) {
      TaskMessage task = cluster.take(TaskMessage.VerifySnapshots.class);
      cluster.running(task, bytes);
      cluster.fail(task, FailureCode.STORE_FAILED);
      cluster.pass(Duration.ofSeconds(16));
    }
    assertThat(cluster.operation(verification).state()).isEqualTo(OperationState.RUNNING);

    for (int more = 1; more <= 4; more++) {
      TaskMessage task = cluster.take(TaskMessage.VerifySnapshots.class);
      cluster.running(task, 20);
      cluster.fail(task, FailureCode.STORE_FAILED);
      cluster.pass(Duration.ofSeconds(16));
    }

    assertThat(cluster.operation(verification).state()).isEqualTo(OperationState.FAILED);
  }

  @Test
  void aStepOfTheWallClockEndsNoUploadAndNoOutage() {
    CopyJobId copy =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.SOURCE_UNREACHABLE);
    CopyJobId upload = cluster.creatingImport(ACME, "u", java.util.Optional.empty()).jobId();
    cluster.pass(Duration.ofSeconds(11));

    cluster.clockError = Duration.ofDays(30);
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.SOURCE_UNREACHABLE);
    cluster.pass(Duration.ofSeconds(11));

    assertThat(cluster.target(copy, SOUTH).state()).isInstanceOf(TargetState.Preflight.class);
    assertThat(cluster.target(upload, NORTH).state()).isInstanceOf(TargetState.Creating.class);
  }

  @Test
  void aWallClockThatIsSetBackHoldsNoRetry() {
    cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.SOURCE_UNREACHABLE);

    cluster.clockError = Duration.ofHours(-2);
    cluster.pass(Duration.ofSeconds(1));

    assertThat(cluster.all(TaskMessage.PrepareTarget.class)).hasSize(1);
  }
}
