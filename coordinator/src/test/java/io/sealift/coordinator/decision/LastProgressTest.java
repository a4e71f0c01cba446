package io.sealift.coordinator.decision;

import static io.sealift.coordinator.decision.FakeRegions.ACME;
import static io.sealift.coordinator.decision.FakeRegions.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.model.FailureCode;
import io.sealift.protocol.message.TaskMessage;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The progress of an ended copy, as a coordinator shows it that has read only the journal. */
final class LastProgressTest {
  private final FakeRegions cluster = new FakeRegions();
  private TargetCopy target;
  private TaskMessage unfinished;

  @BeforeEach
  void oneSegmentIsFinishedAndOneIsNot() {
    cluster.agents(SOUTH, 4, 4);
    target =
        cluster.creating(FakeRegions.copy("t", cluster.image(0, 1), FakeRegions.to(SOUTH)), ACME);
    cluster.perform(cluster.take(TaskMessage.CopySegment.class));
    unfinished = cluster.take(TaskMessage.CopySegment.class);
    cluster.running(unfinished, 40);
  }

  private long bytesDone() {
    return new ProgressAggregator()
        .of(cluster.state, cluster.again(target), cluster.now)
        .bytesDone();
  }

  @Test
  void aCancelledCopyKeepsItsProgress() {
    cluster.control(target.jobId(), Command.Action.CANCEL);

    assertThat(bytesDone()).isEqualTo(140);
  }

  @Test
  void aFailedCopyKeepsItsProgress() {
    cluster.fail(unfinished, FailureCode.SOURCE_CORRUPT);

    assertThat(bytesDone()).isEqualTo(140);
  }
}
