package io.sealift.cli.help;

import io.sealift.client.report.ExitCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** The manual page of one command, in the format of {@code man}. */
public final class ManPage {
  private final CommandSpec command;
  private final StringBuilder text = new StringBuilder();

  private ManPage(CommandSpec command) {
    this.command = command;
  }

  /** The page's name, as {@code sealift-image-copy}. */
  public static String name(CommandLine command) {
    return command.getCommandSpec().qualifiedName("-");
  }

  public static String of(CommandLine command) {
    ManPage page = new ManPage(command.getCommandSpec());
    page.write(name(command));
    return page.text.toString();
  }

  private void write(String name) {
    String[] description = command.usageMessage().description();
    text.append(
        ".TH \"%s\" 1 \"\" \"Sealift %s\" \"Sealift\"%n"
            .formatted(name.toUpperCase(Locale.ROOT), VersionCommand.version()));
    appendSection("NAME", escape(name) + " \\- " + escape(description[0].replaceFirst("\\.$", "")));
    Help help = new Help(command, Help.defaultColorScheme(Help.Ansi.OFF));
    appendSection("SYNOPSIS", escape(help.synopsis(0).strip().replaceAll("\\s+", " ")));
    appendSection("DESCRIPTION", joinLines(description));
    appendSection("OPTIONS");
    command
        .positionalParameters()
        .forEach(parameter -> appendEntry(parameter.paramLabel(), parameter.description()));
    command.options().forEach(option -> appendEntry(usage(option), option.description()));
    List<String> seeAlso = new ArrayList<>();
    if (command.parent() != null) {
      seeAlso.add(command.parent().qualifiedName("-"));
    }
    command.subcommands().values().stream()
        .distinct()
        .forEach(subcommand -> seeAlso.add(name(subcommand)));
    if (command.parent() == null) {
      appendSection("ENVIRONMENT");
      CommandHelp.VARIABLES.forEach(this::appendEntry);
    }
    appendSection("EXIT STATUS");
    for (ExitCode code : ExitCode.values()) {
      appendEntry(Integer.toString(code.value()), code.meaning());
    }
    List<String> examples = CommandExamples.of(command);
    if (!examples.isEmpty()) {
      appendSection("EXAMPLES", ".nf");
      examples.forEach(example -> appendLine(escape(command.root().name() + " " + example)));
      appendLine(".fi");
    }
    appendSection("SEE ALSO", escape(String.join("(1), ", seeAlso) + "(1)"));
  }

  private static String usage(OptionSpec option) {
    String names = String.join(", ", option.names());
    return option.typeInfo().isBoolean() || option.arity().max() == 0
        ? names
        : names + "=" + option.paramLabel();
  }

  private void appendSection(String heading, String... lines) {
    appendLine(".SH " + heading);
    List.of(lines).forEach(this::appendLine);
  }

  private void appendEntry(String term, String... meaning) {
    appendLine(".TP");
    appendLine("\\fB" + escape(term) + "\\fR");
    appendLine(joinLines(meaning));
  }

  private void appendLine(String line) {
    text.append(line).append('\n');
  }

  /** Joins lines with explicit roff line breaks. */
  private static String joinLines(String... text) {
    return Stream.of(text).map(ManPage::escape).collect(Collectors.joining("\n.br\n"));
  }

  /** Escapes the characters that roff would interpret. */
  private static String escape(String text) {
    String escaped = text.replace("\\", "\\e").replace("-", "\\-").replace("%%", "%");
    return escaped.startsWith(".") || escaped.startsWith("'") ? "\\&" + escaped : escaped;
  }
}
