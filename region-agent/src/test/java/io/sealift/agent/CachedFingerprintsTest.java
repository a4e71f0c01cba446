package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.blocks.patch.PageHasher;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** North has made the patch for a second version. The third version moves all of its data. */
@Tag("gate")
class CachedFingerprintsTest {
  private static final int BLOCK = TwoVersions.BLOCK;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(8 * BLOCK, BLOCK, 4 * BLOCK);

  /** A page has a fingerprint and an anchor of 6 bytes each. */
  private static final int RECORD = 4 * BLOCK / PageHasher.PAGE_BYTES * 12;

  @AutoClose private final TwoVersions versions;
  private final FakeCoordinator cluster;
  private final Path cache;

  /** The cache as the import left it. The patch has then built it again. */
  private final byte[] imported;

  CachedFingerprintsTest(@TempDir Path directory) throws Exception {
    // The first block becomes empty, so the others have new offsets in the cache. The last one
    // changes.
    versions =
        new TwoVersions(
            directory,
            GEOMETRY,
            disk ->
                ByteBuffer.wrap(disk)
                    .put(new byte[BLOCK])
                    .put(7 * BLOCK, TwoVersions.random(BLOCK, 2))
                    .array());
    cluster = versions.cluster;
    cache = cluster.north.services.store().cache().pagesPath(TwoVersions.NEW);
    imported = Files.readAllBytes(cache);
    Files.delete(cache);
    versions.copyTo(cluster.south);
  }

  /** Copies the third version, checks its bytes, and returns the traffic. */
  private long copyThird() throws Exception {
    byte[] third = TwoVersions.moved(versions.newer, 5 * PageHasher.PAGE_BYTES);
    SnapshotId copy = new SnapshotId("s-copy2");
    cluster.base = Optional.empty();
    cluster.transfer = TransferMode.PLAIN;
    SourceSnapshot source = cluster.imported(cluster.north, "s-third", GEOMETRY, third);
    cluster.transfer = TransferMode.COMPACT;
    cluster.base = Optional.of(new SnapshotId("s-copy1"));
    cluster.baseAtSource = Optional.of(TwoVersions.NEW);
    cluster.copied(
        cluster.south,
        KeyReference.DEFAULT,
        cluster.copyPlan(copy, source),
        TwoVersions.receipts(cluster.north, source.snapshotId()));

    assertThat(Arrays.mismatch(cluster.exported(cluster.south, copy, GEOMETRY), third))
        .isEqualTo(-1);
    return cluster.south.reporter.published(ReportMessage.SegmentSealed.class).stream()
        .filter(report -> report.snapshotId().equals(copy))
        .mapToLong(ReportMessage.SegmentSealed::transferredBytes)
        .sum();
  }

  private SealedCacheFile file(CacheKey key) throws Exception {
    try (UnlockedSnapshot snapshot = new ForgedSnapshot(cluster.north, TwoVersions.NEW).open()) {
      return new SealedCacheFile(cache, key.fileKey(snapshot.dataKey()));
    }
  }

  /** Gives each block of the first segment the fingerprints of another one. */
  private void forgeWith(CacheKey key) throws Exception {
    try (SealedCacheFile real = file(cluster.north.cacheKey);
        SealedCacheFile forged = file(key)) {
      forged.write(0, TwoVersions.moved(real.read(0, RECORD * 3 / 4), RECORD / 4));
    }
  }

  @Test
  void unchangedBlocksAreIndexedWithoutBeingRead() throws Exception {
    Files.delete(TwoVersions.file(cluster.north, TwoVersions.NEW, 0));

    assertThat(copyThird()).isLessThan(BLOCK / 4);
  }

  @Test
  void anImportLeavesTheFingerprintsSoThatNoBlockIsReadForTheIndex() throws Exception {
    Files.write(cache, imported);
    Files.delete(TwoVersions.file(cluster.north, TwoVersions.NEW, 0));
    Files.delete(TwoVersions.file(cluster.north, TwoVersions.NEW, 1));

    assertThat(copyThird()).isLessThan(BLOCK / 4);
    assertThat(cluster.north.spareFiles("draft.")).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedCacheCostsNoTraffic(CacheDamage damage) throws Exception {
    damage.applyTo(cache);

    assertThat(copyThird()).isLessThan(BLOCK / 4);
  }

  @Test
  void anotherSiteWithTheDataKeyCannotForgeFingerprints() throws Exception {
    forgeWith(cluster.south.cacheKey);

    assertThat(copyThird()).isLessThan(BLOCK / 4);
  }

  @Test
  void evenWrongFingerprintsUnderTheSitesKeyChangeNoByte() throws Exception {
    forgeWith(cluster.north.cacheKey);

    assertThat(copyThird()).isGreaterThan(3L * BLOCK);
  }
}
