package io.sealift.app.restore.part;

import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.EffectiveUser;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The inputs and the report of one restore.
 *
 * @param backup the backup to restore from
 * @param replaceJournal whether an intact journal is replaced, too
 */
public record RestoreContext(
    VerifiedHeadOfficeBackup backup, boolean replaceJournal, Instant now, RestoreReport report) {
  /**
   * Lists the backups in the chosen backup's directory that are newer by file name, newest first.
   */
  public List<Path> newerFiles() throws IOException {
    List<Path> files =
        EffectiveUser.asRoot(new BackupDirectory(Directories.parentOf(backup.file()))::files);
    return files.subList(0, Math.max(0, files.indexOf(backup.file().toAbsolutePath())));
  }

  /**
   * Opens one of the {@link #newerFiles}. Empty if that backup belongs to another cluster, or is in
   * fact older than the chosen backup, by the creation time in its signed metadata.
   *
   * @throws IOException if the backup is unreadable or damaged, or needs another recovery key
   */
  public Optional<VerifiedHeadOfficeBackup> openNewer(Path file) throws IOException {
    SealedBackup.Label label = EffectiveUser.asRoot(() -> SealedBackup.read(file)).label();
    return label.series().equals(backup.sealed().label().series())
            && !label.at().isBefore(backup.createdAt())
        ? Optional.of(EffectiveUser.asRoot(() -> VerifiedHeadOfficeBackup.of(file, backup.key())))
        : Optional.empty();
  }

  /**
   * Returns the newest readable backup in the chosen backup's directory. Unreadable backups are
   * reported to the user under the heading {@code part}.
   */
  public VerifiedHeadOfficeBackup newest(String part) throws IOException {
    for (Path file : newerFiles()) {
      try {
        Optional<VerifiedHeadOfficeBackup> newer = openNewer(file);
        if (newer.isPresent()) {
          return newer.get();
        }
      } catch (IOException e) {
        report.unchanged(part, "skipped " + e.getMessage());
      }
    }
    return backup;
  }
}
