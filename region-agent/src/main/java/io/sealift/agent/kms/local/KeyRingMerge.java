package io.sealift.agent.kms.local;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Merges a backup into a key ring, adding the keys and versions that only the backup has. The ring
 * loses no key, version or later change.
 */
final class KeyRingMerge {
  private final List<String> added = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private KeyRing result;

  KeyRingMerge(KeyRing ring, KeyRing backup) {
    result = ring;
    if (!ring.ringId().equals(backup.ringId())) {
      problems.add(
          "there is another key ring, which was kept: newer images may need it. Only if"
              + " sealift status shows the ring as missing, move it away and restore again");
      return;
    }
    for (KeyRing.Entry backupEntry : backup.keys()) {
      Optional<KeyRing.Entry> currentEntry = ring.find(backupEntry.key().keyId());
      if (currentEntry.isPresent()) {
        merge(currentEntry.get(), backupEntry);
      } else if (!ring.destroyed().contains(backupEntry.key().keyId())) {
        addEntry(backupEntry, "key " + backupEntry.key().keyId());
      }
    }
  }

  KeyRing result() {
    return result;
  }

  /**
   * Returns human-readable descriptions of the keys and versions that were added from the backup.
   */
  List<String> added() {
    return List.copyOf(added);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  private void merge(KeyRing.Entry currentEntry, KeyRing.Entry backupEntry) {
    LocalKey key = currentEntry.key();
    for (int index = 0; index < Math.min(key.version(), backupEntry.key().version()); index++) {
      if (currentEntry.hasVersion(index + 1)
          && backupEntry.hasVersion(index + 1)
          && !Arrays.equals(
              currentEntry.material().get(index), backupEntry.material().get(index))) {
        problems.add(
            ("version %d of key %s differs from the saved one, because the key was rotated both"
                 + " before and after a rollback. The local ring was kept, because its images may"
                 + " need it. To use the saved ring instead, move the local one away and repeat the"
                 + " command")
                .formatted(index + 1, key.keyId()));
        return;
      }
    }
    // Take each version's key material from the ring that has it, because either ring may have lost
    // a version.
    List<byte[]> material =
        IntStream.rangeClosed(1, Math.max(key.version(), backupEntry.key().version()))
            .mapToObj(version ->
                (currentEntry.hasVersion(version) || version > backupEntry.key().version()
                        ? currentEntry
                        : backupEntry)
                    .material()
                    .get(version - 1))
            .toList();
    if (backupEntry.key().version() > key.version()) {
      LocalKey mergedKey =
          hasAllChangesOf(backupEntry.key(), key)
              ? backupEntry.key()
              : backupEntry.key().noMoreUsableThan(key);
      addEntry(
          new KeyRing.Entry(mergedKey, material),
          "version %d of key %s".formatted(mergedKey.version(), key.keyId()));
    } else if (backupEntry.key().version() == key.version()
        && hasAllChangesOf(backupEntry.key(), key)
        && !hasAllChangesOf(key, backupEntry.key())) {
      addEntry(
          new KeyRing.Entry(backupEntry.key(), material), "the last change of key " + key.keyId());
    } else if (IntStream.rangeClosed(1, key.version())
        .anyMatch(
            version -> backupEntry.hasVersion(version) && !currentEntry.hasVersion(version))) {
      addEntry(new KeyRing.Entry(key, material), "a lost version of key " + key.keyId());
    }
  }

  private static boolean hasAllChangesOf(LocalKey key, LocalKey other) {
    return other.changes().isEmpty() || key.hasApplied(other.changes().getLast());
  }

  private void addEntry(KeyRing.Entry entry, String description) {
    result = result.with(entry);
    added.add(description);
  }
}
