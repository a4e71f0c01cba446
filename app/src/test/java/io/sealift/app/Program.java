package io.sealift.app;

import io.sealift.cli.CliRun;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/** Runs commands of the whole program in this process, also those that set up sites. */
public final class Program {
  private Program() {}

  public static CliRun run(Map<String, String> environment, String... arguments) {
    return withInput(environment, "", arguments);
  }

  public static CliRun withInput(
      Map<String, String> environment, String input, String... arguments) {
    InputStream bytes = new ByteArrayInputStream(input.getBytes(StandardCharsets.UTF_8));
    return CliRun.of(Sealift.programFor(environment, bytes, arguments), arguments);
  }
}
