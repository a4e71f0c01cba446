package io.sealift.agent.store;

import io.sealift.model.AttemptId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An LRU cache of files that only save work: patches, the files of interrupted attempts, and what
 * is known about unchanged blocks. They are on the agent's disk, also if its store is a bucket. Any
 * agent may delete any of them at any time, so they are evicted when other data needs the space. No
 * backup or scrub needs them. Safe for use by many threads.
 *
 * <pre>
 * spare/part.&lt;snapshotId&gt;.&lt;segment&gt;.&lt;attemptId&gt;
 * spare/patch.&lt;snapshotId&gt;.&lt;segment&gt;.&lt;older version&gt;
 *
 * spare/pages.&lt;snapshotId&gt;
 * </pre>
 */
public final class TransferCache {
  private static final Logger LOGGER = LoggerFactory.getLogger(TransferCache.class);

  /** Cached patches may use at most the disk's size divided by this number. */
  private static final int DISK_SIZE_DIVISOR = 10;

  /**
   * The free space above the disk's reserve that a segment writer tries to keep by evicting
   * patches: two segments of the usual size.
   */
  private static final long WRITER_HEADROOM_BYTES = 128L << 20;

  /**
   * The maximum number of partial segment files in the cache. It is needed because the files of
   * interrupted uploads count against no quota.
   */
  private static final int MAX_PARTS = 64;

  /**
   * The age at which possibly orphaned files are deleted. This applies to partial segments,
   * half-written patches, and patches made for a single site.
   */
  private static final Duration MAX_ORPHAN_AGE = Duration.ofDays(7);

  private static final String PART_PREFIX = "part.";
  private static final String PATCH_PREFIX = "patch.";

  private static final String PAGES_PREFIX = "pages.";
  private static final String DRAFT_PREFIX = "draft.";

  private record Entry(Path path, long bytes, Instant usedAt) {
    String name() {
      return String.valueOf(path.getFileName());
    }

    /**
     * Returns the snapshot ids in the file's name. The file is useless once one of these snapshots
     * is deleted.
     */
    Stream<SnapshotId> snapshots() {
      return Arrays.stream(name().split("\\."))
          .flatMap(token -> StoreLayout.parseSnapshotId(token).stream());
    }

    /**
     * Whether the file may be an orphan. The others are useful for as long as their snapshots
     * exist.
     */
    boolean canExpire() {
      return name().startsWith(PATCH_PREFIX)
          ? snapshots().count() == 1
          : !name().startsWith(PAGES_PREFIX);
    }
  }

  private final Path directory;
  private final DiskReserve disk;

  /**
   * The bytes that attempts are now copying out of interrupted attempts' files. They occupy the
   * disk twice until the old files are deleted.
   */
  private final AtomicLong borrowedBytes = new AtomicLong();

  /** Does not create the cache's directory yet, because a store may be read-only. */
  public TransferCache(Path root, DiskReserve disk) {
    this.directory = root.resolve("spare");
    this.disk = disk;
  }

  /** Returns the directory, after creating it if necessary. */
  public Path directory() throws IOException {
    Directories.create(directory);
    return directory;
  }

  /**
   * Returns the cache path for a new attempt's partial file. The file is kept until the segment is
   * reported as complete.
   */
  public Path newPart(SnapshotId snapshot, SegmentFileName file) throws IOException {
    // Evict empty partial files first. Each attempt during an outage leaves one, and they must not
    // push out files that hold blocks.
    List<Entry> parts =
        entries(PART_PREFIX).stream()
            .sorted(Comparator.comparing(part -> part.bytes() > 0))
            .toList();
    parts
        .subList(0, Math.max(0, parts.size() + 1 - MAX_PARTS))
        .forEach(part -> delete(part.path()));
    return directory().resolve(partPrefix(snapshot, file.segment()) + file.attempt());
  }

  /**
   * Returns the partial files that other attempts have written for the same segment as {@code
   * currentFile}.
   */
  public List<Path> otherParts(SnapshotId snapshot, SegmentFileName currentFile) {
    String prefix = partPrefix(snapshot, currentFile.segment());
    return entries(prefix).stream()
        .filter(part -> part.name().substring(prefix.length()).matches("a-[a-z0-9]{1,32}"))
        .filter(part -> !part.name().equals(prefix + currentFile.attempt()))
        .map(Entry::path)
        .toList();
  }

  /**
   * Deletes a segment's partial files from the cache. Running attempts are unaffected, because they
   * keep their files open.
   */
  public void deleteParts(SnapshotId snapshot, int segment) {
    entries(partPrefix(snapshot, segment)).forEach(part -> delete(part.path()));
  }

  /** Deletes the files of all attempts at a snapshot. */
  public void deleteParts(SnapshotId snapshot) {
    entries(PART_PREFIX + snapshot + ".").forEach(part -> delete(part.path()));
  }

  private static String partPrefix(SnapshotId snapshot, int segment) {
    return PART_PREFIX + snapshot + "." + segment + ".";
  }

  /**
   * Returns the path of a segment's patch file in the cache.
   *
   * @param baseName identifies the older version: a local snapshot id, or any other name without a
   *     dot
   */
  public Path patchPath(SnapshotId snapshot, int segment, String baseName) {
    return directory.resolve(PATCH_PREFIX + snapshot + "." + segment + "." + baseName);
  }

  /** Returns the path at which an upload leaves its page fingerprints until the commit. */
  public Path pagesDraftPath(SnapshotId snapshot, int segment) {
    return directory.resolve(DRAFT_PREFIX + PAGES_PREFIX + snapshot + "." + segment);
  }

  /** Returns the path of the file with a snapshot's page fingerprints. */
  public Path pagesPath(SnapshotId snapshot) {
    return directory.resolve(PAGES_PREFIX + snapshot);
  }

  /**
   * Returns a unique temporary path for writing a patch file, which the caller renames to {@code
   * patch} when it is complete.
   */
  public Path draftPath(Path patch) throws IOException {
    return directory().resolve(DRAFT_PREFIX + patch.getFileName() + "." + UUID.randomUUID());
  }

  /** Whether this many more bytes of patches fit into the cache without an eviction. */
  public boolean hasRoom(long bytes) {
    List<Entry> files = patches();
    return totalBytes(files) + bytes <= maxPatchBytes(files);
  }

  /**
   * Evicts the least recently used patches until {@code bytes} more fit within the size limit.
   * Returns false if they cannot fit.
   */
  public boolean makeRoom(long bytes) {
    List<Entry> files = patches();
    long limit = maxPatchBytes(files);
    if (bytes <= limit) {
      deleteOldest(files, totalBytes(files) + bytes - limit);
    }
    return bytes <= limit;
  }

  /** Deletes files until this many bytes are free above the disk's reserve, if that is possible. */
  public void evictFor(long bytes) {
    long missingBytes = bytes - freeBytes();
    List<Entry> files = missingBytes > 0 ? entries("") : List.of();
    // Evict only if that frees enough space. Otherwise all patches would be lost for nothing.
    if (missingBytes <= totalBytes(files)) {
      deleteOldest(files, missingBytes);
    }
  }

  /**
   * Evicts cached files if the disk is nearly full, so that a segment writer can continue. Throws
   * if only the disk's reserved space is left.
   */
  public void requireRoom() throws IOException {
    if (freeBytes() < WRITER_HEADROOM_BYTES) {
      // Evict partial segments last, or a copy on a small disk would lose its progress.
      for (String prefix : List.of(PAGES_PREFIX, PATCH_PREFIX)) {
        deleteOldest(entries(prefix), WRITER_HEADROOM_BYTES - freeBytes());
      }
      if (disk.allFreeBytes() + borrowedBytes.get() <= disk.reserveBytes()) {
        evictFor(1);
        disk.requireFreeSpace();
      }
    }
  }

  /**
   * Temporarily lets writers use {@code bytes} of the disk's reserved space. Resuming an attempt
   * needs this extra room, because it copies blocks out of the interrupted attempt's file. Returns
   * an action that ends the loan, or empty if the reserve is too small.
   */
  public Optional<Runnable> borrowReserve(long bytes) throws IOException {
    if (disk.allFreeBytes() < borrowedBytes.get() + bytes) {
      return Optional.empty();
    }
    borrowedBytes.addAndGet(bytes);
    return Optional.of(() -> borrowedBytes.addAndGet(-bytes));
  }

  /**
   * Maps a partial segment file in the cache to the name that the same attempt's file has in the
   * store.
   */
  public static SegmentFileName attemptOf(Path part, int segment) {
    String name = String.valueOf(part.getFileName());
    return new SegmentFileName(segment, new AttemptId(name.substring(name.lastIndexOf('.') + 1)));
  }

  /** Deletes all cached files that depend on this snapshot. */
  public void deleteFilesOf(SnapshotId snapshot) {
    entries("").stream()
        .filter(file -> file.snapshots().anyMatch(snapshot::equals))
        .forEach(file -> delete(file.path()));
  }

  /**
   * Deletes the cached files of snapshots that no longer exist, and evicts files if the cache
   * exceeds its size limit.
   */
  public void sweep(SegmentStore store, Instant now) {
    try {
      // List the cache before the snapshots, or a new snapshot's file could be mistaken for a
      // leftover of a deleted snapshot.
      List<Entry> files = entries("");
      if (!files.isEmpty()) {
        sweep(files, Set.copyOf(store.snapshots()), now);
      }
    } catch (StoreException e) {
      LOGGER
          .atInfo()
          .addKeyValue("reason", e.getMessage())
          .log("the transfer cache is not swept now");
    }
  }

  private void sweep(List<Entry> files, Set<SnapshotId> existing, Instant now) {
    for (Entry file : files) {
      boolean isStale = file.canExpire() && file.usedAt().plus(MAX_ORPHAN_AGE).isBefore(now);
      if (isStale || !file.snapshots().allMatch(existing::contains)) {
        delete(file.path());
      }
    }
    var _ = makeRoom(0);
  }

  /**
   * Lists the files that count against the size limit, which are mostly patches. Partial segments
   * do not count, because they become images.
   */
  private List<Entry> patches() {
    return entries("").stream().filter(file -> !file.name().startsWith(PART_PREFIX)).toList();
  }

  private long maxPatchBytes(List<Entry> files) {
    return Math.min(disk.totalBytes() / DISK_SIZE_DIVISOR, (freeBytes() + totalBytes(files)) / 2);
  }

  private long freeBytes() {
    try {
      return disk.freeBytes();
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("the free space is unknown");
      return 0;
    }
  }

  private static long totalBytes(List<Entry> files) {
    return files.stream().mapToLong(Entry::bytes).sum();
  }

  private static void deleteOldest(List<Entry> files, long bytes) {
    long remainingBytes = bytes;
    for (Iterator<Entry> iterator = files.iterator(); remainingBytes > 0 && iterator.hasNext(); ) {
      Entry file = iterator.next();
      delete(file.path());
      remainingBytes -= file.bytes();
    }
  }

  /** Lists the files with this prefix, the least recently used first. */
  private List<Entry> entries(String prefix) {
    return Stream.ofNullable(
            directory.toFile().listFiles((parent, name) -> name.startsWith(prefix)))
        .flatMap(Stream::of)
        .map(file ->
            new Entry(file.toPath(), file.length(), Instant.ofEpochMilli(file.lastModified())))
        .sorted(Comparator.comparing(Entry::usedAt))
        .toList();
  }

  /**
   * Deletes a cached file. A failure is only logged, because the next {@link #sweep} tries again.
   */
  public static void delete(Path file) {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      LOGGER
          .atWarn()
          .addKeyValue("file", file.getFileName())
          .setCause(e)
          .log("a file of the transfer cache cannot be deleted");
    }
  }
}
