package io.sealift.blocks.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.patch.PageHasher;
import io.sealift.blocks.transfer.LinkSpeed.SendMode;
import io.sealift.protocol.message.TransferMode;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkSpeedTest {
  private static final int BLOCK = 512 << 10;

  private final LinkSpeed link = new LinkSpeed();

  @ParameterizedTest
  @CsvSource({"AUTO, PATCH", "PLAIN, UNCHANGED", "COMPACT, PATCH", "FULL, UNCHANGED"})
  void aSlowLinkIsUsedAsTheUserWishes(TransferMode transfer, SendMode way) {
    link.measured(new LinkSpeed.Sample(BLOCK, Duration.ofMillis(125).toNanos()).isSlow());

    assertThat(link.sendMode(transfer, Long.MAX_VALUE)).isEqualTo(way);
  }

  @Test
  void aShortDelayMakesNoLinkSlow() {
    link.measured(new LinkSpeed.Sample(PageHasher.BYTES, Duration.ofMillis(9).toNanos()).isSlow());

    assertThat(link.sendMode(TransferMode.AUTO, Long.MAX_VALUE)).isEqualTo(SendMode.UNCHANGED);
  }

  @Test
  void aNewLinkIsMeasuredUnlessItsRateLimitIsLow() {
    assertThat(link.sendMode(TransferMode.AUTO, LinkSpeed.FAST)).isEqualTo(SendMode.UNKNOWN);
    assertThat(link.sendMode(TransferMode.AUTO, LinkSpeed.FAST - 1)).isEqualTo(SendMode.PATCH);
  }
}
