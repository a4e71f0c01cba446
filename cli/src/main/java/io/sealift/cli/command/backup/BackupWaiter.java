package io.sealift.cli.command.backup;

import io.sealift.client.ApiClient;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;

/** Waits for the coordinator's background backups to finish. */
final class BackupWaiter {
  private static final Duration BACKUP_TIMEOUT = Duration.ofHours(1);
  private static final Duration ARRIVAL_TIMEOUT = Duration.ofSeconds(30);

  private BackupWaiter() {}

  /**
   * Waits until the head office's backup has ended. Then waits up to 30 seconds more while any
   * machine matches {@code isAwaited}. Returns the backup status of all machines.
   */
  static BackupApi.BackupsJson awaitBackups(
      ApiClient client, Predicate<MachineBackupJson> isAwaited)
      throws IOException, InterruptedException {
    BackupApi.BackupsJson backups = client.call(BackupApi.GET_BACKUPS);
    for (RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, BACKUP_TIMEOUT);
        backups.running() || backups.machines().isEmpty(); ) {
      if (retries.isTimedOut()) {
        throw new IOException(
            "the backup has not ended within an hour; check the head office's disk");
      }
      retries.pause();
      backups = client.call(BackupApi.GET_BACKUPS);
    }
    RetryLoop retries = new RetryLoop(SystemRuntime.INSTANCE, Backoff.REQUEST, ARRIVAL_TIMEOUT);
    while (!retries.isTimedOut() && backups.machines().stream().anyMatch(isAwaited)) {
      retries.pause();
      backups = client.call(BackupApi.GET_BACKUPS);
    }
    return backups;
  }
}
