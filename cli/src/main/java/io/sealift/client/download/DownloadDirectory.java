package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.model.digest.Hashes;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.FileLocks;
import io.sealift.runtime.privilege.RootPathChecks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The private directory for a user's downloads. Each download has its own subdirectory, guarded by
 * a one-byte lock in a shared lock file. The lock file is never deleted, because deletion would
 * race with locking. Not thread-safe.
 */
public final class DownloadDirectory {
  /** A download that no run has used for this long is deleted. */
  private static final Duration RETENTION = Duration.ofDays(7);

  /**
   * The number of hex digits in a download's subdirectory name. Their value is the offset of the
   * byte that the download locks in the shared lock file.
   */
  private static final int ENTRY_NAME_DIGITS = 15;

  private final Path root;

  private DownloadDirectory(Path root) {
    this.root = root;
  }

  /**
   * Opens {@code sealift/downloads} under {@code $XDG_CACHE_HOME} or {@code ~/.cache}. If that
   * fails, opens a private directory inside {@code fallback}.
   *
   * @throws CommandFailure with {@code REFUSED} if the fallback cannot be used either
   */
  public static DownloadDirectory inCache(Map<String, String> environment, Path fallback)
      throws CommandFailure {
    String cache = environment.getOrDefault("XDG_CACHE_HOME", "");
    String home = environment.getOrDefault("HOME", "");
    if (cache.isBlank() && home.isBlank()) {
      return in(fallback);
    }
    Path parent = (cache.isBlank() ? Path.of(home, ".cache") : Path.of(cache)).resolve("sealift");
    try {
      Directories.create(parent);
      return open(parent.resolve("downloads"));
    } catch (IOException e) {
      return in(fallback);
    }
  }

  /**
   * Opens the user's private download directory inside a parent that other users may share, such as
   * {@code /tmp}.
   *
   * @throws CommandFailure with {@code REFUSED} if no private directory can be used there
   */
  public static DownloadDirectory in(Path parent) throws CommandFailure {
    Path root = parent.resolve("sealift-downloads-" + user().replaceAll("\\W", "_"));
    try {
      return open(root);
    } catch (IOException e) {
      throw CommandFailure.refused(
          "--temp-dir: cannot use %s as a private directory; name another one".formatted(root), e);
    }
  }

  /** Returns the user's name, or else the uid: Java calls all users without an entry "?". */
  private static String user() {
    String name = System.getProperty("user.name");
    try {
      return name.equals("?") ? Files.getOwner(Path.of("/proc/self")).getName() : name;
    } catch (IOException e) {
      return name;
    }
  }

  private static DownloadDirectory open(Path root) throws IOException {
    RootPathChecks.requireSafeLocation(root);

    try {
      Files.createDirectory(root, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
    } catch (FileAlreadyExistsException e) {
      // The directory exists from an earlier run, or another user has created it. The owner is
      // checked below.
    }
    PosixFileAttributes attributes =
        Files.readAttributes(root, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
    if (!attributes.isDirectory()
        || !attributes.permissions().equals(Directories.OWNER_ONLY)
        || !Directories.isOwnedByCurrentUser(root, root)) {
      throw new AccessDeniedException(root.toString());
    }
    return new DownloadDirectory(root);
  }

  /**
   * The subdirectory for a download. Its name is a hash of the cache key, which may be a secret
   * URL.
   */
  Path entry(String key) {
    return root.resolve(
        Hashes.sha256Hex(key.getBytes(StandardCharsets.UTF_8)).substring(0, ENTRY_NAME_DIGITS));
  }

  /**
   * Locks and creates a download's subdirectory, and deletes expired downloads.
   *
   * @return a channel that holds the lock until it is closed; empty if another run holds it
   */
  Optional<FileChannel> lock(Path entry) throws IOException {
    FileChannel lockChannel =
        FileChannel.open(root.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      if (tryLock(lockChannel, entry) == null) {
        lockChannel.close();
        return Optional.empty();
      }
      Instant now = Instant.now();
      Files.setLastModifiedTime(Files.createDirectories(entry), FileTime.from(now));
      deleteOlderThan(now.minus(RETENTION), lockChannel);
      return Optional.of(lockChannel);
    } catch (IOException e) {
      lockChannel.close();
      throw e;
    }
  }

  private void deleteOlderThan(Instant cutoff, FileChannel lockChannel) throws IOException {
    try (DirectoryStream<Path> entries =
        Files.newDirectoryStream(root, "[0-9a-f]".repeat(ENTRY_NAME_DIGITS))) {
      for (Path entry : entries) {
        if (entry.toFile().lastModified() < cutoff.toEpochMilli()) {
          try (@Nullable FileLock lock = tryLock(lockChannel, entry)) {
            if (lock != null) {
              Directories.delete(entry);
            }
          }
        }
      }
    }
  }

  private static @Nullable FileLock tryLock(FileChannel lockChannel, Path entry)
      throws IOException {
    try {
      return FileLocks.acquire(
          entry,
          () -> lockChannel.tryLock(Long.parseLong(entry.getFileName().toString(), 16), 1, false));
    } catch (OverlappingFileLockException e) {
      return null;
    }
  }
}
