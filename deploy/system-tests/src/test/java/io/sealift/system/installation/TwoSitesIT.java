package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.agent.testing.InstalledProgram;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of docs/deploy/two-sites.md on three machines, of which one accepts no
 * connection. Then backs them up, and restores them.
 */
class TwoSitesIT {
  private static final Path PAGE = Path.of("../../docs/deploy/two-sites.md");
  private static final Path BACKUP_PAGE = Path.of("../../docs/operations/backup.md");
  private static final Path PACKAGES = Path.of("../dist/target");
  private static final List<String> BOTH = List.of("north.example", "south.example");
  private static final String CLOSED = "shop.example";
  private static final List<String> NAMES = List.of(BOTH.get(0), BOTH.get(1), CLOSED);

  /** Runs a unit's program as its user. There is no systemd on these machines. */
  private static final String SYSTEMCTL =
      """
      cat >/usr/local/bin/systemctl <<'END'
      #!/bin/bash
      set -e
      if [ "$1" = --quiet ]; then shift; fi
      verb=$1
      shift
      case $verb in
        is-active) exec kill -0 "$(cat "/run/$1.pid" 2>/dev/null)" 2>/dev/null ;;
        enable) if [ "$1" != --now ]; then exit; fi ;;
        restart) "$0" stop "$@" ;;
        start | stop) ;;
        *) exit ;;
      esac
      for name in "${@/--now/}"; do
        unit=/usr/lib/systemd/system/$name.service
        log=/run/$name.log
        program=$(sed -n 's/^ExecStart=//p' "$unit" 2>/dev/null || true)
        if [ -z "$name" ]; then continue; fi
        if [[ $name = *.timer ]]; then test -e "${unit%.service}"; continue; fi
        pid=$(cat "/run/$name.pid" 2>/dev/null || true)
        if [ -n "$pid" ] && kill -0 "$pid" 2>/dev/null; then
          if [ "$verb" = stop ]; then kill "$pid"; tail --pid="$pid" -f /dev/null; fi
          continue
        fi
        if [ "$verb" = stop ]; then continue; fi
        export "$(sed -n 's/^Environment=//p' "$unit" | tr -d '"')"
        SEALIFT_JAVA_OPTS+=" -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -XX:MetaspaceSize=128m"
        if grep -q Type=oneshot "$unit"; then
          export CREDENTIALS_DIRECTORY=/run/credentials
          IFS=: read -r id file < <(sed -n 's/^LoadCredential=//p' "$unit")
          install -D -o sealift -m 400 "$file" "$CREDENTIALS_DIRECTORY/$id"
          runuser -u sealift -- bash -c "$program"
          continue
        fi
        : >"$log"
        setsid setpriv --reuid sealift --regid sealift --init-groups $program >"$log" 2>&1 &
        echo $! >"/run/$name.pid"
        for ((tries = 0; tries < 900; tries++)); do
          if grep -q '^ready' "$log"; then continue 2; fi
          kill -0 $! 2>/dev/null || break
          sleep 0.2
        done
        cat "$log"
        exit 1
      done
      END
      chmod +x /usr/local/bin/systemctl
      mkdir -p /run/systemd/system
      # The package's scripts do not search /usr/local/bin.
      ln -sf /usr/local/bin/systemctl /usr/bin/systemctl
      ln -sf /bin/true /usr/bin/deb-systemd-invoke
      """;

  private final Map<String, Machine> machines = new TreeMap<>();

  @TempDir private Path directory;

  @Test
  void theCommandsOfThePagesSetUpAndRestoreTwoSites() throws IOException {
    assumeTrue(Files.isDirectory(PACKAGES), "no packages: mvn -Pdist builds them");
    assumeTrue(System.getProperty("user.name").equals("root"), "only root can create networks");
    assumeTrue(InstalledProgram.find("ip").isPresent(), "iproute2 is not installed");
    assumeTrue(InstalledProgram.find("qemu-img").isPresent(), "qemu-img is not installed");
    String prefix = "sealift-" + ProcessHandle.current().pid() + "-";
    try {
      for (String name : NAMES) {
        Shell.run("ip", "netns", "add", prefix + name);
      }
      connect(prefix);
      start(prefix);
      List<PageCommands.Block> setUp = PageCommands.blocks(PAGE);
      assertThat(setUp).hasSizeGreaterThan(8);
      runBlocks(setUp);
      run("south.example", List.of("cmp web.raw /mnt/web.raw"));
      useClosedSite();
      backUpAndRestore();
    } finally {
      machines.values().forEach(Machine::close);
      NAMES.forEach(name -> Shell.exitCode("ip", "netns", "delete", prefix + name));
    }
  }

  /**
   * The first machine loses all but its store. The second one keeps running, and loses its key
   * ring.
   */
  private void backUpAndRestore() throws IOException {
    run("north.example", List.of("sealift region add south", "mv /mnt/join /mnt/saved-join"));
    runBlocks(section("Back up two sites"));
    run(
        "north.example",
        List.of(
            "sealift image import /mnt/web.raw --region north --name later",
            "systemctl stop sealift-region-agent sealift-coordinator sealift-kafka",
            "rm -r /var/lib/sealift/{coordinator,kafka,keys}"
                + " /etc/sealift/{tls,key-ring,*.properties}",
            "dpkg --force-confmiss --install sealift_*.deb"));
    run("south.example", List.of("rm /var/lib/sealift/keys/* /etc/sealift/key-ring/password"));
    runBlocks(section("Restore two sites"));
    run(
        "north.example",
        List.of(
            "for ((tries = 0; tries < 60; tries++)); do sealift image list | grep later && break;"
                + " sleep 2; done",
            "timeout 180 sealift image copy later --to south --wait",
            "for name in web later; do sealift image export $name --region south --output"
                + " $name.back; cmp $name.back /mnt/web.raw; done",
            "systemctl start sealift-backup",
            "sealift region add south"));
    // A token of the backup is refused. The restored authority signs again.
    run(
        "south.example",
        List.of(
            "$(cat /mnt/saved-join) 2>&1 | grep 'is unknown to this cluster'", "$(cat /mnt/join)"));
  }

  private static List<PageCommands.Block> section(String name) throws IOException {
    List<PageCommands.Block> blocks =
        PageCommands.blocks(BACKUP_PAGE).stream()
            .filter(block -> block.section().equals(name))
            .toList();
    assertThat(blocks).as(name).isNotEmpty();
    return blocks;
  }

  /** The copy has arrived, and can be read there. The way back is reported as closed. */
  private void useClosedSite() throws IOException {
    run(
        "north.example",
        List.of(
            "sealift account key-create administrator --allow pull --region shop",
            "sealift status | grep 'closed: 10.0.0.3:9102'",
            "sealift image copy web --region shop --to north --name back --dry-run | grep 'north"
                + " cannot reach shop at 10.0.0.3:9102'",
            "sealift image copy web --region shop --to north --name back --wait --timeout 8s 2>&1 |"
                + " grep 10.0.0.3:9102"));
    run(
        CLOSED,
        List.of(
            "sealift login https://north.example:8080 --ca /etc/sealift/tls/agent/ca.pem",
            "sealift image export web --region shop --output web.raw",
            "cmp web.raw /mnt/web.raw"));
    run("north.example", List.of("sealift region remove shop"));
    run(CLOSED, List.of("systemctl stop sealift-region-agent"));
  }

  /** All machines are on one bridge. The closed one drops what its servers answer to others. */
  private static void connect(String prefix) {
    String first = prefix + NAMES.get(0);
    ip(first, "link add hub up type bridge");
    for (int number = 1; number <= NAMES.size(); number++) {
      String network = prefix + NAMES.get(number - 1);
      if (number > 1) {
        ip(
            first,
            "link add port%d up master hub type veth peer eth0 netns %s"
                .formatted(number, network));
        ip(network, "link set eth0 up");
      }
      ip(network, "address add 10.0.0.%d/24 dev %s".formatted(number, number > 1 ? "eth0" : "hub"));
      ip(network, "link set lo up");
    }
    ip(prefix + CLOSED, "rule add ipproto tcp sport 1-32767 blackhole");
  }

  private static void ip(String network, String arguments) {
    Shell.run("sh", "-c", "ip -n %s %s".formatted(network, arguments));
  }

  private void start(String prefix) throws IOException {
    Path shared = Files.createDirectory(directory.resolve("shared"));
    try (DirectoryStream<Path> found = Files.newDirectoryStream(PACKAGES, "sealift_*.deb")) {
      for (Path file : found) {
        Files.copy(file, shared.resolve(file.getFileName()));
      }
    }
    for (String name : NAMES) {
      Path own = Files.createDirectory(directory.resolve(name));
      Machine machine = new Machine(name, prefix + name, own, shared);
      machines.put(name, machine);
      machine.run(
          List.of(
              SYSTEMCTL,
              "printf '127.0.0.1 localhost\\n10.0.0.1 north.example\\n'" + " >/etc/hosts",
              "echo 'APT::Get::Assume-Yes \"true\";' >/etc/apt/apt.conf.d/yes",
              "cp /mnt/*.deb ."));
    }
    run(
        "north.example",
        List.of(
            "head -c 24M /dev/urandom >/mnt/web.raw && truncate -s 100M /mnt/web.raw",
            "qemu-img convert -O qcow2 /mnt/web.raw web.qcow2"));
  }

  private void run(String machine, List<String> commands) throws IOException {
    Machine here = Objects.requireNonNull(machines.get(machine), machine);
    List<String> waiting = new ArrayList<>();
    for (String command : commands) {
      if (command.startsWith("sealift region add")) {
        waiting.add(command + " >/mnt/join");
      } else if (command.startsWith("sealift join")) {
        waiting.add("grep -x '%s' /mnt/join".formatted(command.replace("TOKEN", "[^ ]*")));
        waiting.add("$(cat /mnt/join)");
      } else if (command.startsWith("sealift login") && !command.endsWith("\\")) {
        // Without a terminal, the command reads the access key from its input.
        waiting.add(command + " </mnt/host.env");
      } else if (command.startsWith("sealift account key-create")) {
        waiting.add(command + " >/mnt/host.env");
      } else {
        waiting.add(command);
      }
    }
    if (!waiting.isEmpty()) {
      here.run(waiting);
    }
  }

  /** Runs each block on the machines that the text before it names, or on the previous ones. */
  private void runBlocks(List<PageCommands.Block> blocks) throws IOException {
    List<String> chosen = BOTH;
    for (PageCommands.Block block : blocks) {
      for (String line : block.text()) {
        List<String> named = NAMES.stream().filter(line::contains).toList();
        if (line.contains("both machines")) {
          chosen = BOTH;
        } else if (!named.isEmpty()) {
          chosen = named;
        }
      }
      for (String machine : chosen) {
        run(machine, block.commands());
      }
    }
  }
}
