package io.sealift.coordinator.backup;

import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Entity;
import io.sealift.protocol.MessageFormatException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/** Checks that this version can use a backup. Confined to one thread. */
final class BackupFormat {
  private final Path file;

  private final Map<String, String> unreadable = new TreeMap<>();

  /** The keys with a record that ends a replay, even if a later record replaces it. */
  private final Set<String> fatal = new HashSet<>();

  BackupFormat(Path file) {
    this.file = file;
  }

  /** Takes each record of the file. */
  void inspect(ProducerRecord<String, byte @Nullable []> record) {
    if (!fatal.contains(record.key())) {
      unreadable.remove(record.key());
    }
    byte @Nullable [] value = record.value();
    if (value == null) {
      return;
    }
    try {
      Optional<Entity> unused = JournalCodec.decode(value);
    } catch (MessageFormatException e) {
      unreadable.put(record.key(), String.valueOf(e.getMessage()));
      if (endsReplay(value)) {
        fatal.add(record.key());
      }
    }
  }

  /** Refuses a file with a state that no coordinator of this version could use. */
  void requireUsable() throws IOException {
    if (!unreadable.isEmpty()) {
      Map.Entry<String, String> first = unreadable.entrySet().iterator().next();
      throw new IOException(
          "%s: cannot read record %s (%s): restore the file with the version of Sealift that wrote"
                  .formatted(file, first.getKey(), first.getValue())
              + " the journal");
    }
  }

  /** A coordinator reads on after unknown fields and types, as of a newer release. */
  private static boolean endsReplay(byte[] value) {
    try {
      Optional<Entity> unused = JournalCodec.decodeToShow(value);
      return false;
    } catch (MessageFormatException e) {
      return true;
    }
  }
}
