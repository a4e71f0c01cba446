package io.sealift.site.backup.series;

import io.sealift.cipher.Passphrase;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.time.Instant;
import java.util.List;

/**
 * What the user has asked a restore for.
 *
 * @param at the backup must not be newer
 * @param replaceJournal whether an intact journal is replaced, too
 */
public record RestoreRun(
    Passphrase passphrase, Instant at, boolean replaceJournal, Instant now, Report report) {
  /** Returns the chosen backup of a series. */
  public Backup chosen(BackupSeries series) throws IOException, CommandFailure {
    return series
        .at(at)
        .orElseThrow(
            () ->
                CommandFailure.notFound(
                    "no backup of %s or before; --list shows all".formatted(at)));
  }

  /** The same, or the oldest backup if all are newer. */
  public Backup chosenOrOldest(BackupSeries series) throws IOException {
    List<Backup> all = series.list();
    return series.at(at).orElse(all.get(all.size() - 1));
  }
}
