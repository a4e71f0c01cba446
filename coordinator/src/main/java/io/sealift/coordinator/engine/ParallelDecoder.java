package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.protocol.MessageFormatException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ForkJoinPool;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Decodes a batch of journal records on other cores, while the reader applies the first ones.
 * Decoding is half of the work at a coordinator's start. The reader never waits for another thread:
 * it decodes a record itself if the result is missing.
 */
final class ParallelDecoder {
  /** Fewer records are decoded before another thread wakes up. */
  private static final int RECORDS_PER_THREAD = 100;

  private final Queue<ConsumerRecord<String, byte[]>> waiting;
  private final Map<Long, Optional<Entity>> decoded;

  private ParallelDecoder(List<ConsumerRecord<String, byte[]>> records) {
    this.waiting = new ConcurrentLinkedQueue<>(records);
    this.decoded = new ConcurrentHashMap<>(records.size());
  }

  static ParallelDecoder start(List<ConsumerRecord<String, byte[]>> records) {
    ParallelDecoder decoder = new ParallelDecoder(records);
    int threads =
        Math.min(records.size() / RECORDS_PER_THREAD, ForkJoinPool.getCommonPoolParallelism());
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(() -> decoder.decodeUntil(Long.MAX_VALUE));
    }
    return decoder;
  }

  /** Returns the same as {@link JournalCodec#decode}, also for records outside of the batch. */
  Optional<Entity> decode(ConsumerRecord<String, byte[]> record) throws MessageFormatException {
    decodeUntil(record.offset());
    return decoded.containsKey(record.offset())
        ? decoded.get(record.offset())
        : JournalCodec.decode(record.value());
  }

  private void decodeUntil(long offset) {
    while (!decoded.containsKey(offset)) {
      @Nullable ConsumerRecord<String, byte[]> next = waiting.poll();
      if (next == null) {
        return;
      }
      try {
        decoded.put(next.offset(), JournalCodec.decode(next.value()));
      } catch (MessageFormatException e) {
        return; // The reader gets the same error when it reaches this record.
      }
    }
  }
}
