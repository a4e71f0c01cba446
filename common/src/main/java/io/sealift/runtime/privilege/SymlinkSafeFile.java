package io.sealift.runtime.privilege;

import io.sealift.runtime.libc.ErrnoException;
import io.sealift.runtime.libc.Libc;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A file that root can safely read although another user controls a directory on its path. Symbolic
 * links below that directory are not followed, so the user cannot redirect root to another file.
 * Paths without such a directory are opened normally.
 *
 * <p>All methods that open a file throw {@link UntrustedPathException} if they meet such a link.
 */
public final class SymlinkSafeFile implements Closeable {
  /**
   * The flags O_PATH and O_CLOEXEC from asm-generic/fcntl.h. O_PATH only pins the file, so opening
   * it cannot block on a FIFO or activate a device.
   */
  private static final int O_PATH_CLOEXEC = 010000000 | Libc.CLOSE_ON_EXEC;

  private final Path path;
  private final Closeable descriptor;
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private SymlinkSafeFile(Path path, Closeable descriptor) {
    this.path = path;
    this.descriptor = descriptor;
  }

  /**
   * Opens a file, directory or socket for an API that takes a path instead of a stream. If another
   * user could redirect root's access with a symbolic link, the result's path is that of the open
   * descriptor in {@code /proc}.
   *
   * @throws UntrustedPathException if root would follow a link that another user can change
   */
  public static SymlinkSafeFile of(Path file) throws IOException {
    Optional<RootPathChecks.Exposure> exposure = RootPathChecks.exposure(file);
    if (exposure.isEmpty()) {
      return new SymlinkSafeFile(file, () -> {});
    }
    requireNoLink(file, file.toRealPath(), exposure.get());
    Path fdDirectory = Path.of("/proc/self/fd").toRealPath();
    int fd;
    try {
      // Java hides the numbers of its own descriptors.
      fd = Libc.call("open", exposure.get().resolved(), O_PATH_CLOEXEC);
    } catch (ErrnoException | LinkageError e) {
      throw new IOException("cannot open %s: %s".formatted(file, e.getMessage()), e);
    }
    SymlinkSafeFile safeFile =
        new SymlinkSafeFile(
            fdDirectory.resolve(Integer.toString(fd)), () -> Libc.call("close", fd));
    try {
      // A link may have been swapped in since the first check, so check what was really opened.
      requireNoLink(file, Files.readSymbolicLink(safeFile.path), exposure.get());
      return safeFile;
    } catch (IOException e) {
      safeFile.close();
      throw e;
    }
  }

  private static void requireNoLink(Path file, Path realPath, RootPathChecks.Exposure exposure)
      throws UntrustedPathException {
    if (!realPath.equals(exposure.resolved())) {
      throw new UntrustedPathException(
          RootPathChecks.refusalMessage(
              file,
              "it passes a link, and " + exposure.cause(),
              "if the link is yours, name its target"));
    }
  }

  /**
   * Opens a file for reading. As root, follows no symbolic link that another user can change.
   * Thread-safe.
   *
   * @throws UntrustedPathException if root finds a link or a special file in a directory of another
   *     user
   */
  public static InputStream newInputStream(Path file) throws IOException {
    Optional<RootPathChecks.Exposure> exposure = RootPathChecks.exposure(file);
    return exposure.isEmpty()
        ? Files.newInputStream(file)
        : Channels.newInputStream(openWithoutLinks(file, exposure.get()));
  }

  /**
   * Reads a whole file. As root, follows no symbolic link that another user can change.
   * Thread-safe.
   *
   * @throws UntrustedPathException as {@link #newInputStream} does
   */
  public static byte[] readAllBytes(Path file) throws IOException {
    try (InputStream input = newInputStream(file)) {
      return input.readAllBytes();
    }
  }

  /** Returns a path that refers to this file until it is closed, also in child processes. */
  public Path path() {
    return path;
  }

  private static SeekableByteChannel openWithoutLinks(Path file, RootPathChecks.Exposure exposure)
      throws IOException {
    Path resolvedPath = exposure.resolved();
    // These checks only give a clear message. The opening below follows no links, so it is safe
    // without them.
    requireNoLink(file, file.toRealPath(), exposure);
    if (Files.readAttributes(resolvedPath, BasicFileAttributes.class).isOther()) {
      throw new UntrustedPathException(
          RootPathChecks.refusalMessage(
              file, exposure.cause(), "only a regular file can be read there"));
    }
    try (DirectoryStream<Path> rootDirectory = Files.newDirectoryStream(resolvedPath.getRoot())) {
      if (rootDirectory instanceof SecureDirectoryStream<Path> directory) {
        return openBelow(directory, resolvedPath, 0);
      }
      throw new UntrustedPathException(
          RootPathChecks.refusalMessage(
              file, exposure.cause(), "run this as another user than root"));
    }
  }

  private static SeekableByteChannel openBelow(
      SecureDirectoryStream<Path> directory, Path resolvedPath, int index) throws IOException {
    Path name = resolvedPath.getName(index);
    if (index + 1 == resolvedPath.getNameCount()) {
      return directory.newByteChannel(
          name, Set.of(StandardOpenOption.READ, LinkOption.NOFOLLOW_LINKS));
    }
    try (SecureDirectoryStream<Path> subdirectory =
        directory.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS)) {
      return openBelow(subdirectory, resolvedPath, index + 1);
    }
  }

  /**
   * Whether the opened file has exactly one hard link, and has not been unlinked. Without {@code
   * fs.protected_hardlinks}, an attacker could hard-link one of root's files into the directory,
   * and remove the link once it is opened.
   */
  boolean hasSingleHardLink() throws IOException {
    return Files.isDirectory(path)
        || (Files.getAttribute(path, "unix:nlink").equals(1)
            && !(Files.isSymbolicLink(path)
                && Files.readSymbolicLink(path).toString().endsWith(" (deleted)")));
  }

  @Override
  public void close() throws IOException {
    if (!isClosed.getAndSet(true)) {
      descriptor.close();
    }
  }
}
