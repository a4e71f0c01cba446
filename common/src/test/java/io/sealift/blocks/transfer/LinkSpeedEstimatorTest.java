package io.sealift.blocks.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.transfer.LinkSpeedEstimator.SendMode;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkSpeedEstimatorTest {
  private static final int BLOCK = 512 << 10;

  private final LinkSpeedEstimator link = new LinkSpeedEstimator(SystemRuntime.INSTANCE);

  @ParameterizedTest
  @CsvSource({"AUTO, PATCH", "PLAIN, UNCHANGED", "COMPACT, PATCH", "FULL, UNCHANGED"})
  void aSlowLinkIsUsedAsTheUserWishes(TransferMode transfer, SendMode way) {
    link.recordMeasurement(
        new LinkSpeedEstimator.Sample(BLOCK, Duration.ofMillis(125).toNanos()).isSlow());

    assertThat(link.sendMode(transfer, Long.MAX_VALUE)).isEqualTo(way);
  }

  @Test
  void aShortDelayMakesNoLinkSlow() {
    link.recordMeasurement(
        new LinkSpeedEstimator.Sample(PageHasher.PAGE_BYTES, Duration.ofMillis(9).toNanos())
            .isSlow());

    assertThat(link.sendMode(TransferMode.AUTO, Long.MAX_VALUE)).isEqualTo(SendMode.UNCHANGED);
  }

  @Test
  void aNewLinkIsMeasuredUnlessItsRateLimitIsLow() {
    assertThat(link.sendMode(TransferMode.AUTO, LinkSpeedEstimator.FAST_BYTES_PER_SECOND))
        .isEqualTo(SendMode.UNKNOWN);
    assertThat(link.sendMode(TransferMode.AUTO, LinkSpeedEstimator.FAST_BYTES_PER_SECOND - 1))
        .isEqualTo(SendMode.PATCH);
  }
}
