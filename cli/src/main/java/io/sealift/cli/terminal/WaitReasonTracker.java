package io.sealift.cli.terminal;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import io.sealift.model.ShortList;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Records what a command is waiting for, so that its timeout message can say so. Not thread-safe.
 */
public final class WaitReasonTracker {
  private final Consumer<String> messages;
  private final Set<String> printedCauses = new HashSet<>();
  private String currentReason = "";
  private String printedReason = "";

  public WaitReasonTracker(Consumer<String> messages) {
    this.messages = messages;
  }

  /** Records why the command waits. An empty line means that it does not wait. */
  public void set(String line) {
    currentReason = line;
  }

  /** Records why the command waits, and prints the reason if it has changed. */
  public void print(String line) {
    currentReason = line;
    if (!line.equals(printedReason)) {
      printedReason = line;
      messages.accept(line);
    }
  }

  /**
   * Prints the line once for each of the first five causes, because an outage can give each site
   * its own. Then names the command {@code detailsCommand}, and prints no more.
   */
  public void printFirst(String cause, String line, String detailsCommand) {
    if (!ShortList.isLong(printedCauses) && printedCauses.add(cause)) {
      messages.accept(
          ShortList.isLong(printedCauses) ? "for further reasons, see: " + detailsCommand : line);
    }
  }

  /**
   * Creates the error for a command that has exceeded its timeout. It says what the command was
   * waiting for.
   */
  public CommandFailure timedOut(Duration limit) {
    return CommandFailure.failed(
        "timed out after "
            + QuantityFormat.duration(limit.toSeconds())
            + (currentReason.isEmpty() ? "" : "; " + currentReason));
  }
}
