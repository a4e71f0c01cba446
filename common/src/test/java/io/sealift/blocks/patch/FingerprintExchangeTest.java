package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The questions of a sender and the answers of a receiver. Either of them may be hostile. */
@Tag("gate")
class FingerprintExchangeTest {
  private static final int SIZE = 8 * SEGMENT;

  /** Four pages, each with a fingerprint and an anchor. */
  private static final int PRINTS = 4 * 2 * PageHasher.FINGERPRINT_BYTES;

  private final MemoryDisk older = new MemoryDisk(SIZE).put(0, SIZE, 1);
  private final MemoryDisk newer = new MemoryDisk(SIZE).put(0, SIZE, 2);
  private final FingerprintResponder responder =
      MemoryPatch.answers(older, ReuseGranularity.ANY_BYTES);

  private static byte[] hex(String text) {
    return HexFormat.of().parseHex(text.replace(" ", ""));
  }

  /** Returns the blocks whose prints the sender gets. */
  private long[] exchanged(MemoryDisk disk) throws Exception {
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(disk, ReuseGranularity.ANY_BYTES)) {
      var _ = MemoryPatch.complete(exchange, responder, disk::hashes);
      return exchange.table().orElseThrow().blocks();
    }
  }

  @Test
  void aSmallChangeOfALargeDiskAsksOnlyForItsBlocks() throws Exception {
    assertThat(exchanged(older.twin().put(5 * BLOCK, 1, 2).put(70 * BLOCK, PAGE, 3)))
        .containsExactly(5, 70);
  }

  @Test
  void aLargeChangeAlsoAsksForTheUnchangedBlocks() throws Exception {
    assertThat(exchanged(older.twin().put(0, SEGMENT, 2))).hasSize(SIZE / BLOCK);
  }

  @Test
  void anEqualDiskNeedsNoFingerprints() throws Exception {
    assertThat(exchanged(older.twin())).isEmpty();
  }

  @Test
  void aReceiverWithoutAnOlderVersionEndsTheFingerprintExchange() throws Exception {
    FingerprintResponder none =
        new FingerprintResponder(
            DeltaBase.none(), MemoryPatch.PAGES, ReuseGranularity.ANY_BYTES, StopSignal.NONE);
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      assertThat(MemoryPatch.complete(exchange, none, newer::hashes)).hasSize(1);
      assertThat(exchange.table()).isEmpty();
    }
    assertThatThrownBy(() -> none.respond(hex("50 00000000 8000")))
        .hasMessageContaining("unknown question");
  }

  @Test
  void aSenderOfWholePagesGetsNoAnchors() throws Exception {
    ByteBuffer fingerprints = ByteBuffer.allocate(PRINTS / 2);
    for (int page = 0; page < 4; page++) {
      long fingerprint = MemoryPatch.PAGES.fingerprint(older.bytes(), SIZE, page * PAGE);
      fingerprints.putShort((short) (fingerprint >>> 32)).putInt((int) fingerprint);
    }
    byte[] question = hex("50 00000000 8000");

    assertThat(MemoryPatch.answers(older, ReuseGranularity.WHOLE_PAGES).respond(question))
        .isEqualTo(fingerprints.array());
    assertThat(responder.respond(question)).startsWith(fingerprints.array()).hasSize(PRINTS);
  }

  /**
   * The outline and the prints of these disks each need several answers. Each answer fails once.
   */
  @Test
  void aFingerprintExchangeContinuesAfterEachFailure() throws Exception {
    int size = 8000 * PAGE;
    MemoryDisk before = new MemoryDisk(size).divided(PAGE, PAGE).put(0, size, 1);
    MemoryDisk after = before.twin().put(0, size / 2, 2);
    List<Character> questions = new ArrayList<>();
    try (FingerprintExchange exchange =
            MemoryPatch.startExchange(after, ReuseGranularity.ANY_BYTES);
        FingerprintTable expected = MemoryPatch.table(before)) {
      for (var next = exchange.nextRequest(); next.isPresent(); next = exchange.nextRequest()) {
        byte[] answer = MemoryPatch.answers(before, ReuseGranularity.ANY_BYTES).respond(next.get());
        assertThatThrownBy(
                () -> exchange.accept(Arrays.copyOf(answer, answer.length - 1), after::hashes))
            .isInstanceOf(MessageFormatException.class);
        exchange.accept(answer, after::hashes);
        questions.add((char) next.get()[0]);
      }

      assertThat(questions).containsExactly('O', 'O', 'P', 'P');
      assertSame(exchange.table().orElseThrow(), expected);
    }
  }

  @Test
  void anotherConnectionContinuesInTheMiddleOfAnOutline() throws Exception {
    try (FingerprintExchange exchange =
            MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES);
        FingerprintTable expected = MemoryPatch.table(older)) {
      FingerprintExchange.NewerHashes failing =
          segment -> {
            if (segment == 3) {
              throw new FailureException(FailureCode.SOURCE_UNREACHABLE, "cut");
            }
            return newer.hashes(segment);
          };
      assertThatThrownBy(() -> MemoryPatch.complete(exchange, responder, failing))
          .hasMessage("cut");

      List<byte[]> rest =
          MemoryPatch.complete(
              exchange, MemoryPatch.answers(older, ReuseGranularity.ANY_BYTES), newer::hashes);

      assertThat(rest.get(1)).hasSize(SIZE / BLOCK * PRINTS);
      assertSame(exchange.table().orElseThrow(), expected);
    }
  }

  private static void assertSame(FingerprintTable table, FingerprintTable expected)
      throws FailureException {
    assertThat(table.blocks()).isEqualTo(expected.blocks());
    for (long block : expected.blocks()) {
      assertThat(table.read(block)).isEqualTo(expected.read(block));
    }
  }

  /** The size {@code 200000} has eight segments. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0000000000200000 0000",
        "ffffffffffffffff 00000000",
        "0000200000000001 00000000",
        "0000000000000000 00000001",
        "0000000000000000 00000000 00000000 8000 00000000",
        "0000000000200000 ffffffff",
        "0000000000200000 00000008",
        "0000000000200000 00000000 00000008 8000 00000000",
        "0000000000200000 00000000 ffffffff 8000 00000000",
        "0000000000200000 00000000 00000000 0000",
        "0000000000200000 00000000 00000000 c000 00000000",
        "0000000000200000 00000002 00000005 8000 00000000"
      })
  void aMalformedOutlineIsRefused(String outline) throws Exception {
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      assertThatThrownBy(() -> exchange.accept(hex(outline), newer::hashes))
          .isInstanceOf(MessageFormatException.class);
    }
  }

  @Test
  void anOutlineWithTooManySegmentsIsRefused() throws Exception {
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer.divided(PAGE, PAGE), ReuseGranularity.ANY_BYTES)) {
      assertThatThrownBy(() -> exchange.accept(hex("0000200000000000 00000000"), newer::hashes))
          .isInstanceOf(MessageFormatException.class);
    }
  }

  @Test
  void aReceiverCannotRepeatAnOutlineForEver() throws Exception {
    byte[] again = hex("0000000000200000 00000003");
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      exchange.accept(again, newer::hashes);

      assertThatThrownBy(() -> exchange.accept(again, newer::hashes))
          .isInstanceOf(MessageFormatException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 1, -PRINTS, PRINTS})
  void fingerprintsOfAnotherLengthAreRefused(int more) throws Exception {
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      exchange.accept(responder.respond(exchange.nextRequest().orElseThrow()), newer::hashes);
      byte[] prints = responder.respond(exchange.nextRequest().orElseThrow());

      assertThatThrownBy(
              () -> exchange.accept(Arrays.copyOf(prints, prints.length + more), newer::hashes))
          .isInstanceOf(MessageFormatException.class);
      assertThat(exchange.table().orElseThrow().blocks()).isEmpty();
    }
  }

  /** The receiver claims 32 TiB, and names 22 GiB of data. */
  @Test
  void aHugeOlderVersionGetsNoMoreRoomThanSixteenTimesTheNewerDisk() throws Exception {
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      for (int first = 0; first < 90_000; first += 900) {
        ByteBuffer outline =
            ByteBuffer.allocate(12 + 900 * 70).putLong(SnapshotGeometry.MAX_SIZE_BYTES);
        outline.putInt((first + 900) % 90_000);
        for (int segment = first; outline.hasRemaining(); segment++) {
          outline.putInt(segment).putShort((short) -1).put(new byte[64]);
        }
        exchange.accept(outline.array(), newer::hashes);
      }
      for (var next = exchange.nextRequest(); next.isPresent(); next = exchange.nextRequest()) {
        ByteBuffer question = ByteBuffer.wrap(next.get()).position(1);
        int blocks = 0;
        while (question.hasRemaining()) {
          blocks += Integer.bitCount(question.position(question.position() + 4).getChar());
        }
        exchange.accept(new byte[blocks * PRINTS], newer::hashes);
      }

      assertThat(exchange.table().orElseThrow().dataBytes()).isEqualTo(16L * SIZE);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "58",
        "4f 0000",
        "4f ffffffff",
        "50 0000",
        "50 00000008 8000",
        "50 ffffffff 8000",
        "50 00000000 80",
        "50 00000000 0000"
      })
  void aMalformedQuestionIsRefused(String question) {
    assertThatThrownBy(() -> responder.respond(hex(question)))
        .isInstanceOf(MessageFormatException.class);
  }

  @Test
  void oneQuestionCannotFillTheMemory() {
    FingerprintResponder sparse =
        MemoryPatch.answers(new MemoryDisk(SEGMENT).put(0, 1, 1), ReuseGranularity.ANY_BYTES);
    byte[] question =
        hex(
            "50"
                + "00000000 ffff".repeat(FingerprintExchange.MAX_RESPONSE_BYTES / 16 / PRINTS + 1));

    assertThatThrownBy(() -> sparse.respond(question))
        .hasMessageContaining("too many blocks at once");
  }

  /** Also questions whose answers are empty. */
  @ParameterizedTest
  @ValueSource(strings = {"4f 00000007", "4f 7fffffff", "50", "50 00000000 8000"})
  void aSenderCannotAskForEver(String question) {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i < 600; i++) {
                var _ = responder.respond(hex(question));
              }
            })
        .isInstanceOf(MessageFormatException.class)
        .hasMessageContaining("again and again");
  }

  @Test
  void anOutlineThatRepeatsASegmentIsRefusedBeforeAnyHashIsRead() throws Exception {
    byte[] outline = hex("0000000000200000 00000000" + " 00000001 8000 00000000".repeat(2));
    List<Integer> read = new ArrayList<>();
    try (FingerprintExchange exchange =
        MemoryPatch.startExchange(newer, ReuseGranularity.ANY_BYTES)) {
      assertThatThrownBy(() ->
              exchange.accept(
                  outline,
                  segment -> {
                    read.add(segment);
                    return newer.hashes(segment);
                  }))
          .isInstanceOf(MessageFormatException.class);
    }

    assertThat(read).isEmpty();
  }
}
