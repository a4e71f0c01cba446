package io.sealift.app.restore.part;

import io.sealift.client.report.CommandFailure;
import java.io.IOException;

/** Something of this machine that has its own files in a backup. */
public interface Part {
  /** Its name in the backup, and in messages. */
  String name();

  /** Restores the missing data. Can be repeated. */
  void restore(RestoreRun run) throws IOException, InterruptedException, CommandFailure;
}
