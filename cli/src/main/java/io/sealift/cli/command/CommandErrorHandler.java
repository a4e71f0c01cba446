package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.RestFailure;
import io.sealift.client.disk.LocalFileException;
import io.sealift.client.download.DownloadUrl;
import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.client.trust.SshKeyText;
import io.sealift.client.trust.UntrustedImageException;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.privilege.EffectiveUser;
import io.sealift.runtime.privilege.ServiceUser;
import io.sealift.runtime.privilege.UntrustedPathException;
import io.sealift.security.authority.LoginString;
import io.sealift.security.tls.TlsErrorClassifier;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import picocli.CommandLine;

/** Turns a command's exception into a one-line error message and an exit code. */
public final class CommandErrorHandler
    implements CommandLine.IExecutionExceptionHandler, CommandLine.IParameterExceptionHandler {
  /**
   * Commands and options that delete something, end an access, or change what hosts boot. They are
   * never suggested, because users run a suggestion without reading its help.
   */
  private static final Pattern DESTRUCTIVE =
      Pattern.compile(
          "delet|remove|withdraw|rollback|release|restore|rebuild|cancel|disable|detach|rotate|unpin|unshare|accept-|new-key|force|replace|stop");

  @Override
  public int handleExecutionException(
      Exception exception, CommandLine command, CommandLine.ParseResult parsed) throws Exception {
    if (exception instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return report(exception, command);
  }

  /** Prints the failure, and returns the exit code. */
  static int report(Exception exception, CommandLine command) {
    Optional<DataFormat.OtherFormatException> formatError =
        DataFormat.findFormatException(exception);
    if (formatError.isPresent()) {
      return report(ExitCode.REFUSED, String.valueOf(formatError.get().getMessage()), command);
    }
    CommandHintFormatter hints = CommandHintFormatter.of(command.getCommandSpec());
    String message =
        exception instanceof RestFailure refusal
            ? hints.appendRemedy(
                FieldToOptionMapper.of(command.getParseResult())
                    .describe(refusal.field(), refusal.reason()),
                refusal.remedy())
            : message(exception, hints);
    return report(exitCode(exception), message, command);
  }

  private static int report(ExitCode code, String message, CommandLine command) {
    message.lines().forEach(line -> print(command.getErr(), line));
    if (command.getCommand() instanceof Subcommand subcommand) {
      subcommand.commandOutput.failure(code, message);
    }
    return code.value();
  }

  @Override
  public int handleParseException(CommandLine.ParameterException exception, String[] args) {
    CommandLine command = exception.getCommandLine();
    if (refusesSecret(command, List.of(args))) {
      return ExitCode.USAGE.value();
    }

    String message = DownloadUrl.withoutSecrets(message(exception), args);
    print(command.getErr(), message);
    if (command.getCommand() instanceof Subcommand subcommand) {
      subcommand.commandOutput.usageFailure(List.of(args), message);
    }
    if (exception instanceof CommandLine.UnmatchedArgumentException unmatched) {
      suggestion(unmatched).ifPresent(line -> print(command.getErr(), line));
    }
    boolean isUnknownOrMissing =
        exception instanceof CommandLine.UnmatchedArgumentException
            || exception instanceof CommandLine.MissingParameterException;
    if (isUnknownOrMissing
        && command.getCommandSpec().userObject() instanceof UsageHintProvider hints) {
      hints.usageAdvice().forEach(line -> print(command.getErr(), line));
    }
    print(command.getErr(), "try '%s --help'".formatted(command.getCommandSpec().qualifiedName()));
    return ExitCode.USAGE.value();
  }

  /**
   * Prints an error and returns true if an argument contains a login string or a private key. This
   * check comes first, because other errors might echo the argument.
   */
  public static boolean refusesSecret(CommandLine command, List<String> arguments) {
    if (SshKeyText.hasPrivateKey(String.join(" ", arguments))) {
      print(
          command.getErr(),
          "a private key must not be an argument, because other users see it: name its file, or use"
              + " --sign <(printenv VARIABLE)");
      return true;
    }
    boolean hasLogin = arguments.stream().anyMatch(LoginString::occursIn);
    if (hasLogin) {
      print(
          command.getErr(),
          "a login must not be an argument, because other users and the shell's history see"
              + " it: paste it when 'sealift login' asks, or set SEALIFT_LOGIN");
    }
    return hasLogin;
  }

  private static String message(CommandLine.ParameterException exception) {
    if (exception.getCause() instanceof IOException cause) {
      return message(cause);
    }
    CommandLine command = exception.getCommandLine();
    if (exception instanceof CommandLine.UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      String argument = firstLine(unmatched.getUnmatched().get(0));
      return command.getSubcommands().isEmpty()
          ? "unexpected argument \"%s\"%s"
              .formatted(
                  argument, takesList(command) ? "; write a list with commas and no spaces" : "")
          : "unknown command \"%s\"".formatted(argument);
    }
    boolean isEarlyOption =
        exception instanceof CommandLine.UnmatchedArgumentException
            && !command.getSubcommands().isEmpty();
    return firstLine(String.valueOf(exception.getMessage()))
        + (isEarlyOption ? "; options follow the command" : "");
  }

  private static boolean takesList(CommandLine command) {
    return command.getCommandSpec().args().stream()
        .anyMatch(argument -> !argument.splitRegex().isEmpty());
  }

  private static Optional<String> suggestion(CommandLine.UnmatchedArgumentException exception) {
    String input =
        exception.getCommandLine().getCommandName() + " " + exception.getUnmatched().get(0);
    if (input.matches("(region|image) (rename|move|mv)")) {
      return Optional.of(
          "to get another name, or to move a store, see"
              + " docs/guides/sites.md#rename-a-site-or-an-image");
    }
    return closestCommand(exception)
        .filter(name -> !DESTRUCTIVE.matcher(name).find())
        .map("did you mean %s?"::formatted);
  }

  // Finds the "did you mean" suggestion. Picocli suggests something for every word, so keep only
  // suggestions with the same first letter.
  private static Optional<String> closestCommand(CommandLine.UnmatchedArgumentException exception) {
    String argument = exception.getUnmatched().get(0);
    for (CommandLine group : exception.getCommandLine().getSubcommands().values()) {
      if (group.getSubcommands().containsKey(argument)) {
        return Optional.of("'%s %s'".formatted(group.getCommandName(), argument));
      }
    }
    return exception.getSuggestions().stream()
        .filter(name -> !argument.isEmpty() && name.startsWith(argument.substring(0, 1)))
        .findFirst();
  }

  /**
   * Prints an error message with the program's name in front, without terminal control characters.
   */
  public static void print(PrintWriter err, String line) {
    err.println("sealift: " + TextSanitizer.printable(line));
    err.flush();
  }

  /** Returns the exit code with which a command ends after this failure. */
  public static ExitCode exitCode(Exception exception) {
    if (exception instanceof CommandFailure failure) {
      return failure.exitCode();
    }
    if (exception instanceof RestFailure failure && failure.isClientError()) {
      return failure.isNotFound() ? ExitCode.NOT_FOUND : ExitCode.REFUSED;
    }
    if (exception instanceof UntrustedImageException
        || exception instanceof UntrustedPathException
        || exception instanceof LocalFileException.Damaged) {
      return ExitCode.REFUSED;
    }
    if (exception instanceof NoSuchFileException) {
      return ExitCode.NOT_FOUND;
    }
    return exception instanceof InterruptedException ? ExitCode.INTERRUPTED : ExitCode.FAILED;
  }

  /**
   * Returns the error message for the user, followed by the suggested command if the exception has
   * one.
   */
  public static String message(Exception exception, CommandHintFormatter hints) {
    return exception instanceof FailureWithRemedy withRemedy
        ? hints.appendRemedy(withRemedy.reason(), withRemedy.remedy())
        : message(exception);
  }

  /** Returns the error message that the user sees for an exception. */
  public static String message(Exception exception) {
    if (exception instanceof NoSuchFileException missing) {
      // Java replaces bytes that are invalid in the locale's encoding, and then looks for another
      // name.
      boolean isUnreadable =
          (missing.getFile() + System.getProperty("user.dir")).contains("\ufffd");
      return isUnreadable
          ? "cannot find %s: its name or that of the working directory is not in the encoding %s; rename it, or set LC_ALL to a locale with its encoding"
              .formatted(missing.getFile(), System.getProperty("sun.jnu.encoding"))
          // A URL without its scheme is taken for a path, and may have a password.
          : "no such file: "
              + String.valueOf(missing.getFile()).replaceFirst("[^/:]*:.*@", "USER:PASSWORD@");
    }
    if (exception instanceof AccessDeniedException denied) {
      // Name the service user in the message if the process started as root. Root is never denied
      // access, so the process must have switched to that user.
      return EffectiveUser.startedAsRoot()
          ? "no permission: %s; if the services use it, it must exist and belong to the user %s"
              .formatted(denied.getFile(), ServiceUser.NAME)
          : "no permission: " + denied.getFile();
    }
    if (exception instanceof FileSystemException fileError) {
      return "%s: %s".formatted(fileError.getFile(), reason(fileError));
    }
    if (exception instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      return message(unchecked.getCause());
    }
    if (exception instanceof InterruptedException) {
      return "interrupted";
    }
    Optional<String> tlsProblem = TlsErrorClassifier.of(exception);
    if (tlsProblem.isPresent()
        && !String.valueOf(exception.getMessage()).contains(tlsProblem.get())) {
      return "%s: the server's certificate %s"
          .formatted(firstLine(String.valueOf(exception.getMessage())), tlsProblem.get());
    }
    if (exception instanceof CommandFailure) {
      return String.valueOf(exception.getMessage());
    }
    String text = exception.getMessage() == null ? "" : firstLine(exception.getMessage());
    boolean isExpected = exception instanceof IOException;
    return isExpected && !text.isEmpty()
        ? text
        : exception.getClass().getSimpleName() + ": " + text;
  }

  /** Describes a file error, also for exception types that carry no reason. */
  private static String reason(FileSystemException exception) {
    if (exception.getReason() != null) {
      return exception.getReason();
    }
    if (exception instanceof FileAlreadyExistsException) {
      return "a file with this name exists";
    }
    if (exception instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    return exception instanceof NotDirectoryException
        ? "is not a directory"
        : exception.getClass().getSimpleName();
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
