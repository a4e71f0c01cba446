package io.sealift.cli.terminal;

import io.sealift.api.Remedy;
import io.sealift.client.report.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Writes command lines with the name by which the user has called the program, so that they can be
 * pasted.
 *
 * @param cluster the option that chose the cluster, and its value; or empty. Without it, a pasted
 *     hint would act on another cluster.
 * @param isSite whether the option names the directory of an installed site
 */
public record ProgramName(String calledAs, List<String> cluster, boolean isSite) {
  /** These work on the files of a cluster, so they have {@code --dir} but no {@code --context}. */
  private static final String FILE_COMMANDS = "up|backup|restore";

  /** Only these take the directory of an installed site. Other commands use its login. */
  private static final String SITE_COMMANDS = "backup|restore";

  private static final String WITHOUT_CLUSTER = "context|init|join|login|server";

  /** A mixin with a {@code --dir} that may name an installed site. */
  public interface SiteOption {
    /** False until the command has looked at the directory. */
    boolean isSite();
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
    boolean isSite =
        command.mixins().values().stream()
            .anyMatch(mixin -> mixin.userObject() instanceof SiteOption option && option.isSite());
    return new ProgramName(command.root().name(), List.copyOf(cluster), isSite);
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
    }
    words.addAll(remedy.arguments());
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
