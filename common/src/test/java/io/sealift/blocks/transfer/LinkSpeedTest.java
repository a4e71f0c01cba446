package io.sealift.blocks.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.blocks.patch.Pages;
import io.sealift.blocks.transfer.LinkSpeed.Way;
import io.sealift.protocol.message.Transfer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LinkSpeedTest {
  private static final int BLOCK = 512 << 10;

  private final LinkSpeed link = new LinkSpeed();

  @ParameterizedTest
  @CsvSource({"AUTO, PATCH", "PLAIN, UNCHANGED", "COMPACT, PATCH", "FULL, UNCHANGED"})
  void aSlowLinkIsUsedAsTheUserWishes(Transfer transfer, Way way) {
    link.measured(new LinkSpeed.Sample(BLOCK, Duration.ofMillis(125).toNanos()).isSlow());

    assertThat(link.way(transfer, Long.MAX_VALUE)).isEqualTo(way);
  }

  @Test
  void aShortDelayMakesNoLinkSlow() {
    link.measured(new LinkSpeed.Sample(Pages.BYTES, Duration.ofMillis(9).toNanos()).isSlow());

    assertThat(link.way(Transfer.AUTO, Long.MAX_VALUE)).isEqualTo(Way.UNCHANGED);
  }

  @Test
  void aNewLinkIsMeasuredUnlessItsRateLimitIsLow() {
    assertThat(link.way(Transfer.AUTO, LinkSpeed.FAST)).isEqualTo(Way.UNKNOWN);
    assertThat(link.way(Transfer.AUTO, LinkSpeed.FAST - 1)).isEqualTo(Way.PATCH);
  }
}
