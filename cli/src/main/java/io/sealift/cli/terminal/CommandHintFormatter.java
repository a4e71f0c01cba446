package io.sealift.cli.terminal;

import io.sealift.client.report.ShellQuoting;
import io.sealift.protocol.api.Remedy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Formats the commands that messages suggest. Each repeats the program name, cluster and account of
 * the current command, so that the user can paste it.
 *
 * @param clusterArguments the option that chose the cluster, and its value; or empty. Without it, a
 *     pasted hint would act on another cluster.
 * @param isSite whether the option names the directory of an installed site
 * @param trial the directory of the local {@code sealift up} cluster in use, if any. Suggested
 *     {@code up} and {@code restore} commands need it as {@code --dir}.
 * @param account the account that an administrator acts for
 */
public record CommandHintFormatter(
    String programName,
    List<String> clusterArguments,
    boolean isSite,
    Optional<Path> trial,
    Optional<String> account) {
  /**
   * Commands that work on a cluster's files, and so have {@code --dir} but no {@code --context}.
   */
  private static final String FILE_COMMANDS = "up|restore";

  /**
   * A regular expression for the commands whose suggested command lines repeat the user's {@code
   * --dir} when it names an installed site. All other commands find such a cluster through a saved
   * login.
   */
  private static final String SITE_COMMANDS = "restore";

  private static final String CLUSTERLESS_COMMANDS = "context|init|join|login|server";

  /**
   * Implemented by a picocli mixin if its {@code --dir} option may be the directory of an installed
   * site, and not only that of a local {@code sealift up} cluster.
   */
  public interface SiteOption {
    /**
     * Whether {@code --dir} names an installed site. False until the command has inspected the
     * directory.
     */
    boolean isSite();
  }

  /**
   * Implemented by a picocli mixin that selects the cluster, to tell whether it is a local trial
   * cluster from {@code sealift up}.
   */
  public interface TrialOption {
    /**
     * Returns the directory of the local {@code sealift up} cluster that the command uses. Empty
     * for other clusters, or before the lookup.
     */
    Optional<Path> trial();
  }

  /** Captures the program's name and the cluster options of a parsed command. */
  public static CommandHintFormatter of(CommandSpec command) {
    List<String> clusterArguments = new ArrayList<>();
    for (String option : clusterOptions(command)) {
      command
          .findOption(option)
          .originalStringValues()
          .forEach(value -> clusterArguments.addAll(List.of(option, value)));
    }
    return new CommandHintFormatter(
        command.root().name(),
        List.copyOf(clusterArguments),
        findMixin(command, SiteOption.class).filter(SiteOption::isSite).isPresent(),
        findMixin(command, TrialOption.class).flatMap(TrialOption::trial),
        takesAccount(command)
            ? Optional.ofNullable(command.findOption(Remedy.ACCOUNT_OPTION))
                .map(OptionSpec::<String>getValue)
            : Optional.empty());
  }

  /**
   * Whether an administrator can run this command on behalf of another account, by passing {@code
   * --account}.
   */
  public static boolean takesAccount(CommandSpec command) {
    return command.parent() != null
        && Remedy.takesAccount(command.parent().name() + " " + command.name());
  }

  private static <T> Optional<T> findMixin(CommandSpec command, Class<T> type) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  private static List<String> clusterOptions(CommandSpec command) {
    List<String> options =
        command.name().matches(FILE_COMMANDS) ? List.of("--dir") : List.of("--dir", "--context");
    // These options select the cluster only if the command has all of them. Otherwise they mean
    // something else, as in 'login --context', and must not be copied into hints.
    return command.optionsMap().keySet().containsAll(options) ? options : List.of();
  }

  /**
   * Formats a command line that the user can paste. {@code command} is a subcommand such as {@code
   * "job watch"}.
   */
  public String command(String command, Object... arguments) {
    return formatCommandLine(Remedy.of("", command, arguments));
  }

  /** Formats a suggested command as {@code purpose: command line}. */
  public String hint(Remedy remedy) {
    return remedy.purpose() + ": " + formatCommandLine(remedy);
  }

  /** Appends the suggested command, if there is one, to a message. */
  public String appendRemedy(String text, Optional<Remedy> remedy) {
    return remedy.map(fix -> text + "; " + hint(fix)).orElse(text);
  }

  private String formatCommandLine(Remedy remedy) {
    List<String> commandLine = new ArrayList<>(List.of(remedy.command().split(" ", -1)));
    if (takesCluster(commandLine.get(0))) {
      commandLine.addAll(clusterArguments);
    } else if (commandLine.get(0).matches(FILE_COMMANDS)) {
      trial.ifPresent(directory -> commandLine.addAll(List.of("--dir", directory.toString())));
    }
    commandLine.addAll(account.map(remedy::forAccount).orElse(remedy).arguments());
    return programName
        + " "
        + commandLine.stream().map(ShellQuoting::quoted).collect(Collectors.joining(" "));
  }

  private boolean takesCluster(String command) {
    if (isSite) {
      return command.matches(SITE_COMMANDS);
    }
    return command.matches(FILE_COMMANDS)
        ? clusterArguments.indexOf("--dir") == 0
        : !command.matches(CLUSTERLESS_COMMANDS);
  }
}
