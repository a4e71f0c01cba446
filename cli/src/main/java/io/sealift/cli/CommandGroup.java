package io.sealift.cli;

import io.sealift.cli.help.CommandHelp;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import picocli.CommandLine;

/**
 * A command that only has subcommands, which it creates lazily. Creating all of them would take
 * longer than most commands run, so it creates only the one that the command line names.
 */
public final class CommandGroup {
  private final String name;
  private final String description;
  private final Map<String, Entry> commands = new LinkedHashMap<>();

  private record Entry(Supplier<?> factory, List<String> description) {}

  public CommandGroup(String name, String description) {
    this.name = name;
    this.description = description;
  }

  /**
   * Adds a subcommand: a group, or an object that picocli takes as a command.
   *
   * @param description the subcommand's help text; needed only if its class implements several
   *     commands, and so has no help text in its annotation
   */
  public void add(String command, Supplier<?> factory, String... description) {
    commands.put(command, new Entry(factory, List.of(description)));
  }

  /**
   * Builds the picocli command for this group, with its subcommands.
   *
   * @param arguments the arguments after the group's name; if the first names a subcommand, only
   *     that one is created
   */
  CommandLine build(List<String> arguments) {
    CommandLine group = CommandHelp.group(name, description);
    boolean namesSubcommand = !arguments.isEmpty() && commands.containsKey(arguments.get(0));
    List<String> remainingArguments =
        namesSubcommand ? arguments.subList(1, arguments.size()) : List.of();
    commands.forEach((command, entry) -> {
      if (!namesSubcommand || command.equals(arguments.get(0))) {
        Object created = entry.factory().get();
        CommandLine subcommand =
            created instanceof CommandGroup inner
                ? inner.build(remainingArguments)
                : created instanceof CommandLine commandLine
                    ? commandLine
                    : new CommandLine(created);
        if (!entry.description().isEmpty()) {
          subcommand
              .getCommandSpec()
              .usageMessage()
              .description(entry.description().toArray(String[]::new));
        }
        group.addSubcommand(command, subcommand);
      }
    });
    return group;
  }
}
