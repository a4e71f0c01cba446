package io.sealift.runtime.file;

import io.sealift.model.WriteFailureCause;
import io.sealift.runtime.privilege.RootPathChecks;
import io.sealift.runtime.privilege.UntrustedPathException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates, deletes and syncs directories, so that their entries survive a power cut. Root gets an
 * {@link UntrustedPathException} for a directory of another user.
 */
public final class Directories {
  public static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");

  private Directories() {}

  /**
   * Returns an error text for a path that is not a regular file. It says "no such file" only if
   * that is certain, because an inaccessible directory hides whether the file exists.
   */
  public static String missingFileReason(Path path) {
    return Files.notExists(path) ? "there is no such file" : "is not a file that you may read";
  }

  /**
   * Makes the directory's entries durable: names that were added, replaced or removed. Also call
   * this before you rely on an existing entry: its writer may have died before its own sync. Does
   * nothing on a file system that has no such sync, like some network shares.
   */
  public static void sync(Path directory) throws IOException {
    try {
      syncStrictly(directory);
    } catch (FileSystemException e) {
      // Ignore EINVAL (sync is unsupported). Match its text, because Java does not expose errno.
      if (!String.valueOf(e.getReason()).endsWith("Invalid argument")) {
        throw e;
      }
    }
  }

  /**
   * Flushes a directory's entries to disk (fsync), and fails if the file system cannot sync
   * directories. Use it for data that may exist nowhere else, such as images or keys.
   */
  public static void syncStrictly(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    } catch (IOException e) {
      throw withPathContext(directory, "sync", e);
    }
  }

  /**
   * Flushes a directory's entries to disk (fsync). Returns false instead of failing if the disk is
   * full or read-only, so that the caller can still read from it.
   */
  public static boolean syncIfWritable(Path directory) throws IOException {
    try {
      syncStrictly(directory);
      return true;
    } catch (IOException e) {
      if (WriteFailureCause.ofDisk(e).isEmpty() && Files.isWritable(directory)) {
        throw e;
      }
      return false;
    }
  }

  /**
   * Adds the path and the operation to a plain {@link IOException}, whose message is only the
   * operating system's error text.
   */
  static IOException withPathContext(Path path, String operation, IOException failure) {
    if (failure.getClass() != IOException.class) {
      return failure;
    }
    String reason = "cannot %s it: %s".formatted(operation, failure.getMessage());
    return (IOException) new FileSystemException(path.toString(), null, reason).initCause(failure);
  }

  /** Makes all files and directories below this one durable. */
  public static void syncAll(Path directory) throws IOException {
    Files.walkFileTree(
        directory,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            if (attributes.isRegularFile()) {
              syncStrictly(file);
            }
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult visitFileFailed(Path file, IOException failure)
              throws IOException {
            if (failure instanceof NoSuchFileException) {
              // The file was deleted after it was listed.
              return FileVisitResult.CONTINUE;
            }
            throw failure;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path visited, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            sync(visited);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  /** Returns the directory's entries, sorted. Empty if there is no such directory. */
  public static List<Path> list(Path directory) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files.sorted().toList();
    }
  }

  /**
   * Deletes the directory with its content, if it exists.
   *
   * @throws UntrustedPathException if root would delete in a directory of another user
   */
  public static void delete(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      return;
    }
    RootPathChecks.requireSafeLocation(directory);
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(file);
      }
    }
  }

  /** Whether users other than the owner have any permission on the file or directory. */
  public static boolean isOpenToOthers(Path file) throws IOException {
    return !OWNER_ONLY.containsAll(Files.getPosixFilePermissions(file));
  }

  /**
   * Whether the file exists, and belongs to another user than this process. Symbolic links are not
   * followed. Unlike {@link #isOwnedByCurrentUser}, it creates no temporary file, so root can use
   * it in a directory that another user could redirect.
   */
  public static boolean isOwnedByOtherUser(Path file) throws IOException {
    Path self = Path.of("/proc/self");
    return Files.exists(self)
        && Files.exists(file, LinkOption.NOFOLLOW_LINKS)
        && !Files.getOwner(self).equals(Files.getOwner(file, LinkOption.NOFOLLOW_LINKS));
  }

  /**
   * Creates a directory that only its owner can use. If the directory exists, other users lose
   * their permissions.
   */
  public static void createPrivate(Path directory) throws IOException {
    create(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    if (isOpenToOthers(directory)) {
      Files.setPosixFilePermissions(directory, OWNER_ONLY);
    }
  }

  /**
   * Creates a directory that only its owner can use, if it is missing. An existing directory keeps
   * its mode.
   */
  public static void createMissingPrivate(Path directory) throws IOException {
    try {
      create(directory, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    } catch (FileAlreadyExistsException e) {
      // A symbolic link to a directory is acceptable.
      if (!Files.isDirectory(directory)) {
        throw new IOException("cannot use %s: it is not a directory".formatted(e.getFile()), e);
      }
    }
  }

  /**
   * Creates a directory and its parents if they are missing. All users can traverse the new
   * directories, regardless of the umask.
   */
  public static void createMissingPublic(Path directory) throws IOException {
    if (!Files.exists(directory)) {
      createMissingPublic(parentOf(directory));
      create(directory);
      Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
  }

  /**
   * Creates the directory and its missing parents, durably.
   *
   * @throws UntrustedPathException if root would write into a directory of another user
   */
  public static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
    List<Path> changedParents = new ArrayList<>();
    @Nullable Path missing = directory.toAbsolutePath().normalize();
    while (missing != null && !Files.exists(missing)) {
      missing = missing.getParent();
      if (missing != null) {
        changedParents.add(missing);
      }
    }
    RootPathChecks.requireSafeLocation(directory);
    Files.createDirectories(directory, attributes);
    // Check again: in a shared directory like /tmp, another user may have created the path first.
    RootPathChecks.requireSafeLocation(directory);
    for (Path parent : changedParents) {
      sync(parent);
    }
  }

  /**
   * Whether a file belongs to the user of this process, and is no link. It compares the owner with
   * that of a new temporary file, because the user may have no name in a container, and some file
   * systems remap owners.
   *
   * @param directory a writable directory in the same file system
   */
  public static boolean isOwnedByCurrentUser(Path file, Path directory) throws IOException {
    Path probeFile = Files.createTempFile(directory, ".sealift", "");
    try {
      return !Files.isSymbolicLink(file)
          && Files.getOwner(file, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probeFile));
    } finally {
      Files.delete(probeFile);
    }
  }

  public static Path parentOf(Path file) {
    return file.toAbsolutePath().resolveSibling("");
  }

  /**
   * Returns a readable description of an I/O failure. Java's own message for a missing or
   * inaccessible file contains only the path.
   */
  public static String reason(IOException failure) {
    if (failure instanceof AccessDeniedException denied) {
      return denied.getFile() + ": permission denied";
    }
    return failure instanceof NoSuchFileException missing
        ? missing.getFile() + ": no such file or directory"
        : String.valueOf(failure.getMessage());
  }
}
