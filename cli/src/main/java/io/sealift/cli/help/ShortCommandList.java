package io.sealift.cli.help;

import java.util.List;
import picocli.CommandLine.Help;
import picocli.CommandLine.IHelpSectionRenderer;

/**
 * Explains the everyday commands and names all others, so that the program's help fits on 24 lines.
 *
 * @param sourceCommands the extra commands that the launcher script offers in a source checkout;
 *     otherwise empty
 */
record ShortCommandList(List<CommandHelp.Group> groups, String sourceCommands)
    implements IHelpSectionRenderer {
  private static final String ROW_FORMAT = "%-19s%s%n";
  private static final String EVERYDAY_COMMANDS =
      """

      Everyday:
        image import     Import a disk file as the next version of its name.
        image replicate  Bring each new version to other regions.
        image copy       Copy one version.
        image list       Show which region has which version.
        image rollback   Go back to the version before.
        disk create      Create an encrypted disk for a VM.
        status           Show the regions and all warnings.
        console          Open the web console.

      """;

  @Override
  public String render(Help help) {
    StringBuilder text = new StringBuilder(EVERYDAY_COMMANDS);
    for (CommandHelp.Group group : groups) {
      text.append(ROW_FORMAT.formatted(group.heading() + ":", String.join(", ", group.commands())));
    }
    if (!sourceCommands.isEmpty()) {
      text.append(ROW_FORMAT.formatted("Source tree:", sourceCommands));
    }
    return text
        + "%nSee '%1$s help COMMAND', or '%1$s help --all'.%n".formatted(help.commandSpec().name());
  }
}
