package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.SealedSegments.CONTEXT;
import static io.sealift.agent.envelope.SealedSegments.blocks;
import static io.sealift.agent.envelope.SealedSegments.plain;
import static io.sealift.agent.envelope.SealedSegments.salt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.SealedSegments.SealedFile;
import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import io.sealift.security.cipher.AeadEngine;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class TamperedSegmentTest {
  private static final int HEAD = SegmentFormat.headLength(8, false);

  private final DataKey key = SealedSegments.key(1);
  private final SealedFile file = SealedSegments.seal(key, CONTEXT, 0, salt(1), blocks(1, 2, 5));

  /** Opens a whole file as a reader must: the head, every block, and not a byte more. */
  private static void openAll(DataKey key, SealContext context, int segment, byte[] bytes)
      throws EnvelopeException {
    byte[] start = Arrays.copyOf(bytes, Math.min(HEAD, bytes.length));
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, context, segment, start, Optional.empty())) {
      SegmentHead head = decryptor.head();
      if (head.fileLength() != bytes.length) {
        throw new EnvelopeException("file has a wrong length");
      }
      byte[] opened = new byte[context.geometry().blockSizeBytes()];
      for (int block : head.hashes().blocks().numbers()) {
        decryptor.open(block, SealedSegments.frame(head, block, bytes), opened);
      }
    }
  }

  private void assertDoesNotOpen(byte[] bytes) {
    assertThatThrownBy(() -> openAll(key, CONTEXT, 0, bytes)).isInstanceOf(EnvelopeException.class);
  }

  @Test
  void theFileItselfOpens() throws EnvelopeException {
    openAll(key, CONTEXT, 0, file.bytes());
  }

  @Test
  @Tag("gate")
  void aFileWithAnyByteOfItAlteredDoesNotOpen() {
    byte[] bytes = file.bytes().clone();
    for (int at = 0; at < bytes.length; at++) {
      bytes[at] ^= (byte) (1 << at % 8);
      assertDoesNotOpen(bytes);
      bytes[at] = file.bytes()[at];
    }
  }

  @Test
  void anAlteredBlockIsNamedAndNoneOfItsBytesComeOut() throws EnvelopeException {
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, CONTEXT, 0, file.head(), Optional.empty())) {
      byte[] opened = new byte[4096 + 1];
      Arrays.fill(opened, (byte) 7);
      byte[] frame = SealedSegments.frame(decryptor.head(), 5, file.bytes());
      frame[4095] ^= 1;

      assertThatThrownBy(() -> decryptor.open(5, frame, opened))
          .isInstanceOf(TamperedBlockException.class)
          .hasMessage("cannot open block 5 of segment 0: tag mismatch");
      assertThat(opened).endsWith(7);
      assertThat(Arrays.copyOf(opened, 4096)).containsOnly(0);

      frame[4095] ^= 1;
      decryptor.open(5, frame, opened);
      assertThat(Arrays.copyOf(opened, 4096)).isEqualTo(plain(CONTEXT, 0, 5));
    }
  }

  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void noEngineReleasesBytesOfAnAlteredBlock(AeadEngine engine) throws EnvelopeException {
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, CONTEXT, 0, file.head(), Optional.empty(), engine)) {
      byte[] opened = new byte[4096];
      byte[] bytes = SealedSegments.frame(decryptor.head(), 1, file.bytes());
      for (int at = 0; at < 4096; at += 61) {
        bytes[at] ^= 1;
        assertThatThrownBy(() -> decryptor.open(1, bytes, opened))
            .isInstanceOf(TamperedBlockException.class);
        bytes[at] ^= 1;
        assertThat(opened).containsOnly(0);
      }
    }
  }

  @Test
  void aTruncatedOrExtendedFileDoesNotOpen() {
    for (int length :
        new int[] {
          0, 1, 63, 64, HEAD - 1, HEAD, HEAD + 1, file.bytes().length - 1, file.bytes().length + 1
        }) {
      assertDoesNotOpen(Arrays.copyOf(file.bytes(), length));
    }
  }

  @Test
  void swappedBlocksDoNotOpen() {
    byte[] bytes = file.bytes().clone();
    System.arraycopy(file.bytes(), HEAD, bytes, HEAD + 4096, 4096);
    System.arraycopy(file.bytes(), HEAD + 4096, bytes, HEAD, 4096);
    assertDoesNotOpen(bytes);

    // Nor with their table entries swapped along.
    int one = 128 + 52;
    System.arraycopy(file.bytes(), one, bytes, one + 52, 52);
    System.arraycopy(file.bytes(), one + 52, bytes, one, 52);
    assertDoesNotOpen(bytes);
  }

  @Test
  void aBlockOfAnotherAttemptDoesNotOpen() {
    SealedFile older = SealedSegments.seal(key, CONTEXT, 0, salt(2), blocks(1, 2, 5));
    byte[] bytes = file.bytes().clone();
    System.arraycopy(older.bytes(), HEAD, bytes, HEAD, 4096);
    assertDoesNotOpen(bytes);

    // Nor with its table entry.
    System.arraycopy(older.bytes(), 128 + 52, bytes, 128 + 52, 52);
    assertDoesNotOpen(bytes);
  }

  @Test
  void theHeadOfAnotherAttemptDoesNotFitTheBlocks() {
    SealedFile older = SealedSegments.seal(key, CONTEXT, 0, salt(2), blocks(1, 2, 5));
    byte[] bytes = file.bytes().clone();
    System.arraycopy(older.bytes(), 0, bytes, 0, HEAD);
    assertDoesNotOpen(bytes);
  }

  @Test
  void aWholeFileOfAnotherAttemptIsNotTheOneOfTheReceipt() throws EnvelopeException {
    SealedFile older = SealedSegments.seal(key, CONTEXT, 0, salt(2), blocks(1, 2, 5));

    assertThat(SealedSegments.head(key, file).matches(file.receipt())).isTrue();
    assertThat(SealedSegments.head(key, older).matches(file.receipt())).isFalse();
  }

  @Test
  void anotherSegmentDoesNotStandInForThisOne() {
    SealContext even =
        new SealContext(CONTEXT.sealId(), new SnapshotGeometry(16 * 4096, 4096, 8 * 4096));
    SealedFile other = SealedSegments.seal(key, even, 1, salt(1), blocks(1, 2));

    assertThatThrownBy(() -> openAll(key, even, 0, other.bytes()))
        .isInstanceOf(EnvelopeException.class);

    // Nor when its header is forged.
    byte[] forged = other.bytes().clone();
    forged[15] = 0;
    assertThatThrownBy(() -> openAll(key, even, 0, forged)).isInstanceOf(EnvelopeException.class);
  }

  @Test
  void aFileOfAnotherContentOrGeometryDoesNotOpen() {
    SnapshotGeometry cut = CONTEXT.geometry();
    for (SealContext other :
        List.of(
            new SealContext(new SealId("c-other"), cut),
            new SealContext(
                CONTEXT.sealId(), new SnapshotGeometry(cut.sizeBytes() + 1, 4096, 8 * 4096)),
            new SealContext(
                CONTEXT.sealId(), new SnapshotGeometry(cut.sizeBytes() + 8192, 4096, 8 * 4096)),
            new SealContext(
                CONTEXT.sealId(), new SnapshotGeometry(cut.sizeBytes(), 4096, 9 * 4096)),
            new SealContext(
                CONTEXT.sealId(), new SnapshotGeometry(cut.sizeBytes(), 8192, 8 * 4096)))) {
      assertThatThrownBy(() -> openAll(key, other, 0, file.bytes()))
          .isInstanceOf(EnvelopeException.class);
    }
  }

  @Test
  void anotherDataKeyIsToldByTheCommitmentBeforeABlockIsOpened() throws EnvelopeException {

    assertThatThrownBy(() ->
            new SegmentDecryptor(SealedSegments.key(2), CONTEXT, 0, file.head(), Optional.empty()))
        .isInstanceOf(EnvelopeException.class)
        .hasMessageContaining("not sealed under this data key");
  }

  /** Other regions have the data key, so an authentic table can say anything. */
  @ParameterizedTest
  @ValueSource(ints = {0, -1, 4097, Integer.MAX_VALUE})
  void aTableWithoutBlocksOrWithAnImpossibleLengthIsRefused(int length) {
    byte[] table = ByteBuffer.allocate(8 * 52).putInt(length).array();

    assertThatThrownBy(() -> new SegmentHead(CONTEXT.geometry(), 0, file.head(), table))
        .isInstanceOf(EnvelopeException.class);
  }

  @Test
  void aBlockThatTheTableCallsZeroIsNotOpened() throws EnvelopeException {
    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, CONTEXT, 0, file.head(), Optional.empty())) {
      assertThatThrownBy(() -> decryptor.open(0, file.bytes(), new byte[4096]))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7, 20, 23, 8, 11, 16, 19})
  void aHeaderOfAnotherVersionOrShapeIsRefused(int at) {
    byte[] head = file.head();
    head[at] ^= (byte) 0x80;

    assertThatThrownBy(() -> new SegmentDecryptor(key, CONTEXT, 0, head, Optional.empty()))
        .isInstanceOf(EnvelopeException.class)
        .hasMessageStartingWith("header is not");
  }
}
