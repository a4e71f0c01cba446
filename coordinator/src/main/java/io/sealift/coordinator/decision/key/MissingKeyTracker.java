package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.UnreadableSnapshotsMarker;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.FailureCode;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.message.KeyRingDifferences;
import io.sealift.protocol.message.KeyRotation;
import io.sealift.protocol.message.ManifestProblem;
import java.time.Instant;
import java.util.Optional;

/**
 * Maintains a region's {@link MissingStoreKeys}: the keys and key versions that stored snapshots
 * need but that are missing from the key ring. While any are missing, the key ring counts as
 * outdated.
 */
public record MissingKeyTracker(BatchChanges changes, RegionId region) {
  /**
   * Handles a snapshot that a rebuild could not read. If the cause is a key or key version that a
   * newer copy of the key ring could contain, records that key as missing and returns true.
   */
  public boolean recordIfKeyMissing(ManifestProblem problem) {
    if (problem.keyId().isEmpty()) {
      return false;
    }
    KeyId id = problem.keyId().get();
    int version = problem.keyVersion().orElse(1);
    boolean isMissing =
        version <= KeyRotation.MAX_VERSIONS
            && changes
                .state()
                .key(id)
                .map(key -> isRecoverable(key, version))
                .orElse(
                    problem.code() == FailureCode.KEY_NOT_FOUND
                        && !missingKeys().gone().contains(id));
    if (isMissing && changes.state().key(id).isEmpty() && wasGivenUpUnread()) {
      markGone(id);
      return false;
    }
    if (isMissing) {
      put(missingKeys().with(new MissingStoreKeys.NeededKey(id, version, problem.snapshotId())));
    }
    return isMissing;
  }

  /**
   * Whether the key ring was declared lost before any rebuild had determined which keys the stored
   * snapshots need.
   */
  private boolean wasGivenUpUnread() {
    ClusterState state = changes.state();
    return PreexistingSnapshotsMarker.isIn(state, region)
        && KeyRingRecord.of(state, region).givenUpAt().isPresent()
        && !Restore.awaitsComparison(state, region);
  }

  /**
   * Removes a key from the list of missing keys, after a rebuild has added the needed version to
   * the journal.
   */
  void onKeyAdded(RegionKey key) {
    missingKeys()
        .find(key.description().keyId())
        .filter(needed -> !isRecoverable(key, needed.version()))
        .ifPresent(needed -> put(missingKeys().without(needed.keyId())));
  }

  /**
   * Requests a rebuild if an agent's check shows that missing keys are back in the key ring. The
   * caller must first record the reported key versions in the journal.
   */
  void onRingChecked(KeyRingDifferences ring) {
    ClusterState state = changes.state();
    for (MissingStoreKeys.NeededKey needed : missingKeys().needed()) {
      KeyId id = needed.keyId();
      Optional<RegionKey> existingKey = state.key(id);
      UnreadableSnapshotsMarker marker = UnreadableSnapshotsMarker.of(state, region);
      if (ring.destroyed().contains(id)) {
        put(missingKeys().withGone(id));
      } else if (existingKey.filter(key -> !isRecoverable(key, needed.version())).isPresent()) {
        put(missingKeys().without(id));
        changes.putIfChanged(marker.with(id));
      } else if (existingKey.isEmpty()
          && ring.newer().stream().anyMatch(key -> key.keyId().equals(id))) {
        changes.putIfChanged(new UnreadableSnapshotsMarker(region, marker.keys(), true));
      }
    }
  }

  /**
   * Marks all missing keys and key versions as permanently lost. The numbers of these versions are
   * never used again.
   */
  public void giveUp(Instant now) {
    for (MissingStoreKeys.NeededKey needed : missingKeys().needed()) {
      Optional<RegionKey> existingKey = changes.state().key(needed.keyId());
      existingKey
          .filter(key -> isRecoverable(key, needed.version()))
          .ifPresent(key -> changes.put(key.lostUpTo(needed.version(), now)));
      put(
          existingKey.isPresent()
              ? missingKeys().without(needed.keyId())
              : missingKeys().withGone(needed.keyId()));
    }
  }

  /**
   * Records a key as permanently lost, so that snapshots encrypted with it no longer make the key
   * ring count as outdated.
   */
  public void markGone(KeyId id) {
    put(missingKeys().withGone(id));
  }

  /**
   * Whether this key version is unknown to the journal but could exist in a newer copy of the key
   * ring. Always false for region-owned keys, which have only one version.
   */
  private boolean isRecoverable(RegionKey key, int version) {
    return key.description().region().equals(region)
        && !key.isRegionOwned()
        && !key.isDestroyed()
        && key.description().version() < version;
  }

  private MissingStoreKeys missingKeys() {
    return KeyRingRecord.of(changes.state(), region).storeKeys();
  }

  private void put(MissingStoreKeys keys) {
    changes.putIfChanged(KeyRingRecord.of(changes.state(), region).withStoreKeys(keys));
  }
}
