package io.sealift.net.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

class TombstoneExpiryGuardTest {
  private static final Duration LONG = Duration.ofHours(13);

  private Instant wall = Instant.parse("2026-01-01T00:00:00Z");
  private long nanos;
  private final TombstoneExpiryGuard absence = new TombstoneExpiryGuard(() -> wall, () -> nanos);

  private boolean reaches(boolean end) {
    return absence.reachedEnd(Map::of, ends -> end);
  }

  private void pass(Duration time) {
    wall = wall.plus(time);
    nanos += time.toNanos();
  }

  private boolean wasTooLong(Instant... records) {
    return absence.hasLaggedTooLong(
        Stream.of(records)
            .map(at ->
                new ConsumerRecord<>(
                    "t",
                    0,
                    0,
                    at.toEpochMilli(),
                    TimestampType.LOG_APPEND_TIME,
                    0,
                    0,
                    "k",
                    "v",
                    new RecordHeaders(),
                    Optional.empty()))
            .toList());
  }

  @Test
  void aReaderOfAnIdleTopicIsNeverAway() {
    for (int hour = 0; hour < 100; hour++) {
      assertThat(reaches(true)).isTrue();
      pass(Duration.ofHours(1));
      assertThat(wasTooLong()).isFalse();
    }
    assertThat(wasTooLong(wall)).isFalse();
  }

  @Test
  void aReaderThatDoesNotReachTheEndStartsAgainOnce() {
    reaches(false);
    pass(LONG);

    assertThat(wasTooLong()).isTrue();
    assertThat(wasTooLong()).isFalse();
  }

  @Test
  void anAnswerAfterASuspensionDoesNotHideIt() {
    reaches(true);
    nanos += LONG.toNanos();
    reaches(true);

    assertThat(wasTooLong()).isTrue();
  }

  @Test
  void theSleepOfTheMachineCounts() {
    reaches(true);
    wall = wall.plus(LONG);

    assertThat(wasTooLong()).isTrue();
  }

  @Test
  void theBrokersClockCountsIfBothOwnClocksStood() {
    reaches(true);

    assertThat(wasTooLong(wall.plus(LONG))).isTrue();
    assertThat(wasTooLong(wall.minus(LONG), wall.plus(LONG))).as("old records").isFalse();
    reaches(true);
    assertThat(wasTooLong(wall.plus(LONG).plusSeconds(1))).as("a late wall clock").isFalse();
  }
}
