package io.sealift.client.follow;

import io.sealift.blocks.disk.FileDisk;
import io.sealift.client.ImageNames;
import io.sealift.client.disk.DiskFile;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.disk.Qcow2ClusterReader;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.FileLocks;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Manages the cache directory of one {@code image follow} subscription. It keeps the disks of the
 * last downloaded version, so that only the changes of the next version need to be downloaded. Not
 * thread-safe.
 */
public record TemplateDiskCache(Path directory, ImageFollowConfig config) {
  /** The file name suffix of a disk that is being written. */
  public static final String PART_SUFFIX = ".part";

  /** The directory for the files that a platform needs only while it adds a template. */
  private static final String SCRATCH_DIRECTORY = "scratch";

  private static final String LOCK_FILE = "lock";
  private static final String QCOW2_SUFFIX = ".qcow2";
  private static final String SPARSE_SUFFIX = ".sparse" + QCOW2_SUFFIX;

  /**
   * Creates the cache directory. When running as root, checks the path's ownership both before and
   * after creation, to guard against symlink attacks and races.
   */
  public static TemplateDiskCache create(Path directory, ImageFollowConfig config)
      throws IOException {
    String advice = "remove that, or set XDG_CACHE_HOME to a directory of root";
    RootPathChecks.requireRootOrTrusted(directory, "the cache", advice);
    Directories.createPrivate(directory);
    RootPathChecks.requireRootOrTrusted(directory, "the cache", advice);
    return new TemplateDiskCache(directory, config);
  }

  /**
   * Locks this cache against concurrent runs of {@code image follow} until the returned channel is
   * closed.
   *
   * @throws CommandFailure with {@code REFUSED} if another run holds the lock
   */
  public FileChannel lock() throws IOException, CommandFailure {
    return tryLock()
        .orElseThrow(() ->
            CommandFailure.refused("another pass for %s runs; wait for it".formatted(config.id())));
  }

  private Optional<FileChannel> tryLock() throws IOException {
    FileChannel lock =
        FileChannel.open(
            directory.resolve(LOCK_FILE), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (FileLocks.acquire(directory, lock::tryLock) == null) {
      lock.close();
      return Optional.empty();
    }
    return Optional.of(lock);
  }

  /** The file of the disk with this number, from 0. */
  public Path disk(int number) {
    return directory.resolve(ImageNames.diskName(config.name(), number) + QCOW2_SUFFIX);
  }

  /**
   * The file of the same disk for a platform that {@linkplain VmTemplatePlatform#readsSparseFiles
   * reads sparse files}.
   */
  public Path sparseDisk(int number) {
    return directory.resolve(ImageNames.diskName(config.name(), number) + SPARSE_SUFFIX);
  }

  /** Returns an empty scratch directory, which is deleted once the template is added. */
  static Path createScratchDirectory(Path directory) throws IOException {
    Directories.delete(directory.resolve(SCRATCH_DIRECTORY));
    return Files.createDirectory(directory.resolve(SCRATCH_DIRECTORY));
  }

  /**
   * Ensures that the cache has space for a new version. Evicts cached disks if that frees enough
   * space, even though this forces a full download.
   *
   * @param scratchBytes the size of the temporary files that the platform's import needs
   * @param isInPlace whether the new version is written over the sparse files of the previous one
   */
  void ensureSpace(TemplateSpec template, long scratchBytes, boolean isInPlace) throws IOException {
    long wholeBytes = template.fileBytes() + scratchBytes;
    long neededBytes = wholeBytes;
    for (int number = 0; isInPlace && number < template.disks().size(); number++) {
      neededBytes -=
          Math.min(template.disks().get(number).fileBytes(), usedBytes(sparseDisk(number)));
    }
    if (!spaceCheck(neededBytes).isSufficient(config)) {
      deleteUnfinished();
    }
    if (!spaceCheck(neededBytes).isSufficient(config) && evictFor(wholeBytes)) {
      neededBytes = wholeBytes;
    }
    spaceCheck(neededBytes).require(config, template.tag());
  }

  /**
   * Deletes this entry's cached disks, and as many of other entries as are needed, the oldest
   * first. Returns false, and deletes nothing, if all of them would not free enough space.
   */
  private boolean evictFor(long neededBytes) throws IOException {
    List<TemplateDiskCache> caches = new ArrayList<>(List.of(this));
    Directories.list(Objects.requireNonNull(directory.getParent())).stream()
        .filter(other -> !other.equals(directory) && Files.exists(other.resolve(LOCK_FILE)))
        .sorted(Comparator.comparingLong(other -> other.toFile().lastModified()))
        .forEach(other -> caches.add(new TemplateDiskCache(other, config)));
    List<FileChannel> locks = new ArrayList<>();
    try {
      List<Path> evicted = new ArrayList<>();
      long freedBytes = 0;
      for (TemplateDiskCache cache : caches) {
        List<Path> disks = cache.files(name -> name.endsWith(QCOW2_SUFFIX));
        if (!disks.isEmpty()
            && (cache.equals(this) || cache.tryLock().map(locks::add).isPresent())) {
          for (Path disk : disks) {
            freedBytes += usedBytes(disk);
          }
          evicted.addAll(disks);
        }
        if (spaceCheck(neededBytes).afterDeleting(freedBytes).isSufficient(config)) {
          delete(evicted);
          return true;
        }
      }
      return false;
    } finally {
      for (FileChannel lock : locks) {
        lock.close();
      }
    }
  }

  /**
   * Returns the size of a cached disk without its holes, or 0 if it is missing or has no tables
   * yet.
   */
  private static long usedBytes(Path disk) throws IOException {
    if (!disk.toString().endsWith(SPARSE_SUFFIX) || Files.notExists(disk)) {
      return disk.toFile().length();
    }
    try (DiskFile file = DiskFile.open(disk, Files.size(disk))) {
      return Qcow2ClusterReader.of(file) instanceof Qcow2ClusterReader reader
          ? new FileDisk(reader, SnapshotGeometry.ofSize(reader.sizeBytes())).maxDataBytes()
          : 0;
    } catch (FailureException e) {
      throw LocalFileException.of(e);
    }
  }

  private SpaceCheck spaceCheck(long neededBytes) {
    return SpaceCheck.in(directory, "the cache " + directory, neededBytes);
  }

  /**
   * Cleans up after a failed template update. Partial downloads are kept for resuming, unless free
   * space is down to the configured minimum.
   */
  void cleanUpAfterFailure() throws IOException {
    Directories.delete(directory.resolve(SCRATCH_DIRECTORY));
    if (!spaceCheck(1).isSufficient(config)) {
      deleteUnfinished();
    }
  }

  /** Deletes partial files, and cached disks whose index is {@code diskCount} or higher. */
  public void prune(int diskCount) throws IOException {
    deleteUnfinished();
    List<Path> neededDisks =
        IntStream.range(0, diskCount)
            .boxed()
            .flatMap(number -> Stream.of(disk(number), sparseDisk(number)))
            .toList();
    delete(
        files(name -> name.endsWith(QCOW2_SUFFIX)).stream()
            .filter(file -> !neededDisks.contains(file))
            .toList());
  }

  private void deleteUnfinished() throws IOException {
    delete(
        files(name ->
            name.endsWith(PART_SUFFIX)
                || name.endsWith(PART_SUFFIX + ".state")
                || name.equals(SCRATCH_DIRECTORY)));
    for (Path disk : files(name -> name.endsWith(SPARSE_SUFFIX))) {
      // An interrupted update leaves data, but no tables that say how much.
      if (usedBytes(disk) == 0) {
        Files.delete(disk);
      }
    }
  }

  private List<Path> files(Predicate<String> nameFilter) throws IOException {
    return Directories.list(directory).stream()
        .filter(file -> nameFilter.test(String.valueOf(file.getFileName())))
        .toList();
  }

  private static void delete(List<Path> files) throws IOException {
    for (Path file : files) {
      Directories.delete(file);
    }
  }

  /**
   * Takes the lock that serializes disk writes among all of this user's {@code image follow}
   * subscriptions, so that they cannot count on the same free space. Closing the channel releases
   * it.
   */
  FileChannel acquireWriteLock(UserMessages messages) throws IOException {
    FileChannel writeLock =
        FileChannel.open(
            directory.resolveSibling(".turn"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (FileLocks.acquire(directory, writeLock::tryLock) == null) {
        messages.accept("waiting until another entry of this host has written its disks");
        var _ = writeLock.lock();
      }
      return writeLock;
    } catch (IOException e) {
      writeLock.close();
      throw e;
    }
  }
}
