package io.sealift.coordinator.backup;

import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.schedule.Scheduler;
import io.sealift.runtime.schedule.Worker;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Copies the head office's backups to the directory that the user has named. It has a separate
 * thread, because a network drive can hang. Thread-safe.
 */
final class BackupDirectoryMirror implements AutoCloseable {
  /** How often the copy of an unchanged backup is checked, to detect a lost drive. */
  private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

  private static final Duration COPY_TIMEOUT = Duration.ofMinutes(10);

  /**
   * The result of the last attempt to copy a backup to the user's directory.
   *
   * @param isOnOtherDevice false if the directory is on the same file system as the original backup
   */
  record Result(
      Path directory, String backupId, boolean isOnOtherDevice, Optional<String> failure) {}

  private final Path path;
  private final BackupDirectory directory;
  private final Worker worker;
  private volatile Result lastResult;
  private volatile boolean isCopying;
  private volatile Instant copyStartedAt = Instant.MIN;

  BackupDirectoryMirror(Path path, Scheduler scheduler) {
    this.worker = scheduler.worker("backup-directory");
    this.path = path;
    this.directory = new BackupDirectory(path);
    this.lastResult = new Result(path, "", false, Optional.empty());
  }

  /**
   * Starts a background copy if the backup is new or {@link #CHECK_INTERVAL} has passed. Does not
   * wait: returns the result of the last finished copy, or a failure if the running one hangs.
   */
  Result update(StoredBackup newest, BackupClockReadings clock) {
    String id = newest.backup().id();
    if (!isCopying
        && (!lastResult.backupId().equals(id)
            || copyStartedAt.plus(CHECK_INTERVAL).isBefore(clock.monotonic()))) {
      isCopying = true;
      copyStartedAt = clock.monotonic();
      worker.execute(() -> copy(newest, clock));
    }
    return isCopying && copyStartedAt.plus(COPY_TIMEOUT).isBefore(clock.monotonic())
        ? failed(id, "it does not answer")
        : lastResult;
  }

  private void copy(StoredBackup newest, BackupClockReadings clock) {
    try {
      // Throws if the directory is missing, on purpose: its drive may be unmounted.
      Object device = Files.getAttribute(path, "unix:dev");
      // Skip a backup that the directory already has. Otherwise, after this machine is rolled back,
      // an old backup would be stored again and count as the newest.
      if (directory.list().stream()
          .noneMatch(stored -> stored.backup().id().equals(newest.backup().id()))) {
        directory.pruneAround(
            clock.lowerBound(), List.of(), () -> directory.add(newest.backup(), clock.now()));
      } else {
        directory.prune(clock.lowerBound());
      }
      lastResult =
          new Result(
              path,
              newest.backup().id(),
              !device.equals(Files.getAttribute(newest.file(), "unix:dev")),
              Optional.empty());
    } catch (IOException e) {
      lastResult = failed(newest.backup().id(), Directories.reason(e));
    } finally {
      isCopying = false;
    }
  }

  private Result failed(String id, String reason) {
    return new Result(
        path, id, false, Optional.of("cannot copy it to %s: %s".formatted(path, reason)));
  }

  @Override
  public void close() {
    worker.close();
  }
}
