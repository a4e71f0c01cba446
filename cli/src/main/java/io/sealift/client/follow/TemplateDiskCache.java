package io.sealift.client.follow;

import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.UserMessages;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Manages the cache directory of one {@code image follow} subscription. It keeps the disks of the
 * last downloaded version, so that only the changes of the next version need to be downloaded. Not
 * thread-safe.
 */
public record TemplateDiskCache(Path directory, ImageFollowConfig entry) {
  /** The file name suffix of a disk that is being written. */
  public static final String PART = ".part";

  /** The directory for the files that a platform needs only while it adds a template. */
  private static final String SCRATCH = "scratch";

  private static final String QCOW2 = ".qcow2";

  /**
   * Creates the cache directory. When running as root, checks the path's ownership both before and
   * after creation, to guard against symlink attacks and races.
   */
  public static TemplateDiskCache create(Path directory, ImageFollowConfig entry)
      throws IOException {
    String advice = "remove that, or set XDG_CACHE_HOME to a directory of root";
    RootPathChecks.requireOnlyRoot(directory, "the cache", advice);
    Directories.createPrivate(directory);
    RootPathChecks.requireOnlyRoot(directory, "the cache", advice);
    return new TemplateDiskCache(directory, entry);
  }

  /**
   * Locks this cache against concurrent runs of {@code image follow} until the returned channel is
   * closed.
   *
   * @throws CommandFailure with {@code REFUSED} if another run holds the lock
   */
  public FileChannel lock() throws IOException, CommandFailure {
    FileChannel lock =
        FileChannel.open(
            directory.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw CommandFailure.refused("another pass for %s runs; wait for it".formatted(entry.id()));
    }
    return lock;
  }

  /** The file of the disk with this number, from 0. */
  public Path disk(int number) {
    return directory.resolve(ImageNames.diskName(entry.name(), number) + QCOW2);
  }

  /** Returns an empty scratch directory, which is deleted once the template is added. */
  static Path scratch(Path directory) throws IOException {
    Directories.delete(directory.resolve(SCRATCH));
    return Files.createDirectory(directory.resolve(SCRATCH));
  }

  /**
   * Ensures that the cache has space for a new version. Evicts the previous version's disks if that
   * frees enough space, even though this forces a full download.
   *
   * @param scratchBytes the size of the temporary files that the platform's import needs
   */
  void makeRoom(TemplateSpec template, long scratchBytes) throws IOException {
    long needed = template.fileBytes() + scratchBytes;
    if (!room(needed).suffices(entry)) {
      deleteUnfinished();
    }
    if (!room(needed).suffices(entry)) {
      List<Path> older = files(name -> name.endsWith(QCOW2));
      if (room(needed)
          .afterDeleting(older.stream().mapToLong(file -> file.toFile().length()).sum())
          .suffices(entry)) {
        delete(older);
      }
    }
    room(needed).require(entry, template.mark());
  }

  private SpaceCheck room(long neededBytes) {
    return SpaceCheck.in(directory, "the cache " + directory, neededBytes);
  }

  /**
   * Cleans up after a failed template update. Partial downloads are kept for resuming, unless free
   * space is down to the configured minimum.
   */
  void afterFailure() throws IOException {
    Directories.delete(directory.resolve(SCRATCH));
    if (!room(1).suffices(entry)) {
      deleteUnfinished();
    }
  }

  /** Deletes partial files, and cached disks whose index is {@code disks} or higher. */
  void tidy(int disks) throws IOException {
    deleteUnfinished();
    List<Path> wanted = IntStream.range(0, disks).mapToObj(this::disk).toList();
    delete(
        files(name -> name.endsWith(QCOW2)).stream()
            .filter(file -> !wanted.contains(file))
            .toList());
  }

  private void deleteUnfinished() throws IOException {
    delete(
        files(
            name -> name.endsWith(PART) || name.endsWith(PART + ".state") || name.equals(SCRATCH)));
  }

  private List<Path> files(Predicate<String> hasName) throws IOException {
    return Directories.list(directory).stream()
        .filter(file -> hasName.test(String.valueOf(file.getFileName())))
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
  FileChannel awaitTurn(UserMessages notes) throws IOException {
    FileChannel turn =
        FileChannel.open(
            directory.resolveSibling(".turn"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (turn.tryLock() == null) {
        notes.accept("waiting until another entry of this host has written its disks");
        var unused = turn.lock();
      }
      return turn;
    } catch (IOException e) {
      turn.close();
      throw e;
    }
  }
}
