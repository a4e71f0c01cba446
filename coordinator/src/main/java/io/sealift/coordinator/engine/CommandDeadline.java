package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Computes the deadline by which the engine must decide a command. Without one, a delayed command
 * could take effect after its sender has already reported a timeout. The deadline uses the broker's
 * clock, which also sets the record's timestamp, so no other clocks need to agree. Thread-safe.
 */
final class CommandDeadline {
  private static final String HEADER = "sealift-deadline";
  private static final Duration MAX_ESTIMATE_AGE = Duration.ofSeconds(10);

  private record BrokerTime(long millis, long atNanos) {}

  private final Time clock;

  private volatile @Nullable BrokerTime lastBrokerTime;

  CommandDeadline(Time clock) {
    this.clock = clock;
  }

  private Duration age(BrokerTime time) {
    return Duration.ofNanos(clock.nanoTime() - time.atNanos());
  }

  /**
   * Updates the estimate of the broker's clock from the timestamp of a record that was just
   * written.
   */
  void updateBrokerTime(RecordMetadata metadata) {
    lastBrokerTime = new BrokerTime(metadata.timestamp(), clock.nanoTime());
  }

  /** Whether the estimate of the broker's clock is recent enough for {@link #put}. */
  boolean isKnown() {
    @Nullable BrokerTime last = lastBrokerTime;
    return last != null && age(last).compareTo(MAX_ESTIMATE_AGE) < 0;
  }

  /** Adds a header that sets the command's deadline to {@code timeout} from now. */
  void put(Headers headers, Duration timeout) {
    @Nullable BrokerTime last = lastBrokerTime;
    if (last == null) {
      throw new IllegalStateException("the broker's time is not known");
    }
    long deadline = last.millis() + age(last).plus(timeout).toMillis();
    headers.add(HEADER, Long.toString(deadline).getBytes(US_ASCII));
  }

  /** Returns the deadline of a command, by the broker's clock. */
  static Optional<Instant> of(ConsumerRecord<String, byte[]> command) {
    return Optional.ofNullable(command.headers().lastHeader(HEADER))
        .map(header -> Instant.ofEpochMilli(Long.parseLong(new String(header.value(), US_ASCII))));
  }
}
