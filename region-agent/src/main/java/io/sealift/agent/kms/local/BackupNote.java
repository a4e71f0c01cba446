package io.sealift.agent.kms.local;

import io.sealift.copy.KeyRingId;
import io.sealift.file.AtomicFile;
import io.sealift.protocol.BackupCoverage;
import io.sealift.protocol.StrictJson;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The file {@code last-backup.json} beside a key ring. A backup writes it, and agents report it. So
 * a backup needs no access to the cluster.
 *
 * @param versions the newest saved version of each key, by the key's id
 */
record BackupNote(KeyRingId ringId, Instant at, Map<String, Integer> versions) {
  private static final String NAME = "last-backup.json";

  BackupNote {
    versions = Map.copyOf(versions);
  }

  static BackupNote of(KeyRing ring, Instant at) {
    return new BackupNote(
        ring.ringId(),
        at,
        ring.keys().stream()
            .map(KeyRing.Entry::key)
            .collect(Collectors.toMap(key -> key.keyId().value(), LocalKey::version)));
  }

  /** A note that cannot be read, or is about another ring, counts as no backup. */
  static Optional<BackupNote> read(Path directory, KeyRing ring) {
    try {
      return Optional.ofNullable(
              StrictJson.mapper()
                  .readValue(Files.readAllBytes(directory.resolve(NAME)), BackupNote.class))
          .filter(note -> note.ringId.equals(ring.ringId()));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  static BackupCoverage coverage(Path directory, KeyRing ring) {
    Optional<BackupNote> note = read(directory, ring);
    Map<String, Integer> saved = note.map(BackupNote::versions).orElse(Map.of());
    long unsaved =
        ring.keys().stream()
            .map(KeyRing.Entry::key)
            .filter(key -> key.version() > saved.getOrDefault(key.keyId().value(), 0))
            .count();
    return new BackupCoverage(note.map(BackupNote::at), (int) unsaved);
  }

  void write(Path directory) throws IOException {
    AtomicFile.writePrivate(directory.resolve(NAME), StrictJson.mapper().writeValueAsBytes(this));
  }
}
