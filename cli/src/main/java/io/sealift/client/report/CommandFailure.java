package io.sealift.client.report;

import io.sealift.protocol.api.Remedy;
import java.util.Optional;

/** Ends a command with one line for its user and an exit code. */
public final class CommandFailure extends Exception implements FailureWithRemedy {
  private final ExitCode exitCode;
  private transient Optional<Remedy> remedy = Optional.empty();

  public CommandFailure(ExitCode exitCode, String message) {
    super(message);
    this.exitCode = exitCode;
  }

  /** Creates a failure with its cause, which users do not see. */
  public CommandFailure(ExitCode exitCode, String message, Throwable cause) {
    super(message, cause);
    this.exitCode = exitCode;
  }

  /** Creates a failure for invalid command-line arguments. */
  public static CommandFailure usage(String message) {
    return new CommandFailure(ExitCode.USAGE, message);
  }

  public static CommandFailure usage(String message, Throwable cause) {
    return new CommandFailure(ExitCode.USAGE, message, cause);
  }

  /** Creates a failure for a command that is rejected because of its input or an object's state. */
  public static CommandFailure refused(String message) {
    return new CommandFailure(ExitCode.REFUSED, message);
  }

  public static CommandFailure refused(String message, Throwable cause) {
    return new CommandFailure(ExitCode.REFUSED, message, cause);
  }

  /** Creates a failure for an object that the user has named but that does not exist. */
  public static CommandFailure notFound(String message) {
    return new CommandFailure(ExitCode.NOT_FOUND, message);
  }

  public static CommandFailure notFound(String message, Throwable cause) {
    return new CommandFailure(ExitCode.NOT_FOUND, message, cause);
  }

  /** Creates the failure of a valid command that could not be carried out. */
  public static CommandFailure failed(String message) {
    return new CommandFailure(ExitCode.FAILED, message);
  }

  public static CommandFailure failed(String message, Throwable cause) {
    return new CommandFailure(ExitCode.FAILED, message, cause);
  }

  /**
   * Attaches a remedy: a command that the user can run. Use this instead of writing the command
   * into the message.
   */
  public CommandFailure with(Remedy command) {
    remedy = Optional.of(command);
    return this;
  }

  @Override
  public String reason() {
    return String.valueOf(super.getMessage());
  }

  @Override
  public Optional<Remedy> remedy() {
    return remedy;
  }

  @Override
  public String getMessage() {
    return remedy.map(command -> command.appendTo(reason())).orElse(reason());
  }

  public ExitCode exitCode() {
    return exitCode;
  }
}
