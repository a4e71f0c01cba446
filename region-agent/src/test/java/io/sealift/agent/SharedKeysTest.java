package io.sealift.agent;

import static io.sealift.agent.VersionSeries.BLOCK;
import static io.sealift.agent.VersionSeries.BLOCKS;
import static io.sealift.agent.VersionSeries.SEGMENT;
import static io.sealift.agent.VersionSeries.id;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.KeySearch;
import io.sealift.agent.envelope.Manifest;
import io.sealift.agent.envelope.ManifestCodec;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.protocol.message.SegmentReceipt;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Versions share files, but the keys of one version open only the blocks that it has. */
@Tag("gate")
class SharedKeysTest {
  @TempDir Path directory;

  /** The disks of the versions 1 to 4. */
  private final List<byte[]> disks = new ArrayList<>();

  private VersionSeries series;
  private List<TestRegion> regions;

  /**
   * Makes each kind of segment: a linked whole file, an overlay, its successor, and a linked one.
   */
  @BeforeEach
  void releaseFourVersions() throws Exception {
    series = new VersionSeries(directory);
    series.cluster.transfer = TransferMode.COMPACT;
    regions = List.of(series.cluster.north, series.cluster.south);
    disks.add(TwoVersions.random(2 * SEGMENT, 1));
    addVersion(3, 5);
    addVersion(3, 9, BLOCKS + 1);
    addVersion(BLOCKS + 4);
    for (int version = 1; version <= 4; version++) {
      series.released(version, version - 1, disk(version));
    }
    for (TestRegion region : regions) {
      assertThat(manifest(region, 2).segments().getLast().keyMask()).isPresent();
      assertThat(manifest(region, 4).segments().getFirst())
          .matches(receipt -> receipt.keyMask().isPresent() && receipt.overlay().isPresent());
    }
  }

  @AfterEach
  void stop() {
    series.close();
  }

  @Test
  void noKeyThatIsLeftDecryptsTheReplacedBlocksOfADeletedVersion() throws Exception {
    for (TestRegion region : regions) {
      List<Manifest> manifests = manifests(region, 1, 2, 3, 4);
      SegmentReceipt.File base = manifest(region, 1).segments().getFirst().file();
      byte[] ciphertext = Files.readAllBytes(VersionSeries.path(region, 1, base));
      assertThat(unreadable(search(region, manifests, 1, 2, 3, 4), 1)).isEmpty();

      series.delete(region, 1);

      assertThat(VersionSeries.path(region, 4, base)).hasBinaryContent(ciphertext);
      assertThat(unreadable(search(region, manifests, 2, 3, 4), 1)).containsExactly(3, 5);

      series.delete(region, 2);
      series.delete(region, 3);

      KeySearch search = search(region, manifests, 4);
      assertThat(unreadable(search, 1)).containsExactly(3, 5, 9, BLOCKS + 1, BLOCKS + 4);
      assertThat(unreadable(search, 2)).containsExactly(3, 9, BLOCKS + 1, BLOCKS + 4);
      assertThat(unreadable(search, 3)).containsExactly(BLOCKS + 4);
      assertThat(unreadable(search, 4)).isEmpty();
      assertNoFileHasTheWrappedKeys(region, manifests.subList(0, 3));
    }
  }

  /** A grant gives a region the data key. The search also gets all files of all versions. */
  @Test
  void theDataKeyOfOneVersionOpensNoOtherBlockOfAnOlderOrNewerOne() throws Exception {
    for (TestRegion region : regions) {
      for (int granted = 1; granted <= 4; granted++) {
        KeySearch search = search(region, manifests(region, 1, 2, 3, 4), granted);

        for (int other = 1; other <= 4; other++) {
          assertThat(unreadable(search, other))
              .as("blocks of version %d with the key of %d in %s", other, granted, region.region)
              .isEqualTo(differences(disk(granted), disk(other)));
        }
      }
    }
  }

  private void addVersion(int... replacedBlocks) {
    byte[] disk = disks.getLast().clone();
    for (int block : replacedBlocks) {
      byte[] bytes = TwoVersions.random(BLOCK, 100 * disks.size() + block);
      System.arraycopy(bytes, 0, disk, block * BLOCK, BLOCK);
    }
    disks.add(disk);
  }

  private byte[] disk(int version) {
    return disks.get(version - 1);
  }

  private static int[] differences(byte[] one, byte[] other) {
    return IntStream.range(0, 2 * BLOCKS)
        .filter(
            n -> !Arrays.equals(one, n * BLOCK, (n + 1) * BLOCK, other, n * BLOCK, (n + 1) * BLOCK))
        .toArray();
  }

  private int[] unreadable(KeySearch search, int version) throws Exception {
    BitSet blocks = search.readableBlocks(disk(version), BLOCK);
    blocks.flip(0, 2 * BLOCKS);
    return blocks.stream().toArray();
  }

  /** Searches the region's files with the data keys that its key ring gives for these versions. */
  private static KeySearch search(TestRegion region, List<Manifest> known, int... versions)
      throws Exception {
    List<DataKey> keys = new ArrayList<>();
    for (Manifest manifest : manifests(region, versions)) {
      keys.add(region.kms.unwrap(manifest.wrappedKey(), EncryptionContext.of(manifest)));
    }
    return new KeySearch(keys, known, files(region));
  }

  private static void assertNoFileHasTheWrappedKeys(TestRegion region, List<Manifest> deleted)
      throws IOException {
    for (byte[] file : files(region)) {
      assertThat(new String(file, StandardCharsets.ISO_8859_1))
          .doesNotContain(deleted.stream().map(manifest -> manifest.wrappedKey().blob()).toList());
    }
  }

  private static List<Manifest> manifests(TestRegion region, int... versions) throws Exception {
    List<Manifest> manifests = new ArrayList<>();
    for (int version : versions) {
      manifests.add(manifest(region, version));
    }
    return manifests;
  }

  private static Manifest manifest(TestRegion region, int version) throws Exception {
    return ManifestCodec.parse(Files.readAllBytes(FakeCoordinator.manifest(region, id(version))))
        .claims();
  }

  /** Returns the store, its cache and the key ring. */
  private static List<byte[]> files(TestRegion region) throws IOException {
    List<byte[]> files = new ArrayList<>();
    try (Stream<Path> paths = Files.walk(region.directory)) {
      for (Path path : paths.filter(Files::isRegularFile).toList()) {
        files.add(Files.readAllBytes(path));
      }
    }
    return files;
  }
}
