package io.sealift.coordinator.tunnel;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class RelayRateLimiterTest {
  private static final long SECOND = 1_000_000_000;

  private long now;
  private final RelayRateLimiter limiter = new RelayRateLimiter(() -> now);

  @Test
  void allTunnelsShareTheRateAndSaveNothingWhileIdle() {
    limiter.setLimit(Optional.of(105_000L));
    now += 60 * SECOND;

    assertThat(limiter.charge(100_000)).isEqualTo(SECOND);
    assertThat(limiter.charge(100_000)).isEqualTo(2 * SECOND);
  }

  @Test
  void theEndOfTheLimitEndsThePauses() {
    limiter.setLimit(Optional.of(1L));
    assertThat(limiter.charge(100)).isPositive();

    limiter.setLimit(Optional.empty());

    assertThat(limiter.charge(100)).isZero();
  }
}
