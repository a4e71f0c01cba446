package io.sealift.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.coordinator.decision.MemoryEngine;
import io.sealift.model.SnapshotGeometry;
import io.sealift.runtime.json.StrictJson;
import java.io.ByteArrayInputStream;
import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import picocli.CommandLine;

/** How one command ended, and what it said. */
public record CliRun(int exitCode, String out, String err) {
  public static CliRun of(Map<String, String> environment, String... arguments) {
    return withInput(environment, "", arguments);
  }

  public static CliRun withInput(
      Map<String, String> environment, String input, String... arguments) {
    InputStream bytes = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return of(commands(environment, bytes).buildFor(arguments), arguments);
  }

  /** Creates the program with all commands of this module. */
  public static CommandLine program(Map<String, String> environment) {
    return commands(environment, System.in).build();
  }

  /** Runs one command, for tests that need a process of its own. */
  public static void main(String[] arguments) {
    InputStream input = new FileInputStream(FileDescriptor.in);
    System.exit(commands(System.getenv(), input).buildFor(arguments).execute(arguments));
  }

  /** Digests depend on the blocks, so the client must use those of {@link MemoryEngine}. */
  private static CommandTree commands(Map<String, String> environment, InputStream input) {
    int block = MemoryEngine.BLOCK_BYTES;
    return new CommandTree(
        environment, input, program -> {}, size -> new SnapshotGeometry(size, block, 4L * block));
  }

  /** Runs a command of this program, which may have more commands than this module. */
  public static CliRun of(CommandLine command, String... arguments) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    command.setOut(new PrintWriter(out)).setErr(new PrintWriter(err));
    int exitCode = command.execute(arguments);
    return new CliRun(exitCode, out.toString(), err.toString());
  }

  /** The one JSON object on standard output. */
  public JsonNode json() {
    assertThat(out).as(err).isNotEmpty();
    return parse(out);
  }

  static JsonNode parse(String json) {
    try {
      return StrictJson.mapper().readTree(json);
    } catch (IOException e) {
      throw new UncheckedIOException(json, e);
    }
  }
}
