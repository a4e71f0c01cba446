package io.sealift.app.restore.part;

import io.sealift.client.report.CommandFailure;
import java.io.IOException;

/** A component of this machine that is restored separately, such as the journal or a key ring. */
public interface BackupPartRestorer {
  /** The part's name in the backup, and in messages. */
  String name();

  /**
   * Restores the missing data. Idempotent.
   *
   * @throws CommandFailure with {@code REFUSED} if the backup conflicts with this machine's state,
   *     or {@code NOT_FOUND} if it lacks the data
   */
  void restore(RestoreContext context) throws IOException, InterruptedException, CommandFailure;
}
