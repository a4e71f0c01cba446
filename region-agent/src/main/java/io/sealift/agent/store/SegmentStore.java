package io.sealift.agent.store;

import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.WriteFailureCause;
import io.sealift.net.http.ByteRange;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.schedule.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Stores a region's snapshots. A snapshot consists of segment files, which are named by the
 * attempts that wrote them, and finally of a manifest. {@code SegmentStoreContract} tests these
 * rules:
 *
 * <ul>
 *   <li>Only {@link #prepare} creates a snapshot, so a late attempt cannot bring back a deleted
 *       one.
 *   <li>A file is visible only after it is complete and durable. It never changes afterwards.
 *   <li>The first manifest of a snapshot stays.
 *   <li>A linked file stays when the snapshot that it came from is deleted.
 * </ul>
 *
 * Any method that throws {@link StoreException} may use {@code STORE_UNAVAILABLE} for an outage,
 * {@code NO_SPACE} for a full store, and {@code STORE_FAILED} for other I/O errors. Several agents
 * may use one store at the same time. Safe for use by many threads.
 */
public interface SegmentStore {
  /**
   * Whether the directory or bucket still holds the store that was opened, judging by {@code
   * store.json}. If not, as after an unmount, the other methods throw instead of reporting a file
   * as missing, durable or deleted.
   *
   * @throws StoreException if {@code store.json} is damaged or cannot be read
   */
  boolean isMounted() throws StoreException;

  /**
   * Throws if the store is no longer mounted. Without this check, an empty mount point would make
   * all its files look deleted.
   *
   * @throws StoreException if it is not: with {@code STORE_FAILED} for a directory, and {@code
   *     STORE_UNAVAILABLE} for a bucket
   */
  default void requireMounted() throws StoreException {
    if (!isMounted()) {
      throw new StoreException(
          FailureCode.STORE_FAILED, "the region's store is not mounted any more");
    }
  }

  /**
   * Throws if {@code problem} means that the whole store is unavailable. Returns normally if it
   * concerns only one file.
   *
   * @throws StoreException if the problem is an outage, or an I/O error on a disk that also rejects
   *     writes
   */
  void requireAvailable(StoreException problem) throws StoreException;

  /**
   * Checks the store's health. One thread calls it every two seconds. Returns false if the agent
   * has lost its store.
   *
   * @throws StoreException as {@link #isMounted} does
   */
  default boolean checkHealth() throws StoreException {
    return isMounted();
  }

  /** Returns why the store failed its last health check, or empty if it passed. Never blocks. */
  default Optional<String> problem() {
    return Optional.empty();
  }

  /**
   * Returns why the store was readable but not writable at its last health check, if that was the
   * case. Never blocks.
   */
  default Optional<WriteFailureCause> writeRefusal() {
    return Optional.empty();
  }

  /**
   * Detects reads that hang. A store with read timeouts need not implement this. Call it once a
   * second; it never waits. While a read hangs, further reads of that snapshot's manifest or
   * segments fail fast. The code is {@code SOURCE_CORRUPT} if the store is otherwise healthy, or
   * {@code STALLED} if several reads hang for an unknown reason.
   *
   * @param hangTimeout the time after which a hung attempt is aborted, at least 2 s. A read that
   *     hangs for half of this time counts as damage
   * @param onHang gets the snapshot and segment of such a read, once. Must not block
   */
  default void checkForHangs(
      Scheduler scheduler, Duration hangTimeout, ObjIntConsumer<SnapshotId> onHang) {}

  /**
   * Tests the store with a write, which blocks if the disk hangs. A store with write timeouts need
   * not implement this.
   *
   * @throws StoreException with {@code STALLED} if the write fails for another reason than a full
   *     disk
   */
  default void requireWritable() throws StoreException {}

  /** Returns the store's garbage collection, which one thread may run repeatedly. */
  StoreSweeper sweeper(OrphanFilePolicy policy);

  /**
   * Returns the store's free and total space.
   *
   * @throws StoreException with {@code STORE_FAILED} if the disk is unmounted, or does not report
   *     its space
   */
  StoreSpace space() throws StoreException;

  /**
   * Returns the transfer cache, which holds patches, and the segment files of attempts that have
   * not reported success yet. Deleting a snapshot also deletes its cached files.
   */
  TransferCache cache();

  /**
   * Lists all snapshots, committed or not.
   *
   * @throws StoreException if the store is unmounted or cannot be listed: with {@code
   *     STORE_UNAVAILABLE} for a bucket, and usually {@code STORE_FAILED} for a directory
   */
  List<SnapshotId> snapshots() throws StoreException;

  /**
   * Durably creates an empty, uncommitted snapshot, to which attempts can then add segment files.
   * Does nothing if the snapshot exists.
   *
   * @throws StoreException with {@code NO_SPACE} if the store is full, or {@code STORE_UNAVAILABLE}
   *     if it is read-only or has an outage
   */
  void prepare(SnapshotId snapshot) throws StoreException;

  /**
   * Starts a file for one attempt at one segment of a prepared snapshot. Its bytes are also in the
   * {@linkplain #cache transfer cache}, so that a later attempt can use them, except in a directory
   * without hard links.
   *
   * @throws StoreException with {@code STORE_FAILED} if the snapshot is not prepared, or was
   *     deleted
   */
  WritableSegmentFile create(SnapshotId snapshot, int segment, AttemptId attempt)
      throws StoreException;

  /**
   * Adds a file of one snapshot to a prepared snapshot, under the same name. It is a hard link
   * where the store has them, and otherwise a copy. Does nothing if the target has the file. Call
   * {@link #syncLinks} before you report it.
   *
   * @param stop is checked during a copy
   * @return false if the file is gone, or if the store cannot copy files by itself
   * @throws FailureException as {@link WritableSegmentFile#complete} does, or with {@code
   *     SOURCE_CORRUPT} if the file cannot be read
   */
  boolean link(SnapshotId from, SnapshotId to, SegmentFileName file, StopSignal stop)
      throws FailureException;

  /**
   * Makes the snapshot's linked files durable.
   *
   * @throws StoreException with {@code STORE_FAILED} if that fails, as it may after a deletion
   */
  default void syncLinks(SnapshotId snapshot) throws StoreException {}

  /** Whether a linked file takes no space of its own. */
  default boolean hasHardLinks() {
    return false;
  }

  /** Whether both snapshots have this file in the same place of the disk. False if unknown. */
  default boolean isSameFile(SnapshotId one, SnapshotId other, SegmentFileName file) {
    return false;
  }

  /**
   * Opens a segment file.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the file is missing or cannot be read.
   */
  StoredFile open(SnapshotId snapshot, SegmentFileName file) throws StoreException;

  /**
   * Opens a segment file, with a hint that the caller will start by reading the range {@code
   * first}. The range should lie within the file.
   *
   * @throws StoreException with {@code SOURCE_CORRUPT} if the file is missing or cannot be read
   */
  default StoredFile open(SnapshotId snapshot, SegmentFileName file, ByteRange firstRange)
      throws StoreException {
    return open(snapshot, file);
  }

  /**
   * Opens a segment file to serve one of several byte ranges that another region fetches. The bytes
   * may come from a local cache, so do not use this to check the store for damage.
   *
   * @param fileBytes the expected length of the whole file
   * @throws StoreException with {@code SOURCE_CORRUPT} if the file is missing or cannot be read
   */
  default StoredFile openPart(
      SnapshotId snapshot, SegmentFileName file, long fileBytes, ByteRange firstRange)
      throws StoreException {
    return open(snapshot, file, firstRange);
  }

  /**
   * Lists the files of one segment. Empty if the snapshot does not exist.
   *
   * @throws StoreException if the files cannot be listed: with {@code STORE_UNAVAILABLE} for a
   *     bucket, and usually {@code STORE_FAILED} for a directory
   */
  List<SegmentFileName> files(SnapshotId snapshot, int segment) throws StoreException;

  /**
   * Commits a prepared snapshot. The whole manifest becomes visible at once, and is durable.
   *
   * @return the manifest in effect: this one, or an earlier one if the snapshot was already
   *     committed
   * @throws StoreException with {@code STORE_FAILED} if the snapshot is not prepared, or was
   *     deleted
   */
  byte[] commit(SnapshotId snapshot, byte[] manifest) throws StoreException;

  /**
   * Reads the snapshot's manifest file. Empty if the snapshot is not committed.
   *
   * @throws StoreException if the store is unmounted or cannot be read: with {@code
   *     STORE_UNAVAILABLE} for a bucket, and usually {@code STORE_FAILED} for a directory
   */
  Optional<byte[]> manifest(SnapshotId snapshot) throws StoreException;

  /**
   * Whether the snapshot has a manifest.
   *
   * @throws StoreException if the store cannot tell; an error never counts as a missing manifest
   */
  boolean isCommitted(SnapshotId snapshot) throws StoreException;

  /**
   * Throws if the snapshot is already committed. A task to write to such a snapshot means that the
   * journal is older than the store, as after a restore from a backup.
   *
   * @throws StoreException with {@code STORE_FAILED} if the snapshot has a manifest
   */
  default void requireUnfinished(SnapshotId snapshot) throws StoreException {
    if (isCommitted(snapshot)) {
      throw new StoreException(
          FailureCode.STORE_FAILED,
          "snapshot %s is finished already, so the journal is older than the store: run sealift rebuild"
              .formatted(snapshot));
    }
  }

  /**
   * Deletes all segment files of a committed snapshot except {@code files}, including the partial
   * files of killed attempts.
   *
   * @throws StoreException if a file cannot be deleted: with {@code STORE_UNAVAILABLE} for a
   *     bucket, and usually {@code STORE_FAILED} for a directory
   */
  void retain(SnapshotId snapshot, Set<SegmentFileName> files) throws StoreException;

  /**
   * Deletes a snapshot, if it exists. A half-deleted snapshot does not count as committed.
   *
   * @param progress called after each file
   * @throws StoreException if the store is unmounted or files remain: with {@code
   *     STORE_UNAVAILABLE} for a bucket, and usually {@code STORE_FAILED} for a directory
   */
  void delete(SnapshotId snapshot, Runnable progress) throws StoreException;

  /**
   * Deletes a snapshot, if it exists.
   *
   * @throws StoreException as {@link #delete(SnapshotId, Runnable)} does
   */
  default void delete(SnapshotId snapshot) throws StoreException {
    delete(snapshot, () -> {});
  }
}
