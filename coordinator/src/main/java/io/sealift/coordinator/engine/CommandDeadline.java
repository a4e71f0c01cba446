package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.time.Duration;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Sets a deadline for Kafka to accept a command. A broker that was paused may accept a command
 * late, after the sender has already reported a failure. The deadline uses the broker's clock,
 * which also dates the record, so no other clocks need to agree. Thread-safe.
 */
final class CommandDeadline {
  private static final String HEADER = "sealift-deadline";
  private static final Duration FRESH = Duration.ofSeconds(10);

  private record Told(long millis, long atNanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - atNanos);
    }
  }

  private volatile @Nullable Told told;

  /** Updates the broker's time from a record that it has just dated. */
  void told(RecordMetadata at) {
    told = new Told(at.timestamp(), System.nanoTime());
  }

  /** Whether the broker's time is recent enough for {@link #put}. */
  boolean isKnown() {
    @Nullable Told last = told;
    return last != null && last.age().compareTo(FRESH) < 0;
  }

  /** Adds a deadline to a command's headers, this long from now. */
  void put(Headers headers, Duration time) {
    @Nullable Told last = told;
    if (last == null) {
      throw new IllegalStateException("the broker's time is not known");
    }
    long deadline = last.millis() + last.age().plus(time).toMillis();
    headers.add(HEADER, Long.toString(deadline).getBytes(US_ASCII));
  }

  /** Whether Kafka accepted the command after its deadline. */
  static boolean isMissed(ConsumerRecord<String, byte[]> command) {
    @Nullable Header header = command.headers().lastHeader(HEADER);
    return header != null
        && command.timestamp() > Long.parseLong(new String(header.value(), US_ASCII));
  }
}
