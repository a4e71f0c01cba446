package io.sealift.benchmark.peer;

import io.sealift.runtime.file.ClasspathResources;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Starts other programs, and waits for them with a timeout. */
public final class Programs {
  private static final int MAX_COMPLAINT = 300;
  private static final long POLL_MILLIS = 5;
  private static final long LISTEN_SECONDS = 20;

  private Programs() {}

  /** Whether the program is in the search path. */
  public static boolean has(String program) {
    String path = Optional.ofNullable(System.getenv("PATH")).orElse("/usr/bin:/bin");
    return Arrays.stream((path + ":/usr/sbin:/sbin").split(":"))
        .anyMatch(folder -> Files.isExecutable(Path.of(folder.isEmpty() ? "." : folder, program)));
  }

  /** Says which Debian package contains the program. Empty if it is in the search path. */
  public static Optional<String> missing(String program, String debianPackage) {
    return has(program)
        ? Optional.empty()
        : Optional.of(
            "not installed: %s comes with Debian's package %s".formatted(program, debianPackage));
  }

  /** Runs a Bash script, which is a resource of the class, until it ends. */
  public static void script(
      Class<?> owner, String name, Path directory, List<String> arguments, Duration timeout)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of("bash", "-c", ClasspathResources.text(owner, name), name));
    command.addAll(arguments);
    run(directory, command, timeout);
  }

  public static void run(Path directory, List<String> command, Duration timeout)
      throws IOException, InterruptedException {
    try (RunningPipeline running = start(directory, command)) {
      running.await(timeout);
    }
  }

  public static RunningPipeline start(Path directory, List<String> command) throws IOException {
    return pipeline(directory, List.of(command));
  }

  /** Starts a pipeline: each program reads the output of the previous one. */
  public static RunningPipeline pipeline(Path directory, List<List<String>> commands)
      throws IOException {
    File output = File.createTempFile("output", ".txt", directory.toFile());
    List<ProcessBuilder> builders = new ArrayList<>();
    for (List<String> command : commands) {
      builders.add(
          new ProcessBuilder(command)
              .directory(directory.toFile())
              .redirectError(ProcessBuilder.Redirect.appendTo(output)));
    }

    builders.getLast().redirectOutput(ProcessBuilder.Redirect.appendTo(output));
    return new RunningPipeline(
        ProcessBuilder.startPipeline(builders), commands.get(0), output.toPath());
  }

  /** Returns the first line of the program's output, preferring one with a number. */
  public static String version(String program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program));
    command.addAll(List.of(arguments));
    try {
      Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
      String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return text.lines()
          .filter(line -> line.matches(".*\\d.*"))
          .findFirst()
          .orElse(text.lines().findFirst().orElse(program))
          .strip();
    } catch (IOException e) {
      return program + ", version unknown";
    }
  }

  /** Running programs. Closing ends them. */
  public record RunningPipeline(List<Process> processes, List<String> command, Path output)
      implements AutoCloseable {
    /**
     * Waits until all programs have ended successfully.
     *
     * @throws IOException if a program exits with an error, or the timeout passes
     */
    public void await(Duration timeout) throws IOException, InterruptedException {
      long deadline = System.nanoTime() + timeout.toNanos();
      for (Process process : processes) {
        if (!process.waitFor(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
          throw new IOException(command.get(0) + " did not end in time");
        }
      }
      for (Process process : processes) {
        if (process.exitValue() != 0) {
          throw complaint("ended with " + process.exitValue());
        }
      }
    }

    /** Asks the first program to end, and waits for that up to the timeout. */
    public void stop(Duration timeout) throws InterruptedException {
      handle().destroy();
      processes.get(0).waitFor(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private IOException complaint(String what) throws IOException {
      String said = Files.readString(output, StandardCharsets.ISO_8859_1).strip();
      String end = said.substring(Math.max(0, said.length() - MAX_COMPLAINT));
      return new IOException("%s %s: %s".formatted(command.get(0), what, end));
    }

    /** The process of the first program. */
    public ProcessHandle handle() {
      return processes.get(0).toHandle();
    }

    /** The processor time of the first program so far. Fails if it has ended. */
    public double cpuSeconds() throws IOException {
      Optional<Duration> used = handle().info().totalCpuDuration();
      if (used.isEmpty() || !handle().isAlive()) {
        throw complaint("has ended");
      }
      return used.get().toMillis() / 1e3;
    }

    /**
     * Waits until the output contains this text.
     *
     * @throws IOException if the first program exits or the timeout passes before that
     */
    public void awaitText(String text, Duration timeout) throws IOException, InterruptedException {
      long deadline = System.nanoTime() + timeout.toNanos();
      while (true) {
        boolean isLast = !handle().isAlive() || System.nanoTime() - deadline > 0;
        if (Files.readString(output, StandardCharsets.ISO_8859_1).contains(text)) {
          return;
        }
        if (isLast) {
          throw complaint("did not print '%s'".formatted(text));
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    }

    /** Waits until a program listens on a TCP port of this machine, without connecting to it. */
    public void awaitListener(int port) throws IOException, InterruptedException {
      String wanted = ":%04X ".formatted(port);
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(LISTEN_SECONDS);
      while (System.nanoTime() < deadline && processes.stream().allMatch(Process::isAlive)) {
        for (String table : List.of("/proc/net/tcp", "/proc/net/tcp6")) {
          Path file = Path.of(table);
          if (Files.exists(file)
              && Files.readAllLines(file).stream()
                  .anyMatch(line -> line.contains(wanted) && line.contains(" 0A "))) {
            return;
          }
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
      throw new IOException("no program listens on port " + port);
    }

    @Override
    public void close() throws IOException {
      for (Process process : processes) {
        process.destroyForcibly().onExit().join();
      }
      Files.deleteIfExists(output);
    }
  }
}
