package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.log.RoleLogs;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Machines with a real systemd on a network of their own. The script {@code machines/lab} explains
 * them. They end with {@link #close} or with this process. Belongs to the test's thread.
 */
final class Lab implements AutoCloseable {
  private static final Path SCRIPT = Path.of("src/test/resources/machines/lab").toAbsolutePath();
  private static final Path ARCHIVES = Path.of("../../deploy/dist/target").toAbsolutePath();
  private static final int NOT_ALLOWED = 77;

  private final Path directory;
  private final Process holder;
  private final Set<String> running = new HashSet<>();
  private int machines;

  /** Opens a lab in an empty directory. Skips the test where this is impossible. */
  Lab(Path directory) throws IOException {
    requireSoftware(Files.isDirectory(ARCHIVES), "no archives: mvn -Pdist builds them");
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can start machines");
    requirePrograms("systemd-nspawn", "ip", "nft");
    this.directory = directory;
    holder =
        new ProcessBuilder(SCRIPT.toString(), directory.toString(), "open")
            .redirectErrorStream(true)
            .start();
    String said = holder.inputReader(StandardCharsets.UTF_8).readLine();
    if (!"open".equals(said)) {
      close();
      assertThat(holder.exitValue()).as(said).isEqualTo(NOT_ALLOWED);
      assumeMachine(
          false, "this system allows no namespaces, control groups, overlays or nftables: " + said);
    }
    Shell.run(
        "sh",
        "-c",
        "cp \"$0\"/sealift*.deb \"$0\"/sealift*.tar.gz \"$1\"",
        ARCHIVES.toString(),
        shared().toString());
  }

  /** All machines have this directory as {@code /mnt}. It contains the archives to install. */
  Path shared() {
    return directory.resolve("shared");
  }

  /** Starts a machine on the public network. The n-th machine has the address 198.51.100.n. */
  Machine start(String name, String layers) {
    command("add", name, layers, String.valueOf(++machines));
    return started(name);
  }

  /** Starts a machine behind a router. The n-th machine has the address 192.168.8.n. */
  Machine startBehindNat(String name, String layers) {
    command("add", name, layers, String.valueOf(++machines), "nat");
    return started(name);
  }

  private Machine started(String name) {
    Machine machine = new Machine(this, name);
    machine.switchOn();
    return machine;
  }

  void switchOn(String machine) {
    command("start", machine);
    running.add(machine);
  }

  void cutPower(String machine) {
    collectLog(machine);
    running.remove(machine);
    command("power-cut", machine);
  }

  private void collectLog(String machine) {
    RoleLogs.add(
        machine,
        command(
            "run",
            machine,
            "journalctl --all --output cat; find /root /home -name sealift.log -exec cat {} +"));
  }

  /** Runs a command of the script, which must succeed, and returns its output. */
  String command(String... arguments) {
    List<String> line =
        new ArrayList<>(List.of("timeout", "10m", SCRIPT.toString(), directory.toString()));
    line.addAll(List.of(arguments));
    return Shell.run(Map.of(), line.toArray(String[]::new));
  }

  @Override
  public void close() throws IOException {
    try {
      running.forEach(this::collectLog);
    } finally {
      holder.getOutputStream().close();
      holder.onExit().join();
    }
  }
}
