package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.SealedSegments.CONTEXT;
import static io.sealift.agent.envelope.SealedSegments.blocks;
import static io.sealift.agent.envelope.SealedSegments.plain;
import static io.sealift.agent.envelope.SealedSegments.salt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.SealedSegments.SealedFile;
import io.sealift.model.AttemptId;
import io.sealift.model.digest.Hashes;
import io.sealift.security.cipher.AeadEngine;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SegmentEncryptorTest {
  private final DataKey key = SealedSegments.key(1);

  private SegmentEncryptor sealer(int segment, int... blocks) {
    return new SegmentEncryptor(
        key,
        CONTEXT,
        SealedSegments.hashes(CONTEXT, segment, blocks(blocks)),
        salt(1),
        Optional.empty());
  }

  @ParameterizedTest
  @EnumSource(AeadEngine.class)
  void everySealedBlockOpensToItsPlainBytes(AeadEngine engine) throws EnvelopeException {
    BitSet sealed = blocks(0, 2, 3, 7);
    SealedFile file = SealedSegments.seal(key, CONTEXT, 0, salt(1), sealed, engine);

    try (SegmentDecryptor decryptor =
        new SegmentDecryptor(key, CONTEXT, 0, file.head(), Optional.empty(), engine)) {
      SegmentHead head = decryptor.head();
      assertThat(head.hashes().encode())
          .isEqualTo(SealedSegments.hashes(CONTEXT, 0, sealed).encode());
      for (int block : sealed.stream().toArray()) {
        byte[] opened = new byte[4096];
        assertThat(decryptor.open(block, SealedSegments.frame(head, block, file.bytes()), opened))
            .isEqualTo(4096);
        assertThat(opened).isEqualTo(plain(CONTEXT, 0, block));
      }
    }
  }

  @Test
  void aFileShowsNeitherHashesNorTheLengthsOfItsFrames() {
    SealedFile one =
        SealedSegments.seal(
            sealer(0, 1, 2), new TreeMap<>(Map.of(1, new byte[0x123], 2, new byte[0x456])));
    SealedFile other =
        SealedSegments.seal(
            sealer(0, 4, 7), new TreeMap<>(Map.of(4, new byte[9], 7, new byte[4000])));

    HexFormat hex = HexFormat.of();
    assertThat(one.bytes()).hasSameSizeAs(other.bytes());
    assertThat(hex.formatHex(one.bytes(), SegmentFormat.HEADER_LENGTH, one.bytes().length))
        .doesNotContain("00000123", "00000456", "0".repeat(10))
        .doesNotContain(Hashes.sha256Hex(plain(CONTEXT, 0, 1)).substring(0, 16));
  }

  @Test
  void bothEnginesWriteTheSameBytes() {
    SealedFile byBouncyCastle =
        SealedSegments.seal(
            key, CONTEXT, 1, salt(1), blocks(0, 2), AeadEngine.BOUNCY_CASTLE_NATIVE);
    SealedFile byJdk = SealedSegments.seal(key, CONTEXT, 1, salt(1), blocks(0, 2), AeadEngine.JDK);

    assertThat(byBouncyCastle.bytes()).isEqualTo(byJdk.bytes());
  }

  @ParameterizedTest
  @CsvSource({"1, 1, 4096", "3096, 1000, 4096", "3097, 1000, 5096", "4096, 1000, 5096"})
  void framesFollowWithoutGapsAndArePaddedUpToTheirPlainSize(int first, int second, int body)
      throws EnvelopeException {
    SealedFile file =
        SealedSegments.seal(
            sealer(1, 1, 2), new TreeMap<>(Map.of(1, new byte[first], 2, new byte[second])));
    SegmentHead head = SealedSegments.head(key, file);

    assertThat(head.offset(1)).isEqualTo(300);
    assertThat(head.offset(2)).isEqualTo(300 + first);
    assertThat(head.paddingOffset()).isEqualTo(300 + first + second);
    assertThat(head.fileLength()).isEqualTo(300 + body).isEqualTo(file.bytes().length);
  }

  @Test
  void theReceiptSaysWhatTheHeadSays() throws EnvelopeException {
    SealedFile file = SealedSegments.seal(key, CONTEXT, 0, salt(1), blocks(5, 6));

    assertThat(SealedSegments.head(key, file).receipt(new AttemptId("a-1")))
        .isEqualTo(file.receipt());
    assertThat(file.receipt().sealedBlocks()).isEqualTo(2);
  }

  @Test
  void anotherSaltGivesOtherCiphertext() {
    SealedFile one = SealedSegments.seal(key, CONTEXT, 0, salt(1), blocks(0));
    SealedFile other = SealedSegments.seal(key, CONTEXT, 0, salt(2), blocks(0));

    assertThat(other.bytes()).isNotEqualTo(one.bytes());
    assertThat(other.receipt().digest()).isNotEqualTo(one.receipt().digest());
  }

  @Test
  void aBlockIsNeverSealedTwice() {
    byte[] plain = plain(CONTEXT, 0, 3);
    byte[] out = new byte[plain.length];
    try (SegmentEncryptor encryptor = sealer(0, 2, 3)) {
      encryptor.seal(3, plain, plain.length, out);

      assertThatThrownBy(() -> encryptor.seal(3, plain, plain.length, out))
          .isInstanceOf(IllegalStateException.class);
      encryptor.seal(2, plain, plain.length, out);
      assertThatThrownBy(() -> encryptor.seal(3, plain, plain.length, out))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void aBlockWithoutAHashIsNotSealed() {
    try (SegmentEncryptor encryptor = sealer(0, 1)) {
      assertThatThrownBy(() -> encryptor.seal(0, new byte[1], 1, new byte[1]))
          .isInstanceOf(IllegalStateException.class);
    }
  }

  /** A second table or padding would use its nonce again. */
  @Test
  void aSegmentIsFinishedOnceAndOnlyWithAllItsBlocks() {
    AttemptId attempt = new AttemptId("a-1");
    try (SegmentEncryptor encryptor = sealer(0, 0)) {
      assertThatThrownBy(() -> encryptor.finish(attempt)).isInstanceOf(IllegalStateException.class);
      encryptor.seal(0, new byte[1], 1, new byte[1]);
      assertThat(encryptor.finish(attempt).receipt().sealedBlocks()).isEqualTo(1);
      assertThatThrownBy(() -> encryptor.finish(attempt)).isInstanceOf(IllegalStateException.class);
    }
  }

  @Test
  void aBlockOfAWrongLengthIsRefused() {
    try (SegmentEncryptor encryptor = sealer(1, 2)) {
      assertThatThrownBy(() -> encryptor.seal(2, new byte[4096], 4096, new byte[4096]))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aClosedDataKeySealsNothing() {
    DataKey closed = SealedSegments.key(2);
    closed.close();

    assertThatThrownBy(() ->
            new SegmentEncryptor(
                closed,
                CONTEXT,
                SealedSegments.hashes(CONTEXT, 0, blocks(0)),
                salt(1),
                Optional.empty()))
        .isInstanceOf(IllegalStateException.class);
    assertThat(closed).hasToString("DataKey[redacted]");
  }
}
