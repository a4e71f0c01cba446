package io.sealift.agent.task;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestRegion;
import io.sealift.agent.VerifyTest;
import io.sealift.agent.kms.KmsException;
import io.sealift.model.CopyJobId;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TaskMessage.KeyAction;
import io.sealift.protocol.message.TransferMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How often agents ask the key service for the keys of a disk with ten segments. */
@Tag("gate")
class UnwrapCountsTest {
  private static final int SEGMENT = 4 * 4096;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(10 * SEGMENT, 4096, SEGMENT);
  private static final SnapshotId OLD = new SnapshotId("s-old");

  @TempDir Path directory;
  private final byte[] disk = new byte[10 * SEGMENT];
  private FakeCoordinator cluster;
  private TestRegion north;
  private TestRegion south;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    north = cluster.north;
    south = cluster.south;
    new SplittableRandom(1).nextBytes(disk);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void anImportUnwrapsItsKeyOnceAndSoDoesAnExport() throws Exception {
    cluster.imported(north, OLD.value(), GEOMETRY, disk);
    assertThat(north.unwraps()).isEqualTo(1);

    assertThat(cluster.exported(north, OLD, GEOMETRY)).isEqualTo(disk);
    assertThat(north.unwraps()).isEqualTo(2);
  }

  @Test
  void eachVerificationAsksTheKeyService() throws Exception {
    cluster.imported(north, OLD.value(), GEOMETRY, disk);

    VerifyTest.verified(cluster, north, OLD);
    VerifyTest.verified(cluster, north, OLD);

    assertThat(north.unwraps()).isEqualTo(3);
  }

  @Test
  void anIncrementalCopyUnwrapsTheNewKeyAndTheOlderOneOnce() throws Exception {
    // Another job's key, as in a real cluster.
    cluster.job = new CopyJobId("j-0");
    cluster.imported(south, OLD.value(), GEOMETRY, disk);
    for (int segment = 0; segment < 10; segment++) {
      disk[segment * SEGMENT] ^= 1;
    }
    SnapshotPlan plan = plan(cluster.imported(north, "s-new", GEOMETRY, disk));
    cluster.job = new CopyJobId("j-1");
    cluster.base = Optional.of(OLD);
    cluster.transfer = TransferMode.COMPACT;

    cluster.copied(south, KeyReference.DEFAULT, plan, receipts());

    assertThat(south.unwraps() - 1).as("the copy and its older version").isEqualTo(2);
    assertThat(north.unwraps() - 1).as("the grant and all answers").isEqualTo(2);
  }

  @Test
  void aDisabledKeyStopsTheNextSegmentAlthoughItsDataKeyIsCached() throws Exception {
    SnapshotPlan plan = plan(cluster.imported(north, "s-new", GEOMETRY, disk));
    KeyId key = new KeyId("key-1");
    change(KeyAction.CREATE, key);
    List<String> grants = List.of(cluster.grantTicket(plan.source().orElseThrow(), south));
    PreparedSnapshot prepared = cluster.prepare(south, KeyReference.of(key), plan, grants);
    assertThat(south.run(cluster.copyTask(south, plan, prepared, receipts().get(0))))
        .isInstanceOf(ReportMessage.SegmentSealed.class);

    change(KeyAction.DISABLE, key);

    assertThat(south.run(cluster.copyTask(south, plan, prepared, receipts().get(1))))
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            failed -> assertThat(failed.code()).isEqualTo(FailureCode.KEY_DISABLED));
  }

  private void change(KeyAction action, KeyId key) throws KmsException {
    south.kms.change(
        new TaskMessage.ChangeKey(
            cluster.head(south),
            action,
            key,
            FakeCoordinator.ACCOUNT,
            "",
            Optional.empty(),
            Optional.empty()));
  }

  private SnapshotPlan plan(SourceSnapshot source) {
    return cluster.copyPlan(new SnapshotId("s-copy"), source);
  }

  private List<SegmentReceipt> receipts() {
    return north.reporter.published(ReportMessage.SegmentSealed.class).stream()
        .map(ReportMessage.SegmentSealed::receipt)
        .toList();
  }
}
