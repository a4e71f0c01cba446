package io.sealift.system.harness;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;

import io.sealift.system.process.Terminal.Ended;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The {@code docker} program, as an operator calls it, with what it reads from its environment. */
public record Docker(Map<String, String> environment) {
  private static final Duration TIMEOUT = Duration.ofMinutes(20);

  public Docker {
    environment = Map.copyOf(environment);
  }

  /** Skips the test unless a Docker Engine with Compose answers. */
  public static void requireEngine() {
    requirePrograms("docker");
    Docker docker = new Docker(Map.of());
    assumeMachine(docker.succeeds("version"), "no Docker Engine answers here");
    requireSoftware(docker.succeeds("compose", "version"), "Docker Compose is not installed");
  }

  private boolean succeeds(String... arguments) {
    return run(List.of(arguments)).exitCode() == 0;
  }

  /** Standard output of a command that must end well. */
  public String call(List<String> arguments) {
    Ended ended = run(arguments);
    if (ended.exitCode() != 0) {
      throw new AssertionError(
          "docker %s ended with %d: %s"
              .formatted(String.join(" ", arguments), ended.exitCode(), ended.err()));
    }
    return ended.out().strip();
  }

  public String call(String... arguments) {
    return call(List.of(arguments));
  }

  /** Runs a command to its end, well or not. */
  public Ended run(List<String> arguments) {
    List<String> line = new ArrayList<>(List.of("docker"));
    line.addAll(arguments);
    return execute(line);
  }

  /** Runs another program that calls {@code docker}, in the same environment. */
  public Ended execute(List<String> line) {
    try {
      Path out = Files.createTempFile("docker", ".out");
      Path err = Files.createTempFile("docker", ".err");
      ProcessBuilder builder =
          new ProcessBuilder(line).redirectOutput(out.toFile()).redirectError(err.toFile());
      builder.environment().putAll(environment);
      Process process = builder.start();
      process.getOutputStream().close();
      if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        process.destroyForcibly();
        throw new AssertionError(String.join(" ", line) + " does not end");
      }
      Ended ended = new Ended(process.exitValue(), text(out), text(err));
      Files.delete(out);
      Files.delete(err);
      return ended;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
  }

  private static String text(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.UTF_8);
  }
}
