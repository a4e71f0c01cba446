package io.sealift.cli.help;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ExitCode;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code help image copy}: the same as {@code image copy --help}. */
@Command(name = "help", description = "Show the help of a command.")
public final class HelpCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description = "The command, as 'image copy'; without it, all commands are listed.")
  private List<String> commandPath = List.of();

  @Option(names = "--all", description = "Describe all commands, the variables and the exit codes.")
  private boolean showAll;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws CommandFailure {
    CommandLine command = spec.root().commandLine();
    for (String word : commandPath) {
      CommandLine subcommand = command.getSubcommands().get(word);
      if (subcommand == null) {
        throw CommandFailure.usage(
            "there is no command '%s'; '%s' lists all"
                .formatted(String.join(" ", commandPath), spec.qualifiedName()));
      }
      command = subcommand;
    }
    if (showAll) {
      // The top-level command is set up to hide some help sections. For --all, give it the section
      // list of this 'help' command, which is complete.
      command.setHelpSectionKeys(spec.usageMessage().sectionKeys());
    }
    command.usage(spec.commandLine().getOut());
    return ExitCode.DONE.value();
  }
}
