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
  public boolean skipped(ManifestProblem problem) {
    if (problem.keyId().isEmpty()) {
      return false;
    }
    KeyId id = problem.keyId().get();
    int version = problem.keyVersion().orElse(1);
    boolean lacks =
        version <= KeyRotation.MAX_VERSIONS
            && changes
                .state()
                .key(id)
                .map(key -> mayGet(key, version))
                .orElse(problem.code() == FailureCode.KEY_NOT_FOUND && !keys().gone().contains(id));
    if (lacks && changes.state().key(id).isEmpty() && wasGivenUpUnread()) {
      gone(id);
      return false;
    }
    if (lacks) {
      put(keys().with(new MissingStoreKeys.NeededKey(id, version, problem.snapshotId())));
    }
    return lacks;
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
  void added(RegionKey key) {
    keys()
        .find(key.description().keyId())
        .filter(needed -> !mayGet(key, needed.version()))
        .ifPresent(needed -> put(keys().without(needed.keyId())));
  }

  /**
   * Requests a rebuild if an agent's check shows that missing keys are back in the key ring. The
   * caller must first record the reported key versions in the journal.
   */
  void checked(KeyRingDifferences ring) {
    ClusterState state = changes.state();
    for (MissingStoreKeys.NeededKey needed : keys().needed()) {
      KeyId id = needed.keyId();
      Optional<RegionKey> known = state.key(id);
      UnreadableSnapshotsMarker unread = UnreadableSnapshotsMarker.of(state, region);
      if (ring.destroyed().contains(id)) {
        put(keys().withGone(id));
      } else if (known.filter(key -> !mayGet(key, needed.version())).isPresent()) {
        put(keys().without(id));
        changes.putIfChanged(unread.with(id));
      } else if (known.isEmpty() && ring.newer().stream().anyMatch(key -> key.keyId().equals(id))) {
        changes.putIfChanged(new UnreadableSnapshotsMarker(region, unread.keys(), true));
      }
    }
  }

  /**
   * Marks all missing keys and key versions as permanently lost. The numbers of these versions are
   * never used again.
   */
  public void giveUp(Instant now) {
    for (MissingStoreKeys.NeededKey needed : keys().needed()) {
      Optional<RegionKey> known = changes.state().key(needed.keyId());
      known
          .filter(key -> mayGet(key, needed.version()))
          .ifPresent(key -> changes.put(key.lostUpTo(needed.version(), now)));
      put(known.isPresent() ? keys().without(needed.keyId()) : keys().withGone(needed.keyId()));
    }
  }

  /**
   * Records a key as permanently lost, so that snapshots encrypted with it no longer make the key
   * ring count as outdated.
   */
  public void gone(KeyId id) {
    put(keys().withGone(id));
  }

  /**
   * Whether this key version is unknown to the journal but could exist in a newer copy of the key
   * ring. Always false for region-owned keys, which have only one version.
   */
  private boolean mayGet(RegionKey key, int version) {
    return key.description().region().equals(region)
        && !key.isOfRegion()
        && !key.isDestroyed()
        && key.description().version() < version;
  }

  private MissingStoreKeys keys() {
    return KeyRingRecord.of(changes.state(), region).storeKeys();
  }

  private void put(MissingStoreKeys keys) {
    changes.putIfChanged(KeyRingRecord.of(changes.state(), region).withStoreKeys(keys));
  }
}
