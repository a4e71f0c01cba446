package io.sealift.protocol.message;

import io.sealift.model.KeyId;
import io.sealift.model.KeyRingId;
import java.util.List;

/**
 * The differences between a key ring and the journal. Long lists are truncated, and continue in
 * later reports.
 *
 * @param missing the keys that lack versions in the ring
 * @param destroyed the keys that the ring destroyed after their waiting period
 * @param newer the keys that the journal should learn from the ring: the region's default and
 *     service keys, keys with a higher revision or version in the ring, and keys that stored
 *     snapshots need but the journal lacks
 */
public record KeyRingDifferences(
    KeyRingId ringId, List<MissingKey> missing, List<KeyId> destroyed, List<KeyDescription> newer) {
  private static final int MAX_IDS = 2_000;
  private static final int MAX_DESCRIPTIONS = 20;

  public KeyRingDifferences {
    missing = missing.stream().limit(MAX_IDS).toList();
    destroyed = destroyed.stream().limit(MAX_IDS).toList();
    newer = newer.stream().limit(MAX_DESCRIPTIONS).toList();
  }

  /** The versions of a key that a ring lacks, counted from 1. */
  public record MissingKey(KeyId keyId, List<Integer> versions) {
    public MissingKey {
      versions = versions.stream().limit(KeyRotation.MAX_VERSIONS).toList();
    }
  }
}
