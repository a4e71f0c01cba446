package io.sealift.app.restore.part;

import io.sealift.cli.command.CommandErrorHandler;
import io.sealift.cli.terminal.CommandOutput;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.runtime.file.DataFormat;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Prints what a restore did to each part. Confined to one thread. */
public final class RestoreReport {
  private final CommandOutput commandOutput;
  private final PrintWriter err;
  private final Map<String, List<Object>> result = new LinkedHashMap<>();
  private boolean changed;
  private ExitCode exitCode = ExitCode.DONE;
  private boolean needsConfirmation;

  private record Outcome(String part, boolean changed, String text) {}

  private record Failure(String part, String text) {}

  /** The action that restores one part of a backup, such as the journal or a key ring. */
  @FunctionalInterface
  public interface RestoreStep {
    void run() throws IOException, InterruptedException, CommandFailure;
  }

  public RestoreReport(CommandOutput commandOutput, PrintWriter err) {
    this.commandOutput = commandOutput;
    this.err = err;
  }

  /**
   * Restores one part, and records a failure so that the other parts can continue.
   *
   * @throws IOException if this Sealift version cannot read the data format, which ends the whole
   *     restore
   */
  public void attempt(String part, RestoreStep step) throws IOException, InterruptedException {
    try {
      step.run();
    } catch (IOException | UncheckedIOException e) {
      DataFormat.rethrowFormatException(e);
      if (Thread.interrupted()) {
        throw (InterruptedException) new InterruptedException().initCause(e);
      }
      failed(part, ExitCode.FAILED, CommandErrorHandler.message(e, commandOutput.hints()));
    } catch (CommandFailure e) {
      failed(part, e.exitCode(), CommandErrorHandler.message(e, commandOutput.hints()));
    }
  }

  public void changed(String part, String text) {
    changed = true;
    reportOutcome(part, true, text);
  }

  public void unchanged(String part, String text) {
    reportOutcome(part, false, text);
  }

  /** Reports how many missing files were restored to a directory. */
  public void restoredFiles(String part, int count, Path directory) {
    if (count == 0) {
      unchanged(part, "nothing is missing");
    } else {
      changed(part, "restored %d files in %s".formatted(count, directory));
    }
  }

  public void failed(String part, ExitCode code, String text) {
    exitCode = code;
    add("problems", new Failure(part, text));
    CommandErrorHandler.print(err, part + ": " + text);
  }

  private void add(String field, Object item) {
    result.computeIfAbsent(field, key -> new ArrayList<>()).add(item);
  }

  private void reportOutcome(String part, boolean isChange, String text) {
    add("parts", new Outcome(part, isChange, text));
    commandOutput.line(part + ": " + text);
  }

  /** Notes that the journal is a restored one, which an administrator must confirm. */
  public void markNeedsConfirmation() {
    needsConfirmation = true;
  }

  public boolean needsConfirmation() {
    return needsConfirmation;
  }

  public boolean hasChanged() {
    return changed;
  }

  public boolean hasFailed() {
    return exitCode != ExitCode.DONE;
  }

  /**
   * Prints {@code nextSteps}, the steps that the user must still take, and returns the exit code of
   * the whole restore.
   */
  public ExitCode finish(List<String> nextSteps) {
    if (!nextSteps.isEmpty()) {
      commandOutput.line("");
      commandOutput.line("Next:");
    }
    for (String step : nextSteps) {
      add("next", step);
      commandOutput.line("  " + step);
    }
    commandOutput.result(result);
    return exitCode;
  }
}
