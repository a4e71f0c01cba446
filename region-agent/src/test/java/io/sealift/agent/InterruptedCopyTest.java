package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static io.sealift.agent.TwoVersions.BLOCK;
import static io.sealift.agent.TwoVersions.OLD;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.PartialSegmentHead;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.pull.PretendedLinks;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Attempts that end in the middle of a segment. The next one fetches only the rest. */
@Tag("gate")
class InterruptedCopyTest extends WithTwoVersions {
  private static final SnapshotGeometry ONE = new SnapshotGeometry(16 * BLOCK, BLOCK, 16 * BLOCK);
  private static final SnapshotGeometry LARGE = new SnapshotGeometry(8 << 20, 512 << 10, 8 << 20);
  private static final int HEAD = SegmentEncryptor.headLength(ONE, 0);

  /** Room for the heads of a file and of HTTP answers. */
  private static final int HEADS = 8 << 10;

  @SuppressWarnings("NullAway.Init") // Each test chooses its disks.
  private TwoVersions.Copy copy;

  private void prepare(SnapshotGeometry geometry, UnaryOperator<byte[]> change) throws Exception {
    start(geometry, change);
    copy = versions.prepare(cluster.south, versions.source);
  }

  private void prepareFirstCopy() throws Exception {
    prepare(ONE, disk -> disk);
    cluster.base = Optional.empty();
  }

  /** Runs an attempt that finds only what earlier ones have left on the disk. */
  private ReportMessage attempt() throws Exception {
    PretendedLinks.forgetPartialReads(cluster.south.services.links());

    return cluster.south.run(versions.task(cluster.south, copy, 0));
  }

  /**
   * Runs an attempt whose link goes down after these bytes. A pause ends its retries, which take
   * seconds.
   */
  private void interruptAfter(long bytes) throws Exception {
    try (FaultProxy proxy =
        cluster.throughProxy(FaultProxy.Fault.OUTAGE, bytes, Integer.MAX_VALUE)) {
      proxy.rewriting(
          request -> {
            if (proxy.answered() == bytes) {
              order(TargetDirective.State.PAUSED);
            }
            return request;
          },
          answer -> answer);
      assertThat(expect(attempt(), AttemptFailed.class).code()).isEqualTo(FailureCode.PAUSED);
    }
    order(TargetDirective.State.RUN);
  }

  /** Runs the last attempt, and checks the copy. Returns the bytes on the link. */
  private long rest() throws Exception {
    try (FaultProxy proxy =
        cluster.throughProxy(FaultProxy.Fault.OUTAGE, 1 << 30, Integer.MAX_VALUE)) {
      expect(attempt(), SegmentSealed.class);
      // Only the checks of reused blocks stay, for the next version.
      assertThat(cluster.south.spareFiles("")).isEqualTo(cluster.south.spareFiles("checks."));
      versions.commit(cluster.south, copy);
      return proxy.answered();
    }
  }

  private void assertRestIs(int blocks) throws Exception {
    assertThat(rest()).isBetween((long) blocks * BLOCK, (long) blocks * BLOCK + HEADS);
  }

  private Path part() {
    assertThat(cluster.south.spareFiles("part.")).hasSize(1);
    return cluster.south.spareFiles("part.").get(0);
  }

  @Test
  void eachInterruptionRepeatsAtMostABlockAndTheReportCountsAllAttempts() throws Exception {
    prepareFirstCopy();

    for (int i = 0; i < 3; i++) {
      interruptAfter(4 * BLOCK + BLOCK / 2);
    }

    assertRestIs(4);
    List<SegmentSealed> reports = cluster.south.reporter.published(SegmentSealed.class);
    assertThat(reports.getLast().transferredBytes()).isEqualTo(16 * BLOCK + 4 * HEAD);
  }

  /** Each attempt in an outage leaves an empty file, and the number of files is limited. */
  @Test
  void aLongOutageKeepsTheBlocks() throws Exception {
    prepareFirstCopy();
    long bytes = 10 * BLOCK + BLOCK / 2;
    try (FaultProxy proxy =
        cluster.throughProxy(FaultProxy.Fault.OUTAGE, bytes, Integer.MAX_VALUE)) {
      assertThat(expect(attempt(), AttemptFailed.class).code())
          .isEqualTo(FailureCode.SOURCE_UNREACHABLE);
      assertThat(proxy.answered()).isEqualTo(bytes);
    }

    for (int i = 0; i < 70; i++) {
      cluster
          .south
          .services
          .store()
          .create(copy.plan().snapshotId(), 0, new AttemptId("a-" + i))
          .close();
    }

    assertRestIs(6);
  }

  /** Three quarters of each block are new, so the patch has four units. */
  @Test
  void aPatchedCopyRepeatsAtMostAUnitAlsoIfThePatchIsMadeAgain() throws Exception {
    int fresh = LARGE.blockSizeBytes() * 3 / 4;
    prepare(
        LARGE,
        disk -> {
          for (int at = 0; at < disk.length; at += LARGE.blockSizeBytes()) {
            System.arraycopy(TwoVersions.random(fresh, 2 + at), 0, disk, at, fresh);
          }
          return disk;
        });
    long before = 5 << 20;

    interruptAfter(before);
    long patch = Files.size(versions.sharedPatch(0));
    Files.delete(versions.sharedPatch(0));

    assertThat(before + rest()).isBetween(patch, patch + PatchWindow.maxBytes(LARGE));
    assertThat(cluster.north.patchedSegments()).isEqualTo(2);
  }

  @Test
  void aRepairKeepsTheBlocksThatItHasFetched() throws Exception {
    prepare(ONE, disk -> disk);
    for (int block = 0; block < 16; block += 2) {
      SealedCopyTest.flip(TwoVersions.file(cluster.south, OLD, 0), HEAD + block * BLOCK);
    }

    interruptAfter(5 * BLOCK + BLOCK / 2);

    assertRestIs(3);
  }

  /**
   * The equal blocks are written first. They wait at other places, because the others shrink to a
   * half.
   */
  @Test
  void blocksThatCameOutOfOrderAreKeptToo() throws Exception {
    prepare(
        ONE,
        disk -> {
          for (int block = 0; block < 16; block += 2) {
            Arrays.fill(disk, block * BLOCK, block * BLOCK + BLOCK / 2, (byte) 0);
          }
          return disk;
        });
    cluster.transfer = TransferMode.PLAIN;
    interruptAfter(BLOCK + BLOCK / 4);
    cluster.south.services.store().delete(OLD);

    interruptAfter(BLOCK + BLOCK / 4);

    assertRestIs(2);
  }

  @Test
  void aPauseKeepsTheBlocks() throws Exception {
    prepareFirstCopy();
    try (FaultProxy proxy =
        cluster.throughProxy(FaultProxy.Fault.STALL, 10 * BLOCK + BLOCK / 2, 1)) {
      FutureTask<ReportMessage> attempt = new FutureTask<>(this::attempt);
      new Thread(attempt).start();
      assertThat(proxy.stalled().await(20, TimeUnit.SECONDS)).isTrue();
      cluster.south.awaitDone(10 * BLOCK);
      order(TargetDirective.State.PAUSED);
      assertThat(expect(attempt.get(20, TimeUnit.SECONDS), AttemptFailed.class).code())
          .isEqualTo(FailureCode.PAUSED);
    }

    order(TargetDirective.State.RUN);

    assertRestIs(6);
  }

  private void order(TargetDirective.State state) {
    TargetDirective directive = new TargetDirective(state, Optional.empty());
    cluster
        .south
        .services
        .directives()
        .apply(new JobDirectives(cluster.job, Map.of(cluster.south.region, directive)));
  }

  @Test
  void aRestartOfTheAgentKeepsTheBlocks() throws Exception {
    prepareFirstCopy();
    interruptAfter(10 * BLOCK + BLOCK / 2);

    cluster.restartSouth();

    assertRestIs(6);
  }

  @Test
  void aFinishedFileWhoseReportWasLostIsNotFetchedAgain() throws Exception {
    prepareFirstCopy();
    cluster.south.reporter.loseNext();

    assertThatThrownBy(this::attempt).isInstanceOf(ReportFailedException.class);

    assertRestIs(0);
  }

  /** What a power cut or a bad disk does to the file of an attempt that has ten blocks. */
  enum Damage {
    EMPTY,
    HALF_A_HEAD,
    THREE_BLOCKS_AND_A_HALF,
    ONE_BAD_BLOCK,
    ONE_BAD_NOTE,
    GARBAGE
  }

  @ParameterizedTest
  @CsvSource({
    "EMPTY, 16",
    "HALF_A_HEAD, 16",
    "THREE_BLOCKS_AND_A_HALF, 13",
    "ONE_BAD_BLOCK, 7",
    "ONE_BAD_NOTE, 7",
    "GARBAGE, 16"
  })
  void aDamagedSpareFileCostsOnlyItsBadBlocks(Damage damage, int fetched) throws Exception {
    prepareFirstCopy();
    interruptAfter(10 * BLOCK + BLOCK / 2);
    byte[] bytes = Files.readAllBytes(part());

    switch (damage) {
      case EMPTY -> Files.write(part(), new byte[0]);
      case HALF_A_HEAD -> Files.write(part(), Arrays.copyOf(bytes, HEAD / 2));
      case THREE_BLOCKS_AND_A_HALF ->
          Files.write(part(), Arrays.copyOf(bytes, HEAD + 7 * BLOCK / 2));
      case ONE_BAD_BLOCK -> SealedCopyTest.flip(part(), HEAD + 2 * BLOCK);
      case ONE_BAD_NOTE -> SealedCopyTest.flip(part(), PartialSegmentHead.recoveryRecordOffset(2));
      case GARBAGE -> Files.write(part(), TwoVersions.random(bytes.length, 3));
    }

    assertRestIs(fetched);
  }

  @Test
  void keptBlocksAreEncryptedAndGetANewKeyInEachAttempt() throws Exception {
    prepareFirstCopy();
    List<byte[]> files = new ArrayList<>();
    for (int i = 0; i < 2; i++) {
      interruptAfter(2 * BLOCK + BLOCK / 2);
      files.add(Files.readAllBytes(part()));
    }
    assertRestIs(12);
    files.add(Files.readAllBytes(TwoVersions.file(cluster.south, copy.plan().snapshotId(), 0)));

    assertThat(files.stream().map(file -> ByteBuffer.wrap(file, 64, 32)))
        .as("the salts")
        .doesNotHaveDuplicates();
    assertThat(files.stream().map(file -> ByteBuffer.wrap(file, HEAD, 32)))
        .as("the first block")
        .doesNotHaveDuplicates()
        .doesNotContain(ByteBuffer.wrap(versions.newer, 0, 32));
  }

  @Test
  void aDeletedCopyLeavesNoSpareFile() throws Exception {
    prepareFirstCopy();
    interruptAfter(2 * BLOCK);
    assertThat(part()).exists();

    cluster.south.run(
        new TaskMessage.DeleteSnapshots(
            cluster.head(cluster.south), List.of(copy.plan().snapshotId()), List.of()));

    assertThat(cluster.south.spareFiles("")).isEmpty();
  }
}
