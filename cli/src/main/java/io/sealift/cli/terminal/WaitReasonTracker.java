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
  private final Consumer<String> notes;
  private final Set<String> causes = new HashSet<>();
  private String current = "";
  private String printed = "";

  public WaitReasonTracker(Consumer<String> notes) {
    this.notes = notes;
  }

  /** Records why the command waits. An empty line means that it does not wait. */
  public void set(String line) {
    current = line;
  }

  /** Records why the command waits, and prints the reason if it has changed. */
  public void print(String line) {
    current = line;
    if (!line.equals(printed)) {
      printed = line;
      notes.accept(line);
    }
  }

  /**
   * Prints the line once for each of the first five causes, because an outage can give each site
   * its own. Then names the command {@code details}, and prints no more.
   */
  public void printFirst(String cause, String line, String details) {
    if (!ShortList.isLong(causes) && causes.add(cause)) {
      notes.accept(ShortList.isLong(causes) ? "for further reasons, see: " + details : line);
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
            + (current.isEmpty() ? "" : "; " + current));
  }
}
