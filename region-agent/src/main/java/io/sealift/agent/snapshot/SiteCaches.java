package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.CacheKey;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.TransferCache;
import io.sealift.blocks.disk.BlockCheckCache;
import io.sealift.model.SnapshotId;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Opens the caches that spare a new version the work on its unchanged blocks. Safe for use by many
 * threads.
 *
 * @param key is empty until the agent has saved its first view; nothing is cached until then
 */
public record SiteCaches(TransferCache files, Supplier<Optional<CacheKey>> key) {
  /**
   * Returns the checks for the blocks that a segment of {@code newer} reuses from {@code base}. The
   * caller must close the result.
   */
  public BlockCheckCache checks(
      DeltaBaseProvider bases, Optional<SnapshotId> base, UnfinishedSnapshot newer, int segment) {
    Optional<CacheKey> secret = base.flatMap(id -> key.get());
    if (secret.isEmpty()) {
      return BlockCheckCache.NONE;
    }
    try (UnlockedSnapshot older = bases.snapshots().openCached(base.orElseThrow())) {
      return new FrameMacCache(
          secret.get().frameMac(),
          new SealedCacheFile(
              files.checks(base.orElseThrow()), secret.get().fileKey(older.dataKey())),
          new SealedCacheFile(files.checks(newer.id()), secret.get().fileKey(newer.dataKey())),
          newer.content().geometry(),
          segment);
    } catch (StoreException | KmsException e) {
      // Reading the base fails in the same way, and DeltaBase handles that.
      return BlockCheckCache.NONE;
    }
  }
}
