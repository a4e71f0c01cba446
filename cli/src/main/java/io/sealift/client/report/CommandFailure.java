package io.sealift.client.report;

/** Ends a command with one line for its user and an exit code. */
public final class CommandFailure extends Exception {
  private final ExitCode exitCode;

  /** Creates a failure that the message explains in full. */
  public CommandFailure(ExitCode exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** Creates a failure with its cause, which users do not see. */
  public CommandFailure(ExitCode exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  /** The exit code of the process. */
  public ExitCode exitCode() {
    return exitCode;
  }
}
