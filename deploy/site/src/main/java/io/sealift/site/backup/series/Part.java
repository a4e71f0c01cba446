package io.sealift.site.backup.series;

import io.sealift.cipher.Passphrase;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.time.Instant;

/** Something of this machine that has its own {@link BackupSeries}. */
public interface Part {
  /** The name of the series. */
  String name();

  /** Adds a backup to the series, and returns it. */
  BackupSeries.Written backUp(BackupSeries series, Passphrase passphrase, Instant now)
      throws IOException, InterruptedException, CommandFailure;

  /** Restores the missing data. The series has at least one backup. Can be repeated. */
  void restore(BackupSeries series, RestoreRun run)
      throws IOException, InterruptedException, CommandFailure;
}
