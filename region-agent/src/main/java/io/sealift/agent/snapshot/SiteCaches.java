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
public record SiteCaches(TransferCache cache, Supplier<Optional<CacheKey>> key) {
  /**
   * Returns the checks for the blocks that a segment of {@code target} reuses from {@code base}.
   * The caller must close the result.
   */
  public BlockCheckCache checks(
      DeltaBaseProvider bases, Optional<SnapshotId> base, UnfinishedSnapshot target, int segment) {
    Optional<CacheKey> cacheKey = base.flatMap(id -> key.get());
    if (cacheKey.isEmpty()) {
      return BlockCheckCache.NONE;
    }
    try (UnlockedSnapshot baseSnapshot = bases.snapshots().openCached(base.orElseThrow())) {
      return new FrameMacCache(
          cacheKey.get().frameMac(),
          new SealedCacheFile(
              cache.checksPath(base.orElseThrow()), cacheKey.get().fileKey(baseSnapshot.dataKey())),
          new SealedCacheFile(
              cache.checksPath(target.id()), cacheKey.get().fileKey(target.dataKey())),
          target.context().geometry(),
          segment);
    } catch (StoreException | KmsException e) {
      // Reading the base fails in the same way, and DeltaBase handles that.
      return BlockCheckCache.NONE;
    }
  }
}
