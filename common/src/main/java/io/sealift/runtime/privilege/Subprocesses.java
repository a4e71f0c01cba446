package io.sealift.runtime.privilege;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Prepares and runs all external programs. A subprocess gets only the environment variables that
 * the caller selects. As root, it refuses programs that another user could replace. Thread-safe.
 */
public final class Subprocesses {
  private static final String DEFAULT_PATH = "/usr/bin:/bin";

  /** Caps the output of each pipe. Even a large cloud's image list has only a few MiB. */
  private static final int MAX_OUTPUT_BYTES = 64 << 20;

  private static final long POLL_INTERVAL_MILLIS = 20;

  /** How a program has ended. The output of a redirected stream is empty. */
  @SuppressWarnings("ArrayRecordComponent") // equals() is never called.
  public record Result(int exitCode, byte[] output, String errors) {
    public String text() {
      return new String(output, StandardCharsets.UTF_8);
    }
  }

  private Subprocesses() {}

  /** Runs a program without input, as {@link #run(ProcessBuilder, byte[])} does. */
  public static Result run(ProcessBuilder program) throws IOException, InterruptedException {
    return run(program, new byte[0]);
  }

  /**
   * Runs a program to its end. An interrupt sends SIGTERM to it and its children, so that they can
   * clean up.
   *
   * @param input must fit into a pipe's buffer
   */
  public static Result run(ProcessBuilder program, byte[] input)
      throws IOException, InterruptedException {
    return collect(program.start(), input, Long.MAX_VALUE, ProcessHandle::destroy).orElseThrow();
  }

  /**
   * Runs a short program without input. The timeout or an interrupt kills it and its children.
   *
   * @param name the program's name in messages
   * @throws IOException also after the timeout, and after an interrupt, whose flag stays set
   */
  public static Result run(String name, ProcessBuilder program, Duration timeout)
      throws IOException {
    try {
      return collect(
              program.start(), new byte[0], timeout.toNanos(), ProcessHandle::destroyForcibly)
          .orElseThrow(() ->
              new IOException("%s did not end within %d s".formatted(name, timeout.toSeconds())));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException(name + " was interrupted", e);
    }
  }

  /**
   * Collects the output in memory, because a rollback must also work on a full disk. Does not read
   * until EOF, because a child of the program may keep a pipe open. Empty after the timeout.
   */
  private static Optional<Result> collect(
      Process process, byte[] input, long timeoutNanos, Consumer<ProcessHandle> stop)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    ByteArrayOutputStream output = new ByteArrayOutputStream();
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    try (OutputStream pipe = process.getOutputStream()) {
      pipe.write(input);
    } catch (IOException e) {
      // The program has exited without reading, and its exit code tells why.
    }
    try {
      for (int count = 0; System.nanoTime() - start < timeoutNanos; ) {
        boolean hasEnded =
            process.waitFor(count > 0 ? 1 : POLL_INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
        count = drain(process.getInputStream(), output) + drain(process.getErrorStream(), errors);
        if (hasEnded) {
          return Optional.of(
              new Result(
                  process.exitValue(),
                  output.toByteArray(),
                  errors.toString(StandardCharsets.UTF_8)));
        }
      }
      return Optional.empty();
    } finally {
      if (process.isAlive()) {
        process.descendants().forEach(stop);
        stop.accept(process.toHandle());
      }
    }
  }

  private static int drain(InputStream pipe, ByteArrayOutputStream target) throws IOException {
    byte[] bytes = pipe.readNBytes(pipe.available());
    target.write(bytes, 0, Math.min(bytes.length, MAX_OUTPUT_BYTES - target.size()));
    return bytes.length;
  }

  /** Returns the output of a {@link #systemTool} that only answers a question. */
  public static String query(String... command) throws IOException {
    return run(command[0], systemTool(List.of(command)), Duration.ofMinutes(2)).text().strip();
  }

  /**
   * Prepares a program like {@code systemctl} or {@code stty}, with a minimal environment.
   *
   * @throws IOException if the program is missing, or root would run one that another user can
   *     replace
   */
  public static ProcessBuilder systemTool(List<String> command) throws IOException {
    return builder(
        command, System.getenv(), name -> name.matches("PATH|LANG|LC_\\w+|TZ|TERM|NOTIFY_SOCKET"));
  }

  /**
   * Whether an environment variable's name suggests that it holds a secret. Proxy variables count
   * too, because a proxy URL may contain a password.
   */
  public static boolean isSecret(String variable) {
    return variable.matches(
        "(?i).*(SECRET|PASSW|PASSPHRASE|TOKEN|CREDENTIAL|JAAS).*|.*_(KEY|LOGIN|PASS|PROXY)");
  }

  /**
   * Creates a process builder that passes on only the environment variables that {@code isNeeded}
   * accepts.
   *
   * @param command its first word is a path, or a name in this process's {@code PATH}
   * @throws IOException as {@link #find}
   */
  public static ProcessBuilder builder(
      List<String> command, Map<String, String> environment, Predicate<String> isNeeded)
      throws IOException {
    List<String> resolvedCommand = new ArrayList<>(command);
    resolvedCommand.set(0, find(command.get(0)).toString());
    ProcessBuilder builder = new ProcessBuilder(resolvedCommand);
    Map<String, String> childEnvironment = builder.environment();
    childEnvironment.clear();
    childEnvironment.putAll(environment);
    childEnvironment.keySet().removeIf(isNeeded.negate());
    if (childEnvironment.containsKey("PATH")) {
      childEnvironment.put("PATH", trustedSearchPath(childEnvironment.get("PATH")));
    }
    return builder;
  }

  /** Returns the absolute path of a program, searching this process's {@code PATH}. */
  public static Path find(String program) throws IOException {
    return find(program, System.getenv().getOrDefault("PATH", DEFAULT_PATH));
  }

  /**
   * Returns the absolute path of a program, as a shell would find it.
   *
   * @throws UntrustedPathException if root finds only one that another user can replace
   * @throws IOException if there is none
   */
  public static Path find(String program, String searchPath) throws IOException {
    IOException failure = new IOException(program + " is not installed, or not executable");
    for (String directory : program.contains("/") ? List.of("") : splitSearchPath(searchPath)) {
      Path file = Path.of(directory).resolve(program).toAbsolutePath().normalize();
      if (Files.isRegularFile(file) && Files.isExecutable(file)) {
        Optional<String> untrustedReason = whyUntrusted(file);
        if (untrustedReason.isEmpty()) {
          return file;
        }
        failure =
            new UntrustedPathException(
                "root does not run %s, because %s; install it where only root can write, such as /usr/local/bin"
                    .formatted(file, untrustedReason.get()));
      }
    }
    throw failure;
  }

  /** Filters a {@code PATH} down to the directories that {@link #find} trusts. */
  public static String trustedSearchPath(String searchPath) throws IOException {
    List<String> trustedDirectories = new ArrayList<>();
    for (String directory : splitSearchPath(searchPath)) {
      if (Files.isDirectory(Path.of(directory)) && whyUntrusted(Path.of(directory)).isEmpty()) {
        trustedDirectories.add(directory);
      }
    }
    // Fall back to a standard PATH, because an empty one would mean the working directory.
    return trustedDirectories.isEmpty() ? DEFAULT_PATH : String.join(":", trustedDirectories);
  }

  /**
   * Returns how another user could tamper with this program or {@code PATH} directory, or empty if
   * none can. Switches to root for the check, because root may later start the program even if this
   * thread now acts as another user.
   */
  private static Optional<String> whyUntrusted(Path path) throws IOException {
    return EffectiveUser.asRoot(() -> RootPathChecks.whyUntrusted(path));
  }

  private static List<String> splitSearchPath(String searchPath) {
    return Stream.of(searchPath.split(":", -1))
        .filter(directory -> directory.startsWith("/"))
        .distinct()
        .toList();
  }
}
