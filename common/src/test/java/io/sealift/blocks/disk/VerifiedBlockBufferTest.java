package io.sealift.blocks.disk;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.security.cipher.BlockHash;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

class VerifiedBlockBufferTest {
  private static final int BLOCK = 4096;

  private final VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(2 * BLOCK);
  private final byte[] plain = letters(BLOCK);

  private static byte[] letters(int length) {
    return "a".repeat(length).getBytes(StandardCharsets.US_ASCII);
  }

  private static byte[] compressed(byte[] bytes) {
    byte[] frame = new byte[BlockCompression.bufferBytes(bytes.length)];
    return Arrays.copyOf(frame, BlockCompression.compress(bytes, bytes.length, frame));
  }

  private boolean loads(byte[] hashed, byte[] frame) throws FailureException {
    BlockSet first =
        new BlockSet(new SnapshotGeometry(BLOCK, BLOCK, BLOCK), 0, BitSet.valueOf(new byte[] {1}));
    return buffer.tryLoad(
        new BlockHashes(first, BlockHash.of(hashed, hashed.length)),
        0,
        into -> {
          System.arraycopy(frame, 0, into, 0, frame.length);
          return frame.length;
        });
  }

  @Test
  void aBlockLoadsAsItIsAndFromAnyOfItsFrames() throws FailureException {
    byte[] ofAnotherRelease = HexFormat.of().parseHex("28b52ffd60000f03800061");
    for (byte[] frame : List.of(plain, compressed(plain), ofAnotherRelease)) {
      assertThat(loads(plain, frame)).isTrue();
      assertThat(Arrays.copyOf(buffer.plain(), buffer.length())).isEqualTo(plain);
      assertThat(Arrays.copyOf(buffer.frame(), buffer.frameLength())).isEqualTo(frame);
      assertThat(buffer.isCompressed()).isEqualTo(frame.length < BLOCK);
    }
  }

  @Test
  void aWrongFrameLeavesTheBufferEmpty() throws FailureException {
    byte[] other = letters(BLOCK);
    other[BLOCK - 1] = 'b';
    for (byte[] frame :
        List.of(
            other,
            compressed(other),
            new byte[0],
            letters(BLOCK - 1),
            letters(BLOCK + 1),
            compressed(letters(BLOCK - 1)),
            compressed(letters(BLOCK + 1)))) {
      assertThat(loads(plain, compressed(plain))).isTrue();

      assertThat(loads(plain, frame)).isFalse();
      assertThatThrownBy(buffer::plain).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void aFrameWithHiddenBytesAfterItDoesNotLoad() throws FailureException {
    String skippable = "502a4d18" + "02000000" + "6869";

    assertThat(loads(plain, HexFormat.of().parseHex("28b52ffd60000f03800061" + skippable)))
        .isFalse();
  }

  @Test
  void aBlockOfZerosNeverLoads() throws FailureException {
    byte[] zeros = new byte[BLOCK];

    assertThat(loads(zeros, zeros)).isFalse();
    assertThat(loads(zeros, compressed(zeros))).isFalse();
  }

  @Test
  void aDecompressionBombWritesNothingBeyondItsBlock() {
    byte[] bomb = compressed(letters(16 << 20));
    byte[] into = new byte[2 * BLOCK];

    assertThat(BlockCompression.decompress(bomb, bomb.length, into, BLOCK)).isFalse();
    assertThat(Arrays.copyOfRange(into, BLOCK, into.length)).containsOnly(0);
  }

  @Test
  void closingWipesTheBlock() throws FailureException {
    assertThat(loads(plain, compressed(plain))).isTrue();
    List<byte[]> arrays = List.of(buffer.plain(), buffer.frame());

    buffer.close();

    assertThat(arrays).allSatisfy(bytes -> assertThat(bytes).containsOnly(0));
  }
}
