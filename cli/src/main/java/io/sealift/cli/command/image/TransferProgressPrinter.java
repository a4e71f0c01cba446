package io.sealift.cli.command.image;

import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.TransferProgress;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shows the progress and the retries of an import or export.
 *
 * @param work the label of the progress bar, which also starts each message about a retry
 * @param notes receives the messages about retries
 */
record TransferProgressPrinter(
    ProgressDisplay display, String work, Supplier<String> state, Consumer<String> notes)
    implements TransferProgress {

  @Override
  public void report(long bytesDone, long bytesTotal) {
    display.report(work, state.get(), bytesDone, bytesTotal);
  }

  @Override
  public void retrying(String reason) {
    notes.accept("%s: %s; trying again".formatted(work, reason));
  }
}
