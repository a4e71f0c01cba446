package io.sealift.cli.command;

import io.sealift.cli.terminal.CommandHintFormatter;
import io.sealift.client.RestFailure;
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
      Exception problem, CommandLine command, CommandLine.ParseResult parsed) throws Exception {
    if (problem instanceof InterruptedException) {
      Thread.currentThread().interrupt();
    }
    return report(problem, command);
  }

  /** Prints the failure, and returns the exit code. */
  static int report(Exception problem, CommandLine command) {
    Optional<DataFormat.OtherFormatException> format = DataFormat.refusalIn(problem);
    if (format.isPresent()) {
      return report(ExitCode.REFUSED, String.valueOf(format.get().getMessage()), command);
    }
    CommandHintFormatter program = CommandHintFormatter.of(command.getCommandSpec());
    String message =
        problem instanceof RestFailure refusal
            ? program.appendRemedy(
                FieldToOptionMapper.of(command.getParseResult())
                    .describe(refusal.field(), refusal.reason()),
                refusal.remedy())
            : message(problem, program);
    return report(exitCode(problem), message, command);
  }

  private static int report(ExitCode code, String message, CommandLine command) {
    message.lines().forEach(line -> print(command.getErr(), line));
    if (command.getCommand() instanceof Subcommand failed) {
      failed.printout.failure(code, message);
    }
    return code.value();
  }

  @Override
  public int handleParseException(CommandLine.ParameterException problem, String[] args) {
    CommandLine command = problem.getCommandLine();
    if (refusesSecret(command, List.of(args))) {
      return ExitCode.USAGE.value();
    }

    String message = DownloadUrl.withoutSecrets(message(problem), args);
    print(command.getErr(), message);
    if (command.getCommand() instanceof Subcommand failed) {
      failed.printout.usageFailure(List.of(args), message);
    }
    if (problem instanceof CommandLine.UnmatchedArgumentException unmatched) {
      advice(unmatched).ifPresent(line -> print(command.getErr(), line));
    }
    boolean isUnknownOrMissing =
        problem instanceof CommandLine.UnmatchedArgumentException
            || problem instanceof CommandLine.MissingParameterException;
    if (isUnknownOrMissing
        && command.getCommandSpec().userObject() instanceof UsageHintProvider advice) {
      advice.usageAdvice().forEach(line -> print(command.getErr(), line));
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

  private static String message(CommandLine.ParameterException problem) {
    if (problem.getCause() instanceof IOException path) {
      return message(path);
    }
    CommandLine command = problem.getCommandLine();
    if (problem instanceof CommandLine.UnmatchedArgumentException unmatched
        && !unmatched.isUnknownOption()) {
      String word = firstLine(unmatched.getUnmatched().get(0));
      return command.getSubcommands().isEmpty()
          ? "unexpected argument \"%s\"%s"
              .formatted(word, takesList(command) ? "; write a list with commas and no spaces" : "")
          : "unknown command \"%s\"".formatted(word);
    }
    boolean isEarlyOption =
        problem instanceof CommandLine.UnmatchedArgumentException
            && !command.getSubcommands().isEmpty();
    return firstLine(String.valueOf(problem.getMessage()))
        + (isEarlyOption ? "; options follow the command" : "");
  }

  private static boolean takesList(CommandLine command) {
    return command.getCommandSpec().args().stream()
        .anyMatch(argument -> !argument.splitRegex().isEmpty());
  }

  private static Optional<String> advice(CommandLine.UnmatchedArgumentException problem) {
    String typed = problem.getCommandLine().getCommandName() + " " + problem.getUnmatched().get(0);
    if (typed.matches("(region|image) (rename|move|mv)")) {
      return Optional.of(
          "to get another name, or to move a store, see"
              + " docs/guides/sites.md#rename-a-site-or-an-image");
    }
    return nearest(problem)
        .filter(name -> !DESTRUCTIVE.matcher(name).find())
        .map("did you mean %s?"::formatted);
  }

  // Finds the "did you mean" suggestion. Picocli suggests something for every word, so keep only
  // suggestions with the same first letter.
  private static Optional<String> nearest(CommandLine.UnmatchedArgumentException problem) {
    String given = problem.getUnmatched().get(0);
    for (CommandLine group : problem.getCommandLine().getSubcommands().values()) {
      if (group.getSubcommands().containsKey(given)) {
        return Optional.of("'%s %s'".formatted(group.getCommandName(), given));
      }
    }
    return problem.getSuggestions().stream()
        .filter(name -> !given.isEmpty() && name.startsWith(given.substring(0, 1)))
        .findFirst();
  }

  /**
   * Prints an error message with the program's name in front, without terminal control characters.
   */
  public static void print(PrintWriter err, String line) {
    err.println("sealift: " + TextSanitizer.printable(line));
    err.flush();
  }

  private static ExitCode exitCode(Exception problem) {
    if (problem instanceof CommandFailure failure) {
      return failure.exitCode();
    }
    if (problem instanceof RestFailure failure && failure.isClientError()) {
      return failure.isNotFound() ? ExitCode.NOT_FOUND : ExitCode.REFUSED;
    }
    if (problem instanceof UntrustedImageException || problem instanceof UntrustedPathException) {
      return ExitCode.REFUSED;
    }
    if (problem instanceof NoSuchFileException) {
      return ExitCode.NOT_FOUND;
    }
    return problem instanceof InterruptedException ? ExitCode.INTERRUPTED : ExitCode.FAILED;
  }

  /**
   * Returns the error message for the user, followed by the suggested command if the exception has
   * one.
   */
  public static String message(Exception problem, CommandHintFormatter program) {
    return problem instanceof FailureWithRemedy advised
        ? program.appendRemedy(advised.reason(), advised.remedy())
        : message(problem);
  }

  /** Returns the error message that the user sees for an exception. */
  public static String message(Exception problem) {
    if (problem instanceof NoSuchFileException missing) {
      return "no such file: " + missing.getFile();
    }
    if (problem instanceof AccessDeniedException denied) {
      // Name the service user in the message if the process started as root. Root is never denied
      // access, so the process must have switched to that user.
      return EffectiveUser.startedAsRoot()
          ? "no permission: %s; if the services use it, it must exist and belong to the user %s"
              .formatted(denied.getFile(), ServiceUser.NAME)
          : "no permission: " + denied.getFile();
    }
    if (problem instanceof FileSystemException file) {
      return "%s: %s".formatted(file.getFile(), reason(file));
    }
    if (problem instanceof UncheckedIOException unchecked && unchecked.getCause() != null) {
      return message(unchecked.getCause());
    }
    if (problem instanceof InterruptedException) {
      return "interrupted";
    }
    Optional<String> refused = TlsErrorClassifier.of(problem);
    if (refused.isPresent() && !String.valueOf(problem.getMessage()).contains(refused.get())) {
      return "%s: the server's certificate %s"
          .formatted(firstLine(String.valueOf(problem.getMessage())), refused.get());
    }
    if (problem instanceof CommandFailure) {
      return String.valueOf(problem.getMessage());
    }
    String text = problem.getMessage() == null ? "" : firstLine(problem.getMessage());
    boolean expected = problem instanceof IOException;
    return expected && !text.isEmpty() ? text : problem.getClass().getSimpleName() + ": " + text;
  }

  /** Describes a file error, also for exception types that carry no reason. */
  private static String reason(FileSystemException problem) {
    if (problem.getReason() != null) {
      return problem.getReason();
    }
    if (problem instanceof FileAlreadyExistsException) {
      return "a file with this name exists";
    }
    if (problem instanceof DirectoryNotEmptyException) {
      return "the directory is not empty";
    }
    return problem instanceof NotDirectoryException
        ? "is not a directory"
        : problem.getClass().getSimpleName();
  }

  private static String firstLine(String text) {
    return text.lines().findFirst().orElse("");
  }
}
