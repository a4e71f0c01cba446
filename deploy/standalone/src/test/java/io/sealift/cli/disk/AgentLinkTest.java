package io.sealift.cli.disk;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.protocol.Transfer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentLinkTest {
  private static final int BLOCK = 512 << 10;
  private final AtomicLong now = new AtomicLong();

  private AgentLink link(Transfer transfer) {
    return new AgentLink(transfer, now::get);
  }

  @ParameterizedTest
  @CsvSource({"AUTO, true", "PLAIN, false", "COMPACT, true", "FULL, false"})
  void aSlowLinkIsUsedAsTheUserWishes(Transfer transfer, boolean compresses) {
    AgentLink link = link(transfer);

    link.sent(BLOCK, Duration.ofMillis(125).toNanos());

    assertThat(link.isSlow()).isEqualTo(compresses);
    assertThat(link.comparesPages("/v1/uploads/s-1/0")).isEqualTo(transfer != Transfer.FULL);
  }

  @Test
  void aShortDelayMakesNoLinkSlow() {
    AgentLink link = link(Transfer.AUTO);

    link.sent(BLOCK, Duration.ofMillis(90).toNanos());
    link.sent(20 * BLOCK, Duration.ofMillis(20).toNanos());

    assertThat(link.isSlow()).isFalse();
  }

  @Test
  void aSlowLinkIsMeasuredAgain() {
    AgentLink link = link(Transfer.AUTO);
    link.sent(BLOCK, Duration.ofMillis(125).toNanos());

    now.addAndGet(Duration.ofSeconds(31).toNanos());

    assertThat(link.isSlow()).isFalse();
  }

  @Test
  void onlyTheSegmentWithWrongPagesIsSentWithoutSearching() {
    AgentLink link = link(Transfer.AUTO);

    link.foundWrongPages("/v1/uploads/s-1/0");

    assertThat(link.comparesPages("/v1/uploads/s-1/0")).isFalse();
    assertThat(link.comparesPages("/v1/uploads/s-1/1")).isTrue();
  }

  @Test
  void aLargeOlderFileIsIndexedOnlyForManyChanges() {
    assertThat(link(Transfer.AUTO).isIndexWorthwhile(90L << 30, 200L << 20)).isFalse();
    assertThat(link(Transfer.AUTO).isIndexWorthwhile(90L << 30, 2L << 30)).isTrue();
    assertThat(link(Transfer.AUTO).isIndexWorthwhile(1L << 30, 0)).isTrue();
    assertThat(link(Transfer.COMPACT).isIndexWorthwhile(90L << 30, 0)).isTrue();
  }
}
