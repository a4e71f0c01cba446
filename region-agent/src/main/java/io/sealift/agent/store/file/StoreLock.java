package io.sealift.agent.store.file;

import io.sealift.agent.store.StoreException;
import io.sealift.copy.AgentId;
import io.sealift.copy.FailureCode;
import java.io.IOException;
import java.nio.channels.FileChannel;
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
 */
public final class StoreLock implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(StoreLock.class);

  // When a process closes any descriptor of a file, the kernel drops all locks that this process
  // holds on the file. So a lock file that is locked here must not even be opened.
  private static final Set<Path> HELD = ConcurrentHashMap.newKeySet();

  private final Path file;
  private final FileChannel channel;

  private StoreLock(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** Takes the lock. Fails if an agent with this id is running. */
  public static StoreLock acquire(Path root, AgentId agentId) throws StoreException {
    try {
      Files.createDirectories(root.resolve("agents"));
      return lock(root, agentId)
          .orElseThrow(
              () ->
                  new StoreException(
                      FailureCode.STORE_FAILED,
                      "cannot use the store as agent %s: an agent with this id is already running"
                          .formatted(agentId)));
    } catch (IOException e) {
      throw StoreException.of("lock the region's store", e);
    }
  }

  /** Returns the directory of an agent's saved view. Only the holder of the lock may use it. */
  public static Path stateDirectory(Path root, AgentId agentId) {
    return root.resolve("agents").resolve(agentId + ".view");
  }

  private static Optional<StoreLock> lock(Path root, AgentId agentId) throws IOException {
    Path file = root.resolve("agents").toRealPath().resolve(agentId + ".lock");
    if (!HELD.add(file)) {
      return Optional.empty();
    }
    boolean locked = false;
    try {
      FileChannel channel =
          FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
      locked = channel.tryLock() != null;
      if (locked) {
        return Optional.of(new StoreLock(file, channel));
      }
      channel.close();
      return Optional.empty();
    } finally {
      if (!locked) {
        HELD.remove(file);
      }
    }
  }

  @Override
  public void close() {
    try {
      channel.close();
    } catch (IOException e) {
      LOGGER.atWarn().setCause(e).log("releasing the store lock failed");
    } finally {
      HELD.remove(file);
    }
  }
}
