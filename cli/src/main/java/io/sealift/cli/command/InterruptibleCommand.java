package io.sealift.cli.command;

import io.sealift.cli.argument.ByteCountConverter;
import io.sealift.cli.terminal.BarProgressDisplay;
import io.sealift.cli.terminal.GracefulStop;
import io.sealift.cli.terminal.LineProgressDisplay;
import io.sealift.cli.terminal.TerminalWidth;
import io.sealift.cli.terminal.TimeLimit;
import io.sealift.cli.terminal.WaitReasonTracker;
import io.sealift.client.download.DownloadUrl;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.client.report.ShellQuoting;
import io.sealift.client.report.UserMessages;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi.ImageFound;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.schedule.SystemRuntime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A command that shows progress and can be interrupted. {@link CommandErrorHandler} reports each
 * failure as a one-line message.
 */
public abstract class InterruptibleCommand extends Subcommand {

  private static final String PROGRESS_VARIABLE = "SEALIFT_PROGRESS";
  private static final String TERMINAL_VARIABLE = "SEALIFT_TERMINAL";

  @SuppressWarnings("this-escape") // The tracker's constructor only stores the callback.
  private final WaitReasonTracker waitReasons = new WaitReasonTracker(this::printToStderr);

  private String earlyExitHint = "";
  private ProgressDisplay display = ProgressDisplay.SILENT;

  @Override
  public final Integer call() throws IOException, InterruptedException, CommandFailure {
    if (printsResultOnTerminal()) {
      commandOutput.fitTo(new TerminalWidth());
    }
    ByteCountConverter.warnings(spec()).forEach(this::warn);
    TimeLimit limit = new TimeLimit(timeout());
    try (GracefulStop stop = GracefulStop.ofThisThread()) {
      try (limit) {
        return super.call();
      } catch (IOException | InterruptedException | CommandFailure e) {
        // Report inside the try block: after a signal, the process exits as soon as GracefulStop is
        // closed.
        Exception failure =
            stop.isRequested()
                ? new InterruptedException()
                : limit.isExpired() ? waitReasons.timedOut(timeout().orElseThrow()) : e;
        int exitCode = CommandErrorHandler.report(failure, spec().commandLine());
        if (!earlyExitHint.isEmpty()) {
          CommandErrorHandler.print(err(), earlyExitHint);
        }
        return exitCode;
      }
    }
  }

  /**
   * Marks the command as resumable: from now on, a failure also prints the command line that
   * continues the work.
   */
  protected final void markResumable() {
    earlyExitHint =
        Stream.concat(
                Stream.of(spec().root().name()),
                spec().commandLine().getParseResult().originalArgs().stream())
            .map(DownloadUrl::withoutSecrets)
            .map(ShellQuoting::quoted)
            .collect(Collectors.joining(" ", "to continue: ", ""));
  }

  /** Sets the message to print if the command ends early, for example by Ctrl-C. */
  protected final void setEarlyExitHint(String line) {
    earlyExitHint = line;
  }

  /** How long the command may take; without a limit by default. */
  protected Optional<Duration> timeout() {
    return Optional.empty();
  }

  protected final WaitReasonTracker waitReasons() {
    return waitReasons;
  }

  protected final void clearEarlyExitHint() {
    earlyExitHint = "";
  }

  /** Shows progress as bars on a terminal, as lines elsewhere, and not at all with --json. */
  protected final ProgressDisplay progress() {
    if (commandOutput.asJson()
        && !environment().getOrDefault(PROGRESS_VARIABLE, "").equals("always")) {
      return ProgressDisplay.SILENT;
    }
    display =
        isTerminal(environment()) && !"dumb".equals(environment().get("TERM"))
            ? new BarProgressDisplay(err())
            : new LineProgressDisplay(err(), SystemRuntime.INSTANCE.monotonic());
    return display;
  }

  /** Prints a line for people on standard error, but not with --json. */
  protected final void printNote(String line) {
    if (!commandOutput.asJson()) {
      printToStderr(line);
    }
  }

  /** Prints a warning on standard error, also with --json. */
  protected final void warn(String text) {
    messages().warn(text);
  }

  /** Returns a sink for notes and warnings on standard error. */
  protected final UserMessages messages() {
    return new UserMessages(this::printNote, this::printToStderr);
  }

  /**
   * Prints a line on standard error even with {@code --json}, so that a CI log shows why the
   * command waits.
   */
  private void printToStderr(String line) {
    display.printAbove(() -> {
      err().println(TextSanitizer.printable(line));
      err().flush();
    });
  }

  /** Suggests the next command to a person at a terminal. */
  protected final void suggest(String purpose, String command, Object... arguments) {
    if (isInteractive()) {
      printNote(hints().hint(Remedy.of(purpose, command, arguments)));
    }
  }

  /** Whether a person reads the output at a terminal. */
  protected final boolean isInteractive() {
    return isTerminal(environment()) && !commandOutput.asJson();
  }

  /**
   * Whether the command is interactive and its standard output is a terminal rather than a pipe or
   * file.
   */
  protected final boolean printsResultOnTerminal() {
    try {
      return isInteractive() && Files.isSameFile(Path.of("/dev/stdout"), Path.of("/dev/stderr"));
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * Whether standard error is a terminal. Java cannot test that, so the launcher script passes the
   * answer in an environment variable.
   */
  public static boolean isTerminal(Map<String, String> environment) {
    return environment.getOrDefault(TERMINAL_VARIABLE, "").equals("1");
  }

  /**
   * Prints the lookup's warning, if any, for example that the version is withdrawn or is not the
   * latest.
   */
  protected final void printVersionNotice(ImageFound lookup) {
    lookup.notice().ifPresent(this::printNote);
  }
}
