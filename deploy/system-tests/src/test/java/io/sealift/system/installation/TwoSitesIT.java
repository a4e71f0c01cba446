package io.sealift.system.installation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every command of docs/deploy/two-sites.md on three machines with systemd, of which one is
 * behind NAT. The installation takes minutes, so the tests share it, and run in a fixed order.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TwoSitesIT {
  private static final Path PAGE = Path.of("../../docs/deploy/two-sites.md");
  private static final Path BACKUP_PAGE = Path.of("../../docs/operations/backup.md");
  private static final List<String> BOTH = List.of("north.example", "south.example");
  private static final String CLOSED = "shop.example";
  private static final List<String> NAMES = List.of(BOTH.get(0), BOTH.get(1), CLOSED);

  private final Map<String, Machine> machines = new TreeMap<>();
  private Optional<Lab> lab = Optional.empty();

  @BeforeAll
  void setUpByThePage(@TempDir Path directory) throws IOException {
    Lab opened = new Lab(directory);
    lab = Optional.of(opened);
    for (String name : BOTH) {
      machines.put(name, opened.start(name, Debian.withQemu()));
    }
    machines.put(CLOSED, opened.startBehindNat(CLOSED, Debian.withQemu()));
    machines.values().forEach(machine -> machine.run(Machine.QUICK_START, "cp /mnt/*.deb ."));
    run(
        "north.example",
        List.of(
            "head -c 24M /dev/urandom >/mnt/web.raw; truncate -s 100M /mnt/web.raw",
            "qemu-img convert -O qcow2 /mnt/web.raw web.qcow2"));
    List<PageCommands.Block> setUp = PageCommands.blocks(PAGE);
    assertThat(setUp).hasSizeGreaterThan(8);
    runBlocks(setUp);
    run("south.example", List.of("cmp web.raw /mnt/web.raw"));
    run(
        "north.example",
        List.of("sealift account key-create administrator --allow pull --region shop"));
    run(
        CLOSED,
        List.of("sealift login https://north.example:8080 --ca /etc/sealift/tls/agent/ca.pem"));
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  @Test
  @Order(1)
  void aSiteBehindNatReadsItsCopyAndIsReportedAsClosed() {
    run(
        "north.example",
        List.of(
            "sealift status | grep 'closed: 192.168.8.3:9102'",
            "sealift image copy web --region shop --to north --name back --dry-run | grep 'north"
                + " cannot reach shop at 192.168.8.3:9102'",
            "sealift image copy web --region shop --to north --name back --wait --timeout 8s 2>&1 |"
                + " grep 192.168.8.3:9102"));
    run(
        CLOSED,
        List.of(
            "sealift image export web --region shop --output web.raw", "cmp web.raw /mnt/web.raw"));
  }

  @Test
  @Order(2)
  void aBranchBootsItsVmsWithoutTheHeadOfficeAndThenCatchesUp() throws IOException {
    Debian.assumeInstalled("cc");
    Branch branch = new Branch(machine("north.example"), machine(CLOSED));
    branch.createDisks(Debian.guestDisk());

    branch.loseLinkAndPower();
    branch.bootGuests();
    branch.useImagesAlone();
    branch.startTheServerBeforeTheAgent();
    branch.disableTheKeyOfTheHost();
    branch.startTheHeadOfficeBeforeKafka();
    branch.catchUp();
  }

  @Test
  @Order(3)
  void purgingThePackageStopsAndDisablesTheServicesOfARemovedSite() {
    run("north.example", List.of("sealift region remove shop"));
    Machine shop = machine(CLOSED);

    shop.run("systemctl is-active sealift-region-agent", "apt purge sealift");

    assertThat(
            shop.run(
                "systemctl list-units --plain --no-legend --state=running,start 'sealift*'",
                "find /etc/systemd/system -type l -name 'sealift*'"))
        .isEmpty();
  }

  /**
   * The first machine loses all but its store. The second one keeps running, and loses its key
   * ring.
   */
  @Test
  @Order(4)
  void theCommandsOfThePageBackUpAndRestoreTwoSites() throws IOException {
    run("north.example", List.of("sealift region add south", "mv /mnt/join /mnt/saved-join"));
    runBlocks(section("Back up two sites"));
    run(
        "north.example",
        List.of(
            "sealift image import /mnt/web.raw --region north --name later",
            "systemctl disable --now sealift-{backup.timer,region-agent,coordinator,kafka}",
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

  private Machine machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  private void run(String machine, List<String> commands) {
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
      machine(machine).run(waiting);
    }
  }

  /** Runs each block on the machines that the text before it names, or on the previous ones. */
  private void runBlocks(List<PageCommands.Block> blocks) {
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
