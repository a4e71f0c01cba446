package io.sealift.agent;

import static io.sealift.agent.TwoVersions.BLOCK;
import static io.sealift.agent.TwoVersions.KEPT;
import static io.sealift.agent.TwoVersions.NEW;
import static io.sealift.agent.TwoVersions.OLD;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.PatchCipher;
import io.sealift.agent.envelope.PatchTable;
import io.sealift.agent.patch.PatchWriter;
import io.sealift.agent.snapshot.DeltaBaseProvider;
import io.sealift.agent.snapshot.PatchKind;
import io.sealift.agent.snapshot.UnlockedSnapshot;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.patch.PatchWindow;
import io.sealift.model.SnapshotGeometry;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Patches that are damaged, replaced or forged. Each copy here is compared byte for byte. */
@Tag("gate")
class BadPatchTest extends WithTwoVersions {
  private static final SnapshotGeometry ONE = new SnapshotGeometry(4 * BLOCK, BLOCK, 4 * BLOCK);
  private static final int SHIFT = 100;

  private void startShifted() throws Exception {
    start(ONE, disk -> TwoVersions.moved(disk, SHIFT));
  }

  /** Returns a window that copies old bytes: no dictionary, one step, and no frame. */
  private static byte[] copying(int length, int from) {
    ByteArrayOutputStream window = new ByteArrayOutputStream();
    for (int number : new int[] {0, 4 * length, 2 * from, 0}) {
      int left = number;
      for (; left > 0x7F; left >>>= 7) {
        window.write((left & 0x7F) | 0x80);
      }
      window.write(left);
    }
    return window.toByteArray();
  }

  /**
   * Stores an authentic patch in the north, with the hashes of this disk and windows for its first
   * blocks.
   */
  private void forge(PatchKind kind, byte[] claimed, byte[]... windows) throws Exception {
    TransferCache cache = cluster.north.services.store().cache();
    Path path =
        kind == PatchKind.SHARED
            ? versions.sharedPatch(0)
            : cache.patchPath(NEW, 0, "pages_south_" + OLD);
    byte[] secret = new DeltaBaseProvider(TwoVersions.snapshots(cluster.north)).secret(KEPT, kind);
    BlockHashes hashes = new TestDisk(ONE, claimed).hashes(0);
    List<PatchTable.WindowLocation> places = new ArrayList<>();
    try (UnlockedSnapshot snapshot = TwoVersions.snapshots(cluster.north).open(NEW);
        PatchWriter writer =
            new PatchWriter(
                cache,
                path,
                new PatchCipher.KeyMaterial(
                    snapshot.dataKey(), snapshot.manifest().context(), secret),
                0,
                0)) {
      for (byte[] window : windows) {
        BlockSet block = hashes.blocks().and(BitSet.valueOf(new long[] {1L << places.size()}));
        PatchTable.WindowLocation place =
            PatchTable.WindowLocation.at(
                new PatchTable(hashes, places).fileLength(), block, window.length);
        places.add(place);
        writer.write(place, new PatchWindow(block, window));
      }
      writer.complete(new PatchTable(hashes, places));
    }
  }

  private long wholeBlocksOfCopy() throws Exception {
    return versions.copyTo(cluster.south) / BLOCK;
  }

  @Test
  void aDamagedHeadCostsOnlyAFingerprintExchange() throws Exception {
    startShifted();
    versions.copyTo(cluster.south);
    SealedCopyTest.flip(versions.sharedPatch(0), 40);

    assertThat(versions.requestsOfCopy()).containsExactly("patches", "surveyed-patches");
  }

  @Test
  void aPatchThatIsCutOffIsReplacedByWholeBlocks() throws Exception {
    startShifted();
    versions.copyTo(cluster.south);
    byte[] bytes = Files.readAllBytes(versions.sharedPatch(0));
    Files.write(versions.sharedPatch(0), Arrays.copyOf(bytes, bytes.length - 1));

    assertThat(wholeBlocksOfCopy()).isEqualTo(4);
  }

  @Test
  void aDamagedWindowCostsOnlyItsBlocks() throws Exception {
    startShifted();
    forge(
        PatchKind.SHARED,
        versions.newer,
        copying(BLOCK, SHIFT),
        copying(BLOCK, BLOCK + SHIFT),
        copying(BLOCK, 2 * BLOCK + SHIFT));
    assertThat(wholeBlocksOfCopy()).isEqualTo(1);
    SealedCopyTest.flip(versions.sharedPatch(0), PatchTable.length(ONE, 0));

    assertThat(wholeBlocksOfCopy()).isEqualTo(2);
  }

  /** The source deletes the file for its space, and makes it again under another key. */
  @Test
  void aPatchThatIsReplacedAfterItsHeadIsFetchedAgain() throws Exception {
    startShifted();
    AtomicBoolean isReplaced = new AtomicBoolean();

    long bytes =
        versions.watchedCopy(request -> {
          if (request.contains("bytes=" + PatchTable.length(ONE, 0))
              && !isReplaced.getAndSet(true)) {
            TransferCache.delete(versions.sharedPatch(0));
          }
        });

    assertThat(bytes).isLessThan(BLOCK);
    assertThat(cluster.north.patchedSegments()).isEqualTo(2);
  }

  @Test
  void aWindowWithWrongBytesOrTooManyIsReplacedByItsBlocks() throws Exception {
    startShifted();
    forge(
        PatchKind.SHARED,
        versions.newer,
        copying(BLOCK, 0),
        copying(1 << 28, 0),
        copying(BLOCK, 2 * BLOCK + SHIFT),
        copying(BLOCK, 1 << 29));

    assertThat(wholeBlocksOfCopy()).isEqualTo(3);
  }

  @Test
  void aPatchWithAWindowThatIsLongerThanItsBlocksIsRefused() throws Exception {
    startShifted();
    forge(PatchKind.SHARED, versions.newer, Arrays.copyOf(copying(BLOCK, SHIFT), BLOCK + 1));

    assertThat(versions.requestsOfCopy()).containsExactly("patches", "surveyed-patches");
  }

  /** The window matches the hash in its own table, but the table does not match the digest. */
  @Test
  void aPatchForAnotherDiskIsRefused() throws Exception {
    startShifted();
    forge(PatchKind.SHARED, versions.older, copying(BLOCK, 0));

    assertThat(versions.requestsOfCopy()).containsExactly("patches", "surveyed-patches");
  }

  /**
   * The source could otherwise test a guess about single bytes, and see from the traffic if it is
   * right.
   */
  @ParameterizedTest
  @CsvSource({"100, 4", "4096, 3"})
  void aSourceThatMayNotReadTheOlderVersionCannotUsePartsOfItsPages(int shift, int wholeBlocks)
      throws Exception {
    start(ONE, disk -> TwoVersions.moved(disk, shift));
    cluster.baseAtSource = Optional.empty();
    forge(PatchKind.FINGERPRINT_BASED, versions.newer, copying(BLOCK, shift));

    assertThat(wholeBlocksOfCopy()).isEqualTo(wholeBlocks);
    assertThat(cluster.north.patchedSegments()).isZero();
  }

  @ParameterizedTest
  @CsvSource({"100, 0", "101, 1"})
  void aHubPassesOnAPatchOnlyIfAllItsWindowsWereRight(int guess, int computed) throws Exception {
    startShifted();
    TestRegion west = versions.west(versions.older);
    forge(PatchKind.SHARED, versions.newer, copying(BLOCK, SHIFT), copying(BLOCK, BLOCK + guess));
    cluster.isPassedOn = true;
    TwoVersions.Copy atHub = versions.prepare(cluster.south, versions.source);
    versions.finish(cluster.south, atHub);
    assertThat(cluster.south.spareFiles("")).hasSize(1 - computed);
    cluster.baseAtSource = Optional.of(OLD);

    versions.finish(west, versions.prepare(west, atHub.in(cluster.south)));

    assertThat(cluster.south.patchedSegments()).isEqualTo(computed);
  }
}
