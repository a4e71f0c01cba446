package io.sealift.disk.image;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a program that reads untrusted files, so that a defect in the program does no damage. Memory
 * and file sizes are limited. If {@code bwrap} works, the program also has no access to the
 * network, other processes or other files. The program receives its input and output as open files.
 */
final class Confinement {
  private static final Logger LOGGER = LoggerFactory.getLogger(Confinement.class);

  /** Path under which the program reads its input. */
  static final String INPUT = "/dev/fd/0";

  /** Path under which the program writes its output. */
  static final String OUTPUT = "/dev/fd/1";

  private static final long PROBE_SECONDS = 10;

  private static final List<String> SANDBOX =
      List.of(
          "bwrap",
          "--unshare-all",
          "--die-with-parent",
          "--ro-bind",
          "/usr",
          "/usr",
          "--ro-bind-try",
          "/bin",
          "/bin",
          "--ro-bind-try",
          "/lib",
          "/lib",
          "--ro-bind-try",
          "/lib64",
          "/lib64",
          "--ro-bind-try",
          "/etc/ld.so.cache",
          "/etc/ld.so.cache",
          "--dev",
          "/dev",
          "--proc",
          "/proc");

  private Confinement() {}

  /**
   * Returns a command that is ready to start.
   *
   * @param output this file is emptied
   */
  static ProcessBuilder of(
      List<String> command, Path input, Path output, long memoryBytes, long outputBytes)
      throws InterruptedException {
    List<String> words = new ArrayList<>();
    // If this process is killed with kill -9, the program ends, too.
    if (runs(List.of("setpriv", "--pdeathsig", "KILL", "true"))) {
      words.addAll(List.of("setpriv", "--pdeathsig", "KILL"));
    }
    if (runs(List.of("prlimit", "--version"))) {
      words.add("prlimit");
      words.add("--as=" + memoryBytes);
      words.add("--core=0");
      words.add("--fsize=" + outputBytes);
      words.add("--");
    }
    // In the sandbox, root cannot open files of other users. The probe detects that.
    List<String> probe = new ArrayList<>(SANDBOX);
    probe.addAll(
        List.of(
            "sh",
            "-c",
            "test -r %s && test -w %s && command -v \"$0\" >&2".formatted(INPUT, OUTPUT),
            command.get(0)));
    if (succeeds(between(probe, input, output))) {
      words.addAll(SANDBOX);
    } else {
      LOGGER.atWarn().log("qemu-img runs without a sandbox, because bwrap does not work here");
    }
    words.addAll(command);
    return between(words, input, output);
  }

  private static ProcessBuilder between(List<String> command, Path input, Path output) {
    return new ProcessBuilder(command)
        .redirectInput(input.toFile())
        .redirectOutput(output.toFile());
  }

  /** Whether a command exists on this machine, and succeeds. */
  static boolean runs(List<String> command) throws InterruptedException {
    return succeeds(new ProcessBuilder(command).redirectOutput(ProcessBuilder.Redirect.DISCARD));
  }

  private static boolean succeeds(ProcessBuilder command) throws InterruptedException {
    try {
      Process process = command.redirectError(ProcessBuilder.Redirect.DISCARD).start();
      boolean ended = process.waitFor(PROBE_SECONDS, TimeUnit.SECONDS);
      process.destroyForcibly();
      return ended && process.exitValue() == 0;
    } catch (IOException e) {
      return false;
    }
  }
}
