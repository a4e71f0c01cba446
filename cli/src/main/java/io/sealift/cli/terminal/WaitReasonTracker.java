package io.sealift.cli.terminal;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.QuantityFormat;
import java.time.Duration;
import java.util.function.Consumer;

/** Knows what a command waits for, so that a timeout can name it. For one thread. */
public final class WaitReasonTracker {
  private final Consumer<String> notes;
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

  /** The failure of a command that has used up this time. */
  public CommandFailure timedOut(Duration limit) {
    return CommandFailure.failed(
        "timed out after "
            + QuantityFormat.duration(limit.toSeconds())
            + (current.isEmpty() ? "" : "; " + current));
  }
}
