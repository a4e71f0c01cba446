package io.sealift.coordinator.backup;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.Image;
import io.sealift.coordinator.state.SealedSegment;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.copy.CopyJobId;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.jspecify.annotations.Nullable;

/**
 * Checks that this version can use a backup, and converts one from before docs/decisions/0048. Its
 * snapshots lack the digest of their manifest, which only the store knows. So they are restored as
 * lost, and a rebuild finds them again. No release wrote this format. Confined to one thread.
 */
final class BackupFormat {
  private final Path file;
  private final Map<String, CopyJobId> openTargets = new TreeMap<>();
  private final Map<String, String> unreadable = new TreeMap<>();

  /** The keys with a record that ends a replay, even if a later record replaces it. */
  private final Set<String> fatal = new HashSet<>();

  private boolean older;

  BackupFormat(Path file) {
    this.file = file;
  }

  /** Takes each record of the file, before the first conversion. */
  void inspect(ProducerRecord<String, byte @Nullable []> record) {
    openTargets.remove(record.key());
    if (!fatal.contains(record.key())) {
      unreadable.remove(record.key());
    }
    if (decode(record) instanceof TargetCopy target && !target.state().isEnd()) {
      openTargets.put(record.key(), target.jobId());
    }
  }

  boolean isOlder() {
    return older;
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
    // An open target would fail without its source and segments. Its snapshots would then be
    // deleted, even if it has succeeded after the backup.
    if (older && !openTargets.isEmpty()) {
      throw new IOException(
          "%s: has an older format, and job %s is not finished: finish or cancel all jobs with the"
                  .formatted(file, openTargets.values().iterator().next())
              + " older build, then back up again");
    }
  }

  /** Returns the record to write, or empty if it is left out. */
  Optional<ProducerRecord<String, byte @Nullable []>> convert(
      ProducerRecord<String, byte @Nullable []> record) {
    if (!older) {
      return Optional.of(record);
    }
    if (record.key().startsWith(SealedSegment.KIND)) {
      return Optional.empty();
    }
    @Nullable Entity entity = decode(record);
    if (entity instanceof Snapshot snapshot) {
      return with(
          record, snapshot.status() == Snapshot.Status.AVAILABLE ? snapshot.lost() : snapshot);
    }
    return entity instanceof Image image && image.status() == Image.Status.AVAILABLE
        ? with(record, image.with(Image.Status.LOST))
        : Optional.of(record);
  }

  private static Optional<ProducerRecord<String, byte @Nullable []>> with(
      ProducerRecord<String, byte @Nullable []> old, Entity entity) {
    byte[] value = JournalCodec.encode(entity);
    return Optional.of(
        new ProducerRecord<String, byte @Nullable []>(
            old.topic(), old.partition(), old.key(), value, old.headers()));
  }

  /** Returns null for a tombstone, and for an unreadable record, which it notes. */
  private @Nullable Entity decode(ProducerRecord<String, byte @Nullable []> record) {
    byte @Nullable [] value = record.value();
    if (value == null) {
      return null;
    }
    try {
      return inEitherFormat(record.key(), value).orElse(null);
    } catch (MessageFormatException e) {
      unreadable.put(record.key(), String.valueOf(e.getMessage()));
      if (endsReplay(value)) {
        fatal.add(record.key());
      }
      return null;
    }
  }

  private Optional<Entity> inEitherFormat(String key, byte[] value) throws MessageFormatException {
    try {
      return JournalCodec.decode(value);
    } catch (MessageFormatException e) {
      if (!key.startsWith(Snapshot.KIND)) {
        throw e;
      }
      return JournalCodec.decode(withNewFields(value));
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

  /** Also notes that the backup is an older one, if the snapshot shows it. */
  private byte[] withNewFields(byte[] snapshot) throws MessageFormatException {
    try {
      if (StrictJson.mapper().readTree(snapshot) instanceof ObjectNode fields
          && fields.remove("storedBytes") != null) {
        older = true;
        // Users see this number only in the record of the finished target, which keeps it.
        return StrictJson.mapper().writeValueAsBytes(fields.put("transferredBytes", 0));
      }
      return snapshot;
    } catch (IOException e) {
      throw new MessageFormatException(JsonMessageCodec.explain(e), e);
    }
  }
}
