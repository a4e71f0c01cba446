package io.sealift.agent.kms.local;

import io.sealift.agent.store.ConditionalFileStorage.Content;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The files of a key ring in a directory, which the agents of one region may share. Writers hold
 * the file {@code lock}. Readers need no lock: they read a file again when it has changed.
 * Thread-safe.
 */
final class DirectoryKeyRingStorage implements KeyRingStorage {
  private static final int MAX_LENGTH = 128 << 20;
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(20);

  private final RoleRuntime runtime;
  private final Path directory;
  private final Map<String, Content> cache = new HashMap<>();
  private boolean isDurable = true;

  DirectoryKeyRingStorage(Path directory, RoleRuntime runtime) {
    this.runtime = runtime;
    this.directory = directory;
  }

  /** Returns a stamp for detecting changes of the file: its inode, modification time and size. */
  static String stamp(Path file) throws IOException {
    BasicFileAttributes attributes = Files.readAttributes(file, BasicFileAttributes.class);
    return attributes.fileKey()
        + " "
        + attributes.lastModifiedTime().to(TimeUnit.NANOSECONDS)
        + " "
        + attributes.size();
  }

  @Override
  public synchronized Optional<Content> read(String name) throws IOException {
    Path file = directory.resolve(name);
    if (Files.notExists(file)) {
      return Optional.empty();
    }
    // Read the stamp before the bytes: if the file is replaced meanwhile, the next call notices it.
    String stamp = stamp(file);
    Content content = cache.get(name);
    if (content == null || !content.version().equals(stamp)) {
      if (Files.size(file) > MAX_LENGTH) {
        throw new IOException("the file is too long");
      }
      content = new Content(Files.readAllBytes(file), stamp);
      // Sync the directory, because the writer may have crashed before it did. If a power cut then
      // removed a new key, all data sealed under it would be lost.
      isDurable = Directories.syncIfWritable(directory);
      cache.put(name, content);
    }
    return Optional.of(content);
  }

  /**
   * Whether the files that were read will survive a power cut. If not, their keys must not be used
   * to encrypt new data.
   */
  synchronized boolean isDurable() throws IOException {
    isDurable = isDurable || Directories.syncIfWritable(directory);
    return isDurable;
  }

  @Override
  public synchronized boolean replace(String name, Optional<Content> expected, byte[] bytes)
      throws IOException {
    if (expected.isEmpty()) {
      Directories.create(directory, PosixFilePermissions.asFileAttribute(Directories.OWNER_ONLY));
    }
    try (FileChannel channel = openLock();
        FileLock lock = lock(channel)) {
      requireHeld(lock);
      cache.remove(name);
      if (!Arrays.equals(
          read(name).map(Content::bytes).orElse(null), expected.map(Content::bytes).orElse(null))) {
        return false;
      }
      cache.remove(name);
      AtomicFile.writePrivate(directory.resolve(name), bytes);
      return true;
    }
  }

  /** Deletes the local key ring file, after the ring was migrated to the S3 bucket. */
  void removeRing() throws IOException {
    Files.deleteIfExists(directory.resolve(RING_FILE));
    Directories.syncStrictly(directory);
  }

  private FileChannel openLock() throws IOException {
    return FileChannel.open(
        directory.resolve("lock"),
        Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
        PosixFilePermissions.asFileAttribute(AtomicFile.PRIVATE));
  }

  /**
   * Acquires the file lock, waiting while another process or another instance of this class holds
   * it. Returns null on timeout.
   */
  private @Nullable FileLock lock(FileChannel channel) throws IOException {
    RetryLoop retries = new RetryLoop(runtime, Backoff.NEARBY, LOCK_TIMEOUT);
    try {
      while (!retries.isTimedOut() && !Thread.currentThread().isInterrupted()) {
        FileLock lock = tryLock(channel);
        if (lock != null) {
          return lock;
        }
        retries.pause();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return null;
  }

  private static @Nullable FileLock tryLock(FileChannel channel) throws IOException {
    try {
      return channel.tryLock();
    } catch (OverlappingFileLockException e) {
      // Another instance of this class in the same process holds the lock.
      return null;
    }
  }

  private static void requireHeld(@Nullable FileLock lock) throws IOException {
    if (lock == null) {
      throw new IOException(
          "another agent has held its lock for more than %d s".formatted(LOCK_TIMEOUT.toSeconds()));
    }
  }

  @Override
  public String toString() {
    return directory.toString();
  }
}
