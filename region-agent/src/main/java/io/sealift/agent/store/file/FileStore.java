package io.sealift.agent.store.file;

import io.sealift.agent.store.OrphanFilePolicy;
import io.sealift.agent.store.SegmentStore;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.store.StoreLayout;
import io.sealift.agent.store.StoreSpace;
import io.sealift.agent.store.StoreSweeper;
import io.sealift.agent.store.StoredFile;
import io.sealift.agent.store.TransferCache;
import io.sealift.agent.store.WritableSegmentFile;
import io.sealift.model.AttemptId;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotId;
import io.sealift.model.StopSignal;
import io.sealift.model.StoreId;
import io.sealift.protocol.message.SegmentFileName;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.DiskReserve;
import io.sealift.runtime.schedule.Scheduler;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/** A store in a directory, with the layout of {@link StoreLayout}. */
public final class FileStore implements SegmentStore {
  private static final int MAX_DELETE_ROUNDS = 100;

  private final Path snapshotsDirectory;
  private final Path root;
  private final Optional<StoreId> storeId;
  private final DiskReserve disk;
  private final TransferCache cache;
  private final HungReadDetector hungReadDetector = new HungReadDetector();
  private volatile Optional<Boolean> hasHardLinks = Optional.empty();

  /**
   * Opens a store that leaves {@code reserveBytes} free on its disk. Creates the directory if it
   * does not exist.
   *
   * @throws StoreException if the directory cannot be created, or {@code store.json} is damaged
   */
  public FileStore(Path root, long reserveBytes) throws StoreException {
    this.root = root;
    this.snapshotsDirectory = root.resolve(StoreLayout.SNAPSHOTS_DIRECTORY);
    try {
      Directories.create(snapshotsDirectory);
      var _ = Directories.syncIfWritable(root);
      this.storeId = readStoreId(root);
      this.disk = new DiskReserve(root, reserveBytes);
      this.cache = new TransferCache(root, disk);
    } catch (IOException e) {
      throw StoreException.of("create the region's store", e);
    }
  }

  @Override
  public boolean isMounted() throws StoreException {
    return readStoreId(root).equals(storeId);
  }

  private static Optional<StoreId> readStoreId(Path root) throws StoreException {
    return new DirectoryStoreLocation(root).identity().map(StoreIdentity::storeId);
  }

  @Override
  public StoreSweeper sweeper(OrphanFilePolicy policy) {
    return new OrphanFileSweeper(this, new DirectoryUsage(this, snapshotsDirectory), policy);
  }

  @Override
  public void prepare(SnapshotId snapshot) throws StoreException {
    requireMounted();
    try {
      Files.createDirectories(directory(snapshot));
      // Sync even if the directory existed, because its creator may have crashed before syncing.
      Directories.sync(snapshotsDirectory);
    } catch (IOException e) {
      throw StoreException.of("prepare snapshot " + snapshot, e);
    }
  }

  @Override
  public boolean isCommitted(SnapshotId snapshot) throws StoreException {
    // Avoid Files.exists: it returns false on I/O errors, which could cause a wrong deletion.
    try {
      Files.readAttributes(
          directory(snapshot).resolve(StoreLayout.MANIFEST_FILE), BasicFileAttributes.class);
      return true;
    } catch (NoSuchFileException e) {
      return false;
    } catch (IOException e) {
      throw StoreException.of("read the manifest of snapshot " + snapshot, e);
    }
  }

  @Override
  public WritableSegmentFile create(SnapshotId snapshot, int segment, AttemptId attempt)
      throws StoreException {
    try {
      SegmentFileName name = new SegmentFileName(segment, attempt);
      for (Path partFile : cache.otherParts(snapshot, name)) {
        SegmentFileWriter.deleteIfAbandoned(
            path(snapshot, TransferCache.attemptOf(partFile, segment)));
      }
      SegmentFileWriter file = new SegmentFileWriter(path(snapshot, name), cache);
      file.linkIntoCache(snapshot, name);
      return file;
    } catch (NoSuchFileException e) {
      throw StoreException.notPrepared(snapshot);
    } catch (IOException e) {
      throw StoreException.of(
          "create a file for segment %d of snapshot %s".formatted(segment, snapshot), e);
    }
  }

  @Override
  public boolean link(SnapshotId from, SnapshotId to, SegmentFileName file, StopSignal stop)
      throws FailureException {
    try {
      Files.createLink(path(to, file), path(from, file));
    } catch (FileAlreadyExistsException e) {
      return true;
    } catch (NoSuchFileException e) {
      requireMounted();
      if (Files.notExists(directory(to))) {
        throw StoreException.notPrepared(to);
      }
      return false;
    } catch (IOException | UnsupportedOperationException e) {
      // The file system has no hard links, or this file has too many. Other causes recur here.
      try (StoredFile source = open(from, file)) {
        SegmentFileWriter.copy(source, path(to, file), cache, stop);
      }
    }
    return true;
  }

  @Override
  public void syncLinks(SnapshotId snapshot) throws StoreException {
    try {
      Directories.sync(directory(snapshot));
    } catch (IOException e) {
      throw StoreException.of("link files into snapshot " + snapshot, e);
    }
  }

  @Override
  public boolean hasHardLinks() {
    if (hasHardLinks.isEmpty()) {
      hasHardLinks = FileSystemCapabilityCheck.probeHardLinks(root);
    }
    // Nearly every file system has them, and a full or read-only disk is probed again.
    return hasHardLinks.orElse(true);
  }

  @Override
  public boolean isSameFile(SnapshotId one, SnapshotId other, SegmentFileName file) {
    try {
      return Files.isSameFile(path(one, file), path(other, file));
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public StoredFile open(SnapshotId snapshot, SegmentFileName file) throws StoreException {
    HungReadDetector.WatchedFile segment = hungReadDetector.segment(snapshot, file.segment());
    try {
      return segment.read(() -> new SegmentFileReader(segment, path(snapshot, file)));
    } catch (IOException e) {
      requireMounted();
      throw StoreException.ofSegment(segment.name(), e);
    }
  }

  /** Lists a snapshot's segment files, complete or not, that were last written before a time. */
  List<Path> writtenBefore(SnapshotId snapshot, Instant time) throws StoreException {
    List<Path> files = new ArrayList<>();
    FileTime cutoff = FileTime.from(time);
    try {
      for (Path entry : list(directory(snapshot))) {
        if (StoreLayout.isSegmentFile(entry.getFileName().toString())
            && writtenBefore(entry, cutoff)) {
          files.add(entry);
        }
      }
    } catch (IOException e) {
      throw StoreException.of("list snapshot " + snapshot, e);
    }
    return files;
  }

  /** Lists a directory. Empty if the directory does not exist. */
  private static List<Path> list(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
      stream.forEach(entries::add);
    } catch (NoSuchFileException e) {
      return List.of();
    }
    return List.copyOf(entries);
  }

  private static boolean writtenBefore(Path entry, FileTime cutoff) throws IOException {
    try {
      return Files.getLastModifiedTime(entry).compareTo(cutoff) < 0;
    } catch (NoSuchFileException e) {
      // Another agent deleted the file after it was listed.
      return false;
    }
  }

  @Override
  public List<SegmentFileName> files(SnapshotId snapshot, int segment) throws StoreException {
    try {
      List<SegmentFileName> files =
          list(directory(snapshot)).stream()
              .flatMap(entry ->
                  StoreLayout.parseSegmentFileName(entry.getFileName().toString()).stream())
              .filter(file -> file.segment() == segment)
              .toList();
      if (!files.isEmpty()) {
        // Sync the directory, because a writer may have crashed after renaming its file but before
        // syncing.
        Directories.sync(directory(snapshot));
      }
      return files;
    } catch (IOException e) {
      throw StoreException.of("list snapshot " + snapshot, e);
    }
  }

  /** When a snapshot was last added to the store or removed from it. Empty if that is not known. */
  Optional<Instant> changedAt() throws StoreException {
    return changedAt(snapshotsDirectory);
  }

  /**
   * When a file was last added to the snapshot or removed from it. Empty if the snapshot does not
   * exist.
   */
  Optional<Instant> changedAt(SnapshotId snapshot) throws StoreException {
    return changedAt(directory(snapshot));
  }

  private static Optional<Instant> changedAt(Path directory) throws StoreException {
    try {
      return Optional.of(Files.getLastModifiedTime(directory).toInstant());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw StoreException.of("read the directory " + directory.getFileName(), e);
    }
  }

  @Override
  public void retain(SnapshotId snapshot, Set<SegmentFileName> files) throws StoreException {
    cache.deleteParts(snapshot);
    for (Path file : writtenBefore(snapshot, Instant.MAX)) {
      if (StoreLayout.isStray(file.getFileName().toString(), files)) {
        deleteFile(snapshot, file);
      }
    }
  }

  void deleteFile(SnapshotId snapshot, Path file) throws StoreException {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw StoreException.of("delete a file of snapshot " + snapshot, e);
    }
  }

  @Override
  public byte[] commit(SnapshotId snapshot, byte[] manifest) throws StoreException {
    Path directory = directory(snapshot);
    try {
      boolean isFirst = AtomicFile.create(directory.resolve(StoreLayout.MANIFEST_FILE), manifest);
      requireMounted();
      return isFirst
          ? manifest
          : manifest(snapshot).orElseThrow(() -> StoreException.notPrepared(snapshot));
    } catch (NoSuchFileException e) {
      throw StoreException.notPrepared(snapshot);
    } catch (IOException e) {
      throw StoreException.of("commit snapshot " + snapshot, e);
    }
  }

  @Override
  public Optional<byte[]> manifest(SnapshotId snapshot) throws StoreException {
    Path path = directory(snapshot).resolve(StoreLayout.MANIFEST_FILE);
    try {
      return Optional.of(hungReadDetector.manifest(snapshot).read(() -> readManifest(path)));
    } catch (NoSuchFileException e) {
      requireMounted();
      return Optional.empty();
    } catch (IOException e) {
      throw StoreException.of("read the manifest of snapshot " + snapshot, e);
    }
  }

  /**
   * Reads a manifest file up to the maximum size. A longer file is truncated, so parsing reports it
   * as damaged.
   */
  private static byte[] readManifest(Path path) throws IOException {
    try (InputStream file = Files.newInputStream(path)) {
      return file.readNBytes(StoreLayout.MAX_MANIFEST_BYTES);
    }
  }

  @Override
  public void checkForHangs(
      Scheduler scheduler, Duration hangTimeout, ObjIntConsumer<SnapshotId> onHang) {
    hungReadDetector.checkForHangs(scheduler, hangTimeout, this::probe, onHang);
  }

  @Override
  public void requireAvailable(StoreException problem) throws StoreException {
    if (problem.isDiskError()) {
      // Also test a write: reading store.json may succeed from the page cache although the disk is
      // dead.
      requireMounted();
      FileSystemCapabilityCheck.requireWritable(root);
    }
  }

  @Override
  public void requireWritable() throws StoreException {
    FileSystemCapabilityCheck.requireWritable(root);
  }

  private void probe() throws IOException, StoreException {
    requireMounted();
    FileSystemCapabilityCheck.probeWrite(root);
  }

  @Override
  public void delete(SnapshotId snapshot, Runnable progress) throws StoreException {
    cache.deleteFilesOf(snapshot);
    Path directory = directory(snapshot);
    try {
      Files.deleteIfExists(directory.resolve(StoreLayout.MANIFEST_FILE));
      if (Files.exists(directory)) {
        // Sync before any segment is deleted: a power cut must not bring back a manifest without
        // its files.
        Directories.sync(directory);
      }
      // A late attempt may add a file after the directory was listed, so repeat this until the
      // directory is gone.
      for (int round = 0; round < MAX_DELETE_ROUNDS && Files.exists(directory); round++) {
        for (Path entry : list(directory)) {
          deleteEntry(entry);
          progress.run();
        }
        removeIfEmpty(directory);
      }
      if (Files.exists(directory)) {
        throw new StoreException(
            FailureCode.STORE_FAILED,
            "cannot delete snapshot %s: files keep appearing in it".formatted(snapshot));
      }
      Directories.sync(snapshotsDirectory);
    } catch (IOException e) {
      throw StoreException.of("delete snapshot " + snapshot, e);
    }
    // If the store is unmounted, its files still exist and must not be reported as deleted.
    requireMounted();
  }

  private void deleteEntry(Path entry) throws IOException {
    // FUSE only renames a deleted file while it is open, and deletes it later wherever it is.
    if (!String.valueOf(entry.getFileName()).startsWith(".fuse_hidden")
        || !entry.toFile().renameTo(cache.directory().resolve(entry.getFileName()).toFile())) {
      Files.deleteIfExists(entry);
    }
  }

  private static void removeIfEmpty(Path directory) throws IOException {
    try {
      Files.deleteIfExists(directory);
    } catch (DirectoryNotEmptyException e) {
      // Files were added meanwhile. The caller's next pass deletes them.
      return;
    }
  }

  @Override
  public List<SnapshotId> snapshots() throws StoreException {
    List<SnapshotId> snapshotIds = new ArrayList<>();
    try {
      for (Path entry : list(snapshotsDirectory)) {
        StoreLayout.parseSnapshotId(entry.getFileName().toString()).ifPresent(snapshotIds::add);
      }
    } catch (IOException e) {
      throw StoreException.of("list the region's store", e);
    }
    // If the store is unmounted, the empty list would make all snapshots seem lost.
    requireMounted();
    return snapshotIds;
  }

  @Override
  public StoreSpace space() throws StoreException {
    try {
      StoreSpace space = new StoreSpace(disk.freeBytes(), disk.totalBytes());
      // If the store is unmounted, the measured space is that of another disk.
      requireMounted();
      return space;
    } catch (IOException e) {
      throw StoreException.of("read the free space of the region's store", e);
    }
  }

  @Override
  public TransferCache cache() {
    return cache;
  }

  private Path directory(SnapshotId snapshot) {
    return snapshotsDirectory.resolve(snapshot.value());
  }

  private Path path(SnapshotId snapshot, SegmentFileName file) {
    return directory(snapshot).resolve(StoreLayout.nameOf(file));
  }
}
