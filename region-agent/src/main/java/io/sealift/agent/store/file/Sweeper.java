package io.sealift.agent.store.file;

import io.sealift.agent.store.NamedFiles;
import io.sealift.agent.store.StoreException;
import io.sealift.copy.SnapshotId;
import io.sealift.protocol.SegmentFileName;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds files and snapshots that are no longer needed.
 *
 * <p>In a committed snapshot, old files that the manifest does not name are deleted, also
 * unfinished ones. First, the snapshot's data key must verify the manifest, because a damaged
 * manifest may name the wrong files. Snapshots without a manifest are only reported: only the
 * engine knows whether they are still needed. Confined to one thread at a time.
 */
public final class Sweeper implements Runnable {
  private static final Logger LOGGER = LoggerFactory.getLogger(Sweeper.class);

  /** Two changes of a directory may have the same time if they are closer than this. */
  private static final Duration EXACTNESS = Duration.ofSeconds(10);

  /**
   * How many clean snapshots a sweep checks for late files. All 100,000 of a large store would take
   * seconds. With a sweep every 20 s, each of them has its turn within three hours.
   */
  static final int CLEAN_PER_SWEEP = 200;

  /** Some file systems do not show that a directory has changed. With 20 s, this is an hour. */
  private static final int SWEEPS_PER_LIST = 180;

  private final FileStore store;
  private final NamedFiles namedFiles;
  private final Consumer<List<SnapshotId>> inventory;
  private final Duration strayAge;
  private final InstantSource clock;

  // The committed snapshots without stray files, with the time of their last change. They are not
  // read again until they change. In the order of their last check.
  private final Map<SnapshotId, Instant> clean = new LinkedHashMap<>();

  /** The snapshots of the last list that are not clean. */
  private List<SnapshotId> unsettled = List.of();

  private Optional<Instant> listedChange = Optional.empty();
  private long sweeps;

  /**
   * Creates a sweeper for a store.
   *
   * @param inventory receives the uncommitted snapshots of each sweep
   * @param strayAge minimum age of a stray file to be deleted
   * @param clock this machine's clock, to compare with the times of files
   */
  public Sweeper(
      FileStore store,
      NamedFiles namedFiles,
      Consumer<List<SnapshotId>> inventory,
      Duration strayAge,
      InstantSource clock) {
    this.store = store;
    this.namedFiles = namedFiles;
    this.inventory = inventory;
    this.strayAge = strayAge;
    this.clock = clock;
  }

  /** Runs one sweep. Errors are logged, and the next sweep tries again. */
  @Override
  public void run() {
    List<SnapshotId> uncommitted = new ArrayList<>();
    try {
      List<SnapshotId> due = toSweep();
      for (SnapshotId snapshot : due) {
        if (!isCommitted(snapshot)) {
          uncommitted.add(snapshot);
        }
      }
      unsettled = withoutClean(due);
    } catch (StoreException e) {
      LOGGER.atWarn().setCause(e).log("sweep of the store ended early");
      return;
    }
    inventory.accept(uncommitted);
  }

  /** Returns the unsettled snapshots, and the clean ones that were not checked for longest. */
  private List<SnapshotId> toSweep() throws StoreException {
    Optional<Instant> changed = store.changedAt();
    sweeps++;
    if (changed.isEmpty() || !changed.equals(listedChange) || sweeps % SWEEPS_PER_LIST == 0) {
      List<SnapshotId> all = store.snapshots();
      clean.keySet().retainAll(Set.copyOf(all));
      unsettled = withoutClean(all);
      // File times are not exact: a snapshot that is added at almost the same time would be missed.
      listedChange = changed.filter(clock.instant().minus(EXACTNESS)::isAfter);
    }
    return Stream.concat(unsettled.stream(), clean.keySet().stream().limit(CLEAN_PER_SWEEP))
        .toList();
  }

  private List<SnapshotId> withoutClean(List<SnapshotId> snapshots) {
    return snapshots.stream().filter(snapshot -> !clean.containsKey(snapshot)).toList();
  }

  // A damaged manifest must not prevent the sweep of other snapshots.
  private boolean isCommitted(SnapshotId snapshot) {
    try {
      return sweepCommitted(snapshot);
    } catch (StoreException e) {
      LOGGER.atWarn().addKeyValue("snapshotId", snapshot).setCause(e).log("snapshot not swept");
      return true;
    }
  }

  private boolean sweepCommitted(SnapshotId snapshot) throws StoreException {
    Instant old = clock.instant().minus(strayAge);
    @Nullable Instant known = clean.remove(snapshot);
    // Read before the files are listed, so that no later change is missed.
    Optional<Instant> changed = store.changedAt(snapshot);
    if (changed.isPresent() && changed.get().equals(known)) {
      clean.put(snapshot, changed.get());
      return true;
    }
    // List the files before reading the manifest. A manifest never changes, so an old file that it
    // does not name is never needed.
    List<Path> files = store.writtenBefore(snapshot, Instant.MAX);
    var manifest = store.manifest(snapshot);
    if (manifest.isEmpty()) {
      return false;
    }
    Set<SegmentFileName> named = namedFiles.in(manifest.get());
    Predicate<Path> isStray = file -> SegmentPath.parse(file).filter(named::contains).isEmpty();
    if (files.stream().noneMatch(isStray)) {
      // File times are not exact: a file that is added at almost the same time would be missed.
      changed.filter(old::isAfter).ifPresent(time -> clean.put(snapshot, time));
      return true;
    }
    List<Path> strays = store.writtenBefore(snapshot, old).stream().filter(isStray).toList();
    // Check this last, because it uses a key.
    if (!strays.isEmpty() && namedFiles.areCertain(snapshot)) {
      delete(snapshot, strays);
    }
    return true;
  }

  private void delete(SnapshotId snapshot, List<Path> strays) throws StoreException {
    for (Path file : strays) {
      store.deleteFile(snapshot, file);
      LOGGER
          .atInfo()
          .addKeyValue("snapshotId", snapshot)
          .addKeyValue("file", file.getFileName())
          .log("stray segment file deleted");
    }
  }
}
