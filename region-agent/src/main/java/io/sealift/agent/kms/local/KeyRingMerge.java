package io.sealift.agent.kms.local;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Adds to a key ring what only its backup has. The ring loses no key, version or later change. */
final class KeyRingMerge {
  private final List<String> added = new ArrayList<>();
  private final List<String> problems = new ArrayList<>();
  private KeyRing result;

  KeyRingMerge(KeyRing ring, KeyRing backup) {
    result = ring;
    if (!ring.region().equals(backup.region())) {
      problems.add("the directory holds another key ring; move it away to restore the saved one");
      return;
    }
    for (KeyRing.Entry saved : backup.keys()) {
      Optional<KeyRing.Entry> present = ring.find(saved.key().keyId());
      if (present.isEmpty()) {
        take(saved, "key " + saved.key().keyId());
      } else {
        merge(present.get(), saved);
      }
    }
  }

  KeyRing result() {
    return result;
  }

  /** The keys and versions that came from the backup, in words. */
  List<String> added() {
    return List.copyOf(added);
  }

  List<String> problems() {
    return List.copyOf(problems);
  }

  private void merge(KeyRing.Entry present, KeyRing.Entry saved) {
    LocalKey key = present.key();
    for (int index = 0; index < Math.min(key.version(), saved.key().version()); index++) {
      if (!Arrays.equals(present.material().get(index), saved.material().get(index))) {
        problems.add(
            "version %d of key %s differs from the saved one, and was kept"
                .formatted(index + 1, key.keyId()));
        return;
      }
    }
    if (saved.key().version() > key.version()) {
      LocalKey next = knowsAll(saved.key(), key) ? saved.key() : saved.key().noMoreUsableThan(key);
      take(
          new KeyRing.Entry(next, saved.material()),
          "version %d of key %s".formatted(next.version(), key.keyId()));
    } else if (saved.key().version() == key.version()
        && knowsAll(saved.key(), key)
        && !knowsAll(key, saved.key())) {
      take(saved, "the last change of key " + key.keyId());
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
