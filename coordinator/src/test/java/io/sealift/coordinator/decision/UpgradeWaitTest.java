package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.NORTH;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static io.sealift.coordinator.decision.FakeRegions.copy;
import static io.sealift.coordinator.decision.FakeRegions.to;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.TaskMessage;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class UpgradeWaitTest {
  private final FakeRegions cluster = new FakeRegions();

  @Test
  void aTaskIsTriedEachHourAndAtOnceAfterTheUpgrade() {
    cluster.agents(NORTH, 1, 1);
    cluster.agents(SOUTH, 1, 1);
    CopyJobId job =
        cluster.accepted(ACME, new Command.SubmitCopy(copy("t", cluster.image(0), to(SOUTH))));
    for (int hour = 0; hour < 12; hour++) {
      refuseAndWait(60);
    }
    refuseAndWait(59);
    assertThat(cluster.tasks).isEmpty();
    assertThat(cluster.target(job, SOUTH).state().isTerminal()).isFalse();

    cluster.joined(SOUTH);
    cluster.pass(Duration.ofMillis(1));
    assertThat(cluster.tasks).hasSize(1);
  }

  private void refuseAndWait(int minutes) {
    cluster.fail(cluster.take(TaskMessage.PrepareTarget.class), FailureCode.NEEDS_UPGRADE);
    cluster.pass(Duration.ofMinutes(minutes));
  }
}
