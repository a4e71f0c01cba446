package io.sealift.agent.envelope;

import io.sealift.blocks.patch.PageHasher;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The secret that protects a site's caches. A data key cannot do this alone, because every region
 * that copies a snapshot gets its data key. It stays in memory while the agent runs, and decrypts
 * nothing by itself. Safe for use by many threads.
 */
public final class CacheKey {
  private final DataKey key;

  /** Derives the secret from a key that never leaves the site. The caller still closes that key. */
  public CacheKey(DataKey siteKey) {
    this.key = DataKey.takeOwnershipOf(derive(siteKey, "sealift/1/cache"));
  }

  private static byte[] derive(DataKey key, String label) {
    return key.derive(new byte[DataKey.LENGTH], label.getBytes(StandardCharsets.US_ASCII));
  }

  /**
   * Returns the key of a snapshot's cache files, which the caller must close. It also depends on
   * the data key, so destroying the snapshot's key makes these files unreadable, too.
   */
  public DataKey fileKey(DataKey snapshotKey) {
    byte[] salt = derive(snapshotKey, "sealift/1/cache-salt");
    try {
      return DataKey.takeOwnershipOf(
          key.derive(salt, "sealift/1/cache-file".getBytes(StandardCharsets.US_ASCII)));
    } finally {
      Arrays.fill(salt, (byte) 0);
    }
  }

  /** Returns the hasher for cached page fingerprints. It is the same for all versions. */
  public PageHasher pageHasher() {
    return PageHasher.of(derive(key, "sealift/1/page-seed"));
  }
}
