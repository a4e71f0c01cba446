package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.model.SnapshotId;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Sums the lengths of the snapshots' files, and counts each inode once, as {@code du} does. It
 * counts only after a change, and spreads the count of a large store over several calls. Confined
 * to one thread at a time.
 */
final class DirectoryUsage {
  /** A call starts no further snapshot after this many files, which take about 0.1 s. */
  static final int FILES_PER_CALL = 20_000;

  private final FileStore store;
  private final Path snapshotsDirectory;
  private final Deque<SnapshotId> uncounted = new ArrayDeque<>();

  /**
   * The counted inodes that have several links, as a sparse bit set with 64 inodes in each value.
   * The files of one directory have nearby numbers, so it stays small.
   */
  private Map<Long, Long> countedInodes = new HashMap<>();

  private long countedBytes;
  private boolean isOutdated = true;
  private Optional<Long> usedBytes = Optional.empty();

  DirectoryUsage(FileStore store, Path snapshotsDirectory) {
    this.store = store;
    this.snapshotsDirectory = snapshotsDirectory;
  }

  /** Asks for another count. A running count ends first, so that a busy store gets results too. */
  void markOutdated() {
    isOutdated = true;
  }

  /** Returns the result of the last count that has ended. */
  Optional<Long> usedBytes() {
    return usedBytes;
  }

  /** Counts further files, if a count is due. */
  void advance() throws StoreException {
    if (uncounted.isEmpty()) {
      if (!isOutdated) {
        return;
      }
      uncounted.addAll(store.snapshots());
      countedBytes = 0;
      isOutdated = false;
    }
    for (int files = 0; files < FILES_PER_CALL && !uncounted.isEmpty(); ) {
      files += 1 + countFiles(uncounted.remove());
    }
    if (uncounted.isEmpty()) {
      usedBytes = Optional.of(countedBytes);
      countedInodes = new HashMap<>();
    }
  }

  private int countFiles(SnapshotId snapshot) {
    int count = 0;
    try (DirectoryStream<Path> files =
        Files.newDirectoryStream(snapshotsDirectory.resolve(snapshot.value()))) {
      for (Path file : files) {
        count++;
        countedBytes += uncountedBytes(file);
      }
    } catch (IOException | DirectoryIteratorException e) {
      // The snapshot was deleted meanwhile, or cannot be read, which the sweep reports.
      return count;
    }
    return count;
  }

  private long uncountedBytes(Path file) throws IOException {
    Map<String, Object> attributes;
    try {
      attributes = Files.readAttributes(file, "unix:ino,nlink,size");
    } catch (NoSuchFileException e) {
      return 0;
    }
    boolean isCounted =
        (int) attributes.getOrDefault("nlink", 1) > 1
            && !addInode((long) attributes.getOrDefault("ino", 0L));
    return isCounted ? 0 : (long) attributes.getOrDefault("size", 0L);
  }

  /** Returns false if the set has the inode already. */
  private boolean addInode(long inode) {
    long bits = countedInodes.getOrDefault(inode >>> 6, 0L);
    long bit = 1L << (inode & 63);
    countedInodes.put(inode >>> 6, bits | bit);
    return (bits & bit) == 0;
  }
}
