package io.sealift.client.follow;

import io.sealift.client.ImageNames;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.Notes;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.RootPaths;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * The directory of one entry. It holds the disks of the last version, so that the next one needs
 * only its changes. One thread uses it.
 */
public record FollowCache(Path directory, FollowEntry entry) {
  /** The ending of a disk that is being written. */
  public static final String PART = ".part";

  /** The directory for the files that a platform needs only while it adds a template. */
  private static final String SCRATCH = "scratch";

  private static final String QCOW2 = ".qcow2";

  /**
   * Creates the directory. Checked before, because creating it follows links, and after, because
   * another user may have been faster.
   */
  public static FollowCache create(Path directory, FollowEntry entry) throws IOException {
    String advice = "remove that, or set XDG_CACHE_HOME to a directory of root";
    RootPaths.requireOnlyRoot(directory, "the cache", advice);
    Directories.createPrivate(directory);
    RootPaths.requireOnlyRoot(directory, "the cache", advice);
    return new FollowCache(directory, entry);
  }

  /** Keeps other passes of the entry out until the result is closed. Refuses if one runs. */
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

  /** Returns an empty directory, which goes when the template is added. */
  static Path scratch(Path directory) throws IOException {
    Directories.delete(directory.resolve(SCRATCH));
    return Files.createDirectory(directory.resolve(SCRATCH));
  }

  /**
   * Refuses a version that does not fit. If it would fit without the older disks, they go, because
   * the site's network is cheaper than a host that stays behind.
   *
   * @param scratchBytes the platform's own files
   */
  void makeRoom(NewTemplate template, long scratchBytes) throws IOException {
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

  private Room room(long neededBytes) {
    return Room.in(directory, "the cache " + directory, neededBytes);
  }

  /**
   * After a failure, half a disk saves the next pass some work. It stays only if others do not need
   * its space.
   */
  void afterFailure() throws IOException {
    Directories.delete(directory.resolve(SCRATCH));
    if (!room(1).suffices(entry)) {
      deleteUnfinished();
    }
  }

  /** Deletes all but the complete disks of an image with this number of them. */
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
   * Waits until no other entry of this user writes disks. Otherwise, each of them could find enough
   * space for itself alone. Closing the result ends the turn.
   */
  FileChannel awaitTurn(Notes notes) throws IOException {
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
