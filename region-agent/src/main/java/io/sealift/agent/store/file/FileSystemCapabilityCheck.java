package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.HardLinks;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.UUID;

/**
 * Checks in advance that a file system supports all operations that a store needs. Without this
 * check, a copy would fail only at its very end.
 */
public final class FileSystemCapabilityCheck {
  private final Path root;

  @FunctionalInterface
  private interface Step {
    void run() throws IOException;
  }

  private FileSystemCapabilityCheck(Path root) {
    this.root = root;
  }

  /**
   * Checks that the directory's file system supports the operations that a store needs. Creates the
   * directory if necessary. A full disk is tolerated, because the agent must be able to start and
   * delete images.
   *
   * @throws StoreException with the name of the first operation that fails
   */
  public static void require(Path root, AgentId agentId) throws StoreException {
    try {
      new FileSystemCapabilityCheck(root).run(".check-" + agentId);
    } catch (StoreException e) {
      if (e.code().isOutage()) {
        // Fail instead of waiting: a read-only directory may be just an empty mount point.
        throw new StoreException(FailureCode.STORE_FAILED, String.valueOf(e.getMessage()), e);
      }
      if (e.code() != FailureCode.NO_SPACE) {
        throw e;
      }
    }
  }

  /**
   * Tests the store with a write, because a cache could answer a read for a dead disk or server.
   */
  static void probeWrite(Path root) throws IOException {
    Path file = Files.createTempFile(root, "probe-", ".tmp");
    try {
      Directories.sync(root);
    } finally {
      Files.deleteIfExists(file);
    }
  }

  /** Whether the file system has hard links. Empty if it takes no writes now. */
  static Optional<Boolean> probeHardLinks(Path root) {
    Path file = root.resolve("probe-" + UUID.randomUUID() + ".tmp");
    Path link = root.resolve(file.getFileName() + ".link");
    try {
      try {
        return Optional.of(HardLinks.tryCreate(link, Files.createFile(file)));
      } finally {
        delete(file, link);
      }
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Fails with {@code STALLED} if a write fails. A full disk does not count as a failure. */
  static void requireWritable(Path root) throws StoreException {
    try {
      probeWrite(root);
    } catch (IOException e) {
      if (StoreException.of("write", e).code() != FailureCode.NO_SPACE) {
        throw new StoreException(
            FailureCode.STALLED, "the disk of the region's store does not work", e);
      }
    }
  }

  private void run(String name) throws StoreException {
    Path file = root.resolve(name);
    Path link = root.resolve(name + ".link");
    Path renamed = root.resolve(name + ".renamed");
    try {
      Directories.create(root);
      // An agent that was killed may have left these test files.
      delete(file, link, renamed);
      try (FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
        requireFeature("syncs of files", () -> channel.force(true));
        requireFeature("file locks", () -> lock(channel));
        Files.createFile(renamed);
        requireFeature(
            "atomic renames",
            () ->
                Files.move(
                    renamed,
                    file,
                    StandardCopyOption.ATOMIC_MOVE,
                    StandardCopyOption.REPLACE_EXISTING));
        // A store needs no hard links, but a commit fails if they are refused for another reason.
        requireFeature("hard links", () -> HardLinks.tryCreate(link, file));
        requireFeature("syncs of directories", () -> Directories.syncStrictly(root));
      } finally {
        delete(file, link, renamed);
      }
    } catch (IOException e) {
      throw StoreException.of("use %s as a store".formatted(root), e);
    }
  }

  private static void lock(FileChannel channel) throws IOException {
    try (FileLock lock = channel.tryLock()) {
      if (lock == null) {
        throw new IOException("a new file cannot be locked");
      }
    }
  }

  private static void delete(Path... files) throws IOException {
    for (Path file : files) {
      Files.deleteIfExists(file);
    }
  }

  private void requireFeature(String feature, Step step) throws StoreException {
    try {
      step.run();
    } catch (UnsupportedOperationException e) {
      throw missingFeature(feature, new IOException("not supported", e));
    } catch (IOException e) {
      throw missingFeature(feature, e);
    }
  }

  private StoreException missingFeature(String feature, IOException cause) {
    return new StoreException(
        StoreException.of("check the store", cause).code(),
        "cannot use %s as a store: its file system lacks %s (%s); use ext4, XFS, ZFS or NFS 4"
            .formatted(root, feature, StoreException.reason(cause)),
        cause);
  }
}
