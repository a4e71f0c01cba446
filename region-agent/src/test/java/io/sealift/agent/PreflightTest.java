package io.sealift.agent;

import static io.sealift.agent.FakeCoordinator.expect;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.store.SegmentStore;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.AttemptFailed;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What is refused before a byte moves, and as what. */
class PreflightTest {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(8192, 4096, 16_384);
  @TempDir Path directory;
  private FakeCoordinator cluster;
  private SourceSnapshot source;

  @BeforeEach
  void start() throws Exception {
    cluster = new FakeCoordinator(directory);
    byte[] disk = new byte[8192];
    new Random(12).nextBytes(disk);
    source = cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private AttemptFailed preflight(KeyReference key, SourceSnapshot from) throws Exception {
    return preflight(key, from, cluster.grantTicket(from, cluster.south));
  }

  private AttemptFailed preflight(KeyReference key, SourceSnapshot from, String ticket)
      throws Exception {
    SnapshotPlan plan =
        new SnapshotPlan(
            new SnapshotId("s-copy"),
            GEOMETRY,
            cluster.planOf(source.snapshotId()).digest(),
            true,
            Optional.of(from));
    return failed(cluster.prepareTask(cluster.south, key, plan, List.of(ticket)));
  }

  private AttemptFailed failed(TaskMessage task) throws Exception {
    return expect(cluster.south.run(task), AttemptFailed.class);
  }

  @Test
  void aDisabledKeyIsRefusedInPreflight() throws Exception {
    KeyId key = new KeyId("key-1");
    for (TaskMessage.KeyAction action :
        List.of(TaskMessage.KeyAction.CREATE, TaskMessage.KeyAction.DISABLE)) {
      cluster.south.run(
          new TaskMessage.ChangeKey(
              cluster.head(cluster.south),
              action,
              key,
              FakeCoordinator.ACCOUNT,
              "",
              Optional.empty(),
              Optional.empty()));
    }
    assertThat(preflight(KeyReference.of(key), source).code()).isEqualTo(FailureCode.KEY_DISABLED);
    assertThat(preflight(KeyReference.of(new KeyId("key-none")), source).code())
        .isEqualTo(FailureCode.KEY_NOT_FOUND);
    assertThat(cluster.south.services.store().snapshots()).isEmpty();
  }

  @Test
  void aSourceThatIsGoneIsRefusedInPreflight() throws Exception {
    SourceSnapshot nothing =
        new SourceSnapshot(cluster.north.region, new SnapshotId("s-none"), new SealId("c-none"));
    assertThat(preflight(KeyReference.DEFAULT, nothing).code()).isEqualTo(FailureCode.SOURCE_GONE);
  }

  @Test
  void aRegionWithoutLiveAgentsIsUnreachable() throws Exception {
    SourceSnapshot nowhere =
        new SourceSnapshot(new RegionId("west"), new SnapshotId("s-none"), new SealId("c-none"));
    AttemptFailed failed = preflight(KeyReference.DEFAULT, nowhere);
    assertThat(failed.code()).isEqualTo(FailureCode.SOURCE_UNREACHABLE);
    assertThat(failed.reason().text()).isEqualTo("cannot reach region west: it has no live agent");
  }

  @Test
  void aTaskWhoseTicketHasAnUnknownSignerIsGivenBack() throws Exception {
    AttemptFailed failed = preflight(KeyReference.DEFAULT, source, "unknown.ticket.signature");
    assertThat(failed.code()).isEqualTo(FailureCode.NO_TICKET);
    assertThat(failed.reason().text())
        .isEqualTo("the coordinator that signed the task's tickets has stopped");
  }

  @ParameterizedTest
  @CsvSource({"-1000000,true", "50,false", "1000000,true"})
  void spareFilesGiveWayOnlyIfThatFreesTheLackingSpace(long lackingGib, boolean stays)
      throws Exception {
    SegmentStore store = cluster.north.services.store();
    Path patch = store.cache().patchPath(source.snapshotId(), 0, "s-older");
    // Sparse, and so large that the files of other programs make no difference.
    try (RandomAccessFile file = new RandomAccessFile(patch.toFile(), "rw")) {
      file.setLength(100L << 30);
    }
    SnapshotPlan plan = new TestDisk(GEOMETRY, new byte[8192]).plan(new SnapshotId("s-big"));
    long wanted = Math.max(8192, store.space().freeBytes() + (lackingGib << 30));

    cluster.north.run(
        new TaskMessage.PrepareTarget(
            cluster.head(cluster.north),
            FakeCoordinator.ACCOUNT,
            KeyReference.DEFAULT,
            wanted,
            List.of(plan),
            List.of()));

    assertThat(Files.exists(patch)).isEqualTo(stays);
  }

  @Test
  void tooLittleSpaceIsRefusedInPreflight() throws Exception {
    SnapshotPlan plan = new TestDisk(GEOMETRY, new byte[8192]).plan(new SnapshotId("s-big"));
    AttemptFailed failed =
        failed(
            new TaskMessage.PrepareTarget(
                cluster.head(cluster.south),
                FakeCoordinator.ACCOUNT,
                KeyReference.DEFAULT,
                Long.MAX_VALUE,
                List.of(plan),
                List.of()));
    assertThat(failed.code()).isEqualTo(FailureCode.NO_SPACE);
  }
}
