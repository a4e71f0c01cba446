package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.Unchecked;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;

/** Runs programs of the machine that end soon, and reads variables for programs. */
public final class Shell {
  private Shell() {}

  private record Ended(int exitCode, String output) {}

  /** Runs a program that must succeed. */
  public static void run(String... line) {
    run(Map.of(), line);
  }

  /** Runs a program with additional variables, and returns its output. It must succeed. */
  public static String run(Map<String, String> environment, String... line) {
    Ended ended = end(environment, line);
    assertThat(ended.exitCode()).as("%s: %s", String.join(" ", line), ended.output()).isZero();
    return ended.output();
  }

  /** How it ended; 127 where there is no such program. */
  public static int exitCode(String... line) {
    return end(Map.of(), line).exitCode();
  }

  /** Returns the variables of a file with lines such as {@code NAME=value}. */
  public static Map<String, String> variables(Path file) {
    return Unchecked.get(() -> Files.readAllLines(file)).stream()
        .map(line -> line.split("=", 2))
        .filter(pair -> pair.length == 2)
        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1], (first, last) -> last));
  }

  private static Ended end(Map<String, String> environment, String... line) {
    try {
      ProcessBuilder builder = new ProcessBuilder(line).redirectErrorStream(true);
      builder.environment().putAll(environment);
      Process process = builder.start();
      String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return new Ended(process.waitFor(), output);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    } catch (IOException e) {
      if (String.valueOf(e.getMessage()).contains("No such file")) {
        return new Ended(127, String.valueOf(e.getMessage()));
      }
      throw new UncheckedIOException(e);
    }
  }
}
