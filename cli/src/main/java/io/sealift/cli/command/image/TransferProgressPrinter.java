package io.sealift.cli.command.image;

import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.transfer.TransferProgress;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shows the progress and the retries of an import or export.
 *
 * @param label the label of the progress bar, which also starts each message about a retry
 * @param messages receives the messages about retries
 */
record TransferProgressPrinter(
    ProgressDisplay display, String label, Supplier<String> state, Consumer<String> messages)
    implements TransferProgress {

  @Override
  public void report(long bytesDone, long bytesTotal) {
    display.report(label, state.get(), bytesDone, bytesTotal);
  }

  @Override
  public void retrying(String reason) {
    messages.accept("%s: %s; trying again".formatted(label, reason));
  }
}
