package io.sealift.coordinator.decision.key;

import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.MissingStoreKeys;
import io.sealift.coordinator.state.PreexistingSnapshotsMarker;
import io.sealift.coordinator.state.RegionKey;
import io.sealift.coordinator.state.Restore;
import io.sealift.coordinator.state.Snapshot;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.coordinator.state.index.VaultProtectionIndex;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.DirectiveMessage.KeyKnown;
import io.sealift.protocol.message.DirectiveMessage.KeyRingAccepted;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Builds the directives that tell agents which key rings and keys the journal knows. A key ring's
 * directive comes after those of its keys, so an agent that has received it knows all the keys.
 */
public final class KeyDirectiveFactory {
  private KeyDirectiveFactory() {}

  public static List<DirectiveMessage> all(ClusterState state) {
    return of(
        state,
        state.all(RegionKey.class, RegionKey.KIND),
        state.all(KeyRingRecord.class, KeyRingRecord.KIND));
  }

  /** Returns updated directives for the encryption keys and key rings affected by this batch. */
  public static List<DirectiveMessage> changed(BatchChanges changes) {
    ClusterState state = changes.state();
    Map<String, Optional<KeyRingRecord>> before =
        changes.before(BatchChanges.Savepoint.START, KeyRingRecord.class);
    Set<RegionKey> keys = new LinkedHashSet<>();
    Set<KeyRingRecord> rings = new LinkedHashSet<>();
    Map<RegionId, Integer> protectedDisksWritten = new HashMap<>();
    changes
        .records()
        .forEach((key, entity) -> {
          if (key.equals(Restore.KEY) || key.startsWith(PreexistingSnapshotsMarker.KIND)) {
            rings.addAll(state.all(KeyRingRecord.class, KeyRingRecord.KIND));
          } else if (entity.orElse(null) instanceof RegionKey changedKey) {
            keys.add(changedKey);
          } else if (entity.orElse(null) instanceof KeyRingRecord ring) {
            rings.add(ring);
            // Of the ring's fields, key directives contain only givenUpAt, so resend them only
            // if it changed. Otherwise a site could flood the topic by changing other fields.
            if (!before
                .getOrDefault(key, Optional.empty())
                .map(KeyRingRecord::givenUpAt)
                .equals(Optional.of(ring.givenUpAt()))) {
              keys.addAll(state.references().keysIn(ring.region()));
            }
          } else if (entity.orElse(null) instanceof Snapshot disk
              && VaultProtectionIndex.needsVault(disk)) {
            // If the region has a protected disk outside this batch, needsVault was and stays
            // true.
            if (protectedDisksWritten.merge(disk.region(), 1, Integer::sum)
                >= state.protection().protectedSnapshots(disk.region())) {
              rings.add(KeyRingRecord.of(state, disk.region()));
            }
          }
        });
    return of(state, keys, rings);
  }

  /**
   * Returns the Kafka record keys of obsolete directives: one for each encryption key removed in
   * this batch.
   */
  public static Stream<String> removed(BatchChanges changes) {
    return changes
        .removed()
        .filter(RegionKey.class::isInstance)
        .map(key -> KeyKnown.KEY_PREFIX + ((RegionKey) key).description().keyId());
  }

  private static List<DirectiveMessage> of(
      ClusterState state, Collection<RegionKey> keys, Collection<KeyRingRecord> rings) {
    List<DirectiveMessage> directives = new ArrayList<>();
    for (RegionKey key : keys) {
      directives.add(
          new KeyKnown(
              key.description().withDescription(""),
              key.lostVersions(),
              KeyRingRecord.of(state, key.description().region()).givenUpAt()));
    }
    for (KeyRingRecord ring : rings) {
      List<KeyId> neededKeys =
          ring.storeKeys().needed().stream().map(MissingStoreKeys.NeededKey::keyId).toList();
      boolean mayDestroy =
          !Restore.isUnconfirmed(state) && !Restore.awaitsComparison(state, ring.region());
      directives.add(
          new KeyRingAccepted(
              ring.region(),
              ring.ringId(),
              ring.givenUpAt(),
              ring.condition() == KeyRingCondition.IN_ORDER,
              mayDestroy,
              neededKeys.isEmpty()
                  && !Restore.awaitsComparison(state, ring.region())
                  && !PreexistingSnapshotsMarker.isIn(state, ring.region()),
              neededKeys,
              state.protection().dependsOnVault(ring.region())));
    }
    return directives;
  }
}
