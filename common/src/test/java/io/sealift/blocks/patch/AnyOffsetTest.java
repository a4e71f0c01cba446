package io.sealift.blocks.patch;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.PAGE;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.blocks.patch.MemoryPatch.Knowledge;
import io.sealift.blocks.transfer.SegmentReceiver;
import io.sealift.model.FailureException;
import io.sealift.model.StopSignal;
import io.sealift.runtime.schedule.SystemRuntime;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Data that has moved by less than a page, and so lies across the ends of blocks. */
class AnyOffsetTest {
  private static final int OVERHEAD = 2 * PAGE;

  private final MemoryDisk older = new MemoryDisk(SEGMENT).put(0, SEGMENT, 1);

  /** The older disk, with so many new bytes at its start. */
  private MemoryDisk movedBy(int bytes) {
    return new MemoryDisk(SEGMENT).put(0, bytes, 2).copy(bytes, SEGMENT - bytes, older, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 63, 2048, PAGE - 1, BLOCK + 7})
  void onlyTheNewBytesAreTransferred(int distance) throws Exception {
    assertThat(MemoryPatch.cost(older, movedBy(distance), Knowledge.FINGERPRINTS))
        .isLessThan(distance + PAGE + OVERHEAD);
  }

  @Test
  void theLastPageOfADiskWithAnOddSizeIsFound() throws Exception {
    MemoryDisk newer = new MemoryDisk(SEGMENT - 1536).copy(0, SEGMENT - 1536, older, 1536);
    PatchWindow window = MemoryPatch.of(older, newer, Knowledge.FINGERPRINTS).windows().get(0);

    assertThat(
            PatchWindowHeader.decode(
                    ByteBuffer.wrap(window.bytes()), window.blocks(), ReuseGranularity.ANY_BYTES)
                .instructions())
        .containsExactly(
            new PatchInstruction(PAGE - 1536, PatchInstruction.NEW),
            new PatchInstruction(SEGMENT - PAGE, PAGE));
  }

  @Test
  void damageInTheOlderVersionCostsOnlyItsPages() throws Exception {
    MemoryDisk newer = movedBy(100);

    assertThat(MemoryPatch.cost(older.damage(5), newer, Knowledge.FINGERPRINTS))
        .isBetween((long) BLOCK, (long) BLOCK + 2 * PAGE + OVERHEAD);
  }

  @Test
  void aSenderOfWholePagesFindsOnlyThose() throws Exception {
    assertThat(MemoryPatch.cost(older, movedBy(1), Knowledge.WHOLE_PAGES)).isEqualTo(SEGMENT);
    assertThat(MemoryPatch.cost(older, movedBy(PAGE), Knowledge.WHOLE_PAGES)).isEqualTo(2 * PAGE);
  }

  /**
   * The sender claims a block with its guess of one old byte, and sees whether the block is
   * missing.
   */
  @Test
  void aSenderThatMayNotSearchCannotSeeARightGuess() throws Exception {
    older.bytes()[5 * PAGE] = 42;

    assertThat(isTaken(42, ReuseGranularity.WHOLE_PAGES))
        .isEqualTo(isTaken(43, ReuseGranularity.WHOLE_PAGES));
    assertThat(isTaken(42, ReuseGranularity.ANY_BYTES))
        .isNotEqualTo(isTaken(43, ReuseGranularity.ANY_BYTES));
  }

  private boolean isTaken(int guess, ReuseGranularity reuse) throws FailureException {
    MemoryDisk claimed = new MemoryDisk(BLOCK);
    claimed.bytes()[0] = (byte) guess;
    PatchWindowHeader header =
        new PatchWindowHeader(
            List.of(),
            List.of(
                new PatchInstruction(1, 5 * PAGE),
                new PatchInstruction(BLOCK - 1, PatchInstruction.ZEROS)));
    try (VerifiedBlockBuffer buffer = new VerifiedBlockBuffer(BLOCK)) {
      return new SegmentReceiver(
              SystemRuntime.INSTANCE, claimed.hashes(0), block -> {}, buffer, StopSignal.NONE)
          .apply(
              MemoryPatch.window(claimed.geometry(), 1, header, new byte[0]),
              new PatchApplier(older.asOlder(), reuse, StopSignal.NONE),
              new PatchBuffers()::lend);
    }
  }
}
