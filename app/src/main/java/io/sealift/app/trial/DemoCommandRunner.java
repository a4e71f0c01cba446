package io.sealift.app.trial;

import io.sealift.client.ApiJson;
import io.sealift.client.report.CommandFailure;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;

/** Runs commands in this process as a user would type them, and prints them. */
final class DemoCommandRunner {
  /**
   * Matches the output lines that the demo hides: bare ids, the cluster's address and empty lines.
   */
  private static final Pattern HIDDEN_LINE = Pattern.compile("(m|key)-[a-z0-9]+|Cluster http.*|");

  private final Function<Map<String, String>, CommandLine> commandFactory;
  private final Map<String, String> environment;
  private final PrintWriter out;
  private final PrintWriter err;

  DemoCommandRunner(
      Function<Map<String, String>, CommandLine> commandFactory,
      Map<String, String> environment,
      PrintWriter out,
      PrintWriter err) {
    this.commandFactory = commandFactory;
    this.environment = Map.copyOf(environment);
    this.out = withoutDetails(out);
    this.err = withoutDetails(err);
  }

  private static PrintWriter withoutDetails(PrintWriter delegate) {
    return new PrintWriter(delegate, true) {
      @Override
      public void println(String line) {
        if (!HIDDEN_LINE.matcher(line).matches()) {
          super.println(line);
        }
      }
    };
  }

  /**
   * Runs one command without printing it, and returns its result.
   *
   * @throws CommandFailure if the command fails
   */
  <T> T runForResult(Class<T> type, String... arguments) throws IOException, CommandFailure {
    return ApiJson.decode(runQuietly(arguments).getBytes(StandardCharsets.UTF_8), type);
  }

  /** Runs one command, and prints only its progress. Returns its result in JSON. */
  String runQuietly(String... arguments) throws CommandFailure {
    StringWriter result = new StringWriter();
    execute(
        new PrintWriter(result),
        Stream.concat(Stream.of(arguments), Stream.of("--json")).toArray(String[]::new));
    return result.toString();
  }

  /**
   * Runs one command and prints its output. Files are shown without their directories.
   *
   * @throws CommandFailure if the command fails
   */
  void runAndPrint(String... arguments) throws CommandFailure {
    out.println(
        "$ sealift "
            + Stream.of(arguments)
                .map(argument -> argument.substring(argument.lastIndexOf('/') + 1))
                .collect(Collectors.joining(" ")));
    out.flush();
    execute(out, arguments);
    out.flush();
  }

  private void execute(PrintWriter result, String... arguments) throws CommandFailure {
    int exitCode = commandFactory.apply(environment).setOut(result).setErr(err).execute(arguments);
    if (exitCode != 0) {
      throw CommandFailure.failed(
          "'sealift %s %s' ended with exit code %d"
              .formatted(arguments[0], arguments[1], exitCode));
    }
  }
}
