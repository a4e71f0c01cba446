package io.sealift.cli.help;

import io.sealift.client.ClientSettings;
import io.sealift.client.report.ExitCode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Spec;

/** The parts of {@code --help} that all commands share: groups, variables, examples, exit codes. */
public final class CommandHelp {
  private static final String SHORT_LIST_SECTION = "shortList";
  private static final int NAME_COLUMNS = 16;

  /** The environment variables that choose a cluster, with their meaning. */
  static final Map<String, String> VARIABLES = variables();

  private CommandHelp() {}

  private static Map<String, String> variables() {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put(ClientSettings.LOGIN, "A whole login, from 'account key-create'.");
    variables.put(ClientSettings.DIRECTORY, "Directory of a cluster, like --dir.");
    variables.put(ClientSettings.ENDPOINT, "Address of a coordinator.");
    variables.put(ClientSettings.ACCESS_KEY_ID, "Access key for that address.");
    variables.put(ClientSettings.ACCESS_KEY_SECRET, "Secret of that access key.");
    variables.put(ClientSettings.AUTHORITIES, "The cluster's ca.pem, for an https address.");
    return variables;
  }

  /** Commands under one heading of the program's help. */
  public record Group(String heading, List<String> commands) {
    public Group(String heading, String... commands) {
      this(heading, List.of(commands));
    }
  }

  /**
   * Gives the program and all its commands their standard options and their help.
   *
   * @param sourceCommands the extra commands that the launcher script offers in a source checkout;
   *     otherwise empty
   */
  public static void configure(CommandLine root, List<Group> groups, String sourceCommands) {
    configureRecursively(root);
    root.getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, new CommandList(groups));
    root.getHelpSectionMap().put(SHORT_LIST_SECTION, new ShortCommandList(groups, sourceCommands));
    root.getCommandSpec()
        .usageMessage()
        .sectionKeys(
            List.of(
                UsageMessageSpec.SECTION_KEY_SYNOPSIS_HEADING,
                UsageMessageSpec.SECTION_KEY_SYNOPSIS,
                UsageMessageSpec.SECTION_KEY_DESCRIPTION,
                SHORT_LIST_SECTION))
        .commandListHeading("");
  }

  private static void configureRecursively(CommandLine commandLine) {
    Map<String, String> exitCodes = new LinkedHashMap<>();
    for (ExitCode code : ExitCode.values()) {
      exitCodes.put(Integer.toString(code.value()), code.meaning());
    }
    CommandSpec spec = commandLine.getCommandSpec();
    spec.mixinStandardHelpOptions(true).version("sealift " + VersionCommand.version());
    spec.usageMessage()
        .exitCodeListHeading("%nExit codes:%n")
        .exitCodeList(exitCodes)
        .sortOptions(false)
        .footer(footer(spec));
    if (spec.usageMessage().customSynopsis().length == 0) {
      spec.usageMessage().customSynopsis(synopsis(spec).replace("%", "%%"));
    }
    commandLine.getSubcommands().values().stream()
        .distinct()
        .forEach(CommandHelp::configureRecursively);
  }

  /**
   * Builds a command's usage line, which lists only the positional arguments and the required
   * options.
   */
  private static String synopsis(CommandSpec spec) {
    StringBuilder text = new StringBuilder(spec.qualifiedName());
    for (PositionalParamSpec argument : spec.positionalParameters()) {
      String label = argument.paramLabel() + (argument.isMultiValue() ? "..." : "");
      text.append(' ').append(argument.arity().min() == 0 ? "[" + label + "]" : label);
    }
    for (OptionSpec option : spec.options()) {
      if (option.required()) {
        text.append(' ').append(option.longestName()).append('=').append(option.paramLabel());
      }
    }
    return text + (spec.subcommands().isEmpty() ? "" : " COMMAND") + " [OPTIONS]";
  }

  private static String[] footer(CommandSpec spec) {
    List<String> lines = new ArrayList<>();
    if (spec.parent() == null) {
      lines.addAll(List.of("", "Environment:"));
      VARIABLES.forEach((name, meaning) -> lines.add("  %-26s %s".formatted(name, meaning)));
    } else if (spec.optionsMap().containsKey("--context")
        && spec.optionsMap().containsKey("--dir")) {
      lines.addAll(
          List.of(
              "",
              "Environment: "
                  + ClientSettings.DIRECTORY
                  + " and others,"
                  + " see '"
                  + spec.root().name()
                  + " help --all'"));
    }
    List<String> examples = CommandExamples.of(spec);
    if (!examples.isEmpty()) {
      lines.addAll(List.of("", "Examples:"));
      examples.forEach(example -> lines.add("  " + spec.root().name() + " " + example));
    }
    return lines.stream().map(line -> line.replace("%", "%%")).toArray(String[]::new);
  }

  /** Creates a command that only has subcommands. By itself it prints its help. */
  public static CommandLine group(String name, String description) {
    CommandLine commandLine = new CommandLine(new HelpOnlyCommand());
    commandLine.getCommandSpec().name(name).usageMessage().description(description);
    return commandLine;
  }

  @Command
  private static final class HelpOnlyCommand implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Override
    public Integer call() {
      spec.commandLine().usage(spec.commandLine().getOut());
      return ExitCode.DONE.value();
    }
  }

  // Renders the command list in the help. A record starts faster than a lambda here, because class
  // data sharing cannot archive lambdas for picocli's interfaces (old class file version).
  private record CommandList(List<Group> groups) implements IHelpSectionRenderer {
    @Override
    public String render(Help help) {
      StringBuilder text = new StringBuilder();
      Map<String, CommandLine> commands = help.commandSpec().subcommands();
      for (Group group : groups) {
        text.append("%n%s:%n".formatted(group.heading()));
        for (String name : group.commands()) {
          CommandLine command = commands.get(name);
          if (command != null) {
            text.append("  ")
                .append(help.colorScheme().commandText(name))
                .append(" ".repeat(NAME_COLUMNS - name.length()))
                .append(command.getCommandSpec().usageMessage().description()[0])
                .append(System.lineSeparator());
          }
        }
      }
      return text.toString();
    }
  }
}
