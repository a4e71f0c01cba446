package io.sealift.agent.store;

import io.sealift.model.SnapshotId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Defines what the store's garbage collection (a sweep) deletes and reports. In a committed
 * snapshot, it deletes old files that the manifest does not name. It only reports snapshots without
 * a manifest, because only the engine knows whether they are still needed.
 *
 * @param inventory receives the uncommitted snapshots of each sweep
 * @param minStrayAge minimum age of a stray file to be deleted
 * @param clock this machine's clock, to compare with the times of files
 */
public record OrphanFilePolicy(
    ReferencedFiles referencedFiles,
    Consumer<List<SnapshotId>> inventory,
    Duration minStrayAge,
    InstantSource clock) {
  private static final Logger LOGGER = LoggerFactory.getLogger(OrphanFilePolicy.class);

  /** Deletes one file. */
  @FunctionalInterface
  public interface Deletion<F> {
    void delete(F file) throws StoreException;
  }

  /**
   * Deletes files that the manifest does not reference, but only if the snapshot's data key
   * verifies its manifest. A damaged manifest may name the wrong files.
   *
   * @throws StoreException if a deletion fails; the remaining files then stay
   */
  public <F> void deleteStrays(SnapshotId snapshot, List<F> strays, Deletion<F> deletion)
      throws StoreException {
    if (!strays.isEmpty() && referencedFiles.isManifestVerified(snapshot)) {
      for (F file : strays) {
        deletion.delete(file);
        LOGGER
            .atInfo()
            .addKeyValue("snapshotId", snapshot)
            .addKeyValue("file", file)
            .log("stray segment file deleted");
      }
    }
  }
}
