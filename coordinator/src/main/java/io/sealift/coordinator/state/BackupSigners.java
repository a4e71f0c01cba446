package io.sealift.coordinator.state;

import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;

/**
 * The public keys that sign the backups of a region's key rings. The first signing key that is
 * reported for a ring is pinned. The record is kept after the ring or the region is removed, so
 * that their backups can still be verified.
 *
 * @param signers maps each key ring's id to its public signing key
 */
public record BackupSigners(RegionId region, Map<String, String> signers) implements Entity {
  public static final String KIND = "backup-signers/";

  public BackupSigners {
    signers = Collections.unmodifiableMap(new TreeMap<>(signers));
  }

  public static BackupSigners of(EntityLookup state, RegionId region) {
    return state
        .find(BackupSigners.class, KIND + region)
        .orElseGet(() -> new BackupSigners(region, Map.of()));
  }

  /** Adds the signing key of a ring. If the ring has one already, that one stays. */
  public BackupSigners with(KeyRingId ring, String signer) {
    Map<String, String> updatedSigners = new HashMap<>(signers);
    updatedSigners.putIfAbsent(ring.value(), signer);
    return new BackupSigners(region, updatedSigners);
  }

  @Override
  public String key() {
    return KIND + region;
  }
}
