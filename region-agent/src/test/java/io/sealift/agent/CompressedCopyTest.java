package io.sealift.agent;

import static io.sealift.agent.TestCluster.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.copy.CopyJobId;
import io.sealift.copy.FailureCode;
import io.sealift.copy.KeyReference;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.CopyMode;
import io.sealift.protocol.DirectiveMessage.JobDirectives;
import io.sealift.protocol.PreparedSnapshot;
import io.sealift.protocol.ReportMessage.AttemptFailed;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import io.sealift.protocol.SegmentReceipt;
import io.sealift.protocol.SnapshotPlan;
import io.sealift.protocol.SourceSnapshot;
import io.sealift.protocol.TargetDirective;
import io.sealift.protocol.Transfer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Copies over a slow link: their blocks arrive compressed. */
@Tag("slow")
class CompressedCopyTest {
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(3_000_100, 64 << 10, 1 << 20);
  private static final SnapshotId COPY = new SnapshotId("s-copy");

  @TempDir Path directory;
  private final byte[] disk = disk();

  @SuppressWarnings("NullAway.Init") // Each test chooses when its links are compressed.
  private TestCluster cluster;

  @SuppressWarnings("NullAway.Init")
  private SourceSnapshot source;

  /** Random words, so the disk becomes much smaller when it is compressed. */
  private static byte[] disk() {
    byte[] bytes = new byte[3_000_100];
    Random random = new Random(5);
    for (int i = 0; i < bytes.length; i++) {
      bytes[i] = (byte) ('a' + random.nextInt(4));
    }
    return bytes;
  }

  private void start(Transfer transfer) throws Exception {
    cluster = new TestCluster(directory);
    cluster.transfer = transfer;
    source = cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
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
    return new SnapshotPlan(COPY, GEOMETRY, Optional.of(source));
  }

  private long transferred(CopyMode mode) throws Exception {
    cluster.copied(cluster.south, mode, KeyReference.SERVICE, plan(), receipts());
    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(disk);
    long transferred =
        cluster.south.reporter.published(SegmentSealed.class).stream()
            .mapToLong(SegmentSealed::transferredBytes)
            .sum();
    cluster.north.awaitSent(transferred);
    return transferred;
  }

  @ParameterizedTest
  @EnumSource(names = {"VERBATIM", "RESEALED"})
  void aCopyIsEqualAndCrossesInAThirdOfItsSize(CopyMode mode) throws Exception {
    start(Transfer.COMPACT);

    assertThat(transferred(mode)).isLessThan(disk.length / 3);
  }

  /** A new build of an image has most of its files, but at other places. */
  @ParameterizedTest
  @EnumSource(names = {"VERBATIM", "RESEALED"})
  void pagesThatMovedDoNotCrossAgainUnlessTheyAreDamaged(CopyMode mode) throws Exception {
    cluster = new TestCluster(directory);
    cluster.transfer = Transfer.COMPACT;
    new Random(9).nextBytes(disk);
    source = cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
    byte[] old = new byte[disk.length];
    int moved = 300 * 4096;
    System.arraycopy(disk, 0, old, moved, disk.length - moved);
    System.arraycopy(disk, disk.length / 4096 * 4096 - moved, old, 0, moved);
    cluster.imported(cluster.south, "s-old", GEOMETRY, old);
    cluster.base = Optional.of(new SnapshotId("s-old"));
    SegmentReceipt damaged = cluster.south.reporter.published(SegmentSealed.class).get(2).receipt();
    SealedCopyTest.flip(
        TestCluster.file(
            cluster.south, new SnapshotId("s-old"), damaged.segment(), damaged.attempt()),
        70_000);
    int reported = cluster.south.reporter.published(SegmentSealed.class).size();

    cluster.copied(cluster.south, mode, KeyReference.SERVICE, plan(), receipts());

    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(disk);
    assertThat(
            cluster.south.reporter.published(SegmentSealed.class).stream()
                .skip(reported)
                .mapToLong(SegmentSealed::transferredBytes)
                .sum())
        .isLessThan(disk.length / 10);
  }

  @Test
  void aCopyWithARateLimitIsCompressed() throws Exception {
    start(Transfer.AUTO);
    TargetDirective limited =
        new TargetDirective(TargetDirective.State.RUN, Optional.of(10_000_000L));
    cluster
        .south
        .services
        .directives()
        .apply(new JobDirectives(new CopyJobId("j-1"), Map.of(cluster.south.region, limited)));

    assertThat(transferred(CopyMode.RESEALED)).isLessThan(disk.length / 2);
  }

  @Test
  void aSourceThatCannotCompressSendsItsBlocksUnchanged() throws Exception {
    start(Transfer.COMPACT);
    try (PlainSource busy = new PlainSource(cluster.north.registration())) {
      cluster.south.meet(busy.registration());

      assertThat(transferred(CopyMode.RESEALED)).isGreaterThan(disk.length);
    }
  }

  @ParameterizedTest
  @EnumSource(names = {"VERBATIM", "RESEALED"})
  void aBlockThatIsBadAtTheSourceIsNamed(CopyMode mode) throws Exception {
    start(Transfer.COMPACT);
    SegmentReceipt receipt = receipts().get(0);
    SealedCopyTest.flip(
        TestCluster.file(cluster.north, source.snapshotId(), 0, receipt.attempt()), 80_000);
    PreparedSnapshot prepared =
        cluster.prepare(
            cluster.south,
            mode,
            KeyReference.SERVICE,
            plan(),
            List.of(cluster.grantTicket(source, cluster.south)));

    AttemptFailed failed =
        expect(
            cluster.south.run(cluster.copyTask(cluster.south, mode, plan(), prepared, receipt)),
            AttemptFailed.class);

    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(failed.reason()).startsWith("block 1 of segment 0 of snapshot s-source");
  }
}
