package io.sealift.agent.kms.local;

import io.sealift.agent.kms.KmsException;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.KeyReference;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.model.SortedLists;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.security.recovery.BackupSigner;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * All keys of one region, as stored in one version of the key ring's file, in order of their ids.
 *
 * @param destroyed the keys that were destroyed after their waiting period. They do not count as
 *     missing
 */
record KeyRing(KeyRingId ringId, RegionId region, List<Entry> keys, List<KeyId> destroyed) {
  /**
   * The maximum length of all key descriptions together. It helps to keep the key ring's file below
   * the 128 MiB that agents read.
   */
  static final int MAX_DESCRIPTION_CHARACTERS = 2 << 20;

  /**
   * The maximum number of keys in a ring, including destroyed keys, whose ids are kept. It keeps
   * the file below the 128 MiB that agents read: at most 40 MB for destroyed keys, 60 MB for live
   * keys, and 13 MB for descriptions.
   */
  static final int MAX_KEYS_EVER = 1_000_000;

  /** The bytes of one version of a key. The time tells versions with the same number apart. */
  @SuppressWarnings("ArrayRecordComponent") // Rings share the array, and isSame compares it.
  record Secret(int version, Instant madeAt, byte[] material) {
    boolean isSame(Secret other) {
      return version == other.version
          && madeAt.equals(other.madeAt)
          && MessageDigest.isEqual(material, other.material);
    }
  }

  /**
   * A key and the bytes of its versions, oldest first. A version that was declared lost has no
   * bytes. Do not change the arrays, because many rings share them.
   *
   * @param forks the versions of other histories, in which a rotation has used the same number.
   *     They only decrypt. Absent if there is none, so that earlier releases can read the ring
   */
  record Entry(LocalKey key, List<byte[]> material, Optional<List<Secret>> forks) {
    Entry(LocalKey key, List<byte[]> material) {
      this(key, material, Optional.empty());
    }

    Entry {
      material = List.copyOf(material);
      forks = forks.filter(list -> !list.isEmpty()).map(List::copyOf);
      if (material.size() != key.version()) {
        throw new IllegalArgumentException("key ring lacks versions of key " + key.keyId());
      }
    }

    boolean hasVersion(int version) {
      return version >= 1 && version <= material.size() && material.get(version - 1).length > 0;
    }

    /**
     * Returns the key version that wraps new data keys: the newest one that still has key material.
     */
    int currentVersion() {
      return IntStream.rangeClosed(1, key.version()).filter(this::hasVersion).max().orElse(1);
    }

    KeyWrapCipher cipher(int version) throws KmsException {
      if (!hasVersion(version)) {
        throw new KmsException(
            FailureCode.KEY_NOT_FOUND,
            "the key ring lacks version %d of key %s".formatted(version, key.keyId()));
      }
      return new KeyWrapCipher(key.keyId(), version, material.get(version - 1));
    }

    /** Returns the versions that have bytes, followed by those of other histories. */
    Stream<Secret> secrets() {
      return Stream.concat(
          IntStream.rangeClosed(1, key.version())
              .filter(this::hasVersion)
              .mapToObj(
                  version -> new Secret(version, key.madeAt(version), material.get(version - 1))),
          forks.stream().flatMap(List::stream));
    }

    /** Decrypts with the version of this number from any history. Empty if none of them fits. */
    Optional<byte[]> open(int version, String blob, byte[] context) throws KmsException {
      return cipher(version)
          .open(blob, context)
          .or(() ->
              forks.stream()
                  .flatMap(List::stream)
                  .filter(fork -> fork.version() == version)
                  .flatMap(fork ->
                      new KeyWrapCipher(key.keyId(), version, fork.material())
                          .open(blob, context).stream())
                  .findFirst());
    }

    /**
     * Returns an entry with the updated key {@code updatedKey}. If that key has a new version,
     * {@code newMaterial} becomes its key material.
     */
    Entry withKey(LocalKey updatedKey, byte[] newMaterial) {
      List<byte[]> updatedMaterial = new ArrayList<>(material);
      if (updatedKey.version() > key.version()) {
        updatedMaterial.add(newMaterial);
      }
      return new Entry(updatedKey, updatedMaterial, forks);
    }
  }

  KeyRing {
    keys = keys.stream().sorted(Comparator.comparing(entry -> entry.key().keyId())).toList();
    destroyed = List.copyOf(destroyed);
  }

  Optional<Entry> find(KeyId keyId) {
    // Binary search, since checking the ring against the journal calls this for every key.
    return SortedLists.find(keys, entry -> entry.key().keyId(), keyId);
  }

  Optional<Entry> find(KeyReference reference) {
    return reference.isCustomerKey()
        ? find(new KeyId(reference.value()))
        : keys.stream()
            .filter(entry -> entry.key().alias().equals(Optional.of(reference)))
            .findFirst();
  }

  /**
   * Returns the signer of the ring's backups. Its signing key is derived from the first version of
   * the region's default key, which never leaves the ring. All agents of the region share that key,
   * and so have the same signer.
   */
  BackupSigner backupSigner() {
    return BackupSigner.derive(
        find(KeyReference.DEFAULT).orElseThrow().material().get(0), "key-ring");
  }

  Entry require(KeyId keyId) throws KmsException {
    return find(keyId).orElseThrow(() -> notFound(keyId));
  }

  /**
   * Returns a copy of this ring with the entry added, replacing any existing entry for the same
   * key.
   */
  KeyRing with(Entry updatedEntry) {
    KeyId keyId = updatedEntry.key().keyId();
    Stream<Entry> others = keys.stream().filter(entry -> !entry.key().keyId().equals(keyId));
    return new KeyRing(
        ringId, region, Stream.concat(others, Stream.of(updatedEntry)).toList(), destroyed);
  }

  /** Returns the ring without this key. Data sealed under it can never be opened again. */
  KeyRing withDestroyed(KeyId keyId) {
    return new KeyRing(
        ringId,
        region,
        keys.stream().filter(entry -> !entry.key().keyId().equals(keyId)).toList(),
        Stream.concat(destroyed.stream(), Stream.of(keyId)).toList());
  }

  /**
   * Returns the version numbers of {@code expected} that are missing from this ring. Empty if the
   * key was destroyed.
   */
  List<Integer> missingVersions(KeyDescription expected) {
    Optional<Entry> entry = find(expected.keyId());
    if (entry.isEmpty() && destroyed.contains(expected.keyId())) {
      return List.of();
    }
    List<Instant> expectedTimes = expected.versionTimes();
    Set<Map.Entry<Integer, Instant>> present =
        entry.stream()
            .flatMap(Entry::secrets)
            .map(secret -> Map.entry(secret.version(), secret.madeAt()))
            .collect(Collectors.toSet());
    return IntStream.rangeClosed(1, expectedTimes.size())
        .filter(version -> !present.contains(Map.entry(version, expectedTimes.get(version - 1))))
        .boxed()
        .toList();
  }

  private static KmsException notFound(KeyId keyId) {
    return new KmsException(FailureCode.KEY_NOT_FOUND, "no key %s in this region".formatted(keyId));
  }

  /**
   * Throws if the changed ring would exceed the limit on the number of keys, or on the total length
   * of their descriptions.
   */
  void requireRoomFor(KeyRing updatedRing) throws KmsException {
    if (updatedRing.keys.size() > keys.size()
        && (updatedRing.keys.size() > KeyRingFileCodec.MAX_KEYS
            || updatedRing.keys.size() + destroyed.size() > MAX_KEYS_EVER)) {
      throw new KmsException(
          FailureCode.QUOTA_EXCEEDED,
          "the key ring of region %s has no room for more keys".formatted(region));
    }
    if (updatedRing.descriptionCharacters()
        > Math.max(MAX_DESCRIPTION_CHARACTERS, descriptionCharacters())) {
      throw new KmsException(
          FailureCode.QUOTA_EXCEEDED,
          "the key ring of region %s has no room for more descriptions".formatted(region));
    }
  }

  private long descriptionCharacters() {
    return keys.stream().mapToLong(entry -> entry.key().description().length()).sum();
  }
}
