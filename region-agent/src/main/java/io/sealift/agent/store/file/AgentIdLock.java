package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.model.AgentId;
import io.sealift.model.FailureCode;
import io.sealift.runtime.file.WriteProbe;
import io.sealift.runtime.schedule.RoleRuntime;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Ensures that only one running process uses an agent id. The lock is the file {@code
 * agents/<agentId>.lock} in the store's directory. The operating system releases it when the
 * process dies.
 *
 * <p>A read-only disk allows only a shared lock. It keeps out every agent that could write, and
 * {@link #upgradeToExclusive} makes it exclusive when the disk is writable again.
 */
public final class AgentIdLock implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(AgentIdLock.class);

  // When a process closes any descriptor of a file, the kernel drops all locks that this process
  // holds on the file. So a lock file that is locked here must not even be opened.
  private static final Set<Path> LOCKED_FILES = ConcurrentHashMap.newKeySet();

  private final Path file;
  private FileLock lock;

  private AgentIdLock(Path file, FileLock lock) {
    this.file = file;
    this.lock = lock;
  }

  /**
   * Locks the agent id in the store directory {@code root}, until the result is closed.
   *
   * @throws StoreException with {@code STORE_FAILED} if an agent with this id is running
   */
  public static AgentIdLock acquire(Path root, AgentId agentId) throws StoreException {
    try {
      Path file =
          Files.createDirectories(root.resolve("agents")).toRealPath().resolve(agentId + ".lock");
      Optional<AgentIdLock> lock = LOCKED_FILES.add(file) ? lock(file) : Optional.empty();

      return lock.orElseThrow(() ->
          new StoreException(
              FailureCode.STORE_FAILED,
              "cannot use the store as agent %s: an agent with this id is already running"
                  .formatted(agentId)));
    } catch (IOException e) {
      throw StoreException.of("lock the region's store", e);
    }
  }

  /**
   * Returns the directory in which an agent saves its site's view. Only the holder of the agent's
   * lock may use the directory.
   */
  public static Path stateDirectory(Path root, AgentId agentId) {
    return root.resolve("agents").resolve(agentId + ".view");
  }

  /**
   * Returns a machine id, derived from the kernel's boot id and the lock file's inode, or a random
   * id if the file cannot be examined. A cloned machine gets a different id. Holding the lock
   * proves that any earlier agent with the same machine id has exited.
   */
  public static String machineId(RoleRuntime runtime, Path root, AgentId agentId) {
    try {
      return runtime.bootId()
          + Files.getAttribute(root.resolve("agents").resolve(agentId + ".lock"), "fileKey");
    } catch (IOException e) {
      return runtime.ids().next();
    }
  }

  private static Optional<AgentIdLock> lock(Path file) throws IOException {
    boolean locked = false;
    try {
      Optional<FileChannel> writable = openToWrite(file);
      FileChannel channel = writable.isPresent() ? writable.get() : FileChannel.open(file);
      FileLock lock = channel.tryLock(0, Long.MAX_VALUE, writable.isEmpty());
      if (lock != null) {
        locked = true;
        return Optional.of(new AgentIdLock(file, lock));
      }
      channel.close();
      return Optional.empty();
    } finally {
      if (!locked) {
        LOCKED_FILES.remove(file);
      }
    }
  }

  /**
   * Opens or creates the lock file for writing. Returns empty if it exists but can only be read.
   */
  private static Optional<FileChannel> openToWrite(Path file) throws IOException {
    try {
      return Optional.of(
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE));
    } catch (IOException e) {
      if (WriteProbe.failureCause(e).isEmpty() || !Files.exists(file)) {
        throw e;
      }
      return Optional.empty();
    }
  }

  /**
   * Upgrades a shared lock to an exclusive one, if the disk has become writable. Returns false if
   * another agent with the same id has taken the lock, in which case this agent must stop.
   */
  public synchronized boolean upgradeToExclusive() {
    try {
      Optional<FileChannel> writable =
          lock.isValid() && lock.isShared() ? openToWrite(file) : Optional.empty();
      if (writable.isPresent()) {
        lock.channel().close();
        FileLock exclusive = writable.get().tryLock();
        if (exclusive == null) {
          writable.get().close();
        } else {
          lock = exclusive;
        }
      }
    } catch (IOException e) {
      LOGGER.atDebug().setCause(e).log("the store lock cannot be made exclusive");
    }
    return lock.isValid();
  }

  @Override
  public synchronized void close() {
    try {
      lock.channel().close();
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("releasing the store lock failed");
    } finally {
      LOCKED_FILES.remove(file);
    }
  }
}
