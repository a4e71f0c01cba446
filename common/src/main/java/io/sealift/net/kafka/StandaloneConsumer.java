package io.sealift.net.kafka;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;

/**
 * A consumer without a group. It has nothing to commit and no group to leave, so it closes at once.
 * Other consumers wait for the current fetch, which takes half a second if there are no records.
 */
public final class StandaloneConsumer extends KafkaConsumer<String, byte[]> {
  private final ConsumerClockStepGuard clockGuard = new ConsumerClockStepGuard(this::wakeup);

  public StandaloneConsumer(Map<String, Object> properties) {
    super(properties);
  }

  @Override
  public ConsumerRecords<String, byte[]> poll(Duration timeout) {
    return clockGuard.poll(() -> super.poll(timeout));
  }

  @Override
  public void close() {
    clockGuard.close();
    close(CloseOptions.timeout(Duration.ZERO));
  }
}
