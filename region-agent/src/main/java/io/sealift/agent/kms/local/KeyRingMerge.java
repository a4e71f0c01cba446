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
    for (KeyRing.Entry saved : backup.keys()) {
      Optional<KeyRing.Entry> present = ring.find(saved.key().keyId());
      if (present.isPresent()) {
        merge(present.get(), saved);
      } else if (!ring.destroyed().contains(saved.key().keyId())) {
        take(saved, "key " + saved.key().keyId());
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

  private void merge(KeyRing.Entry present, KeyRing.Entry saved) {
    LocalKey key = present.key();
    for (int index = 0; index < Math.min(key.version(), saved.key().version()); index++) {
      if (present.has(index + 1)
          && saved.has(index + 1)
          && !Arrays.equals(present.material().get(index), saved.material().get(index))) {
        problems.add(
            "version %d of key %s differs from the saved one, and was kept"
                .formatted(index + 1, key.keyId()));
        return;
      }
    }
    // Take each version's key material from the ring that has it, because either ring may have lost
    // a version.
    List<byte[]> material =
        IntStream.rangeClosed(1, Math.max(key.version(), saved.key().version()))
            .mapToObj(
                version ->
                    (present.has(version) || version > saved.key().version() ? present : saved)
                        .material()
                        .get(version - 1))
            .toList();
    if (saved.key().version() > key.version()) {
      LocalKey next = knowsAll(saved.key(), key) ? saved.key() : saved.key().noMoreUsableThan(key);
      take(
          new KeyRing.Entry(next, material),
          "version %d of key %s".formatted(next.version(), key.keyId()));
    } else if (saved.key().version() == key.version()
        && knowsAll(saved.key(), key)
        && !knowsAll(key, saved.key())) {
      take(new KeyRing.Entry(saved.key(), material), "the last change of key " + key.keyId());
    } else if (IntStream.rangeClosed(1, key.version())
        .anyMatch(version -> saved.has(version) && !present.has(version))) {
      take(new KeyRing.Entry(key, material), "a lost version of key " + key.keyId());
    }
  }

  private static boolean knowsAll(LocalKey one, LocalKey other) {
    return other.changes().isEmpty() || one.knows(other.changes().get(other.changes().size() - 1));
  }

  private void take(KeyRing.Entry entry, String words) {
    result = result.with(entry);
    added.add(words);
  }
}
