package io.sealift.agent.kms.local;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Merges a backup into a key ring, adding the keys and versions that only the backup has. The ring
 * loses no key, version or later change. If a key was rotated both before and after a rollback, the
 * ring keeps both versions of that number, because either may protect data.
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
    LocalKey saved = backupEntry.key();
    List<KeyRing.Secret> secrets = new ArrayList<>(currentEntry.secrets().toList());
    List<KeyRing.Secret> newSecrets =
        backupEntry.secrets().filter(secret -> secrets.stream().noneMatch(secret::isSame)).toList();
    secrets.addAll(newSecrets);
    if (saved.version() > key.version()) {
      addEntry(
          entryOf(hasAllChangesOf(saved, key) ? saved : saved.noMoreUsableThan(key), secrets),
          "version %d of key %s".formatted(saved.version(), key.keyId()));
    } else if (saved.version() == key.version()
        && hasAllChangesOf(saved, key)
        && !hasAllChangesOf(key, saved)) {
      addEntry(entryOf(saved, secrets), "the last change of key " + key.keyId());
    } else if (!newSecrets.isEmpty()) {
      addEntry(entryOf(key, secrets), "a lost version of key " + key.keyId());
    }
  }

  /**
   * Gives each version of the key the secret of its own history, or else that of another, because
   * either ring may have lost a version. The remaining secrets become forks.
   */
  private static KeyRing.Entry entryOf(LocalKey key, List<KeyRing.Secret> secrets) {
    List<KeyRing.Secret> forks = new ArrayList<>(secrets);
    List<byte[]> material = new ArrayList<>();
    for (int version : IntStream.rangeClosed(1, key.version()).toArray()) {
      Instant madeAt = key.madeAt(version);
      byte[] bytes =
          secrets.stream()
              .filter(secret -> secret.version() == version)
              .min(Comparator.comparing(secret -> !secret.madeAt().equals(madeAt)))
              .map(KeyRing.Secret::material)
              .orElse(new byte[0]);
      material.add(bytes);
      forks.removeIf(new KeyRing.Secret(version, madeAt, bytes)::isSame);
    }
    return new KeyRing.Entry(key, material, Optional.of(forks));
  }

  private static boolean hasAllChangesOf(LocalKey key, LocalKey other) {
    return other.changes().isEmpty() || key.hasApplied(other.changes().getLast());
  }

  private void addEntry(KeyRing.Entry entry, String description) {
    result = result.with(entry);
    added.add(description);
  }
}
