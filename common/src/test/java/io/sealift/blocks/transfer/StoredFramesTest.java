package io.sealift.blocks.transfer;

import static io.sealift.blocks.patch.MemoryDisk.BLOCK;
import static io.sealift.blocks.patch.MemoryDisk.SEGMENT;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.patch.MemoryDisk;
import io.sealift.blocks.transfer.LinkSpeedEstimator.SendMode;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** A sender that keeps its blocks compressed, or that has other blocks than it claims. */
class StoredFramesTest {
  private final MemoryDisk newer = new MemoryDisk(SEGMENT).compressed();

  /** Each block has 100 bytes that cannot be compressed. */
  StoredFramesTest() {
    IntStream.range(0, 16).forEach(block -> newer.put(block * BLOCK, 100, block));
  }

  @BeforeAll
  static void warmUp() {
    MemoryTransfer.warmUp();
  }

  @ParameterizedTest
  @CsvSource({"AUTO, true", "COMPACT, true", "PLAIN, false", "FULL, false"})
  void blocksAreSentCompressedOnlyIfTheModeAllowsIt(TransferMode mode, boolean isShorter) {
    MemoryTransfer transfer = new MemoryTransfer(newer);
    transfer.mode = mode;

    long bytes =
        transfer.onto(new MemoryDisk(1), SendMode.UNCHANGED).assertDelivered().receivedBytes;

    assertThat(bytes).isBetween(isShorter ? 1600L : SEGMENT, isShorter ? 3200L : SEGMENT);
  }

  @ParameterizedTest
  @EnumSource(SendMode.class)
  void aForgedBlockIsNeverWritten(SendMode way) {
    MemoryTransfer transfer = new MemoryTransfer(newer.forge(5)).onto(new MemoryDisk(1), way);

    assertThat(transfer.receiverFailure.map(FailureException::code))
        .contains(FailureCode.DIGEST_MISMATCH);
    assertThat(transfer.writtenBlocks.get(5)).isFalse();
  }

  @Test
  void tinyFramesThatArriveAtOnceSayNothingAboutTheLink() {
    LinkSpeedEstimator link = new LinkSpeedEstimator(SystemRuntime.INSTANCE);

    assertThat(measuredBlocks(link, 0)).isEqualTo(16);
    assertThat(link.sendMode(TransferMode.AUTO, Long.MAX_VALUE)).isEqualTo(SendMode.UNKNOWN);
  }

  /** Otherwise a disk with few changes in each segment would never be sent as a patch. */
  @Test
  void tinyFramesThatTakeLongShowASlowLink() {
    LinkSpeedEstimator link = new LinkSpeedEstimator(SystemRuntime.INSTANCE);

    assertThat(measuredBlocks(link, 50)).isEqualTo(2);
    assertThat(link.sendMode(TransferMode.AUTO, Long.MAX_VALUE)).isEqualTo(SendMode.PATCH);
  }

  /** Returns how many blocks are fetched to measure a link on which each fetch takes this long. */
  private int measuredBlocks(LinkSpeedEstimator link, long millis) {
    MemoryTransfer transfer = new MemoryTransfer(newer);
    transfer.run((source, writer) -> {
      SegmentSource timed =
          (blocks, arrivals) ->
              new LinkSpeedEstimator.Sample(
                  source.fetch(blocks, arrivals).bytes(), TimeUnit.MILLISECONDS.toNanos(millis));
      var _ = MemoryTransfer.receiver(source, writer).wantsPatch(timed, link, SendMode.UNKNOWN);
    });
    return transfer.writtenBlocks.cardinality();
  }

  @ParameterizedTest
  @CsvSource({"PLAIN, true", "FULL, true", "COMPACT, false"})
  void aSenderThatMayNotMakeWindowsRefusesTheirRequest(TransferMode mode, boolean makesWindows) {
    MemoryTransfer transfer = new MemoryTransfer(newer);
    transfer.mode = mode;
    transfer.makesWindows = makesWindows;

    assertThat(transfer.onto(new MemoryDisk(1), SendMode.PATCH).senderFailure.orElseThrow())
        .hasMessage("did not expect this message: WANT_UNITS");
    assertThat(transfer.link.sender.sent()).as("only the list of blocks").hasSize(1);
  }
}
