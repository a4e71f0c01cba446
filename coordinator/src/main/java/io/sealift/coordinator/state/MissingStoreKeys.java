package io.sealift.coordinator.state;

import io.sealift.model.KeyId;
import io.sealift.model.SnapshotId;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The keys and versions that manifests in a region's store name, but that neither the journal nor
 * the key ring had. Either the ring is outdated, or these manifests are damaged: only the key could
 * tell.
 *
 * @param needed at most one entry for each key
 * @param gone the keys that were given up or destroyed, oldest first. Their files may stay in the
 *     store
 */
public record MissingStoreKeys(List<NeededKey> needed, List<KeyId> gone) {
  public static final MissingStoreKeys NONE = new MissingStoreKeys(List.of(), List.of());

  /** The most keys in each list, because an agent could report keys that do not exist. */
  private static final int MAX_KEYS = 1_000;

  /** The highest version of a key that the store names, and one snapshot that names it. */
  public record NeededKey(KeyId keyId, int version, SnapshotId snapshotId) {}

  public MissingStoreKeys {
    needed = needed.stream().limit(MAX_KEYS).toList();
    gone = gone.stream().skip(Math.max(0, gone.size() - MAX_KEYS)).toList();
  }

  /** Returns the entry for this key, if the store needs it. */
  public Optional<NeededKey> find(KeyId key) {
    return needed.stream().filter(entry -> entry.keyId().equals(key)).findFirst();
  }

  /** Adds an entry, unless the key's entry has at least this version. */
  public MissingStoreKeys with(NeededKey more) {
    return find(more.keyId()).filter(entry -> entry.version() >= more.version()).isPresent()
        ? this
        : new MissingStoreKeys(
            Stream.concat(without(more.keyId()).needed.stream(), Stream.of(more)).toList(), gone);
  }

  /** Removes the key's entry. */
  public MissingStoreKeys without(KeyId key) {
    return new MissingStoreKeys(
        needed.stream().filter(entry -> !entry.keyId().equals(key)).toList(), gone);
  }

  /** Removes the key's entry, and remembers that no ring has to have this key. */
  public MissingStoreKeys withGone(KeyId key) {
    return new MissingStoreKeys(
        without(key).needed, Stream.concat(gone.stream(), Stream.of(key)).distinct().toList());
  }
}
