package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.pull.PretendedLinks;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.protocol.message.TaskMessage.CopySegment;
import io.sealift.protocol.message.TransferMode;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A task that arrives again costs no second download. Its segment has 3 MiB of new data. */
@Tag("gate")
class RepeatedTaskTest extends WithTwoVersions {
  private static final int SIZE = 4 << 20;
  private static final int BLOCK = 512 << 10;
  private static final int PAYLOAD = SIZE * 3 / 4;
  private static final int HEADS = 32 << 10;

  @SuppressWarnings("NullAway.Init") // Set before each test.
  private TwoVersions.Copy copy;

  @BeforeEach
  void prepare() throws Exception {
    int fresh = BLOCK * 3 / 4;
    start(
        new SnapshotGeometry(SIZE, BLOCK, SIZE),
        disk -> {
          for (int at = 0; at < SIZE; at += BLOCK) {
            System.arraycopy(TwoVersions.random(fresh, 2 + at), 0, disk, at, fresh);
          }
          return disk;
        });
    copy = versions.prepare(cluster.south, versions.source);
  }

  private static CopySegment repeated(CopySegment task) {
    TaskHeader head = task.head();
    return task.withHead(
        new TaskHeader(head.taskId(), head.dispatch() + 1, head.jobId(), head.region()));
  }

  private FaultProxy linkFor(long bytes) throws Exception {
    return cluster.throughProxy(FaultProxy.Fault.OUTAGE, bytes, Integer.MAX_VALUE);
  }

  /** Delivers the task while the first request on the link waits. */
  private void deliverMeanwhile(FaultProxy link, CopySegment task) {
    FutureTask<ReportMessage> once = new FutureTask<>(() -> cluster.south.run(task));
    link.rewriting(
        request -> {
          once.run();
          return request;
        },
        answer -> answer);
  }

  @Test
  void noSecondAttemptStartsBesideARunningOne() throws Exception {
    CopySegment task = versions.task(cluster.south, copy, 0);
    try (FaultProxy link = linkFor(1 << 30)) {
      deliverMeanwhile(link, repeated(task));

      expect(cluster.south.run(task), SegmentSealed.class);

      assertThat(link.answered()).isLessThan(PAYLOAD + HEADS);
    }
    versions.commit(cluster.south, copy);
  }

  @Test
  void theNewerTaskRunsIfTheRunningAttemptFails() throws Exception {
    CopySegment task = versions.task(cluster.south, copy, 0);
    try (FaultProxy link = linkFor(1 << 30)) {
      deliverMeanwhile(link, repeated(task));
      cluster.south.reporter.loseNext();

      assertThat(expect(cluster.south.run(task), SegmentSealed.class).head().dispatch())
          .isEqualTo(2);

      assertThat(link.answered()).isLessThan(PAYLOAD + HEADS);
    }
  }

  @Test
  void aFinishedTaskIsAnsweredWithItsResult() throws Exception {
    CopySegment task = versions.task(cluster.south, copy, 0);
    try (FaultProxy link = linkFor(1 << 30)) {
      ReportMessage first = cluster.south.run(task);

      cluster.south.run(repeated(task));

      assertThat(link.answered()).isLessThan(PAYLOAD + HEADS);
      assertThat(cluster.south.reporter.published(ReportMessage.class)).endsWith(first, first);
    }
  }

  @ParameterizedTest
  @CsvSource({"PLAIN, true", "COMPACT, false"})
  void anOutageRepeatsNoByteThatHasArrived(TransferMode mode, boolean isLong) throws Exception {
    cluster.transfer = mode;
    if (isLong) {
      PretendedLinks.makeLong(cluster.south.services.links(), cluster.north.region);
    }
    CopySegment task = versions.task(cluster.south, copy, 0);
    long before = 3_000_000;
    try (FaultProxy link = linkFor(before)) {
      expect(cluster.south.run(task), AttemptFailed.class);
      assertThat(link.answered()).isEqualTo(before);
    }

    try (FaultProxy link = linkFor(1 << 30)) {
      expect(cluster.south.run(repeated(task)), SegmentSealed.class);

      assertThat(before + link.answered())
          .isLessThan((mode == TransferMode.PLAIN ? SIZE : PAYLOAD) + HEADS);
    }
    versions.commit(cluster.south, copy);
  }
}
