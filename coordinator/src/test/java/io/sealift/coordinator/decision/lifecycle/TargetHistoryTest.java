package io.sealift.coordinator.decision.lifecycle;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.Command.Action;
import io.sealift.coordinator.decision.FakeRegions;
import io.sealift.coordinator.state.TargetHistory;
import io.sealift.coordinator.state.TargetId;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.TaskMessage;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which states of a target are remembered. */
class TargetHistoryTest {
  private final FakeRegions cluster = new FakeRegions();

  @BeforeEach
  void agents() {
    cluster.agents(NORTH, 4, 4);
    cluster.agents(SOUTH, 4, 4);
  }

  private List<String> history(CopyJobId job) {
    return TargetHistory.of(cluster.state, new TargetId(job, SOUTH)).states().stream()
        .map(state -> state.getClass().getSimpleName())
        .toList();
  }

  @Test
  void allItsStatesAreRememberedAndThoseOfEachRound() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    cluster.control(job, Action.PAUSE);
    cluster.control(job, Action.RESUME);
    cluster.work();
    assertThat(history(job))
        .containsExactly(
            "Waiting",
            "Preflight",
            "Paused",
            "Waiting",
            "Preflight",
            "Creating",
            "Committing",
            "Available");

    CopyJobId other =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("u", cluster.image(0), to(SOUTH))));
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.KEY_DISABLED);
    cluster.control(other, Action.RETRY);
    assertThat(history(other))
        .containsExactly("Waiting", "Preflight", "CreateFailed", "Waiting", "Preflight");
  }

  @Test
  void onlyTheLastStatesAreRemembered() {
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    for (int i = 0; i < 40; i++) {
      cluster.control(job, Action.PAUSE);
      cluster.control(job, Action.RESUME);
    }

    assertThat(history(job)).hasSize(50).endsWith("Paused", "Waiting", "Preflight");
  }
}
