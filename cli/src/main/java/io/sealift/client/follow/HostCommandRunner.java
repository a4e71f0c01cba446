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
 */
public record HostCommandRunner(Path directory, Map<String, String> environment) {
  /**
   * Directories to append to {@code PATH}, because cron's {@code PATH} lacks the directory of
   * Proxmox's {@code qm}.
   */
  private static final List<String> SYSTEM_FOLDERS =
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
      List<String> said =
          (errors.isBlank() ? out : errors)
              .lines()
              .map(String::strip)
              .filter(line -> !line.isEmpty() && !line.startsWith("transferred "))
              .map(
                  line ->
                      line.length() > QUOTED_LINE_CHARS
                          ? line.substring(0, QUOTED_LINE_CHARS) + "..."
                          : line)
              .toList();
      return String.join(" | ", said.subList(Math.max(0, said.size() - QUOTED_LINES), said.size()));
    }
  }

  /**
   * Runs a program, and returns its standard output.
   *
   * @throws IOException if the program is missing or exits with an error; the message quotes its
   *     last lines
   */
  public String run(String... words) throws IOException, InterruptedException {
    return run(List.of(words)).out();
  }

  Output run(List<String> words) throws IOException, InterruptedException {
    String needed = NEEDED_SECRETS.getOrDefault(words.get(0), "");
    Process process =
        builder(words, name -> !Subprocesses.isSecret(name) || name.matches(needed)).start();
    // Capture the output in memory, because a rollback must also work on a full disk.
    ProcessOutputCollector out = new ProcessOutputCollector(process.getInputStream());
    ProcessOutputCollector errors = new ProcessOutputCollector(process.getErrorStream());
    int code = await(process);
    Output output = new Output(out.afterExit(), errors.afterExit());
    if (code != 0) {
      throw new IOException(
          "%s %s has failed with exit code %d: %s"
              .formatted(words.get(0), words.get(1), code, output.reason()));
    }
    return output;
  }

  /**
   * Runs a program that prints a JSON array. Decodes each element as {@code type}, after converting
   * the JSON field names to lower case.
   */
  <T> List<T> rows(Class<T> type, String... words) throws IOException, InterruptedException {
    return ApiJson.decodeRows(run(words), type, words[0]);
  }

  /**
   * Runs the command line {@code words}, and decodes the JSON object that it prints as {@code
   * type}.
   */
  <T> T row(Class<T> type, String... words) throws IOException, InterruptedException {
    return ApiJson.decodeRows("[" + run(words) + "]", type, words[0]).get(0);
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
        builder(List.of("sh", "-c", "exec \"$0\" >&2", find(program).toString()), name -> true);
    hook.environment().putAll(variables);
    int code = await(hook.redirectError(Redirect.INHERIT).start());
    if (code != 0) {
      throw new IOException("%s has failed with exit code %d".formatted(program, code));
    }
  }

  /**
   * Returns the absolute path of a program, as a shell would find it. For root, it never returns a
   * program that another user could replace.
   */
  public Path find(String program) throws IOException {
    return Subprocesses.find(program, searchPath());
  }

  private String searchPath() {
    return environment.getOrDefault("PATH", "") + ":" + String.join(":", SYSTEM_FOLDERS);
  }

  /**
   * Returns the {@code PATH} for child processes and systemd timers, limited to trusted
   * directories.
   */
  String path() throws IOException {
    return Subprocesses.trusted(searchPath());
  }

  private ProcessBuilder builder(List<String> words, Predicate<String> isNeeded)
      throws IOException {
    List<String> line = new ArrayList<>(words);
    line.set(0, find(words.get(0)).toString());
    Map<String, String> variables = new HashMap<>(System.getenv());
    variables.putAll(environment);
    variables.put("PATH", searchPath());
    return Subprocesses.builder(line, variables, isNeeded)
        .directory(directory.toFile())
        .redirectInput(new File("/dev/null"));
  }

  private static int await(Process process) throws InterruptedException {
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      throw e;
    }
  }
}
