package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A machine of its own for shell commands: this system's files as they are now, with its own
 * changes, processes, host name and network. Everything is gone after {@link #close}.
 */
final class Machine implements AutoCloseable {
  private static final String DONE = "## exit code ";

  /** Arguments: an empty directory, the host name, and a directory that all machines share. */
  private static final String START =
      """
      mount -t tmpfs none "$0" && mkdir "$0/changes" "$0/work" "$0/root" &&
        mount -t overlay -o lowerdir=/,upperdir="$0/changes",workdir="$0/work" none "$0/root" &&
        mount --rbind /dev "$0/root/dev" && mount -t proc proc "$0/root/proc" &&
        mount -t tmpfs none "$0/root/run" && mount --bind "$2" "$0/root/mnt" && hostname "$1" &&
        exec env -i HOME=/root PATH=/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
          chroot "$0/root" bash
      """;

  private final String name;
  private final Process shell;
  private final Writer commands;
  private final BufferedReader output;

  /**
   * Starts the machine.
   *
   * @param network a network namespace
   * @param shared a directory that the machine has as {@code /mnt}
   */
  Machine(String name, String network, Path directory, Path shared) throws IOException {
    this.name = name;
    List<String> line = new ArrayList<>(List.of("ip", "netns", "exec", network));
    line.addAll(List.of("unshare", "--mount", "--uts", "--pid", "--fork", "--kill-child"));
    line.addAll(List.of("bash", "-c", START, directory.toString(), name, shared.toString()));
    this.shell = new ProcessBuilder(line).redirectErrorStream(true).start();
    this.commands = shell.outputWriter(StandardCharsets.UTF_8);
    this.output = shell.inputReader(StandardCharsets.UTF_8);
  }

  /** Runs commands. Each must succeed. */
  void run(List<String> lines) throws IOException {
    // In a subshell, so that a failure does not end the machine. Its input is not the next command.
    commands.write("(set -e; cd\n%s\n) </dev/null\n".formatted(String.join("\n", lines)));
    commands.write("code=$?; echo; echo \"" + DONE + "$code\"\n");
    commands.flush();
    List<String> said = new ArrayList<>();
    for (String line = output.readLine(); line != null; line = output.readLine()) {
      if (line.startsWith(DONE)) {
        assertThat(line)
            .as("%s on %s:%n%s", lines, name, String.join("\n", said))
            .isEqualTo(DONE + 0);
        return;
      }
      said.add(line);
    }
    throw new AssertionError("%s has ended:%n%s".formatted(name, String.join("\n", said)));
  }

  @Override
  public void close() {
    shell.destroyForcibly();
  }
}
