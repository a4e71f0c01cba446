package io.sealift.net.kafka;

import java.util.Map;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Handles the records of a {@link TopicReader}, one at a time, on the reader's thread. */
@FunctionalInterface
public interface RecordHandler {
  /**
   * Handles one record. The value of a tombstone is null. If the handler does not understand a
   * record, it must log and skip it: an exception stops the reader.
   */
  void handle(ConsumerRecord<String, byte[]> record);

  /**
   * Called after each poll, for each partition. All records before {@code offset} have been
   * handled. The offset also advances past transaction markers, which {@link #handle} never
   * receives.
   */
  default void onPositionAdvanced(TopicPartition partition, long offset) {}

  /**
   * Called before the first record, and again if the connection broke before all old records were
   * read.
   *
   * @param endOffsets the current end of each partition; records from there on are new
   */
  default void onReadStarted(Map<TopicPartition, Long> endOffsets) {}

  /**
   * Called when the topic was truncated, or deleted and created again, so that the handler might
   * have missed records. The reader then restarts at the topic's beginning, unless this method
   * stops it by throwing an {@link IllegalStateException}.
   */
  default void onRecordsLost(String topic) {}

  /**
   * Called when the journal reader restarts from the first record, because it lagged so long that
   * Kafka may have removed tombstones. The handler must treat a record key as deleted if it does
   * not reappear before {@link #onEndReached}.
   */
  default void onReadRestarted() {}

  /** Called once, when all records from before the reader's start are handled. */
  default void onCaughtUp() {}

  /**
   * Called periodically, whenever the reader has confirmed with Kafka that it has reached the
   * topic's end offsets. Only the journal's reader calls it.
   */
  default void onEndReached() {}

  /**
   * Called once, on the reader's thread, when an exception from {@link #handle} has stopped the
   * reader.
   */
  default void onFailure(RuntimeException failure) {}
}
