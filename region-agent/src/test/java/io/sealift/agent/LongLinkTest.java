package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.pull.PretendedLinks;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copies over a long link: several connections pull parts of a segment at the same time. */
@Tag("gate")
class LongLinkTest {
  private static final int BLOCK = 64 << 10;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(12_000_100, BLOCK, 8 << 20);

  private static final SnapshotId COPY = new SnapshotId("s-copy");

  @TempDir Path directory;
  private final byte[] disk = new byte[12_000_100];

  @SuppressWarnings("NullAway.Init") // Each test chooses how blocks are transferred.
  private FakeCoordinator cluster;

  @SuppressWarnings("NullAway.Init")
  private SourceSnapshot source;

  private void start(TransferMode transfer) throws Exception {
    new Random(5).nextBytes(disk);
    cluster = new FakeCoordinator(directory);
    cluster.transfer = transfer;
    source = cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
    PretendedLinks.makeLong(cluster.south.services.links(), cluster.north.region);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private List<SegmentReceipt> receipts() {
    return cluster.north.reporter.published(SegmentSealed.class).stream()
        .map(SegmentSealed::receipt)
        .toList();
  }

  private SnapshotPlan plan() {
    return cluster.copyPlan(COPY, source);
  }

  @ParameterizedTest
  @CsvSource({"PLAIN", "COMPACT"})
  void aCopyOverSeveralConnectionsIsEqual(TransferMode transfer) throws Exception {
    start(transfer);
    // A connection that breaks costs only its own part.
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.CUT, 700_000, 2)) {
      cluster.copied(cluster.south, KeyReference.SERVICE, plan(), receipts());

      assertThat(proxy.connections()).isGreaterThan(2);
    }
    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(disk);
    assertThat(cluster.south.reporter.published(SegmentSealed.class))
        .allSatisfy(segment ->
            assertThat(segment.transferredBytes())
                .isGreaterThanOrEqualTo(segment.receipt().plainBytes()));
  }

  @ParameterizedTest
  @CsvSource({"PLAIN, false", "PLAIN, true", "COMPACT, true"})
  void aCancelledCopyEndsWithinASecondWhileAllItsConnectionsStall(
      TransferMode transfer, boolean hasOlderVersion) throws Exception {
    start(transfer);
    if (hasOlderVersion) {
      byte[] older = disk.clone();
      for (int block = 0; block + BLOCK < older.length; block += 2 * BLOCK) {
        Arrays.fill(older, block, block + BLOCK, (byte) 1);
      }
      cluster.imported(cluster.south, "s-older", GEOMETRY, older);
      cluster.base = Optional.of(new SnapshotId("s-older"));
    }
    PreparedSnapshot prepared =
        cluster.prepare(
            cluster.south,
            KeyReference.SERVICE,
            plan(),
            List.of(cluster.grantTicket(source, cluster.south)));
    TaskMessage.CopySegment task =
        cluster.copyTask(cluster.south, plan(), prepared, receipts().get(0));
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.STALL, 50_000, 1000)) {
      CompletableFuture<AttemptFailed> attempt =
          CompletableFuture.supplyAsync(() -> failed(task), job -> new Thread(job).start());
      assertThat(proxy.stalled().await(5, TimeUnit.SECONDS)).isTrue();
      cluster
          .south
          .services
          .directives()
          .apply(
              new JobDirectives(
                  new CopyJobId("j-1"),
                  Map.of(
                      cluster.south.region,
                      new TargetDirective(TargetDirective.State.CANCELLED, Optional.empty()))));
      assertThat(attempt.get(1, TimeUnit.SECONDS).code()).isEqualTo(FailureCode.CANCELLED);
    }
  }

  private AttemptFailed failed(TaskMessage task) {
    try {
      return expect(cluster.south.run(task), AttemptFailed.class);
    } catch (ReportFailedException e) {
      throw new AssertionError(e);
    }
  }
}
