package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.WEST;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.state.AgentTask;
import io.sealift.model.AgentId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.TaskId;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.UntrustedText;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An agent of the west that knows the ids of what the south does. */
class ForeignReportTest {
  private static final AgentId INTRUDER = new AgentId("west-1");
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void agents() {
    cluster.agents(SOUTH, 4, 4);
  }

  private static TaskHeader asOfTheWest(TaskMessage task) {
    TaskHeader head = task.head();
    return new TaskHeader(head.taskId(), head.dispatch(), head.jobId(), WEST);
  }

  private TaskMessage preparation() {
    cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    return cluster.take(TaskMessage.PrepareTarget.class);
  }

  private AgentTask journaled(TaskMessage task) {
    return cluster.state.find(AgentTask.class, AgentTask.KIND + task.head().taskId()).orElseThrow();
  }

  @Test
  void itFailsNoTask() {
    TaskMessage task = preparation();
    AgentTask before = journaled(task);

    cluster.report(
        new ReportMessage.AttemptFailed(
            asOfTheWest(task),
            cluster.attempt(),
            INTRUDER,
            FailureCode.INTERNAL,
            new UntrustedText("because")));

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(journaled(task)).isEqualTo(before);
  }

  @Test
  void itKeepsNoTaskAlive() {
    TaskMessage task = preparation();
    cluster.agents(SOUTH, 1, 0);
    cluster.running(task, 0);

    for (int seconds = 0; seconds < 31; seconds++) {
      cluster.report(
          new ReportMessage.AttemptsRunning(
              INTRUDER,
              WEST,
              List.of(new ReportMessage.RunningAttempt(asOfTheWest(task), cluster.attempt(), 0))));
      cluster.listen(Duration.ofSeconds(1), SOUTH, 1, 0);
    }

    assertThat(journaled(task).failures()).isEqualTo(1);
  }

  @Test
  void itEndsNoOperation() {
    CopyJobId operation =
        cluster.accepted(
            ACME,
            new Command.CreateKey(
                SOUTH.value(), Optional.of("a key"), Optional.empty(), Optional.empty()));
    TaskMessage.ChangeKey task = cluster.take(TaskMessage.ChangeKey.class);

    cluster.report(
        new ReportMessage.SnapshotsVerified(
            new TaskHeader(new TaskId("t-own"), 1, task.head().jobId(), WEST),
            cluster.attempt(),
            INTRUDER,
            1,
            1,
            List.of()));

    assertThat(cluster.operation(operation).state()).isEqualTo(OperationState.RUNNING);
  }

  @Test
  void itTakesNoKeyFromItsOwner() {
    KeyId id = cluster.key(ACME, SOUTH);
    KeyDescription key = cluster.key(id).orElseThrow().description();

    cluster.report(
        new ReportMessage.KeyChanged(
            new TaskHeader(new TaskId("t-own"), 1, new CopyJobId("j-own"), WEST),
            cluster.attempt(),
            INTRUDER,
            new KeyDescription(
                id,
                WEST,
                Optional.empty(),
                KeyState.DISABLED,
                1,
                "",
                cluster.now,
                Optional.empty(),
                Optional.empty(),
                0)));

    assertThat(cluster.last.fencedResults()).isEqualTo(1);
    assertThat(cluster.key(id).orElseThrow().description()).isEqualTo(key);
  }
}
