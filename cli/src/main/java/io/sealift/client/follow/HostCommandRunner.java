package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import io.sealift.runtime.privilege.Subprocesses;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Runs command-line tools such as {@code qm} and {@code incus}, without a terminal and without
 * input. One thread uses it.
 *
 * @param directory the tools' working directory, private to one {@link ImageFollowConfig}
 * @param listings the outputs of {@link #list} since the last other command
 */
public record HostCommandRunner(
    Path directory, Map<String, String> environment, Map<List<String>, String> listings) {
  public HostCommandRunner(Path directory, Map<String, String> environment) {
    this(directory, environment, new HashMap<>());
  }

  /** Returns a runner for another entry of the same pass, which shares this one's listings. */
  public HostCommandRunner in(Path otherDirectory) {
    return new HostCommandRunner(otherDirectory, environment, listings);
  }

  /**
   * Runs a program that changes nothing, or repeats its output if no other command has run since.
   * So the names of a pattern share one listing of the platform.
   */
  String list(String... command) throws IOException, InterruptedException {
    String output = listings.get(List.of(command));
    if (output == null) {
      output = execute(List.of(command)).out();
      listings.put(List.of(command), output);
    }
    return output;
  }

  /**
   * Directories to append to {@code PATH}, because cron's {@code PATH} lacks the directory of
   * Proxmox's {@code qm}.
   */
  private static final List<String> SYSTEM_DIRECTORIES =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");

  /**
   * Maps each tool to a regular expression that matches the secret environment variables passed on
   * to that tool.
   */
  private static final Map<String, String> NEEDED_SECRETS =
      Map.of(
          "openstack",
          "OS_.*|(?i:.*_proxy)",
          "incus",
          "INCUS_.*|(?i:.*_proxy)",
          // skopeo gets cloud credentials, because registry credential helpers need them.
          "skopeo",
          "(AWS|AZURE|GOOGLE|REGISTRY)_.*|(?i:.*_proxy)");

  /**
   * The number of trailing output lines included in an error message. Several are needed, because
   * Proxmox prints status and usage text after the actual error.
   */
  private static final int QUOTED_LINES = 5;

  private static final int QUOTED_LINE_CHARS = 160;

  /** What a program has printed. */
  record Output(String out, String errors) {
    /**
     * Returns the last lines of stderr, or of stdout if stderr is blank, without progress lines.
     */
    String reason() {
      List<String> lines =
          (errors.isBlank() ? out : errors)
              .lines()
              .map(String::strip)
              .filter(line -> !line.isEmpty() && !line.startsWith("transferred "))
              .map(line ->
                  line.length() > QUOTED_LINE_CHARS
                      ? line.substring(0, QUOTED_LINE_CHARS) + "..."
                      : line)
              .toList();
      return String.join(
          " | ", lines.subList(Math.max(0, lines.size() - QUOTED_LINES), lines.size()));
    }
  }

  /**
   * Runs a program, and returns its standard output.
   *
   * @throws IOException if the program is missing or exits with an error; the message quotes its
   *     last lines
   */
  public String run(String... command) throws IOException, InterruptedException {
    return run(List.of(command)).out();
  }

  Output run(List<String> command) throws IOException, InterruptedException {
    listings.clear();
    return execute(command);
  }

  private Output execute(List<String> command) throws IOException, InterruptedException {
    String secretPattern = NEEDED_SECRETS.getOrDefault(command.get(0), "");
    Subprocesses.Result result =
        Subprocesses.run(
            processBuilder(
                command, name -> !Subprocesses.isSecret(name) || name.matches(secretPattern)));
    int exitCode = result.exitCode();
    Output output = new Output(result.text(), result.errors());
    if (exitCode != 0) {
      throw new IOException(
          "%s %s has failed with exit code %d: %s"
              .formatted(command.get(0), command.get(1), exitCode, output.reason()));
    }
    return output;
  }

  /**
   * Runs a program that prints a JSON array. Decodes each element as {@code type}, after converting
   * the JSON field names to lower case without spaces.
   */
  <T> List<T> runForJsonList(Class<T> type, String... command)
      throws IOException, InterruptedException {
    return ApiJson.decodeRows(run(command), type, command[0]);
  }

  /**
   * Runs the command line {@code command}, and decodes the JSON object that it prints as {@code
   * type}.
   */
  <T> T runForJsonObject(Class<T> type, String... command)
      throws IOException, InterruptedException {
    return ApiJson.decodeRows("[" + run(command) + "]", type, command[0]).get(0);
  }

  /**
   * Runs the user's program. All its output goes to standard error, and is never included in the
   * status sent to the head office.
   */
  void runHook(String program, Map<String, String> variables)
      throws IOException, InterruptedException {
    // The user's program inherits all environment variables, including secrets, because it may call
    // Sealift or any platform.
    ProcessBuilder hook =
        processBuilder(
            List.of("sh", "-c", "exec \"$0\" >&2", findProgram(program).toString()), name -> true);
    hook.environment().putAll(variables);
    int exitCode = Subprocesses.run(hook.redirectError(Redirect.INHERIT)).exitCode();
    if (exitCode != 0) {
      throw new IOException("%s has failed with exit code %d".formatted(program, exitCode));
    }
  }

  /**
   * Returns the absolute path of a program, as a shell would find it. For root, it never returns a
   * program that another user could replace.
   */
  public Path findProgram(String program) throws IOException {
    return Subprocesses.find(program, searchPath());
  }

  private String searchPath() {
    return environment.getOrDefault("PATH", "") + ":" + String.join(":", SYSTEM_DIRECTORIES);
  }

  /**
   * Returns the {@code PATH} for child processes and systemd timers, limited to trusted
   * directories.
   */
  String trustedPath() throws IOException {
    return Subprocesses.trustedSearchPath(searchPath());
  }

  private ProcessBuilder processBuilder(List<String> command, Predicate<String> isNeeded)
      throws IOException {
    List<String> resolvedCommand = new ArrayList<>(command);
    resolvedCommand.set(0, findProgram(command.get(0)).toString());
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.putAll(environment);
    variables.put("PATH", searchPath());
    return Subprocesses.builder(resolvedCommand, variables, isNeeded)
        .directory(directory.toFile())
        .redirectInput(new File("/dev/null"));
  }
}
