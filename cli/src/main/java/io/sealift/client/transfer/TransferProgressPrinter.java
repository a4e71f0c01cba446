package io.sealift.client.transfer;

import io.sealift.client.report.ProgressDisplay;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shows the progress and the retries of an import or export.
 *
 * @param label the label of the progress bar, which also starts each message about a retry
 * @param messages receives the messages about retries
 */
public record TransferProgressPrinter(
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
