package io.sealift.coordinator.backup;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.DigestMismatch;
import io.sealift.coordinator.state.FollowingHost;
import io.sealift.coordinator.state.Hold;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * Writes journal records to a backup, omitting superseded values of host-triggered records such as
 * host reports and holds. Kafka compacts the journal only after an hour, so any host could
 * otherwise inflate the backup by repeating one request. Confined to one thread.
 */
final class CompactingBackupWriter {
  private static final List<String> KINDS =
      List.of(FollowingHost.KIND, Hold.KIND, DigestMismatch.KIND);

  private interface DeferredWrite {
    void write() throws IOException;
  }

  private final JournalBackupWriter writer;
  private final Map<String, DeferredWrite> pending = new LinkedHashMap<>();
  private final Set<String> written = new HashSet<>();
  private byte[] generation = {};

  CompactingBackupWriter(JournalBackupWriter writer) {
    this.writer = writer;
  }

  /**
   * Adds a journal record to the backup. Must be called in journal order. A null value is a
   * tombstone.
   */
  void write(String key, byte @Nullable [] value, Headers headers) throws IOException {
    // Flush when the engine generation changes. Readers ignore a record that follows one of a newer
    // generation, so a buffered record must be written before the new generation starts.
    var header = headers.lastHeader(JournalCodec.GENERATION_HEADER);
    byte[] owner = header == null ? new byte[0] : header.value();
    if (!Arrays.equals(owner, generation)) {
      flush();
      generation = owner;
    }
    if (key.startsWith(CommandOutcome.KIND)) {
      return; // Skip command results: no client waits for them after a restore.
    }
    if (KINDS.stream().noneMatch(key::startsWith)) {
      writer.write(key, value, headers);
    } else if (value == null && !written.contains(key)) {
      pending.remove(key);
    } else {
      pending.put(key, () -> writer.write(key, value, headers));
    }
  }

  private void flush() throws IOException {
    for (DeferredWrite record : pending.values()) {
      record.write();
    }
    written.addAll(pending.keySet());
    pending.clear();
  }

  /** Writes the buffered records and the backup's end mark, and returns the number of records. */
  long end() throws IOException {
    flush();
    return writer.end();
  }
}
