package io.sealift.coordinator.backup;

import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.SealedBackup;
import java.io.IOException;
import java.util.Map;

/** Reads the head office's data for a backup. Both methods may block. */
public interface BackupSource {
  /**
   * Returns the secrets and settings to back up, keyed by the name of their section in the backup.
   * It is called every few seconds.
   */
  Map<String, BackupContents> parts() throws IOException;

  /**
   * Returns the content of a backup: the given sections from {@link #parts}, plus the journal. The
   * journal is read only when the content is written.
   *
   * @throws IOException if the journal is missing or has lost records
   */
  SealedBackup.Content withJournal(Map<String, BackupContents> parts)
      throws IOException, InterruptedException;
}
