package io.sealift.agent.task;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestDisk;
import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.envelope.SegmentDecryptor;
import io.sealift.agent.envelope.SegmentEncryptor;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.model.AttemptId;
import io.sealift.model.KeyReference;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** What a copy costs in counts, which are the same on every machine and under every load. */
@Tag("gate")
class CopyCountsTest {
  private static final int BLOCK = 1 << 16;
  private static final int BLOCKS = 64;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry((long) BLOCK * BLOCKS, BLOCK, BLOCK * BLOCKS / 4);
  @TempDir Path directory;

  @Test
  void everyByteLeavesBySendfileAndComesIntoUserSpaceOnce() throws Exception {
    try (FakeCoordinator cluster = new FakeCoordinator(directory)) {
      SourceSnapshot source = imported(cluster);
      List<SegmentReceipt> receipts = receipts(cluster);
      long stored = receipts.stream().mapToLong(SegmentReceipt::storedBytes).sum();

      cluster.copied(cluster.south, KeyReference.SERVICE, plan(cluster, source), receipts);

      cluster.north.awaitSent(stored);
      assertThat(cluster.south.bytes("user-copy")).isEqualTo((double) stored);
    }
  }

  @Test
  void whereTheTimeOfACopyGoesIsCounted() throws Exception {
    try (FakeCoordinator cluster = new FakeCoordinator(directory)) {
      SourceSnapshot source = imported(cluster);
      long start = System.nanoTime();
      cluster.copied(cluster.south, KeyReference.SERVICE, plan(cluster, source), receipts(cluster));
      double seconds = (System.nanoTime() - start) / 1e9;

      assertThat(List.of("key-service", "turn", "source", "network", "open", "write", "sync"))
          .allSatisfy(stage -> assertThat(cluster.south.seconds(stage)).isPositive());
      assertThat(cluster.south.seconds("limit")).isZero();
      assertThat(List.of("compare", "seal"))
          .allSatisfy(stage -> assertThat(cluster.south.seconds(stage)).isPositive());
      assertThat(cluster.south.stageSeconds()).isBetween(0.0, seconds);
      assertThat(cluster.south.metrics.scrape())
          .contains(
              "sealift_attempt_duration_seconds_count{kind=\"copy-segment\",outcome=\"done\"}");
    }
  }

  /** Reads and writes of any file or socket by this process, {@code sendfile} among them. */
  private static long readsAndWrites() throws IOException {
    return Files.readAllLines(Path.of("/proc/self/io")).stream()
        .filter(line -> line.startsWith("sysc"))
        .mapToLong(line -> Long.parseLong(line.substring(line.indexOf(':') + 1).strip()))
        .sum();
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void aMebibyteTakesFewSystemCalls() throws Exception {
    try (FakeCoordinator cluster = new FakeCoordinator(directory)) {
      SnapshotGeometry geometry = new SnapshotGeometry(16 << 20, 512 << 10, 8 << 20);
      byte[] disk = new byte[16 << 20];
      new Random(6).nextBytes(disk);
      SourceSnapshot source = cluster.imported(cluster.north, "s-large", geometry, disk);
      List<SegmentReceipt> receipts = receipts(cluster);
      SnapshotPlan plan = cluster.copyPlan(new SnapshotId("s-copy"), source);
      // Loads what is loaded once.
      cluster.copied(cluster.south, KeyReference.SERVICE, plan, receipts);

      long before = readsAndWrites();
      cluster.copied(
          cluster.south,
          KeyReference.SERVICE,
          cluster.copyPlan(new SnapshotId("s-copy2"), source),
          receipts);
      long calls = readsAndWrites() - before;

      // Two writes of blocks, and as many reads as the socket gives the bytes in: of 16 KiB at the
      // very least. A copy byte by byte, or by 8 KiB, would need more than twice as many.
      assertThat(calls / 16).isLessThan(100);
    }
  }

  @Test
  void aSegmentThatIsCopiedIsReportedOnce() throws Exception {
    try (FakeCoordinator cluster = new FakeCoordinator(directory)) {
      SourceSnapshot source = imported(cluster);
      List<SegmentReceipt> receipts = receipts(cluster);

      cluster.copied(cluster.south, KeyReference.SERVICE, plan(cluster, source), receipts);

      assertThat(cluster.south.reporter.published(SegmentSealed.class)).hasSize(receipts.size());
    }
  }

  @Test
  void sealingAndOpeningABlockAllocatesNothingOfItsSize() throws Exception {
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    SealContext content = new SealContext(new SealId(SealId.PREFIX + "counts"), GEOMETRY);
    byte[] plain = new byte[BLOCK];
    byte[] sealed = new byte[BLOCK];
    byte[] salt = new byte[32];
    int blocks = GEOMETRY.blocksIn(0);
    BlockHashes hashes = new TestDisk(GEOMETRY, TestDisk.words(blocks * BLOCK, 1)).hashes(0);
    try (DataKey key = DataKey.generate(new SecureRandom());
        SegmentEncryptor encryptor =
            new SegmentEncryptor(key, content, hashes, salt, Optional.empty())) {
      encryptor.seal(0, plain, BLOCK, sealed);
      long before = threads.getCurrentThreadAllocatedBytes();
      for (int block = 1; block < blocks; block++) {
        encryptor.seal(block, plain, BLOCK, sealed);
      }
      long sealing = threads.getCurrentThreadAllocatedBytes() - before;
      assertThat(sealing / (blocks - 1)).isLessThan(BLOCK / 16);

      byte[] head = encryptor.finish(new AttemptId("a-1")).head();
      try (SegmentDecryptor decryptor =
          new SegmentDecryptor(key, content, 0, head, Optional.empty())) {
        decryptor.open(blocks - 1, sealed, plain);
        before = threads.getCurrentThreadAllocatedBytes();
        decryptor.open(blocks - 1, sealed, plain);
        long opening = threads.getCurrentThreadAllocatedBytes() - before;
        assertThat(opening).isLessThan(BLOCK / 16);
      }
    }
  }

  private static SourceSnapshot imported(FakeCoordinator cluster) throws Exception {
    byte[] disk = new byte[BLOCK * BLOCKS];
    new Random(5).nextBytes(disk);
    return cluster.imported(cluster.north, "s-source", GEOMETRY, disk);
  }

  private static List<SegmentReceipt> receipts(FakeCoordinator cluster) {
    return cluster.north.reporter.published(SegmentSealed.class).stream()
        .map(SegmentSealed::receipt)
        .toList();
  }

  private static SnapshotPlan plan(FakeCoordinator cluster, SourceSnapshot source) {
    return cluster.copyPlan(new SnapshotId("s-copy"), source);
  }

  /** Prometheus misses the first increase of a series that has no earlier sample. */
  @Test
  void theFirstCopyAddsNoSeries() throws Exception {
    try (FakeCoordinator cluster = new FakeCoordinator(directory)) {
      var registries = List.of(cluster.north.metrics.registry(), cluster.south.metrics.registry());
      var before = registries.stream().flatMap(each -> each.getMeters().stream()).toList();

      cluster.copied(
          cluster.south, KeyReference.SERVICE, plan(cluster, imported(cluster)), receipts(cluster));

      assertThat(registries.stream().flatMap(each -> each.getMeters().stream()))
          .filteredOn(
              meter -> meter.getId().getName().startsWith("sealift.") && !before.contains(meter))
          .extracting(meter -> meter.getId().toString())
          .isEmpty();
    }
  }
}
