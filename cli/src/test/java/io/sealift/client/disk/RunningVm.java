package io.sealift.client.disk;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Holds a disk open with {@code qemu-io}, which locks it as a VM does. Skips a test without it. */
public final class RunningVm implements AutoCloseable {
  private final Process process;

  private RunningVm(Path disk, String... options) throws IOException {
    List<String> command = new ArrayList<>(List.of("qemu-io"));
    command.addAll(List.of(options));
    command.add(disk.toString());
    process = start(command);
    // The prompt appears when the disk is open.
    assertThat(new String(process.getInputStream().readNBytes(8), US_ASCII)).isEqualTo("qemu-io>");
  }

  /** Opens a disk for reading and writing. */
  public static RunningVm writing(Path disk, String format) throws IOException {
    return new RunningVm(disk, "-f", format);
  }

  /** Opens a disk as a VM opens a backing file. */
  public static RunningVm reading(Path disk, String format) throws IOException {
    return new RunningVm(disk, "-r", "-f", format);
  }

  private static Process start(List<String> command) {
    try {
      return new ProcessBuilder(command).redirectErrorStream(true).start();
    } catch (IOException e) {
      return abort("qemu-io is not installed");
    }
  }

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
