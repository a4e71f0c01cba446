package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.RestFailure;
import io.sealift.client.download.DownloadUrl;
import io.sealift.client.failure.FailureClassifier;
import io.sealift.client.report.ExitCode;
import io.sealift.client.report.FailureWithRemedy;
import io.sealift.client.trust.SshKeyText;
import io.sealift.protocol.message.TextSanitizer;
import io.sealift.runtime.file.DataFormat;
import io.sealift.security.authority.LoginString;
import java.io.IOException;
import java.io.PrintWriter;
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
    return report(FailureClassifier.exitCode(exception), message, command);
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
      return FailureClassifier.message(cause);
    }
    CommandLine command = exception.getCommandLine();
    if (exception instanceof CommandLine.UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      String argument = FailureClassifier.firstLine(unmatched.getUnmatched().get(0));
      return command.getSubcommands().isEmpty()
          ? "unexpected argument \"%s\"%s"
              .formatted(
                  argument, takesList(command) ? "; write a list with commas and no spaces" : "")
          : "unknown command \"%s\"".formatted(argument);
    }
    boolean isEarlyOption =
        exception instanceof CommandLine.UnmatchedArgumentException
            && !command.getSubcommands().isEmpty();
    return FailureClassifier.firstLine(String.valueOf(exception.getMessage()))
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

  /**
   * Returns the error message for the user, followed by the suggested command if the exception has
   * one.
   */
  public static String message(Exception exception, CommandHintFormatter hints) {
    return exception instanceof FailureWithRemedy withRemedy
        ? hints.appendRemedy(withRemedy.reason(), withRemedy.remedy())
        : FailureClassifier.message(exception);
  }
}
