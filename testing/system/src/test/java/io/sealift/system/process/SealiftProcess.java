package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.Unchecked;
import io.sealift.system.log.RoleLogs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;

/**
 * One process of the program, with what the launcher runs on its class path; its output goes to
 * files.
 */
public final class SealiftProcess implements AutoCloseable {
  /** Beginning of the line that a cluster or role with {@code --json} prints when it is ready. */
  public static final String READY = "{\"ready\":true";

  static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String MAIN = "io.sealift.app.Sealift";
  private static final Path LIBRARY = library();
  private static final Pattern TRIAL =
      Pattern.compile("[Ss]ealift (?:up|demo)\\b(?:.* --dir (\\S+))?");

  private final Process process;
  private final Path out;
  private final Path err;
  private final List<Path> logs;

  private SealiftProcess(Process process, Path out, Path err, Optional<Path> trialLog) {
    this.process = process;
    this.out = out;
    this.err = err;
    logs = Stream.concat(Stream.of(out, err), trialLog.stream()).toList();
    logs.forEach(RoleLogs::watch);
  }

  /** Starts {@code sealift} with these arguments; its output goes to new files in the directory. */
  public static SealiftProcess start(
      Path outputs, Map<String, String> environment, List<String> arguments) {
    return startUnder(List.of(), outputs, environment, arguments);
  }

  /** Starts the program through another one, for example {@code ip netns exec NAME}. */
  public static SealiftProcess startUnder(
      List<String> wrapper, Path outputs, Map<String, String> environment, List<String> arguments) {
    return start(wrapper, outputs, environment, "", MAIN, arguments);
  }

  /** Starts a main class of the tests, which may use the program's classes. */
  public static SealiftProcess startTestMain(
      Path outputs, Map<String, String> environment, Class<?> main, List<String> arguments) {
    String classes = main.getProtectionDomain().getCodeSource().getLocation().getPath();
    return start(List.of(), outputs, environment, ":" + classes, main.getName(), arguments);
  }

  private static SealiftProcess start(
      List<String> wrapper,
      Path outputs,
      Map<String, String> environment,
      String classes,
      String main,
      List<String> arguments) {
    // A build that runs in the background may have been told to ignore SIGINT, and hands that down.
    List<String> line = new ArrayList<>(List.of("env", "--default-signal=INT"));
    line.addAll(wrapper);
    line.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    line.addAll(List.of("-Xmx512m", "-XX:-UsePerfData", "-XX:+UseSerialGC"));
    line.addAll(QuickStart.options());
    // As in the launcher. Without them, Java warns of the libraries.
    line.add("--enable-native-access=ALL-UNNAMED");
    line.add("--sun-misc-unsafe-memory-access=allow");
    // From build/archive-classes.
    Path archive = LIBRARY.resolve("tests.options");
    if (Files.exists(archive)) {
      line.add("@" + archive);
    }
    line.addAll(List.of("-cp", LIBRARY + "/*" + classes, main));
    line.addAll(arguments);
    String prefix =
        main.equals(MAIN) ? arguments.get(0) : main.substring(main.lastIndexOf('.') + 1);
    return start(outputs, environment, prefix, new ProcessBuilder(line));
  }

  /** Runs a command line in a shell, as a user who is in this directory. */
  public static SealiftProcess startShell(
      Path directory, Map<String, String> environment, String line) {
    ProcessBuilder builder =
        new ProcessBuilder("env", "--default-signal=INT", "bash", "-c", "exec " + line);
    return start(directory, environment, "shell", builder.directory(directory.toFile()));
  }

  private static SealiftProcess start(
      Path outputs, Map<String, String> environment, String prefix, ProcessBuilder builder) {
    try {
      Path out = Files.createTempFile(outputs, prefix + "-", ".out");
      Path err = Files.createTempFile(outputs, prefix + "-", ".err");
      builder.environment().keySet().removeIf(name -> name.startsWith("SEALIFT_"));
      builder
          .environment()
          .put("XDG_CONFIG_HOME", outputs.toAbsolutePath().resolve("config").toString());
      builder.environment().putAll(environment);
      builder.redirectOutput(out.toFile()).redirectError(err.toFile());
      return new SealiftProcess(builder.start(), out, err, trialLog(builder));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot start " + prefix, e);
    }
  }

  /** The roles of {@code up} and {@code demo} log to the cluster's directory. */
  private static Optional<Path> trialLog(ProcessBuilder builder) {
    Matcher trial = TRIAL.matcher(String.join(" ", builder.command()));
    if (!trial.find()) {
      return Optional.empty();
    }
    String cluster =
        trial.group(1) != null
            ? trial.group(1)
            : builder.environment().getOrDefault("SEALIFT_DIR", ".sealift");
    Path current = builder.directory() == null ? Path.of("") : builder.directory().toPath();
    return Optional.of(current.resolve(cluster).resolve("logs/sealift.log"));
  }

  // The build packs the program before it runs these tests; its launcher uses the same folder.
  static Path library() {
    String named = System.getProperty("sealift.library", "../../app/target/lib");
    Path library = Path.of(named).toAbsolutePath().normalize();
    assertThat(library).as("the packed program").isDirectory();
    return library;
  }

  /** Waits for a line of standard output that begins so. */
  public String awaitLine(String beginning) {
    try {
      Awaitility.await("a line " + beginning)
          .atMost(TIMEOUT)
          .pollInterval(Duration.ofMillis(50))
          .until(() -> hasLine(beginning) || !process.isAlive());
    } catch (ConditionTimeoutException e) {
      throw new AssertionError(
          "no line '%s'; it is at%n%s%nand has said%n%s%s"
              .formatted(beginning, stackOf("main"), out(), err()),
          e);
    }
    String line = lineOf(beginning);
    assertThat(line).as("a line '%s'; the errors are: %s", beginning, err()).isNotEmpty();
    return line;
  }

  /** Whether it has written a line that begins so. */
  public boolean hasLine(String beginning) {
    return !lineOf(beginning).isEmpty();
  }

  /** Returns the first line of standard output with this beginning, or an empty text. */
  public String lineOf(String beginning) {
    return out().lines().filter(line -> line.startsWith(beginning)).findFirst().orElse("");
  }

  /** Waits for the end and gives the exit code. */
  public int awaitExit() {
    return awaitExit(TIMEOUT);
  }

  /** The same for a process that may take longer. */
  public int awaitExit(Duration timeout) {
    boolean ended = Unchecked.get(() -> process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS));
    assertThat(ended).as("has ended; %s", err()).isTrue();
    logs.forEach(RoleLogs::finish);
    return process.exitValue();
  }

  /** {@code kill -9}, and waits until the process is gone. */
  public void kill() {
    process.destroyForcibly();
    awaitExit();
  }

  /** Sends a signal by its short name, as {@code TERM}, unless the process has ended by itself. */
  public void signal(String name) {
    int code = Shell.exitCode("sh", "-c", "kill -" + name + " " + process.pid());
    assertThat(code == 0 || !process.isAlive()).as("kill -%s works", name).isTrue();
  }

  /** The most resident memory that the process has had, as Linux reports it. */
  long peakMebibytes() {
    String status = read(Path.of("/proc/%d/status".formatted(process.pid())));
    return Long.parseLong(status.replaceFirst("(?s).*VmHWM:\\s*(\\d+) kB.*", "$1")) >> 10;
  }

  public boolean isAlive() {
    return process.isAlive();
  }

  /** The stacks of the threads with this prefix, by {@code jstack}. */
  public String stackOf(String thread) {
    String jstack = Path.of(System.getProperty("java.home"), "bin", "jstack").toString();
    try {
      Process asking = new ProcessBuilder(jstack, Long.toString(process.pid())).start();
      String all = new String(asking.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      return Stream.of(all.split("\n\n"))
          .filter(stack -> stack.startsWith("\"" + thread))
          .collect(Collectors.joining("\n"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Where its output is. */
  @Override
  public String toString() {
    return String.valueOf(out.getFileName());
  }

  /** Standard output so far. */
  public String out() {
    return read(out);
  }

  /** Standard error so far. */
  public String err() {
    return read(err);
  }

  private static String read(Path file) {
    return Unchecked.get(() -> Files.readString(file));
  }

  @Override
  public void close() {
    process.destroyForcibly();
    awaitExit();
  }

  /** Creates {@code sealift} in the directory. It starts the packed program with its launcher. */
  public static void install(Path directory) throws IOException {
    Path program =
        Files.writeString(
            directory.resolve("sealift"),
            """
            #!/bin/bash
            java='%s/bin/java' library='%s'
            . '%s/app/src/main/launcher/launch.sh'
            launch "$@"
            """
                .formatted(
                    System.getProperty("java.home"),
                    library(),
                    Path.of("..", "..").toAbsolutePath().normalize()));
    Files.setPosixFilePermissions(program, PosixFilePermissions.fromString("rwx------"));
    // The launcher's first run archives classes. On a busy machine, that would use up a test's
    // timeout.
    Shell.run("flock", library().toString(), program.toString(), "--version");
  }
}
