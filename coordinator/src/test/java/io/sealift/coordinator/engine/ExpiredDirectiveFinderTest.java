package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.ManualRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ExpiredDirectiveFinderTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private final ExpiredDirectiveFinder expiredDirectives =
      new ExpiredDirectiveFinder("ticket-key/own", new ManualRuntime(() -> NOW));

  private void record(String key, Duration age, byte @Nullable [] value) {
    expiredDirectives.handle(
        new ConsumerRecord<>(
            Topics.DEFAULT.directives(),
            0,
            7,
            NOW.minus(age).toEpochMilli(),
            TimestampType.LOG_APPEND_TIME,
            0,
            0,
            key,
            value,
            new RecordHeaders(),
            Optional.empty()));
  }

  private void announced(String key) {
    record("ticket-key/" + key, Duration.ZERO, new byte[1]);
  }

  @Test
  void aKeyThatNobodyAnnouncesForSixRoundsIsFoundWhoeverPutItThere() {
    announced("forged");
    announced("other");
    for (int round = 0; round < 5; round++) {
      announced("own");
      announced("other");
    }
    assertThat(expiredDirectives.find()).isEmpty();

    announced("own");

    assertThat(expiredDirectives.find()).containsExactly("ticket-key/forged");
    record("ticket-key/forged", Duration.ZERO, null);
    assertThat(expiredDirectives.find()).isEmpty();
  }

  @Test
  void whileNobodyIsHeardNobodyHasStopped() {
    announced("own");
    record("ticket-key/other", Duration.ofDays(2), new byte[1]);

    assertThat(expiredDirectives.find()).isEmpty();
  }

  @Test
  void aWithdrawnRightIsFoundWhenNoTicketRestsOnItAnyMore() {
    expiredDirectives.onReadStarted(Map.of(new TopicPartition(Topics.DEFAULT.directives(), 0), 8L));
    record("withdrawn/image/m-1", Duration.ofMinutes(61), new byte[1]);
    record("withdrawn/image/m-2", Duration.ofMinutes(59), new byte[1]);
    record("j-1", Duration.ofDays(2), new byte[1]);
    record("store/north", Duration.ofDays(2), new byte[1]);

    assertThat(expiredDirectives.find()).containsExactly("withdrawn/image/m-1");
  }
}
