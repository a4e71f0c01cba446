package io.sealift.agent.store;

import java.util.Optional;

/**
 * Deletes a store's unreferenced files when it runs, and measures the files that remain. Errors are
 * logged, not thrown. Confined to one thread at a time.
 */
public interface StoreSweeper extends Runnable {
  /**
   * Returns the total length of the snapshots' files, in which a shared file counts once. Call it
   * after each sweep. Empty until the first measurement has ended.
   *
   * @param hasPeers whether other agents write to the store
   */
  Optional<Long> measureUsedBytes(boolean hasPeers);
}
