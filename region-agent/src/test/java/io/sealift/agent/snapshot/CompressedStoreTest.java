package io.sealift.agent.snapshot;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.FakeCoordinator;
import io.sealift.agent.TestDisk;
import io.sealift.agent.TestRegion;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage.SegmentSealed;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.json.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** How much a region stores and sends, and what its files show. */
@Tag("gate")
class CompressedStoreTest {
  private static final int BLOCK = 64 << 10;
  private static final int SIZE = 32 * BLOCK;
  private static final SnapshotGeometry GEOMETRY = new SnapshotGeometry(SIZE, BLOCK, 16 * BLOCK);
  private static final SnapshotId SOURCE = new SnapshotId("s-source");
  private static final SnapshotId COPY = new SnapshotId("s-copy");

  private final byte[] disk = TestDisk.words(SIZE, 1);
  @AutoClose private final FakeCoordinator cluster;

  CompressedStoreTest(@TempDir Path directory) throws Exception {
    cluster = new FakeCoordinator(directory);
  }

  private static List<SegmentReceipt> receipts(TestRegion region, SnapshotId snapshot) {
    return region.reporter.published(SegmentSealed.class).stream()
        .filter(report -> report.snapshotId().equals(snapshot))
        .map(SegmentSealed::receipt)
        .toList();
  }

  private static long stored(TestRegion region, SnapshotId snapshot) throws IOException {
    long bytes = 0;
    for (SegmentReceipt receipt : receipts(region, snapshot)) {
      assertThat(FakeCoordinator.file(region, snapshot, receipt.segment(), receipt.attempt()))
          .hasSize(receipt.storedBytes());
      bytes += receipt.storedBytes();
    }
    return bytes;
  }

  private SourceSnapshot imported() throws Exception {
    return cluster.imported(cluster.north, SOURCE.value(), GEOMETRY, disk);
  }

  private void copy(SnapshotPlan plan) throws Exception {
    cluster.copied(cluster.south, KeyReference.DEFAULT, plan, receipts(cluster.north, SOURCE));
    assertThat(cluster.exported(cluster.south, COPY, GEOMETRY)).isEqualTo(disk);
  }

  @Test
  void onAFastLinkTheStoredBytesCrossBySendfile() throws Exception {
    copy(cluster.copyPlan(COPY, imported()));

    long stored = stored(cluster.north, SOURCE);
    assertThat(stored).isLessThan(SIZE / 2).isEqualTo(stored(cluster.south, COPY));
    cluster.north.awaitSent((long) cluster.south.bytes("user-copy"));
    assertThat(cluster.north.bytes("sendfile")).isBetween(stored - 2.0 * BLOCK, (double) stored);
    assertThat(cluster.north.bytes("patch")).isZero();
  }

  @Test
  void blocksFromPagesAreCompressedAgain() throws Exception {
    cluster.transfer = TransferMode.COMPACT;

    copy(cluster.copyPlan(COPY, imported()));

    assertThat(stored(cluster.south, COPY)).isLessThan(SIZE / 2);
  }

  @Test
  void randomDataTakesLessThanOnePercentMore() throws Exception {
    new Random(1).nextBytes(disk);

    imported();

    assertThat(stored(cluster.north, SOURCE)).isBetween((long) SIZE, SIZE + SIZE / 100L);
  }

  @ParameterizedTest
  @EnumSource(names = {"PLAIN", "COMPACT"})
  void anUncompressedImportStaysSoAlsoOverACompressedOlderVersion(TransferMode transfer)
      throws Exception {
    byte[] older = disk.clone();
    older[0] ^= 1;
    cluster.imported(cluster.south, "s-older", GEOMETRY, older);
    cluster.compressed = false;
    SourceSnapshot source = imported();
    cluster.base = Optional.of(new SnapshotId("s-older"));
    cluster.transfer = transfer;

    copy(cluster.copyPlan(COPY, source));

    assertThat(stored(cluster.north, SOURCE))
        .isGreaterThan(SIZE)
        .isEqualTo(stored(cluster.south, COPY));
  }

  @Test
  void aSourceCannotMakeAnUncompressedCopyCompressed() throws Exception {
    Optional<SourceSnapshot> source = Optional.of(imported());

    copy(new SnapshotPlan(COPY, GEOMETRY, cluster.planOf(SOURCE).digest(), false, source));

    assertThat(stored(cluster.south, COPY)).isGreaterThan(SIZE);
  }

  @Test
  void noFileShowsAHashOrTheDigest() throws Exception {
    imported();
    HexFormat hex = HexFormat.of();
    DiskHashes hashes = new TestDisk(GEOMETRY, disk).hashes();
    List<String> secrets =
        List.of(
            hashes.digest().value().substring("sld1-".length()),
            hex.formatHex(hashes.encode(), 6, 38),
            hex.formatHex(new TestDisk(GEOMETRY, disk).hashes(0).of(0)));
    Path manifest = FakeCoordinator.manifest(cluster.north, SOURCE);
    String field =
        StrictJson.mapper().readTree(manifest.toFile()).at("/manifest/hashes").textValue();
    Path segment =
        FakeCoordinator.file(
            cluster.north, SOURCE, 0, receipts(cluster.north, SOURCE).get(0).attempt());

    assertThat(Files.readString(manifest)).doesNotContain(secrets);
    assertThat(hex.formatHex(Base64.getDecoder().decode(field))).doesNotContain(secrets);
    assertThat(hex.formatHex(Files.readAllBytes(segment))).doesNotContain(secrets);
  }
}
