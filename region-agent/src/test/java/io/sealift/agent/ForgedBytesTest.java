package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.ReportMessage.SnapshotsVerified;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A snapshot has authentic files under its right data key, but other bytes than its digest. */
@Tag("gate")
class ForgedBytesTest {
  private static final int BLOCK = 4096;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(8 * BLOCK, BLOCK, 4 * BLOCK);
  private static final SnapshotId SOURCE = new SnapshotId("s-source");
  private static final SnapshotId COPY = new SnapshotId("s-copy");

  private final byte[] bytes = TestDisk.words(8 * BLOCK, 1);
  private final TestDisk real = new TestDisk(GEOMETRY, bytes);
  private final TestDisk other =
      new TestDisk(GEOMETRY, ByteBuffer.wrap(bytes.clone()).put(2 * BLOCK, (byte) '!').array());
  @AutoClose private final FakeCoordinator cluster;
  private final SnapshotPlan plan;

  /** How much of a snapshot the attacker makes fit the forged block. */
  enum Forgery {
    BLOCK_ONLY,
    WITH_TABLE,
    WITH_TABLE_AND_LIST
  }

  ForgedBytesTest(@TempDir Path directory) throws Exception {
    cluster = new FakeCoordinator(directory);
    plan = cluster.copyPlan(COPY, cluster.imported(cluster.north, SOURCE.value(), GEOMETRY, bytes));
  }

  private void forge(TestRegion region, SnapshotId id, Forgery forgery) throws Exception {
    ForgedSnapshot snapshot = new ForgedSnapshot(region, id);
    snapshot.replaceFirstSegment(other, (forgery == Forgery.BLOCK_ONLY ? real : other).hashes(0));
    if (forgery == Forgery.WITH_TABLE_AND_LIST) {
      snapshot.replaceList(other.hashes());
    }
  }

  private List<SegmentReceipt> receipts() {
    return cluster.north.reporter.published(SegmentSealed.class).stream()
        .map(SegmentSealed::receipt)
        .toList();
  }

  private PreparedSnapshot prepared() throws Exception {
    String ticket = cluster.grantTicket(plan.source().orElseThrow(), cluster.south);
    return cluster.prepare(cluster.south, KeyReference.DEFAULT, plan, List.of(ticket));
  }

  /** The task names the manifest that the source has now, as if the source had reported it. */
  private ReportMessage copyFirstSegment(PreparedSnapshot prepared) throws Exception {
    return cluster.south.run(cluster.copyTask(cluster.south, plan, prepared, receipts().get(0)));
  }

  private static void assertMismatch(ReportMessage report, String what) {
    AttemptFailed failed = expect(report, AttemptFailed.class);
    assertThat(failed.code()).isEqualTo(FailureCode.DIGEST_MISMATCH);
    assertThat(failed.reason().text()).isEqualTo(what + " does not match the digest");
  }

  @ParameterizedTest
  @CsvSource({
    "BLOCK_ONLY, PLAIN, block 2 of segment 0",
    "BLOCK_ONLY, COMPACT, block 2 of segment 0",
    "WITH_TABLE, PLAIN, segment 0",
    "WITH_TABLE_AND_LIST, PLAIN, the list of segments"
  })
  void aForgedSourceIsNotCopied(Forgery forgery, TransferMode transfer, String what)
      throws Exception {
    forge(cluster.north, SOURCE, forgery);
    cluster.transfer = transfer;

    assertMismatch(copyFirstSegment(prepared()), what);
    assertThat(cluster.south.segmentFiles(COPY.value())).isEmpty();
  }

  /** A source reports which of its segments hold data, and only those are copied. */
  @Test
  void aCopyWithoutOneOfItsSegmentsIsNotCommitted() throws Exception {
    PreparedSnapshot prepared = prepared();
    SegmentReceipt first = expect(copyFirstSegment(prepared), SegmentSealed.class).receipt();

    assertMismatch(
        cluster.tryCommit(cluster.south, plan, prepared, List.of(first)), "the list of segments");
    assertThat(FakeCoordinator.manifest(cluster.south, COPY)).doesNotExist();
  }

  @Test
  void anImportOfOtherBytesIsNotCommitted() throws Exception {
    SnapshotPlan claimed = other.plan(COPY);
    PreparedSnapshot prepared =
        cluster.prepare(cluster.south, KeyReference.DEFAULT, claimed, List.of());
    String ticket = cluster.uploadTicket(cluster.south, GEOMETRY, prepared);
    List<SegmentReceipt> receipts = new ArrayList<>();
    for (int segment = 0; segment < 2; segment++) {
      cluster.upload(
          cluster.south, ticket, claimed, segment, real.hashes(segment).blocks().toBitSet(), bytes);
      receipts.add(expect(cluster.south.reporter.last(), SegmentSealed.class).receipt());
    }

    assertMismatch(
        cluster.tryCommit(cluster.south, claimed, prepared, receipts), "the list of segments");
    assertThat(FakeCoordinator.manifest(cluster.south, COPY)).doesNotExist();
  }

  @ParameterizedTest
  @EnumSource
  void aForgedOlderVersionPassesNothingOn(Forgery forgery) throws Exception {
    SnapshotId older = cluster.imported(cluster.south, "s-older", GEOMETRY, bytes).snapshotId();
    forge(cluster.south, older, forgery);
    cluster.base = Optional.of(older);

    cluster.copied(cluster.south, KeyReference.DEFAULT, plan, receipts());

    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(bytes);
  }

  @Test
  void aRepairNeedsOnlyTheDamagedBlockOfItsSource() throws Exception {
    SnapshotId damaged = cluster.imported(cluster.south, "s-damaged", GEOMETRY, bytes).snapshotId();
    forge(cluster.south, damaged, Forgery.BLOCK_ONLY);
    byte[] poisoned = TestDisk.words(8 * BLOCK, 2);
    System.arraycopy(bytes, 2 * BLOCK, poisoned, 2 * BLOCK, BLOCK);
    new ForgedSnapshot(cluster.north, SOURCE)
        .replaceFirstSegment(new TestDisk(GEOMETRY, poisoned), real.hashes(0));
    Files.delete(FakeCoordinator.file(cluster.north, SOURCE, 1, receipts().get(1).attempt()));
    cluster.base = Optional.of(damaged);

    cluster.copied(cluster.south, KeyReference.DEFAULT, plan, receipts());

    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(bytes);
  }

  @ParameterizedTest
  @CsvSource({
    "BLOCK_ONLY, block 2 of segment 0",
    "WITH_TABLE, is not the one that the manifest names",
    "WITH_TABLE_AND_LIST, does not match its digest"
  })
  void aScrubFindsTheForgeryEvenIfTheJournalHasItsManifest(Forgery forgery, String reason)
      throws Exception {
    forge(cluster.north, SOURCE, forgery);
    String manifest =
        Hashes.sha256Hex(Files.readAllBytes(FakeCoordinator.manifest(cluster.north, SOURCE)));
    SnapshotVerificationRange range =
        new SnapshotVerificationRange(SOURCE, manifest, plan.digest(), 0, 2, Optional.empty());

    ReportMessage report =
        cluster.north.run(
            new TaskMessage.VerifySnapshots(
                cluster.head(cluster.north), List.of(range), Optional.empty()));

    assertThat(expect(report, SnapshotsVerified.class).problems())
        .singleElement()
        .matches(problem -> problem.damage() && problem.reason().text().contains(reason));
  }

  @Test
  void aSnapshotWithAnotherDigestIsNotSentToAUser() throws Exception {
    forge(cluster.north, SOURCE, Forgery.WITH_TABLE_AND_LIST);

    assertThat(cluster.download(cluster.north, SOURCE, 1).statusCode()).isEqualTo(422);
  }
}
