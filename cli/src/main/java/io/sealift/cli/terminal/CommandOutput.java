package io.sealift.cli.terminal;

import io.sealift.client.ApiJson;
import io.sealift.client.report.ExitCode;
import io.sealift.protocol.api.Consequence;
import io.sealift.protocol.message.TextSanitizer;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntSupplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * Prints a command's results on standard output: one JSON object or text for people, never both. As
 * a mixin, it gives the command the option {@code --json}.
 */
public final class CommandOutput {
  // "order = 1" lists --json after the command's other options in the help.
  @Option(names = "--json", order = 1, description = "Print one JSON object and nothing else.")
  private boolean asJson;

  @Spec(Spec.Target.MIXEE)
  private CommandSpec command = CommandSpec.create();

  private boolean hasPrinted;
  private final List<Consequence> consequences = new ArrayList<>();
  private IntSupplier columns = () -> Integer.MAX_VALUE;

  /**
   * Sets the maximum width of tables, in terminal columns. The supplier is called only when a table
   * is printed.
   */
  public void fitTo(IntSupplier width) {
    columns = width;
  }

  /** The width for tables. A pipe or a file has no limit. */
  public int columns() {
    return columns.getAsInt();
  }

  /** Whether the user asked for one JSON object and nothing else. */
  public boolean asJson() {
    return asJson;
  }

  /**
   * With {@code --json}, prints the fields of these records and maps as one object. A later field
   * replaces an earlier one. A coordinator's response is printed in full, including JSON fields
   * that this Sealift version does not know.
   */
  public void result(Object... parts) {
    if (asJson) {
      Object listed = consequences.isEmpty() ? Map.of() : Map.of("consequences", consequences);
      print(TextSanitizer.escapedJson(ApiJson.line(ApiJson.merged(ApiJson.merged(parts), listed))));
    }
  }

  /** Collects the consequences of the command's requests, for its result. */
  public void addConsequences(List<Consequence> listed) {
    listed.stream().filter(entry -> !consequences.contains(entry)).forEach(consequences::add);
  }

  /** Returns the lines for the consequences since the last call; none with {@code --json}. */
  public List<String> takeConsequenceLines() {
    if (asJson) {
      return List.of();
    }
    List<String> lines = ConsequenceFormatter.lines(consequences, hints());
    consequences.clear();
    return lines;
  }

  /** Leaves out the lines for one kind of consequence, which the command has already shown. */
  public void omitConsequences(Consequence.Kind kind) {
    consequences.removeIf(entry -> entry.kind() == kind);
  }

  /** Prints the consequences on standard output, because they are the result of a dry run. */
  public void endDryRun() {
    takeConsequenceLines().forEach(this::line);
    line("Dry run: nothing was changed.");
  }

  /**
   * With {@code --json}, prints an error object. Does nothing if a result was already printed,
   * because the output must be a single JSON object.
   */
  public void failure(ExitCode code, String message) {
    if (!hasPrinted) {
      result(Map.of("error", new ErrorFields(code.value(), message)));
    }
  }

  /**
   * Prints a usage error as JSON if the raw arguments contain {@code --json}. They are searched
   * directly, because parsing may have failed before it reached that option.
   */
  public void usageFailure(List<String> arguments, String message) {
    asJson = arguments.contains("--json");
    failure(ExitCode.USAGE, message);
  }

  private record ErrorFields(int exitCode, String message) {}

  /** Returns the formatter for suggested command lines, which the user can paste into a shell. */
  public CommandHintFormatter hints() {
    return CommandHintFormatter.of(command);
  }

  /** Prints a line, except with {@code --json}. */
  public void line(String text) {

    if (!asJson) {
      print(TextSanitizer.printable(text));
    }
  }

  private void print(String line) {
    PrintWriter out = command.commandLine().getOut();
    hasPrinted = true;
    out.println(line);
    out.flush();
  }

  /** Prints a table with a header, except with {@code --json}. */
  public void table(List<String> header, List<List<String>> rows) {
    table(new TerminalTable(header, rows));
  }

  /** Prints a table, except with {@code --json}. */
  public void table(TerminalTable table) {
    table.lines(columns()).forEach(this::line);
  }
}
