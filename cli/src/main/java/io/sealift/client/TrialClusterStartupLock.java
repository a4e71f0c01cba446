package io.sealift.client;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Signals to other processes that a trial cluster is starting or listening. The signal is a lock on
 * one byte of a file, so the kernel ends it when the process ends. Safe for use by many threads.
 */
public final class TrialClusterStartupLock implements Closeable {
  /**
   * Maps each file locked by this process to the offset of the locked byte. These files must not be
   * reopened, because closing any channel to a file releases its POSIX locks.
   */
  private static final Map<Path, Long> HELD_LOCKS = new HashMap<>();

  private final Path file;
  private final long position;
  private @Nullable FileChannel channel;
  private @Nullable Path lockedPath;

  private TrialClusterStartupLock(Path file, long position) {
    this.file = file;
    this.position = position;
  }

  /** Returns the lock that a local cluster holds while it starts, so that commands wait for it. */
  public static TrialClusterStartupLock starting(Path directory) {
    return new TrialClusterStartupLock(directory.resolve("start.lock"), 0);
  }

  /**
   * Returns the lock that a trial cluster holds while it listens on this port. If the lock is free,
   * whatever listens on the port could be another local user's program that poses as the cluster.
   */
  public static TrialClusterStartupLock listening(Path directory, int port) {
    return new TrialClusterStartupLock(directory.resolve("port.lock"), port);
  }

  /**
   * Takes the file lock until {@link #close}. A failure is only logged, so the cluster still runs.
   */
  public TrialClusterStartupLock acquire() {
    synchronized (HELD_LOCKS) {
      try {
        channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        var _ = channel.lock(position, 1, false);
        lockedPath = file.toRealPath();
        HELD_LOCKS.put(lockedPath, position);
      } catch (IOException e) {
        // No static logger: commands that only test the lock must not wait for logging to
        // initialize.
        LoggerFactory.getLogger(TrialClusterStartupLock.class)
            .atWarn()
            .setCause(e)
            .log("cannot lock a file");
      }
    }
    return this;
  }

  /**
   * Whether the lock file exists, that is, a cluster has taken this lock at least once. To learn
   * whether the lock is held now, use {@link #isHeld}.
   */
  public boolean fileExists() {
    return Files.isRegularFile(file);
  }

  /** Whether any process holds the file lock now. False if the file cannot be read. */
  public boolean isHeld() {
    if (!fileExists()) {
      return false;
    }
    synchronized (HELD_LOCKS) {
      try {
        @Nullable Long heldPosition = HELD_LOCKS.get(file.toRealPath());
        return heldPosition != null ? heldPosition == position : isLockedByAnotherProcess();
      } catch (IOException e) {
        return false;
      }
    }
  }

  private boolean isLockedByAnotherProcess() throws IOException {
    try (FileChannel probe = FileChannel.open(file)) {
      return probe.tryLock(position, 1, true) == null;
    }
  }

  @Override
  public void close() throws IOException {
    synchronized (HELD_LOCKS) {
      if (lockedPath != null) {
        HELD_LOCKS.remove(lockedPath, position);
        lockedPath = null;
      }
      if (channel != null) {
        channel.close();
      }
    }
  }
}
