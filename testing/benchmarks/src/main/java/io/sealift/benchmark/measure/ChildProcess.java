package io.sealift.benchmark.measure;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a main class of this program in another process, with Java's options for servers. */
public record ChildProcess(String name, Process process, Path resultFile) implements AutoCloseable {
  private static final String RESULT = "sealift.bench.result";
  private static final long TIMEOUT_MINUTES = 15;

  private static final long POLL_MILLIS = 200;
  private static final JsonMapper JSON = new JsonMapper();

  /** Returns the result that the class passed to {@link #finish}. */
  public static <T> T run(Class<T> type, Class<?> program, String options, String... arguments)
      throws IOException, InterruptedException {
    try (ChildProcess child = start(program, options, arguments)) {
      return child.result(type);
    }
  }

  /** Starts a process that runs until it is closed. */
  public static ChildProcess start(Class<?> program, String options, String... arguments)
      throws IOException {
    Path result = Files.createTempFile("sealift-bench", ".txt");
    List<String> command = new ArrayList<>(command(program, options));
    command.add(1, "-D%s=%s".formatted(RESULT, result));
    command.addAll(List.of(arguments));
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    return new ChildProcess(program.getSimpleName(), process, result);
  }

  /** Returns the command that runs a main class. Spaces separate the JVM's options. */
  public static List<String> command(Class<?> program, String options) {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(List.of(options.split(" ", -1)));
    command.add("-XX:+ExitOnOutOfMemoryError");
    // The same JVM options as in the sealift launcher script.
    command.add("-XX:-UsePerfData");
    command.add("-XX:+UseCompactObjectHeaders");
    command.add("-XX:Tier4InvocationThreshold=60000");
    command.add("-XX:Tier4CompileThreshold=60000");
    command.add("--enable-native-access=ALL-UNNAMED");
    command.add("--sun-misc-unsafe-memory-access=allow");
    command.add("-cp");
    command.add(System.getProperty("java.class.path"));
    command.add(program.getName());
    return command;
  }

  /**
   * Waits for the result that the class passes to {@link #finish}.
   *
   * @throws IOException if the process exits without a result, or gives none within 15 minutes
   */
  public <T> T result(Class<T> type) throws IOException, InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(TIMEOUT_MINUTES);
    while (!Files.readString(resultFile).endsWith("\n")) {
      if (process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        throw new IOException("%s ended with %d".formatted(name, process.exitValue()));
      }
      if (System.nanoTime() - deadline > 0) {
        throw new IOException(name + " gave no result");
      }
    }
    return JSON.readValue(Files.readString(resultFile), type);
  }

  @Override
  public void close() throws IOException {
    process.destroyForcibly().onExit().join();
    Files.delete(resultFile);
  }

  /** Passes the result to the parent process. Never returns, and ends with the parent. */
  public static void finish(Object result) throws IOException {
    Files.writeString(Path.of(System.getProperty(RESULT)), JSON.writeValueAsString(result) + "\n");
    System.in.transferTo(OutputStream.nullOutputStream());
    Runtime.getRuntime().halt(0);
  }
}
