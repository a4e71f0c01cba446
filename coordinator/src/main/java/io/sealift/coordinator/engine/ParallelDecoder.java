package io.sealift.coordinator.engine;

import io.sealift.coordinator.state.Entity;
import io.sealift.protocol.MessageFormatException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReferenceArray;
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

  /** A thread takes this many neighbours at once, because they share their ids. */
  private static final int RECORDS_PER_TURN = 32;

  private record Decoded(Optional<Entity> entity) {}

  private final List<ConsumerRecord<String, byte[]>> records;
  private final AtomicReferenceArray<@Nullable Decoded> decoded;
  private final AtomicInteger taken = new AtomicInteger();

  /** The reader's position in the batch. */
  private int next;

  private ParallelDecoder(List<ConsumerRecord<String, byte[]>> records) {
    this.records = records;
    this.decoded = new AtomicReferenceArray<>(records.size());
  }

  /** Starts to decode these records, which are in the order of their offsets. */
  static ParallelDecoder start(List<ConsumerRecord<String, byte[]>> records) {
    ParallelDecoder decoder = new ParallelDecoder(records);
    int threads =
        Math.min(records.size() / RECORDS_PER_THREAD, ForkJoinPool.getCommonPoolParallelism());
    for (int i = 0; i < threads; i++) {
      ForkJoinPool.commonPool().execute(decoder::decodeAll);
    }
    return decoder;
  }

  /** Returns the same as {@link JournalCodec#decode}, also for records outside of the batch. */
  Optional<Entity> decode(ConsumerRecord<String, byte[]> record) throws MessageFormatException {
    while (next < records.size() && records.get(next).offset() < record.offset()) {
      next++;
    }
    if (next == records.size() || records.get(next).offset() != record.offset()) {
      return JournalCodec.decode(record.value());
    }
    while (decoded.get(next) == null && taken.get() < records.size()) {
      decodeSome();
    }
    @Nullable Decoded result = decoded.get(next);
    return result == null ? JournalCodec.decode(record.value()) : result.entity();
  }

  private void decodeAll() {
    while (taken.get() < records.size()) {
      decodeSome();
    }
  }

  private void decodeSome() {
    int first = taken.getAndAdd(RECORDS_PER_TURN);
    try {
      for (int i = first; i < Math.min(records.size(), first + RECORDS_PER_TURN); i++) {
        decoded.lazySet(i, new Decoded(JournalCodec.decode(records.get(i).value())));
      }
    } catch (MessageFormatException e) {
      return; // The reader gets the same error when it reaches this record.
    }
  }
}
