package io.sealift.agent.envelope;

import static io.sealift.agent.envelope.SealedSegments.CONTEXT;
import static io.sealift.agent.envelope.SealedSegments.blocks;
import static io.sealift.agent.envelope.SealedSegments.joined;
import static io.sealift.agent.envelope.SealedSegments.plain;
import static io.sealift.agent.envelope.SealedSegments.salt;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.agent.envelope.SealedSegments.SealedFile;
import io.sealift.model.AttemptId;
import io.sealift.model.SealId;
import io.sealift.protocol.message.KeyMask;
import io.sealift.protocol.message.SegmentReceipt;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The base file has the blocks 1, 2 and 5. The overlay of a newer version has its own block 2. */
class TamperedOverlayTest {
  private static final int BASE_HEAD = SegmentFormat.headLength(8, false);
  private static final int OVERLAY_HEAD = SegmentFormat.headLength(8, true);
  private static final SealContext NEWER =
      new SealContext(new SealId("c-newer"), CONTEXT.geometry());
  private static final SealContext LINKED =
      new SealContext(new SealId("c-linked"), CONTEXT.geometry());

  private final DataKey olderKey = SealedSegments.key(1);
  private final DataKey key = SealedSegments.key(2);
  private final DataKey linkedKey = SealedSegments.key(3);
  private final SealedFile base =
      SealedSegments.seal(olderKey, CONTEXT, 0, salt(1), blocks(1, 2, 5));
  private final SealedFile overlay;

  TamperedOverlayTest() throws EnvelopeException {
    overlay = overlay(salt(2));
  }

  private SealedFile overlay(byte[] salt) throws EnvelopeException {
    try (SegmentDecryptor older =
            new SegmentDecryptor(olderKey, CONTEXT, 0, base.head(), Optional.empty());
        BaseFrames frames =
            older.framesOf(
                older.head().hashes().blocks().and(blocks(1, 5)), base.receipt().file());
        SegmentEncryptor encryptor =
            new SegmentEncryptor(key, NEWER, older.head().hashes(), salt, Optional.of(frames))) {
      return SealedSegments.seal(encryptor, new TreeMap<>(Map.of(2, plain(CONTEXT, 0, 2))));
    }
  }

  private SegmentDecryptor open(byte[] files) throws EnvelopeException {
    return new SegmentDecryptor(
        key, NEWER, 0, Arrays.copyOf(files, OVERLAY_HEAD), Optional.empty());
  }

  private static void assertWhole(SegmentDecryptor decryptor, byte[] files)
      throws EnvelopeException {
    byte[] opened = new byte[4096];
    assertThat(decryptor.head().hashes().blocks().numbers()).containsExactly(1, 2, 5);
    for (int block : decryptor.head().hashes().blocks().numbers()) {
      decryptor.open(block, SealedSegments.frame(decryptor.head(), block, files), opened);
      assertThat(Arrays.mismatch(opened, plain(CONTEXT, 0, block))).isEqualTo(-1);
    }
  }

  private boolean opens(byte[] files) {
    try (SegmentDecryptor decryptor = open(files)) {
      assertWhole(decryptor, files);
      return true;
    } catch (EnvelopeException e) {
      return false;
    }
  }

  @Test
  void anOverlayHasOnlyItsOwnFramesAndOpensWithItsBase() {
    assertThat(overlay.bytes()).hasSize(OVERLAY_HEAD + 4096);
    assertThat(overlay.receipt().storedBytes()).isEqualTo(base.bytes().length);
    assertThat(opens(joined(overlay.bytes(), base.bytes()))).isTrue();
  }

  @Test
  @Tag("gate")
  void exactlyTheBytesThatTheVersionUsesAreChecked() {
    byte[] files = joined(overlay.bytes(), base.bytes());
    for (int at = 0; at < files.length; at += at < OVERLAY_HEAD ? 1 : 7) {
      int inBase = at - overlay.bytes().length;
      boolean isUnused = inBase >= 0 && (inBase < BASE_HEAD || (inBase - BASE_HEAD) / 4096 == 1);
      files[at] ^= (byte) (1 << at % 8);
      assertThat(opens(files)).as("opens with byte %d altered", at).isEqualTo(isUnused);
      files[at] ^= (byte) (1 << at % 8);
    }
  }

  @Test
  void aBaseOfAnotherAttemptDoesNotOpen() {
    SealedFile other = SealedSegments.seal(olderKey, CONTEXT, 0, salt(3), blocks(1, 2, 5));

    assertThat(opens(joined(overlay.bytes(), other.bytes()))).isFalse();
  }

  @Test
  void swappedFramesOfTheBaseDoNotOpen() {
    byte[] swapped = base.bytes().clone();
    System.arraycopy(base.bytes(), BASE_HEAD, swapped, BASE_HEAD + 8192, 4096);
    System.arraycopy(base.bytes(), BASE_HEAD + 8192, swapped, BASE_HEAD, 4096);

    assertThat(opens(joined(overlay.bytes(), swapped))).isFalse();
  }

  @Test
  void theReplacedFrameDoesNotStandInForTheOverlaysOwn() {
    byte[] files = joined(overlay.bytes(), base.bytes());
    System.arraycopy(base.bytes(), BASE_HEAD + 4096, files, OVERLAY_HEAD, 4096);

    assertThat(opens(files)).isFalse();
  }

  @Test
  void anOverlayDoesNotPassAsAWholeFile() {
    byte[] head = Arrays.copyOf(overlay.bytes(), BASE_HEAD);
    head[SegmentFormat.FLAGS_OFFSET + 1] = 0;

    assertThatThrownBy(() -> new SegmentDecryptor(key, NEWER, 0, head, Optional.empty()))
        .isInstanceOf(EnvelopeException.class)
        .hasMessageEndingWith("head was altered");
  }

  @Test
  void aReceiptWithAnotherBaseOrWithoutOneDoesNotMatch() throws EnvelopeException {
    SegmentReceipt.Overlay files = overlay.receipt().overlay().orElseThrow();
    try (SegmentDecryptor decryptor = open(overlay.bytes())) {
      SegmentHead head = decryptor.head();

      assertThat(head.matches(receipt(Optional.of(files)))).isTrue();
      assertThat(head.matches(receipt(Optional.empty()))).isFalse();
      assertThat(
              head.matches(
                  receipt(
                      Optional.of(
                          new SegmentReceipt.Overlay(
                              files.bytes(), new AttemptId("a-2"), files.baseBytes())))))
          .isFalse();
    }
  }

  private SegmentReceipt receipt(Optional<SegmentReceipt.Overlay> files) {
    SegmentReceipt real = overlay.receipt();
    return new SegmentReceipt(
        0,
        real.attempt(),
        3,
        real.plainBytes(),
        real.storedBytes(),
        real.digest(),
        files,
        Optional.empty());
  }

  @Test
  void aMaskOpensOneFileAndOnlyWithItsOwnDataKey() throws EnvelopeException {
    Optional<KeyMask> mask;
    try (SegmentDecryptor writer = open(overlay.bytes())) {
      mask = Optional.of(writer.maskFor(linkedKey, LINKED));
    }

    try (SegmentDecryptor linked =
        new SegmentDecryptor(linkedKey, LINKED, 0, overlay.head(), mask)) {
      assertWhole(linked, joined(overlay.bytes(), base.bytes()));
    }
    assertWrongKey(linkedKey, LINKED, overlay, Optional.empty());
    assertWrongKey(olderKey, LINKED, overlay, mask);
    assertWrongKey(linkedKey, NEWER, overlay, mask);
    assertWrongKey(linkedKey, LINKED, overlay(salt(3)), mask);
    assertWrongKey(linkedKey, LINKED, base, mask);
  }

  private static void assertWrongKey(
      DataKey key, SealContext context, SealedFile file, Optional<KeyMask> mask) {
    assertThatThrownBy(() -> new SegmentDecryptor(key, context, 0, file.head(), mask))
        .isInstanceOf(EnvelopeException.class)
        .hasMessageEndingWith("not sealed under this data key");
  }

  /** Other regions have the data key, so an authentic table can say anything. */
  @ParameterizedTest
  @CsvSource({
    "-1, 1100, a-1, 1200, block 0 has a wrong offset",
    "1000, 1099, a-1, 1200, block 1 has a wrong offset",
    "1100, 1000, a-1, 1200, block 1 has a wrong offset",
    "1000, 1101, a-1, 1200, block 1 has a wrong offset",
    "1000, 9223372036854775807, a-1, 1200, block 1 has a wrong offset",
    "1000, 1100, a-1, 0, names no base file",
    "1000, 1100, a-1, 9223372036854775807, names no base file",
    "1000, 1100, '', 1200, names no base file",
    "1000, 1100, ../s-2/a-1, 1200, names no base file"
  })
  void aTableWithAnImpossibleBaseIsRefused(
      long first, long second, String attempt, long baseBytes, String reason) {
    ByteBuffer table = ByteBuffer.allocate(SegmentFormat.tableLength(8, true));
    table.putInt(0, 100).putLong(SegmentFormat.baseEntryOffset(8, 0), first);
    table.putInt(52, 100).putLong(SegmentFormat.baseEntryOffset(8, 1), second);
    table.put(SegmentFormat.baseEntryOffset(8, 8), attempt.getBytes(StandardCharsets.US_ASCII));
    table.putLong(table.capacity() - Long.BYTES, baseBytes);

    assertThatThrownBy(() -> new SegmentHead(CONTEXT.geometry(), 0, overlay.head(), table.array()))
        .isInstanceOf(EnvelopeException.class)
        .hasMessageEndingWith(reason);
  }
}
