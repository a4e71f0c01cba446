package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.MachineCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.log.RoleLogs;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Machines with a real systemd on a network of their own. The script {@code machines/lab} explains
 * them. A site's machine has the name {@code SITE.example}.
 */
final class Lab extends MachineCluster {
  private static final Path SCRIPT = Path.of("src/test/resources/machines/lab").toAbsolutePath();
  private static final Path ARCHIVES = Path.of("../../deploy/dist/target").toAbsolutePath();
  private static final int NOT_ALLOWED = 77;

  private final Path directory;
  private final Set<String> running = new HashSet<>();
  private int machines;

  /** Opens a lab in an empty directory. Skips the test where this is impossible. */
  Lab(Path directory) throws IOException {
    super(usableScript(), directory, Duration.ofMinutes(10));
    this.directory = directory;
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

  private static Path usableScript() {
    requireSoftware(Files.isDirectory(ARCHIVES), "no archives: mvn -Pdist builds them");
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can start machines");
    requirePrograms("systemd-nspawn", "ip", "nft");
    return SCRIPT;
  }

  /** All machines have this directory as {@code /mnt}. It contains the archives to install. */
  Path shared() {
    return directory.resolve("shared");
  }

  /** Starts a machine on the public network. The n-th machine has the address 198.51.100.n. */
  Machine boot(String name, String layers) {
    command("add", name, layers, String.valueOf(++machines));
    return started(name);
  }

  /** Starts a machine behind a router. The n-th machine has the address 192.168.8.n. */
  Machine bootBehindNat(String name, String layers) {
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

  @Override
  public String on(String site, String commands) {
    return new Machine(this, site + ".example").run(commands);
  }

  @Override
  public void start(Role... roles) {
    systemctl("start", roles);
  }

  @Override
  public void stop(Role... roles) {
    systemctl("stop", roles);
  }

  @Override
  public void kill(Role... roles) {
    systemctl("kill --signal KILL", roles);
    stop(roles); // Otherwise systemd would restart them.
  }

  private void systemctl(String verb, Role... roles) {
    for (Role role : roles) {
      on(role.site(), "systemctl %s sealift-%s".formatted(verb, role.command()));
    }
  }

  @Override
  public void close() throws IOException {
    try {
      running.forEach(this::collectLog);
    } finally {
      super.close();
    }
  }
}
