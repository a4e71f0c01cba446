package io.sealift.cli.terminal;

import io.sealift.client.report.ShellWord;
import io.sealift.protocol.api.Remedy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * Writes command lines with the name by which the user has called the program, so that they can be
 * pasted.
 *
 * @param cluster the option that chose the cluster, and its value; or empty. Without it, a pasted
 *     hint would act on another cluster.
 * @param isSite whether the option names the directory of an installed site
 * @param trial the directory of the trial that the command has found. Without it, a hint to start
 *     or to restore the trial would use the working directory, and so another cluster.
 * @param account the one that an administrator acts for
 */
public record ProgramName(
    String calledAs,
    List<String> cluster,
    boolean isSite,
    Optional<Path> trial,
    Optional<String> account) {
  /** These work on the files of a cluster, so they have {@code --dir} but no {@code --context}. */
  private static final String FILE_COMMANDS = "up|restore";

  /** Only this one takes the directory of an installed site. Other commands use its login. */
  private static final String SITE_COMMANDS = "restore";

  private static final String WITHOUT_CLUSTER = "context|init|join|login|server";

  /** A mixin with a {@code --dir} that may name an installed site. */
  public interface SiteOption {
    /** False until the command has looked at the directory. */
    boolean isSite();
  }

  /** A mixin that finds a cluster, which may be a trial. */
  public interface TrialOption {
    /** Empty until the command has found its cluster. */
    Optional<Path> trial();
  }

  /** For the hints of a parsed command. */
  public static ProgramName of(CommandSpec command) {
    List<String> cluster = new ArrayList<>();
    for (String option : clusterOptions(command)) {
      command
          .findOption(option)
          .originalStringValues()
          .forEach(value -> cluster.addAll(List.of(option, value)));
    }
    return new ProgramName(
        command.root().name(),
        List.copyOf(cluster),
        mixin(command, SiteOption.class).filter(SiteOption::isSite).isPresent(),
        mixin(command, TrialOption.class).flatMap(TrialOption::trial),
        Optional.ofNullable(command.findOption(Remedy.ACCOUNT))
            .filter(any -> takesAccount(command))
            .map(OptionSpec::<String>getValue));
  }

  /** Other commands may have an option with the same name and another meaning. */
  public static boolean takesAccount(CommandSpec command) {
    return command.parent() != null
        && Remedy.takesAccount(command.parent().name() + " " + command.name());
  }

  private static <T> Optional<T> mixin(CommandSpec command, Class<T> type) {
    return command.mixins().values().stream()
        .map(CommandSpec::userObject)
        .filter(type::isInstance)
        .map(type::cast)
        .findFirst();
  }

  private static List<String> clusterOptions(CommandSpec command) {
    List<String> options =
        command.name().matches(FILE_COMMANDS) ? List.of("--dir") : List.of("--dir", "--context");
    // Other commands with only one of the options mean something else by it.
    return command.optionsMap().keySet().containsAll(options) ? options : List.of();
  }

  /** Returns a command line that can be pasted. The command has one or two words. */
  public String command(String command, Object... arguments) {
    return line(Remedy.of("", command, arguments));
  }

  /** Returns the remedy with its purpose. */
  public String hint(Remedy remedy) {
    return remedy.purpose() + ": " + line(remedy);
  }

  /** Returns a sentence that ends with its remedy, if it has one. */
  public String after(String text, Optional<Remedy> remedy) {
    return remedy.map(command -> text + "; " + hint(command)).orElse(text);
  }

  private String line(Remedy remedy) {
    List<String> words = new ArrayList<>(List.of(remedy.command().split(" ", -1)));
    if (takesCluster(words.get(0))) {
      words.addAll(cluster);
    } else if (words.get(0).matches(FILE_COMMANDS)) {
      trial.ifPresent(directory -> words.addAll(List.of("--dir", directory.toString())));
    }
    words.addAll(account.map(remedy::forAccount).orElse(remedy).arguments());
    return calledAs + " " + words.stream().map(ShellWord::quoted).collect(Collectors.joining(" "));
  }

  private boolean takesCluster(String command) {
    if (isSite) {
      return command.matches(SITE_COMMANDS);
    }
    return command.matches(FILE_COMMANDS)
        ? cluster.indexOf("--dir") == 0
        : !command.matches(WITHOUT_CLUSTER);
  }
}
