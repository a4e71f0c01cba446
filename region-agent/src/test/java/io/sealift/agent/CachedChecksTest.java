package io.sealift.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.envelope.FrameMac;
import io.sealift.agent.snapshot.SealedCacheFile;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.Disk;
import io.sealift.model.KeyReference;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.PreparedSnapshot;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.SnapshotPlan;
import io.sealift.protocol.message.SnapshotVerificationRange;
import io.sealift.protocol.message.SourceSnapshot;
import io.sealift.protocol.message.TaskMessage;
import io.sealift.protocol.message.TransferMode;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** South has reused the blocks of a first version for a second one, and now receives a third. */
@Tag("gate")
class CachedChecksTest {
  private static final int BLOCK = 4096;
  private static final int RECORD = 4 * FrameMac.LENGTH;
  private static final int FORGED_BLOCK = 2;
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(8 * BLOCK, BLOCK, 4 * BLOCK);
  private static final SnapshotId FIRST = new SnapshotId("s-first");
  private static final SnapshotId SECOND = new SnapshotId("s-second");
  private static final SnapshotId THIRD = new SnapshotId("s-third");

  private final byte[] bytes = TestDisk.words(8 * BLOCK, 1);
  private final BlockHashes hashes = new TestDisk(GEOMETRY, bytes).hashes(0);
  private final byte[] forged =
      ByteBuffer.wrap(bytes.clone()).put(FORGED_BLOCK * BLOCK, (byte) '!').array();
  @AutoClose private final FakeCoordinator cluster;
  private final TestRegion south;
  private final SourceSnapshot source;

  CachedChecksTest(@TempDir Path directory) throws Exception {
    cluster = new FakeCoordinator(directory);
    south = cluster.south;
    source = cluster.imported(cluster.north, "s-source", GEOMETRY, bytes);
    copy(FIRST);
    copy(SECOND);
  }

  private void copy(SnapshotId id) throws Exception {
    cluster.copied(
        south,
        KeyReference.DEFAULT,
        cluster.copyPlan(id, source),
        TwoVersions.receipts(cluster.north, source.snapshotId()));
    cluster.base = Optional.of(id);
  }

  private byte[] copyThird() throws Exception {
    copy(THIRD);
    return cluster.exported(south, THIRD, GEOMETRY);
  }

  private Path path(SnapshotId id) {
    return south.services.store().cache().checksPath(id);
  }

  private SealedCacheFile file(SnapshotId id, CacheKey key) throws Exception {
    try (UnlockedSnapshot snapshot = new ForgedSnapshot(south, id).open()) {
      return new SealedCacheFile(path(id), key.fileKey(snapshot.dataKey()));
    }
  }

  /** Returns the first segment's MACs. Hashing a block gives it a new one, with another nonce. */
  private byte[] macs(SnapshotId id) throws Exception {
    try (SealedCacheFile file = file(id, south.cacheKey)) {
      byte[] record = file.read(0, RECORD);
      assertThat(Disk.isZero(record, RECORD)).as("the record is missing").isFalse();
      return record;
    }
  }

  private void forgeBlock() throws Exception {
    new ForgedSnapshot(south, SECOND).replaceFirstSegment(new TestDisk(GEOMETRY, forged), hashes);
  }

  /** Forges a block, and records that it has matched this hash. */
  private void forgeBlockAndCheck(SealedCacheFile file, CacheKey macKey, BlockHashes claimed)
      throws Exception {
    forgeBlock();
    try (file;
        FrameMac macs = macKey.frameMac()) {
      byte[] mac =
          macs.create(
              claimed, FORGED_BLOCK, new TestDisk(GEOMETRY, forged).block(0, FORGED_BLOCK), BLOCK);
      file.write(0, ByteBuffer.allocate(RECORD).put(FORGED_BLOCK * FrameMac.LENGTH, mac).array());
    }
  }

  private void forgeWithTheSitesKey() throws Exception {
    forgeBlockAndCheck(file(SECOND, south.cacheKey), south.cacheKey, hashes);
  }

  @Test
  void aCopyDoesNotHashUnchangedBlocksAgain() throws Exception {
    assertThat(copyThird()).isEqualTo(bytes);
    assertThat(macs(THIRD)).isEqualTo(macs(SECOND));
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anImportDoesNotHashUnchangedBlocksAgain(boolean isStoredCompressed) throws Exception {
    cluster.compressed = isStoredCompressed;
    var plan =
        new SnapshotPlan(
            THIRD, GEOMETRY, cluster.planOf(SECOND).digest(), isStoredCompressed, Optional.empty());
    PreparedSnapshot prepared = cluster.prepare(south, KeyReference.DEFAULT, plan, List.of());
    String ticket = cluster.uploadTicket(south, GEOMETRY, prepared);
    UserCalls user = new UserCalls(south);
    for (int segment = 0; segment < 2; segment++) {
      String path = "/v1/uploads/%s/%d".formatted(THIRD, segment);
      byte[] key = UserCalls.key(100 + segment);
      byte[] onlyHashes =
          UserCalls.seal(
              key, List.of(UserCalls.Message.list(new TestDisk(GEOMETRY, bytes).hashes(segment))));
      UserCalls.run(user.announce(path, ticket, key, TransferMode.PLAIN), path, key, onlyHashes);
    }
    cluster.commit(south, plan, prepared, TwoVersions.receipts(south, THIRD));

    assertThat(cluster.exported(south, THIRD, GEOMETRY)).isEqualTo(bytes);
    assertThat(macs(THIRD)).isEqualTo(macs(SECOND));
  }

  @Test
  void aCheckDoesNotCoverABlockThatWasForgedLater() throws Exception {
    forgeBlock();

    assertThat(copyThird()).isEqualTo(bytes);
  }

  /** Shows that the forgeries of the other tests lack only the site's key. */
  @Test
  void onlyTheSitesKeyCanVouchForABlock() throws Exception {
    forgeWithTheSitesKey();

    assertThat(copyThird()).isEqualTo(forged);
  }

  @ParameterizedTest
  @CsvSource({"false, false", "true, false", "false, true"})
  void anotherSiteWithTheDataKeyCannotForgeACheck(boolean hasFileKey, boolean hasMacKey)
      throws Exception {
    forgeBlockAndCheck(
        file(SECOND, (hasFileKey ? south : cluster.north).cacheKey),
        (hasMacKey ? south : cluster.north).cacheKey,
        hashes);

    assertThat(copyThird()).isEqualTo(bytes);
  }

  @Test
  void aTrueCheckAgainstAnotherHashDoesNotCount() throws Exception {
    forgeBlockAndCheck(
        file(SECOND, south.cacheKey), south.cacheKey, new TestDisk(GEOMETRY, forged).hashes(0));

    assertThat(copyThird()).isEqualTo(bytes);
  }

  @Test
  void theFileOfAnotherSnapshotDoesNotCount() throws Exception {
    forgeBlockAndCheck(file(FIRST, south.cacheKey), south.cacheKey, hashes);
    Files.move(path(FIRST), path(SECOND), StandardCopyOption.REPLACE_EXISTING);

    assertThat(copyThird()).isEqualTo(bytes);
  }

  @Test
  void aRepairHashesEveryBlock() throws Exception {
    forgeWithTheSitesKey();
    cluster.isRepair = true;

    assertThat(copyThird()).isEqualTo(bytes);
  }

  @Test
  void aScrubHashesEveryBlock() throws Exception {
    forgeWithTheSitesKey();
    String manifest = Hashes.sha256Hex(Files.readAllBytes(FakeCoordinator.manifest(south, SECOND)));
    var range =
        new SnapshotVerificationRange(SECOND, manifest, cluster.planOf(SECOND).digest(), 0, 2);

    ReportMessage report =
        south.run(
            new TaskMessage.VerifySnapshots(cluster.head(south), List.of(range), Optional.empty()));

    assertThat(FakeCoordinator.expect(report, ReportMessage.SnapshotsVerified.class).problems())
        .singleElement()
        .matches(problem -> problem.reason().text().contains("block 2 of segment 0"));
  }

  @ParameterizedTest
  @EnumSource
  void aDamagedCacheCostsHashingButNoTraffic(CacheDamage damage) throws Exception {
    byte[] before = macs(SECOND);
    damage.applyTo(path(SECOND));

    assertThat(copyThird()).isEqualTo(bytes);
    assertThat(macs(THIRD)).isNotEqualTo(before);
    assertThat(south.reporter.published(ReportMessage.SegmentSealed.class))
        .filteredOn(report -> report.snapshotId().equals(THIRD))
        .extracting(ReportMessage.SegmentSealed::transferredBytes)
        .containsExactly(0L, 0L);
  }

  @Test
  void aPlantedLinkIsNotWrittenThrough() throws Exception {
    Path victim = Files.writeString(south.directory.resolve("victim"), "a key ring");
    Files.createSymbolicLink(path(THIRD), victim);

    assertThat(copyThird()).isEqualTo(bytes);
    assertThat(victim).hasContent("a key ring");
  }

  @Test
  void aPlantedHardLinkIsNotWrittenThrough() throws Exception {
    Path victim = Files.writeString(south.directory.resolve("victim"), "a key ring");
    Files.createLink(path(THIRD), victim);

    assertThat(copyThird()).isEqualTo(bytes);
    assertThat(victim).hasContent("a key ring");
  }

  @Test
  void theChecksAreDeletedWithTheirSnapshot() throws Exception {
    assertThat(south.spareFiles("")).containsExactly(path(SECOND));

    south.run(new TaskMessage.DeleteSnapshots(cluster.head(south), List.of(SECOND), List.of()));

    assertThat(south.spareFiles("")).isEmpty();
  }
}
