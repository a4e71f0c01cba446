package io.sealift.client.report;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class QuantityFormatTest {
  @ParameterizedTest
  @CsvSource({
    "0, 0 s",
    "50, 50 s",
    "60, 1 min",
    "200, 3 min 20 s",
    "3900, 1 h 5 min",
    "3601, 1 h",
    "180000, 2 d 2 h"
  })
  void aDurationHasTwoUnitsAtMost(long seconds, String text) {
    assertThat(QuantityFormat.duration(seconds)).isEqualTo(text);
  }

  @Test
  void anAgeHasOneUnit() {
    Instant now = Instant.parse("2026-01-01T00:00:00Z");

    assertThat(QuantityFormat.age(now.minusSeconds(200), now)).isEqualTo("3 min ago");
    assertThat(QuantityFormat.age(now.plusSeconds(3 * 86_400), now)).isEqualTo("in 3 d");
  }

  @Test
  void aSavingIsRoundedDownAndNeverNegative() {
    assertThat(QuantityFormat.sent(1, 1000)).endsWith(" sent, 99 % saved");
    assertThat(QuantityFormat.sent(110, 100)).isEqualTo("100 B of 100 B sent");
    assertThat(QuantityFormat.sent(0, 0)).isEqualTo("0 B of 0 B sent");
  }
}
