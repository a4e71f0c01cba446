package io.sealift.agent;

import static io.sealift.agent.VersionSeries.BLOCK;
import static io.sealift.agent.VersionSeries.BLOCKS;
import static io.sealift.agent.VersionSeries.SEGMENT;
import static io.sealift.agent.VersionSeries.changed;
import static io.sealift.agent.VersionSeries.id;
import static io.sealift.agent.VersionSeries.receipts;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.envelope.DataKey;
import io.sealift.agent.envelope.FormatTwoSegment;
import io.sealift.agent.envelope.Salts;
import io.sealift.agent.envelope.SealContext;
import io.sealift.agent.kms.EncryptionContext;
import io.sealift.model.AttemptId;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A copy that was unfinished at an upgrade has files of format 2 and of format 3. */
@Tag("gate")
class UpgradedCopyTest {
  private final byte[] first = TwoVersions.random(4 * SEGMENT, 1);

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 3})
  void itCommitsAndTheNextVersionSharesOnlyItsNewFiles(int oldSegment, @TempDir Path directory)
      throws Exception {
    try (VersionSeries series = new VersionSeries(directory)) {
      TestRegion south = series.cluster.south;
      VersionSeries.Copy copy = series.linked(series.imported(1, 0, first), 0);
      SegmentReceipt old = writeInFormatTwo(south, copy, oldSegment);

      assertThat(series.finish(new VersionSeries.Copy(copy.plan(), copy.prepared(), List.of(old))))
          .hasSize(3);
      series.assertWhole(south, 1, first);

      byte[] second = changed(first, BLOCKS + 1, 2 * BLOCKS);
      series.released(2, 1, second);

      assertThat(receipts(south, id(2)))
          .filteredOn(receipt -> receipt.linkedFiles().isEmpty())
          .extracting(SegmentReceipt::segment)
          .containsExactly(oldSegment);
      assertThat(series.verify(south, 1, 2).problems()).isEmpty();
      series.delete(south, 1);
      series.assertWhole(south, 2, second);
    }
  }

  private SegmentReceipt writeInFormatTwo(TestRegion region, VersionSeries.Copy copy, int segment)
      throws Exception {
    TestDisk disk = new TestDisk(copy.plan().geometry(), first);
    SortedMap<Integer, byte[]> frames = new TreeMap<>();
    for (int block = 0; block < BLOCKS; block++) {
      frames.put(block, disk.block(segment, block));
    }
    SealId sealId = copy.prepared().sealId();
    AttemptId attempt = new AttemptId("a-old");
    try (DataKey key =
        region.kms.unwrap(
            copy.prepared().wrappedKey(), new EncryptionContext(region.region, id(1), sealId))) {
      FormatTwoSegment file =
          FormatTwoSegment.of(
              key,
              new SealContext(sealId, copy.plan().geometry()),
              disk.hashes(segment),
              Salts.generate(),
              frames);
      Files.write(FakeCoordinator.file(region, id(1), segment, attempt), file.bytes());
      return file.head().receipt(attempt);
    }
  }

  @Test
  void theOldFilesOfThisTestAreWrittenAsTheGoldenOne() throws Exception {
    SealContext context =
        new SealContext(
            new SealId("c-golden"), new SnapshotGeometry(2 * BLOCK + 100, BLOCK, 3 * BLOCK));
    byte[] bytes = new byte[2 * BLOCK + 100];
    Arrays.fill(bytes, 0, BLOCK, (byte) 'a');
    ByteBuffer.wrap(bytes).put(2 * BLOCK, counting(0, 100));

    FormatTwoSegment file =
        FormatTwoSegment.of(
            DataKey.takeOwnershipOf(counting(0, 32)),
            context,
            new TestDisk(context.geometry(), bytes).hashes(0),
            counting(32, 32),
            new TreeMap<>(
                Map.of(0, HexFormat.of().parseHex("28b52ffd60000f03800061"), 2, counting(0, 100))));

    assertThat(Path.of("src/test/resources/golden/segment.v2.hex"))
        .content()
        .isEqualToIgnoringWhitespace(HexFormat.of().formatHex(file.bytes()));
  }

  private static byte[] counting(int start, int length) {
    byte[] bytes = new byte[length];
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) (start + i);
    }
    return bytes;
  }
}
