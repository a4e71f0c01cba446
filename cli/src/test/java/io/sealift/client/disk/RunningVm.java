package io.sealift.client.disk;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Holds a disk open with {@code qemu-io}, which locks it as a VM does. Skips a test without it. */
public final class RunningVm implements AutoCloseable {
  private final Process process;

  private RunningVm(Path disk, String... options) throws IOException {
    requirePrograms("qemu-io");
    List<String> command = new ArrayList<>(List.of("qemu-io"));
    command.addAll(List.of(options));
    command.add(disk.toString());
    process = new ProcessBuilder(command).redirectErrorStream(true).start();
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

  @Override
  public void close() {
    process.destroyForcibly().onExit().join();
  }
}
