package io.sealift.coordinator.state;

import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The encryption keys and key versions that manifests in a region's store refer to, but that
 * neither the journal nor the key ring contains. Either the ring is outdated or the manifests are
 * damaged; without the key, the two cases cannot be told apart.
 *
 * @param needed at most one entry for each key
 * @param gone the keys that were given up or destroyed, oldest first. Their files may stay in the
 *     store
 */
public record MissingStoreKeys(List<NeededKey> needed, List<KeyId> gone) {
  public static final MissingStoreKeys NONE = new MissingStoreKeys(List.of(), List.of());

  /**
   * Caps the size of each key list, because an agent could report any number of nonexistent keys.
   */
  private static final int MAX_KEYS = 1_000;

  /**
   * A missing encryption key. {@code version} is the highest key version that any manifest uses,
   * and {@code snapshotId} is one of the affected snapshots.
   */
  public record NeededKey(KeyId keyId, int version, SnapshotId snapshotId) {}

  public MissingStoreKeys {
    needed = needed.stream().limit(MAX_KEYS).toList();
    gone = gone.stream().skip(Math.max(0, gone.size() - MAX_KEYS)).toList();
  }

  /** Returns the entry for this encryption key, or empty if the key is not listed as missing. */
  public Optional<NeededKey> find(KeyId key) {
    return needed.stream().filter(entry -> entry.keyId().equals(key)).findFirst();
  }

  /**
   * Returns a copy that lists this key version as missing, unless the same or a higher version of
   * the key is already listed.
   */
  public MissingStoreKeys with(NeededKey missingKey) {
    return find(missingKey.keyId())
            .filter(entry -> entry.version() >= missingKey.version())
            .isPresent()
        ? this
        : new MissingStoreKeys(
            Stream.concat(without(missingKey.keyId()).needed.stream(), Stream.of(missingKey))
                .toList(),
            gone);
  }

  /** Removes the key's entry. */
  public MissingStoreKeys without(KeyId key) {
    return new MissingStoreKeys(
        needed.stream().filter(entry -> !entry.keyId().equals(key)).toList(), gone);
  }

  /**
   * Returns a copy that lists the key as permanently gone instead of needed, so that its absence no
   * longer makes the key ring outdated.
   */
  public MissingStoreKeys withGone(KeyId key) {
    return new MissingStoreKeys(
        without(key).needed, Stream.concat(gone.stream(), Stream.of(key)).distinct().toList());
  }
}
