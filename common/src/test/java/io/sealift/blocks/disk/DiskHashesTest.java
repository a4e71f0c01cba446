package io.sealift.blocks.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.security.cipher.BlockHash;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A disk whose second segment has a block of "a", a block of zeros, and 100 bytes of "b". */
class DiskHashesTest {
  private static final HexFormat HEX = HexFormat.of();
  private static final SnapshotGeometry GEOMETRY =
      new SnapshotGeometry(6 * 4096 + 100, 4096, 16_384);
  private static final String A = sha256("a".repeat(4096));
  private static final String B = sha256("b".repeat(100));

  // Computed with Python's hashlib.
  private static final String SEGMENT_HASH =
      "639a2d1281f15ac0745e58a3f849a22b6454019246b9a4270141b6dbe2e5fa52";

  private final BlockHashes segment = list(GEOMETRY, 1, "a0" + A + B);
  private final DiskHashes disk = new DiskHashes(GEOMETRY, List.of(DiskHashes.Segment.of(segment)));

  DiskHashesTest() throws MessageFormatException {}

  private static String sha256(String text) {
    return HEX.formatHex(BlockHash.of(text.getBytes(StandardCharsets.US_ASCII), text.length()));
  }

  private static BlockHashes list(SnapshotGeometry geometry, int segment, String hex)
      throws MessageFormatException {
    return BlockHashes.decode(geometry, segment, HEX.parseHex(hex));
  }

  private static byte[] withHashes(String text) {
    return HEX.parseHex(text.replace("#", A).replace(" ", ""));
  }

  @Test
  void theDigestsNeverChange() {
    assertThat(HEX.formatHex(disk.encode())).isEqualTo("00000001a0" + SEGMENT_HASH);
    assertThat(disk.digest())
        .hasToString("sld1-d21b5a5dbda91c191fd6ff43a1d45eea6d72ad464e7586ba00cdf92a279b0c6c");
    assertThat(ImageDigest.of(List.of(disk.digest())))
        .hasToString("sl1-7558d6481da4e669068067cbf6fa503a9e201dad436b144ae426f158c0306374");
  }

  @Test
  void theListIsAlsoTheMapOfTheBlocks() throws Exception {
    DiskHashes read = DiskHashes.decode(GEOMETRY, disk.encode());

    read.require(disk.digest());
    read.require(segment);
    assertThat(read.dataBlocks(0).isEmpty()).isTrue();
    assertThat(read.dataBlocks(1).numbers()).containsExactly(0, 2);
    assertThat(read.dataBytes()).isEqualTo(4196);
  }

  @Test
  void otherHashesPlacesSegmentsAndSizesAreRefused() throws Exception {
    for (BlockHashes other :
        List.of(
            list(GEOMETRY, 1, "a0" + B + A),
            list(GEOMETRY, 1, "60" + A + B),
            list(GEOMETRY, 1, "80" + A),
            list(GEOMETRY, 0, "a0" + A + B),
            list(new SnapshotGeometry(32_768, 4096, 16_384), 1, "a0" + A + B))) {
      assertThatThrownBy(() -> disk.require(other))
          .isInstanceOfSatisfying(
              FailureException.class,
              e -> assertThat(e.code()).isEqualTo(FailureCode.DIGEST_MISMATCH));
    }
  }

  @Test
  void aListWithoutOneOfItsSegmentsHasAnotherDigest() {
    assertThatThrownBy(() -> new DiskHashes(GEOMETRY, List.of()).require(disk.digest()))
        .hasMessage("the list of segments does not match the digest");
  }

  @Test
  void blocksAreEqualOnlyAtTheSamePlace() throws Exception {
    assertThat(segment.equalIn(list(GEOMETRY, 1, "c0" + A + B)).numbers()).containsExactly(0);
  }

  /** "#" stands for a hash. */
  @ParameterizedTest
  @ValueSource(strings = {"", "00", "80", "80 # 00", "c0 #", "80 # #", "10 #"})
  void aMalformedListOfBlocksIsRefused(String text) {
    assertThatThrownBy(() -> BlockHashes.decode(GEOMETRY, 1, withHashes(text)))
        .isInstanceOf(MessageFormatException.class);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "00",
        "00000000",
        "00000000 80",
        "00000000 00 #",
        "00000001 10 #",
        "00000002 80 #",
        "ffffffff 80 #",
        "00000000 80 # 00",
        "00000000 80 # 00000000 80 #",
        "00000001 80 # 00000000 80 #"
      })
  void aMalformedListOfSegmentsIsRefused(String text) {
    assertThatThrownBy(() -> DiskHashes.decode(GEOMETRY, withHashes(text)))
        .isInstanceOf(MessageFormatException.class);
  }
}
