package io.sealift.system.documentation;

import static java.util.function.Function.identity;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;

import io.sealift.app.Sealift;
import io.sealift.client.report.ExitCode;
import java.io.InputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Writes the list of all commands, from the declarations that {@code --help} shows. */
final class CommandsPage {
  /** An option that this many commands have with the same meaning is explained only once. */
  private static final int COMMON = 15;

  private CommandsPage() {}

  static String write() {
    CommandSpec program = Sealift.program(Map.of(), InputStream.nullInputStream()).getCommandSpec();
    List<CommandSpec> commands = descendants(program).toList();
    List<Argument> common =
        commands.stream()
            .flatMap(CommandsPage::arguments)
            .collect(groupingBy(identity(), LinkedHashMap::new, counting()))
            .entrySet()
            .stream()
            .filter(uses -> uses.getKey().usage().startsWith("-") && uses.getValue() >= COMMON)
            .map(Map.Entry::getKey)
            .toList();

    return """
    | command | purpose |
    |---|---|
    %s
    ## Exit codes

    | code | meaning |
    |---|---|
    %s
    ## Common options

    %s%s\
    """
        .formatted(
            children(program).map(CommandsPage::indexRow).collect(joining()),
            Stream.of(ExitCode.values())
                .map(code -> "| %d | %s |\n".formatted(code.value(), code.meaning()))
                .collect(joining()),
            table(common),
            commands.stream().map(command -> section(command, common)).collect(joining()));
  }

  private record Argument(String usage, String meaning) {}

  private static Stream<CommandSpec> children(CommandSpec command) {
    return command.subcommands().values().stream()
        .distinct()
        .map(CommandLine::getCommandSpec)
        .filter(child -> !child.usageMessage().hidden());
  }

  private static Stream<CommandSpec> descendants(CommandSpec command) {
    return children(command).flatMap(child -> Stream.concat(Stream.of(child), descendants(child)));
  }

  private static String indexRow(CommandSpec command) {
    return "| [%1$s](#sealift-%1$s) | %2$s |\n"
        .formatted(command.name(), markdown(command.usageMessage().description()[0]));
  }

  private static String section(CommandSpec command, List<Argument> common) {
    String heading = command.parent().parent() == null ? "##" : "###";
    String text =
        "\n%s %s\n\n%s\n"
            .formatted(
                heading, command.qualifiedName(), markdown(command.usageMessage().description()));
    if (!command.subcommands().isEmpty()) {
      return text;
    }

    List<Argument> own = arguments(command).filter(argument -> !common.contains(argument)).toList();
    String shared =
        arguments(command)
            .filter(common::contains)
            .map(argument -> "`" + argument.usage().split("=", -1)[0] + "`")
            .collect(joining(", "));
    return text
        + "\n```text\n%s\n```\n"
            .formatted(String.join("\n", command.usageMessage().customSynopsis()).formatted())
        + (own.isEmpty() ? "" : "\n" + table(own))
        + (shared.isEmpty() ? "" : "\n[Common options](#common-options): " + shared + "\n");
  }

  private static Stream<Argument> arguments(CommandSpec command) {
    return Stream.concat(
        command.positionalParameters().stream()
            .filter(parameter -> !parameter.hidden())
            .map(parameter ->
                new Argument(parameter.paramLabel(), markdown(parameter.description()))),
        command.options().stream()
            .filter(option -> !option.hidden() && !option.usageHelp() && !option.versionHelp())
            .map(option -> new Argument(usage(option), markdown(option.description()))));
  }

  private static String usage(OptionSpec option) {
    String names = String.join(", ", option.names());
    return option.typeInfo().isBoolean() || option.arity().max() == 0
        ? names
        : names + "=" + option.paramLabel();
  }

  private static String table(List<Argument> arguments) {
    return arguments.stream()
        .map(argument ->
            "| `%s` | %s |\n".formatted(argument.usage().replace("|", "\\|"), argument.meaning()))
        .collect(joining("", "| argument | meaning |\n|---|---|\n", ""));
  }

  /** The help is plain text, so each character that Markdown would interpret is escaped. */
  private static String markdown(String... lines) {
    return String.join(" ", lines)
        .replace("%n", " ")
        .replace("%%", "%")
        .replaceAll("\\s+", " ")
        .replaceAll("[\\\\*|\\[`]", "\\\\$0")
        .replace("<", "&lt;")
        .strip();
  }
}
