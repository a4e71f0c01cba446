package io.sealift.protocol.api;

import io.sealift.protocol.message.TextSanitizer;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A command that solves a problem or shows its cause. A client adds the name of the program, and
 * quotes the arguments for its shell.
 *
 * @param purpose the words before the command, such as {@code to see why}
 * @param command such as {@code image list}
 * @param arguments not quoted; the user replaces a word in capitals, such as {@code FILE}
 */
public record Remedy(String purpose, String command, List<String> arguments) {
  /** The option with which an administrator acts for another account. */
  public static final String ACCOUNT_OPTION = "--account";

  /**
   * A regular expression for the commands that only an image's owner runs. It lacks {@code copy}
   * and {@code follow}, because other accounts run them on a shared image.
   */
  public static final String OWNER_ONLY_COMMANDS_REGEX =
      "image (replicate|rollback|withdraw|release|pin|unpin|verify|repair|delete)";

  private static final Pattern TAKES_ACCOUNT =
      Pattern.compile(
          String.join(
              "|",
              OWNER_ONLY_COMMANDS_REGEX,
              "image (list|show|copy|follow)",
              "key (list|show|enable|cancel-deletion)",
              "(job|operation) [a-z]+"));

  public Remedy {
    arguments = arguments.stream().map(TextSanitizer::of).toList();
  }

  public static Remedy of(String purpose, String command, Object... arguments) {
    return new Remedy(purpose, command, Stream.of(arguments).map(String::valueOf).toList());
  }

  /**
   * Returns a remedy that suggests the {@code restore} command with its required arguments and the
   * given options.
   */
  public static Remedy restore(String purpose, String... options) {
    Stream<String> requiredArguments = Stream.of("FILE", "--recovery-key", "KEYFILE");
    return new Remedy(
        purpose, "restore", Stream.concat(requiredArguments, Stream.of(options)).toList());
  }

  /** Whether a command, such as {@code image repair}, accepts the option {@code --account}. */
  public static boolean takesAccount(String command) {
    return TAKES_ACCOUNT.matcher(command).matches();
  }

  /**
   * Returns this command with {@code --account OWNER} added, so that an administrator can run it
   * for the owner. Commands that do not take the option stay unchanged.
   */
  public Remedy forAccount(Object owner) {
    if (!takesAccount(command) || arguments.contains(ACCOUNT_OPTION)) {
      return this;
    }
    return of(
        purpose,
        command,
        Stream.concat(arguments.stream(), Stream.of(ACCOUNT_OPTION, owner)).toArray());
  }

  /**
   * Returns {@code TEXT; PURPOSE: sealift COMMAND ARGUMENTS}, for outputs that have no separate
   * field for a suggested command.
   */
  public String appendTo(String text) {
    return "%s; %s: sealift %s %s"
        .formatted(text, purpose, command, String.join(" ", arguments))
        .stripTrailing();
  }
}
