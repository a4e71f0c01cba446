package io.sealift.net.kafka;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** The base of Kafka record handlers that need to know how long ago each record was written. */
public abstract class AgeAwareRecordHandler implements RecordHandler {
  private final RecordAgeEstimator ageEstimator;

  /**
   * Creates the handler.
   *
   * @param clock this machine's wall clock, used to compute the age of records that were written
   *     before the reader started
   */
  protected AgeAwareRecordHandler(InstantSource clock) {
    this.ageEstimator = new RecordAgeEstimator(clock);
  }

  protected final Duration ageOf(ConsumerRecord<?, ?> record) {
    return ageEstimator.ageOf(record);
  }

  protected final boolean isNew(ConsumerRecord<?, ?> record) {
    return ageEstimator.isNew(record);
  }

  @Override
  public final void onReadStarted(Map<TopicPartition, Long> endOffsets) {
    ageEstimator.recordEndOffsets(endOffsets);
  }

  @Override
  public final void onRecordsLost(String topic) {
    ageEstimator.resetTopic(topic);
  }
}
