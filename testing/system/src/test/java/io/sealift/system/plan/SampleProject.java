package io.sealift.system.plan;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.file.StandardCopyOption.COPY_ATTRIBUTES;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A Git repository with the real scripts. Its first commit is a day old. Each of its eight shards
 * has one class of ten minutes that runs alone: {@code Long1IT} to {@code Long8IT}.
 */
final class SampleProject {
  private static final String TESTS = "testing/system/src/test/java/";

  private final Path root;
  private Instant now = Instant.parse("2026-01-01T00:00:00Z");

  SampleProject(Path root) throws IOException {
    requirePrograms("git");
    this.root = root;
    for (String script :
        List.of("build/test-plan", "build/test-plan.awk", "build/run-tests", ".ci/choose")) {
      Files.createDirectories(root.resolve(script).getParent());
      Files.copy(Path.of("../..", script), root.resolve(script), COPY_ATTRIBUTES);
    }
    bash("git init -q -b main; git config user.name Tester; git config user.email t@example.org");
    for (int number = 1; number <= 8; number++) {
      addToClass("Long%dIT".formatted(number), "@Tag(\"alone\")");
      addSeconds("Long%dIT".formatted(number), 600);
    }
    commit();
    pass(Duration.ofDays(1));
  }

  /** The variables of the real CI, or of a Git hook, must not reach the scripts. */
  List<String> bash(String line) {
    return Shell.run(
            Map.of(),
            "env",
            "-i",
            "PATH=%s/bin:%s".formatted(root, System.getenv("PATH")),
            "HOME=" + root,
            "GIT_COMMITTER_DATE=" + now,
            "bash",
            "-euc",
            "cd; " + line)
        .lines()
        .toList();
  }

  /** Adds a line to a file, which need not exist. */
  void append(String file, String line) {
    bash("f=%s; mkdir -p ${f%%/*}; echo '%s' >>$f".formatted(file, line));
  }

  void addToClass(String name, String line) {
    append(TESTS + name + ".java", line);
  }

  void addSeconds(String name, int seconds) {
    append("build/test-seconds.txt", name + " " + seconds);
  }

  void commit() {
    bash("git add -A; git commit -q --allow-empty -m change");
  }

  void pass(Duration time) {
    now = now.plus(time);
  }
}
