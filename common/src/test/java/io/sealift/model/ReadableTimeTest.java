package io.sealift.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadableTimeTest {
  @ParameterizedTest
  @CsvSource({
    "2027-01-01T07:50:28Z, 08:50",
    "2027-01-01T23:50:00Z, tomorrow 00:50",
    "2026-12-31T07:50:00Z, yesterday 08:50",
    "2026-12-30T07:50:00Z, 2026-12-30 08:50"
  })
  void daysAreThoseOfTheReader(Instant time, String words) {
    Instant now = Instant.parse("2027-01-01T12:00:00Z");

    assertThat(ReadableTime.local(time, now, ZoneId.of("Europe/Berlin"))).isEqualTo(words);
  }

  @Test
  void anInstantBeyondTheCalendarIsShownAsItIs() {
    for (Instant time : List.of(Instant.MIN, Instant.MAX)) {
      assertThat(ReadableTime.utc(time)).isEqualTo(time.toString());
      assertThat(ReadableTime.local(time, Instant.EPOCH)).isEqualTo(time.toString());
    }
  }
}
