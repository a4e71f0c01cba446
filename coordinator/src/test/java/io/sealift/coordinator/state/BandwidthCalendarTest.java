package io.sealift.coordinator.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.sealift.protocol.api.BandwidthCalendar;
import io.sealift.protocol.api.WeeklyHours;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class BandwidthCalendarTest {
  private static BandwidthCalendar berlin(String... hours) {
    return new BandwidthCalendar(
        Optional.of(100L),
        IntStream.range(0, hours.length)
            .mapToObj(i -> new BandwidthCalendar.RateWindow(WeeklyHours.parse(hours[i]), i))
            .toList(),
        "Europe/Berlin");
  }

  // In 2026, Berlin skips 02:00 to 03:00 on 29 March, and repeats it on 25 October.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "mon-fri 08:00-18:00 | 03-27T06:59 | 100 | 03-27T07:00",
        "mon-fri 08:00-18:00 | 03-27T07:00 | 0 | 03-27T17:00",
        "mon-fri 08:00-18:00 | 03-27T17:00 | 100 | 03-30T06:00",
        "fri 22:00-06:00 | 03-28T01:00 | 0 | 03-28T05:00",
        "sat-mon,wed | 03-28T01:00 | 0 | 03-30T22:00",
        "sun 01:00-02:30 | 03-29T00:30 | 0 | 03-29T01:00",
        "sun 02:00-02:30 | 03-29T00:30 | 100 | 04-05T00:00",
        "sun 02:00-02:30 | 10-25T00:30 | 100 | 10-25T01:00",
        "sun 02:00-02:30 | 10-25T01:00 | 0 | 10-25T01:30"
      })
  void windowsFollowTheClocksOfTheZone(String hours, String utc, long rate, String next) {
    Instant now = Instant.parse("2026-%s:00Z".formatted(utc));

    assertThat(berlin(hours).rateAt(now)).contains(rate);
    assertThat(berlin(hours).nextChange(now))
        .contains(Instant.parse("2026-%s:00Z".formatted(next)));
  }

  @Test
  void theLowestOfOverlappingWindowsCounts() {
    assertThat(berlin("00:00-24:00", "thu").rateAt(Instant.EPOCH)).contains(0L);
    assertThat(berlin("00:00-24:00", "thu").nextChange(Instant.EPOCH)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "monday",
        "mon-",
        "mon,,tue",
        "mon 8-18",
        "08:00-08:00",
        "24:00-01:00",
        "mon-tue-wed"
      })
  void otherTextsAreRefused(String hours) {
    assertThatIllegalArgumentException().isThrownBy(() -> WeeklyHours.parse(hours));
  }
}
