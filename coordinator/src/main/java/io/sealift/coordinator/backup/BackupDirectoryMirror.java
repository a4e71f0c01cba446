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
  private static final Duration CHECK = Duration.ofMinutes(1);

  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  /**
   * The result of the last attempt to copy a backup to the user's directory.
   *
   * @param isElsewhere false if the directory is on the same file system as the original backup
   */
  record Result(Path directory, String backupId, boolean isElsewhere, Optional<String> failure) {}

  private final Path path;
  private final BackupDirectory directory;
  private final Worker thread;
  private volatile Result result;
  private volatile boolean isBusy;
  private volatile Instant begunAt = Instant.MIN;

  BackupDirectoryMirror(Path path, Scheduler scheduler) {
    this.thread = scheduler.worker("backup-directory");
    this.path = path;
    this.directory = new BackupDirectory(path);
    this.result = new Result(path, "", false, Optional.empty());
  }

  /**
   * Starts a background copy if the backup is new or {@link #CHECK} has passed. Does not wait:
   * returns the result of the last finished copy, or a failure if the running one hangs.
   */
  Result update(StoredBackup newest, BackupClockReadings time) {
    String id = newest.backup().id();
    if (!isBusy && (!result.backupId().equals(id) || begunAt.plus(CHECK).isBefore(time.steady()))) {
      isBusy = true;
      begunAt = time.steady();
      thread.once(() -> copy(newest, time));
    }
    return isBusy && begunAt.plus(TIMEOUT).isBefore(time.steady())
        ? failed(id, "it does not answer")
        : result;
  }

  private void copy(StoredBackup newest, BackupClockReadings time) {
    try {
      // Throws if the directory is missing, on purpose: its drive may be unmounted.
      Object device = Files.getAttribute(path, "unix:dev");
      // Skip a backup that the directory already has. Otherwise, after this machine is rolled back,
      // an old backup would be stored again and count as the newest.
      if (directory.list().stream()
          .noneMatch(one -> one.backup().id().equals(newest.backup().id()))) {
        directory.pruneAround(
            time.certain(), List.of(), () -> directory.add(newest.backup(), time.now()));
      } else {
        directory.prune(time.certain());
      }
      result =
          new Result(
              path,
              newest.backup().id(),
              !device.equals(Files.getAttribute(newest.file(), "unix:dev")),
              Optional.empty());
    } catch (IOException e) {
      result = failed(newest.backup().id(), Directories.reason(e));
    } finally {
      isBusy = false;
    }
  }

  private Result failed(String id, String reason) {
    return new Result(
        path, id, false, Optional.of("cannot copy it to %s: %s".formatted(path, reason)));
  }

  @Override
  public void close() {
    thread.close();
  }
}
