package io.sealift.coordinator.backup;

import io.sealift.coordinator.engine.GenerationFence;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.MessageFormatException;
import java.io.IOException;
import java.util.BitSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Writes only the journal's live records to a backup: the last valid value of each key, in journal
 * order. Kafka compacts the journal only after an hour, and keeps tombstones even longer. So each
 * release, and any host that repeats a request, would otherwise inflate the backup.
 *
 * <p>A journal that exceeds the buffer gives a correct backup too, but some superseded records stay
 * in it. Confined to one thread.
 */
public final class CompactingBackupWriter {
  /** Enough for the live records of about 8,000 images. */
  private static final int BUFFER_BYTES = 16 << 20;

  private static final int FILTER_BITS = 1 << 23;

  private final JournalBackupWriter writer;
  private final GenerationFence fence = new GenerationFence();
  private final Map<String, ProducerRecord<String, byte[]>> buffer = new LinkedHashMap<>();

  /** A Bloom filter of the keys in the file. A false positive only adds a needless tombstone. */
  private final BitSet writtenKeys = new BitSet();

  private long bufferedBytes;

  public CompactingBackupWriter(JournalBackupWriter writer) {
    this.writer = writer;
  }

  /**
   * Adds a journal record to the backup. Must be called in journal order. A null value is a
   * tombstone.
   *
   * @throws IOException also if the record's generation cannot be read
   */
  public void write(String key, byte @Nullable [] value, Headers headers) throws IOException {
    // No client waits for the result of a command after a restore.
    if (key.startsWith(CommandOutcome.KIND) || isFenced(key, value, headers)) {
      return;
    }
    @Nullable ProducerRecord<String, byte[]> superseded = buffer.remove(key);
    if (superseded != null) {
      bufferedBytes -= superseded.value().length;
    }
    if (value != null) {
      // Kafka's own headers would keep the whole fetch response in memory.
      var copy = new ProducerRecord<>(Topics.DEFAULT.journal(), key, value);
      headers.forEach(header -> copy.headers().add(header.key(), header.value()));
      buffer.put(key, copy);
      bufferedBytes += value.length;
      flushDownTo(BUFFER_BYTES);
    } else if (writtenKeys.get(filterBit(key))) {
      writer.write(key, null, headers);
    }
  }

  /** Whether a former owner of the engine wrote the record, so that all readers ignore it. */
  private boolean isFenced(String key, byte @Nullable [] value, Headers headers)
      throws IOException {
    try {
      return !fence.accepts(
          JournalCodec.generation(headers),
          key.equals(EngineClaim.KEY) ? JournalCodec.decodeLeniently(value) : Optional.empty());
    } catch (MessageFormatException e) {
      throw new IOException("cannot read journal record %s: %s".formatted(key, e.getMessage()), e);
    }
  }

  /** Writes the oldest records, because they are the least likely to change again. */
  private void flushDownTo(long bytes) throws IOException {
    Iterator<ProducerRecord<String, byte[]>> oldestFirst = buffer.values().iterator();
    while (bufferedBytes > bytes) {
      ProducerRecord<String, byte[]> record = oldestFirst.next();
      oldestFirst.remove();
      bufferedBytes -= record.value().length;
      writer.write(record.key(), record.value(), record.headers());
      writtenKeys.set(filterBit(record.key()));
    }
  }

  private static int filterBit(String key) {
    return Math.floorMod(key.hashCode(), FILTER_BITS);
  }

  /** Writes the buffered records and the backup's end mark, and returns the number of records. */
  public long end() throws IOException {
    flushDownTo(0);
    return writer.end();
  }
}
