package io.sealift.system.fault;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;

/** Moves the wall clocks of single processes. It needs a C compiler. */
public final class WallClocks {
  private static final Path SOURCE =
      Path.of("src", "test", "resources", "fault", "wall-clock.c").toAbsolutePath();

  private final Path directory;
  private final Path library;
  private final boolean possible;

  /** Clocks that are kept in this directory. */
  public WallClocks(Path directory) {
    this.directory = directory;
    library = directory.resolve("wall-clock.so");
    possible =
        Shell.exitCode(
                "cc",
                "-shared",
                "-fPIC",
                "-O2",
                "-o",
                library.toString(),
                SOURCE.toString(),
                "-ldl")
            == 0;
  }

  public boolean arePossible() {
    return possible;
  }

  /** What the process must be started with. */
  public Map<String, String> environment(String process) {
    if (!possible) {
      return Map.of();
    }
    if (!Files.exists(file(process))) {
      set(process, Duration.ZERO);
    }
    return Map.of("LD_PRELOAD", library.toString(), "WALL_CLOCK", file(process).toString());
  }

  /** From now on the process's clock is so much ahead. */
  public void set(String process, Duration ahead) {
    ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
    try {
      // In place, because the process maps the file into its memory.
      Files.write(
          file(process),
          bytes.putLong(ahead.toSeconds()).array(),
          StandardOpenOption.CREATE,
          StandardOpenOption.WRITE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Path file(String process) {
    return directory.resolve(process + ".clock");
  }
}
