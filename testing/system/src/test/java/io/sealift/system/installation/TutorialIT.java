package io.sealift.system.installation;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.log.ExpectedErrors;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Types the tutorial on three machines with systemd, of which one is behind NAT, and compares the
 * output. Firewalls pass one port to the head office, and none to a branch. The installation takes
 * minutes, so the tests share it, and run in a fixed order.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExpectedErrors({
  "audit record not written to its file",
  "key ring is missing or outdated",
  "region agent has lost its store"
})
class TutorialIT {
  private static final Path PAGE = Path.of("../../docs/guides/tutorial.md");
  private static final Path BACKUP_PAGE = Path.of("../../docs/guides/backup.md");
  private static final List<String> BOTH = List.of("north.example", "south.example");
  private static final String CLOSED = "shop.example";
  private static final String ONLY_READS = "sealift (status|image list).*";
  private static final String KEY = "/mnt/recovery.key";

  private final Map<String, Machine> machines = new TreeMap<>();
  private Optional<Lab> lab = Optional.empty();

  @BeforeAll
  void setUpByThePage(@TempDir Path directory) throws IOException {
    Lab opened = new Lab(directory);
    lab = Optional.of(opened);
    Shell.run(
        "cp",
        "src/test/resources/platforms/qm",
        "src/test/resources/machines/chat",
        opened.shared().toString());
    for (String name : BOTH) {
      machines.put(name, opened.boot(name, Debian.withQemu()));
    }
    machine("north.example").allowOnly(8080);
    machine("south.example").allowOnly();
    machines.put(CLOSED, opened.bootBehindNat(CLOSED, Debian.withQemu()));
    machines.values().forEach(machine -> machine.run(Machine.QUICK_START, "cp /mnt/*.deb ."));
    run(
        "north.example",
        List.of(
            "head -c 24M /dev/urandom >/mnt/web.raw; truncate -s 100M /mnt/web.raw",
            "qemu-img convert -O qcow2 /mnt/web.raw web.qcow2",
            "cp /mnt/web.raw /mnt/web-1.raw",
            "dd if=/dev/urandom of=/mnt/web.raw bs=1M count=1 conv=notrunc",
            "qemu-img convert -O qcow2 /mnt/web.raw web-2.qcow2",
            "systemd-run python3 /mnt/chat"));
    run(
        CLOSED,
        List.of("install /mnt/qm /usr/bin", "ln -s qm /usr/bin/pvesh", "qm imitate cluster"));

    List<PageCommands.Typed> tutorial =
        PageCommands.blocks(PAGE).stream().flatMap(block -> block.typed().stream()).toList();
    assertThat(tutorial)
        .map(PageCommands.Typed::command)
        .noneMatch(command -> command.startsWith("scp"))
        .filteredOn(command -> !command.matches(ONLY_READS))
        .hasSizeBetween(10, 15);
    for (PageCommands.Typed typed : tutorial) {
      if (typed.command().matches(ONLY_READS)) {
        awaitTheTemplate();
      }
      type(typed);
    }
    run(
        CLOSED,
        // The template of version 1 is there too.
        List.of(
            "find /var/lib/imitated-pve/*/base-* -exec qemu-img compare {} /mnt/web.raw ';'"
                + " | grep 'Images are identical'"));
    Machine.await()
        .untilAsserted(() ->
            run("north.example", List.of("grep 'has released administrator/web:2' /mnt/chat.log")));
    machines.values().forEach(machine -> machine.run(Machine.POSTPONE_TIMERS));
  }

  /** Runs the timer's service, so that the test need not wait for it. */
  private void awaitTheTemplate() {
    Machine.await()
        .untilAsserted(() -> {
          machine(CLOSED).run("systemctl start sealift-follow@web-proxmox");
          machine("north.example").run("sealift image list web | grep 'is on 1 of 1 host'");
        });
  }

  /** Logs in as a further hypervisor does. {@code sealift-serve} takes the same login. */
  private void logInAtTheShop() {
    machine("north.example")
        .run(
            "sealift account key-create administrator --allow pull --region shop >/mnt/host.login");
    machine(CLOSED).run("sealift login </mnt/host.login");
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  @Test
  @Order(1)
  void aSiteBehindNatReadsItsCopyAndSendsItsOwnImageToAllOthers() {
    Machine office = machine("north.example");
    machine(CLOSED).run("sealift image export web --output web.raw", "cmp web.raw /mnt/web.raw");
    importNewBytes(machine(CLOSED), "kiosk", "shop");

    // South comes first, so that only the shop can be its source.
    office.run(
        "sealift image copy kiosk --region shop --to south --wait --timeout 4m",
        "sealift image copy kiosk --region shop --to north --wait --timeout 4m");

    awaitImage(machine("south.example"), "kiosk", "south", "kiosk.raw");
    awaitImage(office, "kiosk", "north", "kiosk.raw");
  }

  @Test
  @Order(1)
  void aRunnerImportsAndExportsThroughTheOnePort() {
    Machine runner = machine("south.example");
    runner.run(": </dev/tcp/north.example/8080");
    for (int closed : List.of(9092, 9102, 9103)) {
      runner.fail("timeout 1 bash -c ': </dev/tcp/north.example/%d'".formatted(closed));
    }

    importNewBytes(runner, "build", "north");

    runner.run(
        "export SEALIFT_LOGIN=$(cat /mnt/push.login)",
        "sealift image export build --region north --output build.raw",
        "cmp build.raw /mnt/build.raw");
  }

  private void importNewBytes(Machine runner, String name, String region) {
    machine("north.example")
        .run("sealift account key-create administrator --allow push >/mnt/push.login");
    runner.run(
        "export SEALIFT_LOGIN=$(cat /mnt/push.login)",
        "head -c 2M /dev/urandom >/mnt/%s.raw".formatted(name),
        "sealift image import /mnt/%s.raw --region %s".formatted(name, region));
  }

  @Test
  @Order(1)
  void theHeadOfficeNeedsAboutAGibibyte() {
    String memory =
        machine("north.example")
            .run(
                "for role in kafka coordinator region-agent; do grep ^Pss: /proc/$(systemctl show"
                    + " -P MainPID sealift-$role)/smaps_rollup; done");
    long[] kibibytes =
        Pattern.compile("Pss: +(\\d+) kB")
            .matcher(memory)
            .results()
            .mapToLong(found -> Long.parseLong(found.group(1)))
            .toArray();

    assertThat(kibibytes).hasSize(3);
    assertThat(Arrays.stream(kibibytes).sum() >> 10).as("MiB of %s", memory).isLessThan(1280);
  }

  @Test
  @Order(2)
  void aBranchWithAReadOnlyDiskStartsAndServesAndItsDoctorSaysSo() {
    Machine shop = machine(CLOSED);
    shop.run(
        "sealift image list web --region shop",
        "systemctl stop sealift-region-agent",
        // A file that is open for writing prevents the change.
        "journalctl --relinquish-var",
        "mount -o remount,bind,ro /; mount -o remount,ro /tmp");
    try {
      shop.run(
          "systemctl start sealift-region-agent",
          "sealift image list web --region shop",
          "sealift image export web --region shop --output /mnt/read.raw",
          "cmp /mnt/read.raw /mnt/web.raw");
      assertThat(shop.fail("sealift doctor"))
          .contains("store: Read-only file system")
          .doesNotContainPattern("FAILED +(service|port|login)");
    } finally {
      shop.run("mount -o remount,bind,rw /; mount -o remount,rw /tmp");
    }
    // The service still has the mounts of its start.
    assertThat(shop.fail("sealift doctor")).contains("sealift-region-agent may not write");
    shop.run("systemctl restart sealift-region-agent");
    Machine.await().untilAsserted(() -> shop.run("sealift doctor"));
  }

  @Test
  @Order(3)
  void aBranchBootsItsVmsWithoutTheHeadOfficeAndThenCatchesUp() throws IOException {
    requirePrograms("cc");
    logInAtTheShop();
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
  @Order(4)
  void aDestroyedBranchComesBackAndOpensAnEncryptedDiskThatHasSurvived() throws IOException {
    logInAtTheShop();
    Machine shop = machine(CLOSED);
    shop.run("sealift disk create web --region shop --output /mnt/survivor.qcow2");

    // A task wakes the agent. The death of a resting one shows only after minutes.
    machine("north.example").run("sealift image verify web --region shop");
    shop.replace();
    awaitAtTheOffice("sealift status | grep -E '^shop +0 '");
    follow("Restore a remote site");

    logInAtTheShop();
    Machine.await().untilAsserted(() -> shop.run("sealift disk key /mnt/survivor.qcow2 >secret"));
    shop.run(
        "qemu-img compare --object secret,id=key,file=secret --image-opts"
            + " driver=qcow2,file.filename=/mnt/survivor.qcow2,encrypt.key-secret=key"
            + " driver=raw,file.filename=/mnt/web.raw");
    awaitImage(shop, "web", "shop", "web.raw");
  }

  /** Only the shop has {@code till}, and {@code later} is newer than the backup. */
  @Test
  @Order(5)
  void aDestroyedHeadOfficeComesBackFromOneFileOfTheBranchBehindNat() throws IOException {
    Machine office = machine("north.example");
    Machine south = machine("south.example");
    office.run(
        "sealift region add south >/mnt/saved-join",
        "head -c 2M /dev/urandom >/mnt/original.raw",
        "sealift image import /mnt/original.raw --name till --region north",
        "sealift image copy till --to shop --wait");
    awaitTheBackupAtTheShop();
    List<PageCommands.Typed> restore = section("Restore the head office");
    restore.stream().filter(typed -> typed.machine().equals("shop")).forEach(this::type);
    south.allowOnly(9102, 9103);
    office.run("sealift image import /mnt/web.raw --region south --name later");
    south.allowOnly();

    office.replace();
    office.run("head -c -1 /mnt/north.backup >cut.backup");
    assertThat(office.fail("sealift restore cut.backup --recovery-key " + KEY)).contains("damaged");
    office.run("test ! -e /etc/sealift/tls/coordinator");
    restore.stream().filter(typed -> typed.machine().equals("north")).forEach(this::type);
    // Two sites cannot clear the hosts' access keys, so the command for them is printed.
    office.run("$(sealift confirm-restore | grep -- '--yes --enable')");

    awaitAtTheOffice("sealift status | grep 'accept-store north'");
    follow("Get the head office's images back");
    awaitImage(office, "web:1", "north", "web-1.raw");
    awaitImage(office, "web", "north", "web.raw");
    awaitAtTheOffice(PageCommands.find("guides/backup.md", "image repair", "NAME", "till"));
    awaitImage(office, "till", "north", "original.raw");

    assertThat(office.run("sealift image rollback web:2")).contains("latest is web:1");
    Machine.await().untilAsserted(() -> awaitImage(machine(CLOSED), "web", "shop", "web-1.raw"));

    // A user cannot read from a closed branch.
    south.allowOnly(9102, 9103);
    awaitImage(office, "later", "south", "web.raw");
    follow("Check your recovery key");
    assertThat(south.fail("$(cat /mnt/saved-join)")).contains("is unknown to this cluster");
  }

  /** The join also shows that the restored authority signs again. */
  @Test
  @Order(6)
  void aRunningBranchGetsItsLostKeyRingBackAndKeepsItsImages() {
    Machine south = machine("south.example");
    south.run("rm -r /var/lib/sealift/keys/* /etc/sealift/key-ring/password");

    run("north.example", List.of("sealift region add south --recovery-key recovery.key"));
    south.run("$(cat /mnt/join)");

    awaitImage(machine("north.example"), "later", "south", "web.raw");
  }

  @Test
  @Order(7)
  void purgingThePackageStopsAndDisablesTheServicesOfARemovedSite() {
    // An earlier test may have disabled the key.
    logInAtTheShop();
    Branch.serveImages(machine(CLOSED));
    run("north.example", List.of("sealift region remove shop"));
    Machine shop = machine(CLOSED);

    shop.run("systemctl is-active sealift-region-agent", "apt purge sealift");

    assertThat(
            shop.run(
                "systemctl list-units --plain --no-legend --state=running,start 'sealift*'",
                "find /etc/systemd/system -type l -name 'sealift*'"))
        .isEmpty();
  }

  /** The status can be some seconds old, so it must name a backup from after the last change. */
  private void awaitTheBackupAtTheShop() {
    machine("north.example").run("touch changed", "sealift account create last-change");
    awaitAtTheOffice(
        "find /var/lib/sealift/coordinator/backups/head-office -name '*.backup' -newer changed |"
            + " grep .");
    awaitAtTheOffice("sealift status | grep '^head office .* safe .*shop'");
  }

  private void awaitAtTheOffice(String command) {
    Machine.await().untilAsserted(() -> machine("north.example").run(command));
  }

  private static void awaitImage(Machine reader, String image, String region, String original) {
    Machine.await()
        .untilAsserted(() ->
            reader.run(
                "sealift image export %s --region %s --output back.raw --force"
                    .formatted(image, region)));
    reader.run("cmp back.raw /mnt/" + original);
  }

  private static List<PageCommands.Typed> section(String heading) throws IOException {
    List<PageCommands.Typed> typed =
        PageCommands.blocks(BACKUP_PAGE).stream()
            .filter(block -> block.section().equals(heading))
            .flatMap(block -> block.typed().stream())
            .toList();
    assertThat(typed).as(heading).isNotEmpty();
    return typed;
  }

  private void follow(String heading) throws IOException {
    section(heading).forEach(this::type);
  }

  private void type(PageCommands.Typed typed) {
    typed.assertShows(run(typed.machine() + ".example", List.of(typed.command())));
  }

  private Machine machine(String name) {
    return Objects.requireNonNull(machines.get(name), name);
  }

  /** Runs commands, and carries tokens and keys between the machines as a person would. */
  private String run(String machine, List<String> commands) {
    List<String> typed = new ArrayList<>();
    for (String shown : commands) {
      String command =
          shown
              .replaceFirst("--recovery-key \\S+", "--recovery-key - <" + KEY)
              .replaceFirst("^scp (\\S+) \\S+:$", "cp $1 /mnt")
              .replace("restore north.backup", "restore /mnt/north.backup");
      if (command.startsWith("sealift server init")) {
        typed.add("set -o pipefail; %s | tee %s".formatted(command, KEY));
      } else if (command.startsWith("sealift region add")) {
        typed.add(command + " 2>&1 >/mnt/join; cat /mnt/join");
      } else if (command.startsWith("sealift join")) {
        typed.add("grep -qx '%s' /mnt/join".formatted(command.replace("…", "[^ ]*")));
        typed.add("$(cat /mnt/join)");
      } else {
        typed.add(command.replace("https://hooks.slack.com", "http://localhost:8099"));
      }
    }
    return machine(machine).run(typed);
  }
}
