package io.sealift.cli.terminal;

import io.sealift.client.report.Amounts;
import io.sealift.client.report.CommandFailure;
import java.time.Duration;
import java.util.function.Consumer;

/** Knows what a command waits for, so that a timeout can name it. For one thread. */
public final class Waits {
  private final Consumer<String> notes;
  private String current = "";
  private String printed = "";

  public Waits(Consumer<String> notes) {
    this.notes = notes;
  }

  /** Remembers the line. An empty one means that the command does not wait. */
  public void set(String line) {
    current = line;
  }

  /** Remembers the line, and prints it unless it was the last printed one. */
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
            + Amounts.duration(limit.toSeconds())
            + (current.isEmpty() ? "" : "; " + current));
  }
}
