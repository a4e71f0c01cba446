package io.sealift.coordinator.query;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.index.SnapshotIndex;
import io.sealift.model.AccountId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import java.util.List;
import java.util.Optional;

/**
 * The filters and paging for a list of snapshots.
 *
 * @param search a part of the name or the id
 * @param keyId selects the snapshots that are encrypted with this key. Naming the region's default
 *     key gives an empty list
 */
public record SnapshotQuery(
    Optional<RegionId> region,
    Optional<TextSearch> search,
    Optional<KeyReference> keyId,
    @JsonUnwrapped PageRequest page) {
  /**
   * Returns the matching snapshots, newest first. Filtering by encryption key or search text scans
   * all snapshots of the account.
   */
  List<Snapshot> select(SnapshotIndex index, AccountId account) {
    List<Snapshot> snapshots =
        region.map(id -> index.newest(account, id)).orElseGet(() -> index.newest(account));
    return keyId.isEmpty() && search.isEmpty()
        ? snapshots
        : snapshots.stream().filter(this::matches).toList();
  }

  private boolean matches(Snapshot snapshot) {
    return (keyId.isEmpty() || isEncryptedWith(snapshot, keyId.get()))
        && (search.isEmpty()
            || search.get().matches(snapshot.name())
            || search.get().matchesDigest(() -> Optional.of(snapshot.digest().value()))
            || search.get().matches(snapshot.snapshotId().value()));
  }

  private static boolean isEncryptedWith(Snapshot snapshot, KeyReference key) {
    return !key.equals(KeyReference.DEFAULT) && key.equals(snapshot.keyReference());
  }
}
