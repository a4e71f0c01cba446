package io.sealift.benchmark.measure;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A temporary directory that is deleted however this process ends, also by {@code kill -9}. A shell
 * waits for the end of a pipe from this process, and then deletes it.
 */
public final class WorkDirectory implements AutoCloseable {
  /**
   * The shell script that deletes the directory. A program that is still ending may create another
   * file, so the shell tries again.
   */
  private static final String CLEANER =
      "trap '' INT TERM HUP; read -r _; for _ in 1 2 3; do rm -rf -- \"$0\" && break; sleep 1;"
          + " done";

  private final Path path;
  private final Process cleaner;

  public WorkDirectory(Path parent) throws IOException {
    path = Files.createTempDirectory(parent, "sealift-bench").toAbsolutePath();
    // In its own session, the shell survives signals for the process group.
    cleaner =
        new ProcessBuilder("setsid", "sh", "-c", CLEANER, path.toString())
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
  }

  public Path path() {
    return path;
  }

  @Override
  public void close() throws IOException {
    cleaner.getOutputStream().close();
    cleaner.onExit().join();
  }
}
