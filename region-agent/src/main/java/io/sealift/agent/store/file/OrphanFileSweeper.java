package io.sealift.agent.store.file;

import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The garbage collector of a directory store: deletes the segment files that no manifest
 * references. It reads only snapshots that have changed. Confined to one thread at a time.
 */
final class OrphanFileSweeper implements StoreSweeper {
  private static final Logger LOGGER = LoggerFactory.getLogger(OrphanFileSweeper.class);

  /**
   * The timestamp granularity to allow for: two changes within this interval may have the same
   * modification time.
   */
  private static final Duration FILE_TIME_PRECISION = Duration.ofSeconds(10);

  /**
   * How many snapshots without stray files each sweep checks again, in case a stalled attempt has
   * added a file. Checking all 100,000 of a large store would take seconds. With a sweep every 20
   * s, each of them has its turn within three hours.
   */
  static final int CLEAN_PER_SWEEP = 200;

  /**
   * The store is listed again after this many sweeps (an hour), because some file systems do not
   * update a directory's modification time.
   */
  private static final int SWEEPS_PER_LISTING = 180;

  private final FileStore store;
  private final DirectoryUsage usage;
  private final OrphanFilePolicy policy;

  // The committed snapshots without stray files, with the time of their last change. They are not
  // read again until they change. In the order of their last check.
  private final Map<SnapshotId, Instant> cleanSnapshots = new LinkedHashMap<>();

  /**
   * The snapshots that every sweep must examine, because they are uncommitted or may contain
   * unreferenced files.
   */
  private List<SnapshotId> dirtySnapshots = List.of();

  private Optional<Instant> changedAtLastListing = Optional.empty();
  private long sweepCount;

  /**
   * The modification times that the last measurement saw. A change within their precision is
   * measured when the time is old enough to leave this list.
   */
  private List<Optional<Instant>> measuredTimes = List.of();

  OrphanFileSweeper(FileStore store, DirectoryUsage usage, OrphanFilePolicy policy) {
    this.store = store;
    this.usage = usage;
    this.policy = policy;
  }

  /** Runs one sweep. Errors are logged, and the next sweep tries again. */
  @Override
  public void run() {
    List<SnapshotId> uncommitted = new ArrayList<>();
    try {
      List<SnapshotId> dueSnapshots = snapshotsToSweep();
      for (SnapshotId snapshot : dueSnapshots) {
        if (!trySweep(snapshot)) {
          uncommitted.add(snapshot);
        }
      }
      dirtySnapshots = withoutClean(dueSnapshots);
    } catch (StoreException e) {
      LOGGER.atWarn().setCause(e).log("sweep of the store ended early");
      return;
    }
    policy.inventory().accept(uncommitted);
  }

  @Override
  public Optional<Long> measureUsedBytes(boolean hasPeers) {
    try {
      List<Optional<Instant>> times =
          new ArrayList<>(List.of(store.changedAt(), changedAtLastListing));
      for (SnapshotId snapshot : dirtySnapshots) {
        times.add(store.changedAt(snapshot));
      }
      if (!times.equals(measuredTimes)) {
        usage.markOutdated();
        measuredTimes = times;
      }
      usage.advance();
    } catch (StoreException e) {
      LOGGER.atWarn().setCause(e).log("store not measured");
    }
    return usage.usedBytes();
  }

  /**
   * Returns the snapshots to examine in this sweep: all that may contain unreferenced files, and a
   * batch of the others that were checked least recently.
   */
  private List<SnapshotId> snapshotsToSweep() throws StoreException {
    Optional<Instant> changedAt = store.changedAt();
    sweepCount++;
    if (changedAt.isEmpty()
        || !changedAt.equals(changedAtLastListing)
        || sweepCount % SWEEPS_PER_LISTING == 0) {
      List<SnapshotId> allSnapshots = store.snapshots();
      if (cleanSnapshots.keySet().retainAll(Set.copyOf(allSnapshots))) {
        usage.markOutdated();
      }
      dirtySnapshots = withoutClean(allSnapshots);
      // Remember the directory's modification time only if it is not recent. Timestamps are coarse,
      // so a snapshot added right now might not change it.
      changedAtLastListing =
          changedAt.filter(policy.clock().instant().minus(FILE_TIME_PRECISION)::isAfter);
    }
    return Stream.concat(
            dirtySnapshots.stream(), cleanSnapshots.keySet().stream().limit(CLEAN_PER_SWEEP))
        .toList();
  }

  private List<SnapshotId> withoutClean(List<SnapshotId> snapshots) {
    return snapshots.stream().filter(snapshot -> !cleanSnapshots.containsKey(snapshot)).toList();
  }

  // Also sweeps the snapshot. Only logs errors, so one bad manifest does not end the sweep.
  private boolean trySweep(SnapshotId snapshot) {
    try {
      return sweepIfCommitted(snapshot);
    } catch (StoreException e) {
      LOGGER.atWarn().addKeyValue("snapshotId", snapshot).setCause(e).log("snapshot not swept");
      return true;
    }
  }

  private boolean sweepIfCommitted(SnapshotId snapshot) throws StoreException {
    Instant cutoff = policy.clock().instant().minus(policy.minStrayAge());
    @Nullable Instant lastChangedAt = cleanSnapshots.remove(snapshot);
    // Read the modification time before listing, so the next sweep sees any later change.
    Optional<Instant> changedAt = store.changedAt(snapshot);
    if (changedAt.isPresent() && changedAt.get().equals(lastChangedAt)) {
      cleanSnapshots.put(snapshot, changedAt.get());
      return true;
    }
    // List the files before reading the manifest. A manifest never changes, so an old file that it
    // does not name is never needed.
    List<Path> files = store.writtenBefore(snapshot, Instant.MAX);
    var manifest = store.manifest(snapshot);
    if (manifest.isEmpty()) {
      return false;
    }
    Set<SegmentFileName> referencedFiles = policy.referencedFiles().listedIn(manifest.get());
    Predicate<Path> isStray =
        file -> StoreLayout.isStray(file.getFileName().toString(), referencedFiles);
    if (files.stream().noneMatch(isStray)) {
      // Mark the snapshot as clean only if its last change is old. Timestamps are coarse, so a file
      // added right now might go unnoticed.
      changedAt.filter(cutoff::isAfter).ifPresent(time -> cleanSnapshots.put(snapshot, time));
      return true;
    }
    List<Path> strays = store.writtenBefore(snapshot, cutoff).stream().filter(isStray).toList();
    policy.deleteStrays(snapshot, strays, file -> store.deleteFile(snapshot, file));
    return true;
  }
}
