package io.sealift.client.follow;

import io.sealift.client.ApiJson;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Runs the programs of platforms, without a terminal and without input. One thread uses it.
 *
 * @param directory private to one entry; the programs start in it
 */
public record HostPrograms(Path directory, Map<String, String> environment) {

  /** Returns the output of a program that succeeds. A failure quotes the end of its errors. */
  public String run(String... words) throws IOException, InterruptedException {
    return run(List.of(words));
  }

  String run(List<String> words) throws IOException, InterruptedException {
    // Not pipes: a process that the program leaves running would keep them open.
    File out = directory.resolve("output").toFile();
    File err = directory.resolve("errors").toFile();
    int code = await(builder(words).redirectOutput(out).redirectError(err));
    if (code != 0) {
      List<String> said = text(err.length() > 0 ? err : out).strip().lines().toList();
      String end = String.join(" ", said.subList(Math.max(0, said.size() - 2), said.size()));
      throw new IOException(
          "%s %s has failed with exit code %d: %s"
              .formatted(words.get(0), words.get(1), code, end));
    }
    return text(out);
  }

  /** Runs a program that prints a JSON array. The records name its fields in lower case. */
  <T> List<T> rows(Class<T> type, String... words) throws IOException, InterruptedException {
    return ApiJson.decodeRows(run(words), type, words[0]);
  }

  /** Runs a program that prints one JSON object. */
  <T> T row(Class<T> type, String... words) throws IOException, InterruptedException {
    return ApiJson.decodeRows("[" + run(words) + "]", type, words[0]).get(0);
  }

  /** Runs the user's program. All its output goes to standard error, and into no report. */
  void runHook(String program, Map<String, String> variables)
      throws IOException, InterruptedException {
    ProcessBuilder hook = builder(List.of("sh", "-c", "exec \"$0\" >&2", program));
    hook.environment().putAll(variables);
    int code = await(hook.redirectError(Redirect.INHERIT));
    if (code != 0) {
      throw new IOException("%s has failed with exit code %d".formatted(program, code));
    }
  }

  /** Returns the absolute path of a program, as a shell would find it. */
  public Path find(String program) throws IOException {
    String search = program.contains("/") ? "" : environment.getOrDefault("PATH", "");
    return Stream.of(search.split(":", -1))
        .map(folder -> Path.of(folder).resolve(program).toAbsolutePath().normalize())
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst()
        .orElseThrow(() -> new IOException(program + " is not installed, or not executable"));
  }

  private ProcessBuilder builder(List<String> words) throws IOException {
    List<String> line = new ArrayList<>(words);
    line.set(0, find(words.get(0)).toString());
    ProcessBuilder builder = new ProcessBuilder(line).directory(directory.toFile());
    builder.environment().putAll(environment);
    return builder.redirectInput(new File("/dev/null"));
  }

  private static int await(ProcessBuilder builder) throws IOException, InterruptedException {
    Process process = builder.start();
    try {
      return process.waitFor();
    } catch (InterruptedException e) {
      process.descendants().forEach(ProcessHandle::destroy);
      process.destroy();
      throw e;
    }
  }

  private static String text(File file) throws IOException {
    return new String(Files.readAllBytes(file.toPath()), StandardCharsets.UTF_8);
  }
}
