package io.sealift.agent.store.s3;

import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The garbage collector of a bucket store: deletes the segment objects that no manifest references.
 * It sweeps at most once an hour. Confined to one thread at a time.
 */
final class OrphanObjectSweeper implements StoreSweeper {
  private static final Logger LOGGER = LoggerFactory.getLogger(OrphanObjectSweeper.class);
  private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);

  private final BucketStore store;
  private final BucketClient bucket;
  private final BucketHealth health;
  private final BucketUsage usage;
  private final OrphanFilePolicy policy;

  /**
   * The object count of each snapshot that had no unreferenced objects at the last sweep. A
   * snapshot is skipped while its count stays the same.
   */
  private Map<SnapshotId, Integer> cleanObjectCounts = Map.of();

  private Instant sweptAt = Instant.EPOCH;

  OrphanObjectSweeper(
      BucketStore store,
      BucketClient bucket,
      BucketHealth health,
      BucketUsage usage,
      OrphanFilePolicy policy) {
    this.store = store;
    this.bucket = bucket;
    this.health = health;
    this.usage = usage;
    this.policy = policy;
  }

  @Override
  public void run() {
    Instant now = policy.clock().instant();
    if (Duration.between(sweptAt, now).abs().compareTo(SWEEP_INTERVAL) < 0
        || !health.isReadable()) {
      return;
    }
    sweptAt = now;
    Pass pass = new Pass(now.minus(policy.minStrayAge()));
    try {
      store.requireMounted();
      usage.listAll(now, pass::visit);
      pass.endSnapshot();
      cleanObjectCounts = pass.stillClean;
      policy.inventory().accept(pass.uncommitted);
    } catch (StoreException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("sweep of the store ended early");
    }
  }

  @Override
  public Optional<Long> measureUsedBytes(boolean hasPeers) {
    try {
      if (health.isReadable()) {
        usage.update(policy.clock().instant(), hasPeers);
      }
    } catch (StoreException e) {
      LOGGER.atWarn().addKeyValue("reason", e.getMessage()).log("store not measured");
    }
    return usage.usedBytes();
  }

  /** One pass over the bucket's listing. Holds the objects of only one snapshot at a time. */
  private final class Pass {
    final Map<SnapshotId, Integer> stillClean = new HashMap<>();
    final List<SnapshotId> uncommitted = new ArrayList<>();
    private final List<BucketClient.Entry> objects = new ArrayList<>();
    private final Instant cutoff;
    private Optional<SnapshotId> currentSnapshot = Optional.empty();

    Pass(Instant cutoff) {
      this.cutoff = cutoff;
    }

    void visit(BucketClient.Entry entry) throws StoreException {
      Optional<SnapshotId> snapshot = ObjectNames.snapshotOf(entry.name());
      if (snapshot.isPresent()) {
        if (!snapshot.equals(currentSnapshot)) {
          endSnapshot();
          currentSnapshot = snapshot;
        }
        objects.add(entry);
      } else if (ConditionalWriteProbe.isTestObject(entry.name())
          && entry.writtenAt().isBefore(cutoff)) {
        bucket.delete(entry.name());
      }
    }

    void endSnapshot() throws StoreException {
      if (currentSnapshot.isPresent()) {
        SnapshotId snapshot = currentSnapshot.get();
        try {
          if (cleanObjectCounts.getOrDefault(snapshot, 0) == objects.size() || sweep(snapshot)) {
            stillClean.put(snapshot, objects.size());
          }
        } catch (StoreException e) {
          // A damaged manifest must not prevent the sweep of other snapshots.
          store.requireAvailable(e);
          LOGGER.atWarn().addKeyValue("snapshotId", snapshot).setCause(e).log("snapshot not swept");
        }
      }
      objects.clear();
    }

    /**
     * Deletes the snapshot's old unreferenced objects. Returns true if the snapshot is committed
     * and had no unreferenced objects.
     */
    private boolean sweep(SnapshotId snapshot) throws StoreException {
      Optional<byte[]> manifest = store.manifest(snapshot);
      if (manifest.isEmpty()) {
        uncommitted.add(snapshot);
        return false;
      }
      Set<SegmentFileName> referencedFiles = policy.referencedFiles().listedIn(manifest.get());
      List<BucketClient.Entry> strays =
          objects.stream()
              .filter(
                  object -> StoreLayout.isStray(ObjectNames.fileOf(object.name()), referencedFiles))
              .toList();
      policy.deleteStrays(
          snapshot,
          strays.stream()
              .filter(stray -> stray.writtenAt().isBefore(cutoff))
              .map(BucketClient.Entry::name)
              .toList(),
          bucket::delete);
      return strays.isEmpty();
    }
  }
}
