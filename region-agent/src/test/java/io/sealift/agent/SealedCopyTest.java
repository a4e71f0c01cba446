package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.attempt.ReportFailedException;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.agent.transfer.FaultProxy;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.DirectiveMessage.JobDirectives;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.ReportMessage.SnapshotsDeleted;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.message.ReportMessage.TargetPrepared;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TargetDirective;
import io.sealift.protocol.message.TaskMessage;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Import, copy, commit, verify and export between two regions' agents, over real sockets and files.
 */
class SealedCopyTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(70_000, 4096, 16_384);
  private static final int HEAD = SegmentEncryptor.headLength(GEOMETRY, 0);

  @TempDir Path directory;
  private final byte[] disk = disk();
  private FakeCoordinator cluster;

  /** Random, but for one whole segment and some single blocks; the last block is short. */
  private static byte[] disk() {
    byte[] bytes = new byte[70_000];
    new Random(11).nextBytes(bytes);
    Arrays.fill(bytes, 16_384, 32_768, (byte) 0);
    Arrays.fill(bytes, 0, 4096, (byte) 0);
    Arrays.fill(bytes, 40_960, 45_056, (byte) 0);
    return bytes;
  }

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private SourceSnapshot imported() throws Exception {
    return cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
  }

  private List<SegmentReceipt> receipts() {
    return cluster.north.reporter.published(SegmentSealed.class).stream()
        .map(SegmentSealed::receipt)
        .toList();
  }

  private SnapshotPlan plan(String copy, SourceSnapshot source) {
    return cluster.copyPlan(new SnapshotId(copy), source);
  }

  private PreparedSnapshot prepared(SourceSnapshot source) throws Exception {
    return cluster.prepare(
        cluster.south,
        KeyReference.DEFAULT,
        plan("s-copy", source),
        List.of(cluster.grantTicket(source, cluster.south)));
  }

  private TaskMessage.CopySegment firstSegment(SourceSnapshot source) throws Exception {
    return cluster.copyTask(
        cluster.south, plan("s-copy", source), prepared(source), receipts().get(0));
  }

  @Test
  void whatIsImportedIsExportedUnchanged() throws Exception {
    SourceSnapshot source = imported();
    assertThat(cluster.exported(cluster.north, source.snapshotId(), GEOMETRY)).isEqualTo(disk);
    assertThat(receipts()).hasSize(4);
    assertThat(cluster.download(cluster.north, source.snapshotId(), 1).statusCode()).isEqualTo(404);
    assertThat(cluster.download(cluster.north, source.snapshotId(), 5).statusCode()).isEqualTo(404);
  }

  @Test
  void aCopyIsExportedEqualAndVerifies() throws Exception {
    SourceSnapshot source = imported();
    SnapshotPlan copy =
        cluster.copied(cluster.south, KeyReference.SERVICE, plan("s-copy", source), receipts());

    assertThat(cluster.exported(cluster.south, copy.snapshotId(), GEOMETRY)).isEqualTo(disk);
    SnapshotsVerified verified = VerifyTest.verified(cluster, cluster.south, copy.snapshotId());
    assertThat(verified.problems()).isEmpty();
    assertThat(verified.plainBytes()).isEqualTo(70_000 - 16_384 - 2 * 4096);
    assertThat(cluster.south.bytes("copied")).isEqualTo((double) verified.plainBytes());
  }

  @Test
  void aCopyInTheSameRegionGoesTheSameWay() throws Exception {
    SourceSnapshot source = imported();
    SnapshotPlan copy =
        cluster.copied(cluster.north, KeyReference.SERVICE, plan("s-copy", source), receipts());
    assertThat(cluster.exported(cluster.north, copy.snapshotId(), GEOMETRY)).isEqualTo(disk);
  }

  @Test
  void aCopyOfACopyIsEqualToo() throws Exception {
    SourceSnapshot source = imported();
    cluster.copied(cluster.south, KeyReference.SERVICE, plan("s-copy", source), receipts());
    List<SegmentSealed> sealed = cluster.south.reporter.published(SegmentSealed.class);
    SealId sealId =
        cluster.south.reporter.published(TargetPrepared.class).get(0).snapshots().get(0).sealId();
    SourceSnapshot second =
        new SourceSnapshot(cluster.south.region, new SnapshotId("s-copy"), sealId);
    SnapshotPlan back =
        cluster.copied(
            cluster.north,
            KeyReference.DEFAULT,
            plan("s-back", second),
            sealed.stream().map(SegmentSealed::receipt).toList());
    assertThat(cluster.exported(cluster.north, back.snapshotId(), GEOMETRY)).isEqualTo(disk);
  }

  @Test
  void aBlockThatIsBadAtTheSourceIsNamed() throws Exception {
    SourceSnapshot source = imported();
    SegmentReceipt receipt = receipts().get(0);
    flip(
        FakeCoordinator.file(cluster.north, source.snapshotId(), 0, receipt.attempt()), HEAD + 100);

    AttemptFailed failed = failed(firstSegment(source));

    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(failed.reason().text())
        .isEqualTo(
            "block 1 of segment 0 of snapshot s-source in region north is damaged at the source");
    assertThat(southFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"-1,is missing", "0,has 0 bytes", "5000,has 5000 bytes"})
  void aSegmentThatIsMissingOrCutOffAtTheSourceIsNamedAndIsNoOutage(int length, String problem)
      throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    SegmentReceipt receipt = receipts().get(0);
    Path file = FakeCoordinator.file(cluster.north, source.snapshotId(), 0, receipt.attempt());
    byte[] bytes = Files.readAllBytes(file);
    Files.delete(file);
    if (length >= 0) {
      Files.write(file, Arrays.copyOf(bytes, length));
    }
    AttemptFailed failed = failed(task);

    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(failed.reason().text()).contains("segment 0 of snapshot s-source " + problem);
  }

  @Test
  void aDeletedSourceIsGoneAndNotDamaged() throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    // The server keeps the manifest of what it has served.
    expect(cluster.south.run(task), SegmentSealed.class);
    cluster.north.services.store().delete(source.snapshotId());

    assertThat(failed(task.withHead(cluster.head(cluster.south))).code())
        .isEqualTo(FailureCode.SOURCE_GONE);
  }

  @Test
  void aDamagedManifestAtTheSourceIsDamageToo() throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    Files.writeString(FakeCoordinator.manifest(cluster.north, source.snapshotId()), "{");

    assertThat(failed(task).code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
  }

  @Test
  void onlyTheManifestThatTheTaskNamesSaysWhichFilesToCopy() throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    cluster.imported(cluster.north, "s-other", GEOMETRY, disk);
    Files.write(
        FakeCoordinator.manifest(cluster.north, source.snapshotId()),
        Files.readAllBytes(FakeCoordinator.manifest(cluster.north, new SnapshotId("s-other"))));

    AttemptFailed failed = failed(task);
    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_CORRUPT);
    assertThat(failed.reason().text())
        .isEqualTo("the manifest of snapshot s-source in region north was altered");
  }

  @Test
  void theSegmentsOfADiskNeedItsManifestOnce() throws Exception {
    SourceSnapshot source = imported();
    PreparedSnapshot prepared = prepared(source);
    List<TaskMessage> tasks = new ArrayList<>();
    for (SegmentReceipt receipt : receipts()) {
      tasks.add(cluster.copyTask(cluster.south, plan("s-copy", source), prepared, receipt));
    }
    expect(cluster.south.run(tasks.remove(0)), SegmentSealed.class);
    Files.writeString(FakeCoordinator.manifest(cluster.north, source.snapshotId()), "{");

    for (TaskMessage task : tasks) {
      expect(cluster.south.run(task), SegmentSealed.class);
    }
  }

  @ParameterizedTest
  @CsvSource({"FLIP", "CUT"})
  void aTransferThatIsHarmedOnceStillArrives(FaultProxy.Fault fault) throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    try (FaultProxy proxy = cluster.throughProxy(fault, 6000, 1)) {
      expect(cluster.south.run(task), SegmentSealed.class);
      assertThat(proxy.connections()).isEqualTo(2);
    }
  }

  /** An attacker sends the same wrong head or block each time. */
  @ParameterizedTest
  @CsvSource({"70, the head", "500, block 1"})
  void theSameWrongBytesDoNotMakeTheSourceDamaged(int at, String part) throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    Path file =
        FakeCoordinator.file(cluster.north, source.snapshotId(), 0, receipts().get(0).attempt());
    String right = Files.readString(file, StandardCharsets.ISO_8859_1).substring(at, at + 32);
    String wrong = (char) (right.charAt(0) ^ 1) + right.substring(1);
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.CUT, 0, 0)) {
      proxy.rewriting(request -> request, answer -> answer.replace(right, wrong));

      AttemptFailed failed = failed(task);

      assertThat(failed.code()).isEqualTo(FailureCode.TRANSFER_CORRUPT);
      assertThat(failed.reason().text()).startsWith(part).endsWith("was altered on its way");
    }
    assertThat(southFiles()).isEmpty();
  }

  @Test
  void aForgedFileLengthDoesNoHarm() throws Exception {
    TaskMessage.CopySegment task = firstSegment(imported());
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.CUT, 0, 0)) {
      proxy.rewriting(
          request -> request, answer -> answer.replaceFirst("(bytes \\d+-\\d+/)", "$19"));

      expect(cluster.south.run(task), SegmentSealed.class);
    }
  }

  @Test
  void aTransferThatIsAlwaysHarmedFailsAndLeavesNothing() throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment task = firstSegment(source);
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.CUT, 300, 1000)) {
      assertThat(failed(task).code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE);
      assertThat(proxy.connections()).isGreaterThan(1);
    }
    assertThat(southFiles()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"PAUSED, false", "CANCELLED, false", "CANCELLED, true"})
  void anOrderEndsAnAttemptWithinASecondWhileItsSourceStalls(
      TargetDirective.State state, boolean hasOlderVersion) throws Exception {
    SourceSnapshot source = imported();
    if (hasOlderVersion) {
      byte[] older = disk.clone();
      Arrays.fill(older, 2 * 4096, 4 * 4096, (byte) 1);
      cluster.imported(cluster.south, "s-older", GEOMETRY, older);
      cluster.base = Optional.of(new SnapshotId("s-older"));
    }
    TaskMessage.CopySegment task = firstSegment(source);
    try (FaultProxy proxy = cluster.throughProxy(FaultProxy.Fault.STALL, 5000, 1000)) {
      CompletableFuture<AttemptFailed> attempt =
          CompletableFuture.supplyAsync(() -> failed(task), job -> new Thread(job).start());
      assertThat(proxy.stalled().await(5, TimeUnit.SECONDS)).isTrue();
      order(cluster.south, state);
      assertThat(attempt.get(1, TimeUnit.SECONDS).code().name()).isEqualTo(state.name());
    }
    assertThat(southFiles()).isEmpty();
  }

  @Test
  void aCancelledTargetIsStillCleanedUp() throws Exception {
    SourceSnapshot source = imported();
    expect(cluster.south.run(firstSegment(source)), SegmentSealed.class);
    order(cluster.south, TargetDirective.State.CANCELLED);
    var delete =
        new TaskMessage.DeleteSnapshots(
            cluster.head(cluster.south), List.of(new SnapshotId("s-copy")), List.of());
    expect(cluster.south.run(delete), SnapshotsDeleted.class);
    assertThat(cluster.south.services.store().snapshots()).isEmpty();
  }

  @Test
  void anAttemptAtADeletedSnapshotCannotBringItBack() throws Exception {
    SourceSnapshot source = imported();
    TaskMessage.CopySegment late = firstSegment(source);
    cluster.south.run(
        new TaskMessage.DeleteSnapshots(
            cluster.head(cluster.south), List.of(new SnapshotId("s-copy")), List.of()));
    assertThat(failed(late).code()).isEqualTo(FailureCode.STORE_FAILED);
    assertThat(cluster.south.services.store().snapshots()).isEmpty();
  }

  private AttemptFailed failed(TaskMessage task) {
    try {
      return expect(cluster.south.run(task), AttemptFailed.class);
    } catch (ReportFailedException e) {
      throw new AssertionError(e);
    }
  }

  private void order(TestRegion region, TargetDirective.State state) {
    TargetDirective directive = new TargetDirective(state, Optional.empty());
    CopyJobId job = new CopyJobId("j-1");
    region.services.directives().apply(new JobDirectives(job, Map.of(region.region, directive)));
  }

  private List<?> southFiles() throws Exception {
    return cluster.south.segmentFiles("s-copy");
  }

  static void flip(Path file, int position) throws Exception {
    byte[] bytes = Files.readAllBytes(file);
    bytes[position] ^= 1;
    Files.write(file, bytes);
  }
}
