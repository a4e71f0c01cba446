package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.kms.ManualTime;
import io.sealift.agent.kms.local.KeyRingSettings;
import io.sealift.agent.snapshot.CommittedSnapshots;
import io.sealift.agent.testing.LoneKms;
import io.sealift.agent.testing.VaultServer;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The work of agents while Vault refuses them. */
class VaultOutageIT {
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(8192, 4096, 8192);
  private static final SnapshotId DISK = new SnapshotId("s-1");

  @AutoClose private static VaultServer vault;

  private final ManualTime clock = new ManualTime(Instant.EPOCH);
  private final byte[] disk = new byte[8192];
  @AutoClose private FakeCoordinator cluster;
  private SourceSnapshot source;

  @BeforeAll
  static void startVault(@TempDir Path directory) throws Exception {
    vault = VaultServer.start(directory);
  }

  @BeforeEach
  void importDisk(@TempDir Path root) throws Exception {
    cluster = new FakeCoordinator(region("north", root), region("south", root));
    new SplittableRandom(1).nextBytes(disk);
    source = cluster.imported(cluster.north, DISK.value(), GEOMETRY, disk);
  }

  private TestRegion region(String name, Path root) throws Exception {
    KeyRingSettings keys = vault.keys(name, root.resolve(name + "-keys"));
    vault.newToken(name);
    return new TestRegion(
        name, root, LoneKms.locator(keys, Optional::empty, new SimpleMeterRegistry(), clock));
  }

  private void revoke(String region) throws Exception {
    vault.revoke(region);
    clock.advance(Duration.ofMinutes(1));
  }

  private static void assertWaits(ReportMessage report) {
    assertThat(report)
        .isInstanceOfSatisfying(
            ReportMessage.AttemptFailed.class,
            failed -> {
              assertThat(failed.code()).isEqualTo(FailureCode.KEY_SERVICE_UNAVAILABLE);
              assertThat(failed.reason().text()).contains("refuses the token");
            });
  }

  @ParameterizedTest
  @CsvSource({"north,PLAIN", "north,COMPACT", "south,PLAIN"})
  void aCopyThatHasItsKeysWaits(String region, TransferMode transfer) throws Exception {
    TestRegion south = cluster.south;
    cluster.transfer = transfer;
    SnapshotPlan plan = cluster.copyPlan(new SnapshotId("s-copy"), source);
    List<String> grants = List.of(cluster.grantTicket(source, south));
    PreparedSnapshot prepared = cluster.prepare(south, KeyReference.DEFAULT, plan, grants);
    SegmentReceipt receipt =
        cluster.north.reporter.published(ReportMessage.SegmentSealed.class).get(0).receipt();
    TaskMessage copy = cluster.copyTask(south, plan, prepared, receipt);

    revoke(region);
    assertWaits(south.run(copy));
    assertWaits(south.run(cluster.prepareTask(south, KeyReference.DEFAULT, plan, grants)));

    vault.newToken(region);
    assertThat(south.run(copy)).isInstanceOf(ReportMessage.SegmentSealed.class);
  }

  @Test
  void anOpenDiskStopsAndIsNotSuspected() throws Exception {
    TestRegion north = cluster.north;
    List<SnapshotId> suspected = new ArrayList<>();
    CommittedSnapshots snapshots =
        new CommittedSnapshots(
            SystemRuntime.INSTANCE,
            north.region,
            north.services.store(),
            north.kms,
            (id, segment) -> suspected.add(id));
    assertThat(cluster.exported(north, DISK, GEOMETRY)).isEqualTo(disk);
    try (Disk open = snapshots.disk(DISK)) {
      open.read(0, 0, new byte[4096]);

      revoke("north");

      assertThatThrownBy(() -> open.read(0, 1, new byte[4096]))
          .hasMessageContaining("refuses the token");
    }
    assertThat(cluster.download(north, DISK, 0).statusCode()).isEqualTo(403);
    assertThat(suspected).isEmpty();
    assertWaits(north.run(new TaskMessage.ReadManifests(cluster.head(north), Optional.empty())));
  }
}
