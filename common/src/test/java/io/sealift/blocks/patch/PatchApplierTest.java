package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.luben.zstd.Zstd;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.StopSignal;
import io.sealift.protocol.message.MessageFormatException;
import java.util.Arrays;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Windows of a hostile sender. Each limit has a window that just keeps it, and one that does not.
 */
class PatchApplierTest {
  private static final int MIB = 1 << 20;
  private static final SnapshotGeometry LARGE = new SnapshotGeometry(16 * MIB, BLOCK, 16 * MIB);
  private static final byte[] NO_FRAME = {};

  private final MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);

  private static PatchInstruction zeros(int length) {
    return new PatchInstruction(length, PatchInstruction.ZEROS);
  }

  private static PatchWindow window(
      List<PatchInstruction> dictionary, byte[] frame, PatchInstruction... steps) {
    int bytes = Arrays.stream(steps).mapToInt(PatchInstruction::length).sum();
    return MemoryPatch.window(
        LARGE, bytes / BLOCK, new PatchWindowHeader(dictionary, List.of(steps)), frame);
  }

  private static PatchWindow window(PatchInstruction... steps) {
    return window(List.of(), NO_FRAME, steps);
  }

  private static PatchWindow withDictionary(List<PatchInstruction> runs) {
    return window(runs, NO_FRAME, zeros(BLOCK));
  }

  private static PatchWindow withFrame(int newBytes, byte[] frame) {
    return window(List.of(), frame, new PatchInstruction(newBytes, PatchInstruction.NEW));
  }

  private static PatchWindow oneBlock(String hex) {
    return new PatchWindow(
        window(zeros(BLOCK)).blocks(), HexFormat.of().parseHex(hex.replace(" ", "")));
  }

  private byte[] apply(PatchWindow window, ReuseGranularity reuse)
      throws FailureException, MessageFormatException {
    return new PatchApplier(older.asOlder(), reuse, StopSignal.NONE)
        .apply(window, new PatchBuffers());
  }

  private void assertRefused(PatchWindow window, ReuseGranularity reuse, String reason) {
    assertThatThrownBy(() -> apply(window, reuse))
        .isInstanceOf(MessageFormatException.class)
        .hasMessageContaining(reason);
  }

  private void assertLimit(PatchWindow allowed, PatchWindow refused, String reason)
      throws Exception {
    assertThat(apply(allowed, ReuseGranularity.ANY_BYTES).length)
        .isEqualTo(allowed.blocks().bytes());
    assertRefused(refused, ReuseGranularity.ANY_BYTES, reason);
  }

  @Test
  void theBlocksHaveALimit() throws Exception {
    assertLimit(window(zeros(8 * MIB)), window(zeros(8 * MIB + BLOCK)), "too many blocks");
  }

  /** These blocks have 4 GiB and 4 MiB, which is 4 MiB in an int. */
  @Test
  void theSizeOfTheBlocksDoesNotOverflow() {
    SnapshotGeometry geometry = new SnapshotGeometry(1025L * 4 * MIB, 4 * MIB, 2048L * 4 * MIB);
    PatchWindowHeader header = new PatchWindowHeader(List.of(), List.of(zeros(4 * MIB)));

    assertRefused(
        MemoryPatch.window(geometry, 1025, header, NO_FRAME),
        ReuseGranularity.ANY_BYTES,
        "too many blocks");
  }

  @Test
  void theNewBytesHaveALimit() throws Exception {
    assertLimit(
        withFrame(2 * MIB, Zstd.compress(new byte[2 * MIB])),
        withFrame(2 * MIB + BLOCK, Zstd.compress(new byte[2 * MIB + BLOCK])),
        "too many new bytes");
  }

  @Test
  void theDictionaryHasALimit() throws Exception {
    PatchInstruction half = new PatchInstruction(3 * MIB, 0);

    assertLimit(
        withDictionary(List.of(half, half)),
        withDictionary(List.of(half, half, new PatchInstruction(1, 0))),
        "exceeds a limit");
  }

  @Test
  void theRunsOfTheDictionaryHaveALimit() throws Exception {
    PatchInstruction run = new PatchInstruction(1, 0);

    assertLimit(
        withDictionary(Collections.nCopies(1536, run)),
        withDictionary(Collections.nCopies(1537, run)),
        "exceeds a limit");
  }

  @Test
  void aPageHasThreeSteps() throws Exception {
    assertLimit(withSteps(12), withSteps(13), "too many steps");
  }

  private static PatchWindow withSteps(int count) {
    PatchInstruction[] steps = new PatchInstruction[count];
    Arrays.fill(steps, new PatchInstruction(1, 0));
    steps[0] = zeros(BLOCK - count + 1);
    return window(steps);
  }

  @Test
  void aCopyEndsWithinTheLargestDisk() throws Exception {
    long last = SnapshotGeometry.MAX_SIZE_BYTES - BLOCK;

    assertLimit(
        window(new PatchInstruction(BLOCK, last)),
        window(new PatchInstruction(BLOCK, last + 1)),
        "outside of any disk");
  }

  /** The number of this segment does not fit into an int. */
  @Test
  void aCopyFarBehindTheOlderVersionGivesZeros() throws Exception {
    older.divided(PAGE, PAGE);

    assertThat(apply(window(new PatchInstruction(BLOCK, 8L << 40)), ReuseGranularity.WHOLE_PAGES))
        .containsOnly(0);
  }

  /** The window {@code 00 818004 00} is valid: no dictionary, a block of zeros, and no frame. */
  @ParameterizedTest
  @CsvSource({
    "'', malformed number",
    "00 8180, malformed number",
    "00 818004, malformed number",
    "8080808080808080 00 818004 00, malformed number",
    "00 01 818004 00, unknown step",
    "00 838004 00, unknown step",
    "00 858004 00, exceeds a limit",
    "00 818004 7f, exceeds a limit",
    "00 818004 02 00, ends too early",
    "00 808004 01 00, outside of any disk",
    "01 01 01 818004 00, outside of any disk"
  })
  void aMalformedPlanIsRefused(String hex, String reason) throws Exception {
    assertLimit(oneBlock("00 818004 00"), oneBlock(hex), reason);
  }

  @ParameterizedTest
  @CsvSource({"-1, too few new bytes", "1, malformed frame", "20000000, malformed frame"})
  void aFrameMustHoldExactlyTheNewBytes(int more, String reason) throws Exception {
    assertLimit(
        withFrame(BLOCK, Zstd.compress(new byte[BLOCK])),
        withFrame(BLOCK, Zstd.compress(new byte[BLOCK + more])),
        reason);
  }

  @Test
  void aFrameThatIsNotZstdIsRefused() {
    assertRefused(withFrame(BLOCK, new byte[100]), ReuseGranularity.ANY_BYTES, "malformed frame");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "80", "0000", "ffff"})
  void aWindowMustNameBlocksOfItsSegment(String bitmap) throws Exception {
    SnapshotGeometry nine = new SnapshotGeometry(9 * BLOCK, BLOCK, SEGMENT);
    byte[] outside = HexFormat.of().parseHex(bitmap);

    assertThatThrownBy(() -> PatchWindow.decode(nine, 0, outside))
        .isInstanceOf(MessageFormatException.class);
  }

  static Stream<Arguments> partsOfPages() {
    return Stream.of(
        Arguments.argumentSet(
            "a dictionary", withDictionary(List.of(new PatchInstruction(PAGE, 0)))),
        Arguments.argumentSet(
            "a short copy", window(new PatchInstruction(PAGE - 1, 0), zeros(3 * PAGE + 1))),
        Arguments.argumentSet("a copy from within a page", window(new PatchInstruction(BLOCK, 1))),
        Arguments.argumentSet(
            "a copy into a page",
            window(zeros(1), new PatchInstruction(PAGE, 0), zeros(3 * PAGE - 1))),
        Arguments.argumentSet(
            "a page across two blocks",
            window(zeros(BLOCK - 1), new PatchInstruction(PAGE, 0), zeros(3 * PAGE + 1))));
  }

  @ParameterizedTest
  @MethodSource("partsOfPages")
  void aSenderOfWholePagesCannotUseTheirParts(PatchWindow window) throws Exception {
    assertThat(apply(window, ReuseGranularity.ANY_BYTES)).isNotEmpty();
    assertRefused(window, ReuseGranularity.WHOLE_PAGES, "uses parts of old pages");
  }

  @Test
  void aWindowGetsNoBytesOfTheOneBefore() throws Exception {
    PatchApplier applier =
        new PatchApplier(older.asOlder(), ReuseGranularity.ANY_BYTES, StopSignal.NONE);
    PatchBuffers buffers = new PatchBuffers();

    assertThat(applier.apply(window(new PatchInstruction(BLOCK, 0)), buffers))
        .isEqualTo(Arrays.copyOf(older.bytes(), BLOCK));
    assertThat(applier.apply(window(zeros(PAGE), new PatchInstruction(3 * PAGE, SEGMENT)), buffers))
        .containsOnly(0);
  }
}
