package io.sealift.system.installation;

import static io.sealift.system.installation.Machine.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.json.StrictJson;
import io.sealift.system.fault.WallClocks;
import io.sealift.system.process.Guest;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.InstanceOfAssertFactories;

/**
 * The steps of an outage at the site {@code shop}, whose machine is also its hypervisor. It has a
 * login with the key in {@code /mnt/host.login}. QEMU emulates the processor.
 */
final class Branch {
  private static final Path START_A_VM = Path.of("../../docs/guides/start-a-vm.md");
  private static final String AGENT = "sealift-region-agent";
  private static final String SERVE = "sealift-serve";
  private static final String COORDINATOR = "sealift-coordinator";
  private static final String KAFKA = "sealift-kafka";
  private static final String DISK_KEY = "sealift disk key /mnt/encrypted/vm1.qcow2 >/dev/null";

  /** Gives a shell the clock of the services. */
  private static final String CLOCK = "set -a; . /etc/clock.env; set +a";

  private final Machine office;
  private final Machine shop;
  private final Path shared;
  private final WallClocks clocks;
  private final Guest encrypted;
  private final Guest linked;

  Branch(Machine office, Machine shop) throws IOException {
    this.office = office;
    this.shop = shop;
    shared = shop.lab().shared();
    clocks = new WallClocks(shared);
    encrypted = new Guest(Files.createDirectory(shared.resolve("encrypted")));
    linked = new Guest(Files.createDirectory(shared.resolve("linked")));
  }

  void createDisks(Path image) throws IOException {
    Shell.run("cp", "--sparse=always", image.toString(), shared + "/debian.raw");
    office.run(
        "sealift image import /mnt/debian.raw --region north",
        "sealift image copy debian --to shop --wait");
    serveImages(shop);
    shop.run(
        "cd /mnt/encrypted",
        recipe().get(0).replace("web --region south", "debian --region shop"),
        "cd /mnt/linked",
        "sealift disk create debian --region shop --output vm2.qcow2"
            + " --linked /run/sealift/images.sock --json >vm2.json");
  }

  static void serveImages(Machine shop) {
    shop.run(
        "echo SEALIFT_LOGIN=$(cat /mnt/host.login) >>/etc/sealift/serve.env",
        "systemctl enable --now " + SERVE);
  }

  /** Returns shell code for the id of the access key in a file with a login. */
  static String keyIn(String file) {
    return "$(cut -d. -f2 %s | cut -c9-128 | basenc -d --base64url | sed -n 1p | cut -d' ' -f2)"
        .formatted(file);
  }

  private static List<String> recipe() throws IOException {
    return PageCommands.of(START_A_VM, "QEMU");
  }

  /** The clock comes back ten years early, when no certificate was valid yet. */
  void loseLinkAndPower() {
    assertThat(clocks.arePossible()).as("cc builds the library for the wrong clock").isTrue();
    // Machines share the kernel's clock, so a library moves it for Sealift's processes.
    clocks.set("shop", Duration.ofDays(-3653));
    shop.run(
        "install -m 644 /mnt/wall-clock.so /usr/local/lib; chmod 644 /mnt/shop.clock",
        "printf '%s\\n' LD_PRELOAD=/usr/local/lib/wall-clock.so WALL_CLOCK=/mnt/shop.clock"
            + " >/etc/clock.env",
        "printf '%s\\n' [Service] EnvironmentFile=/etc/clock.env"
            + " >/etc/systemd/system/sealift-.service.d/clock.conf");
    shop.cutLink();
    shop.cutPower();
    shop.switchOn();

    awaitReady(shop, AGENT, SERVE);
    shop.run("grep wall-clock.so /proc/$(systemctl show -P MainPID %s)/maps".formatted(AGENT));
  }

  void bootGuests() throws IOException {
    // Beside other tests, the first use of a key after a boot can take longer than the command
    // waits.
    await().untilAsserted(() -> shop.run(CLOCK, DISK_KEY));
    List<String> recipe = recipe();
    String qemu = String.join("\n", recipe.subList(1, recipe.size())).replace("-accel kvm ", "");
    startVm("encrypted", qemu.replace("-nographic", "-display none") + encrypted.qemuOptions());
    // An emulated boot takes the processor that the next "disk key" needs within its timeout.
    encrypted.awaitBoot();
    String disk =
        StrictJson.mapper()
            .readTree(shared.resolve("linked/vm2.json").toFile())
            .path("qemu")
            .asText();
    startVm(
        "linked",
        "qemu-system-x86_64 -m 512 -nodefaults -display none " + disk + linked.qemuOptions());
    linked.awaitBoot();
    shop.run(
        "kill $(cat /mnt/{encrypted,linked}/pid)",
        "grep -qF %s /mnt/debian.raw".formatted(Guest.TEXT));
    assertThat(
            shop.fail(
                "grep -F -e %s -e 'GNU General Public' /mnt/encrypted/vm1.qcow2"
                    .formatted(Guest.TEXT)))
        .isEmpty();
  }

  /** Only {@code disk key} gets the wrong clock: QEMU's timers would not work with the library. */
  private void startVm(String directory, String qemu) {
    shop.run(
        CLOCK,
        "cd /mnt/" + directory,
        "env -u LD_PRELOAD %s -daemonize -pidfile pid".formatted(qemu));
  }

  void useImagesAlone() {
    for (String command : List.of("export web --output alone.raw", "list", "show web")) {
      assertThat(shop.run(CLOCK, "sealift image %s --region shop".formatted(command)))
          .contains("web")
          .contains("without the head office since ");
    }
    shop.run("cmp alone.raw /mnt/web.raw");
    assertThat(shop.fail(CLOCK + "; sealift job list").lines())
        .singleElement(InstanceOfAssertFactories.STRING)
        .contains("needs the head office");
  }

  void startTheServerBeforeTheAgent() {
    shop.run("systemctl stop %s %s".formatted(SERVE, AGENT));
    startWaiting(shop, SERVE);
    shop.run("systemctl start --no-block " + AGENT);
    awaitReady(shop, AGENT, SERVE);
    assertThat(shop.run("qemu-img info --backing-chain /mnt/linked/vm2.qcow2"))
        .contains("image: nbd");
  }

  void startTheHeadOfficeBeforeKafka() {
    office.run("systemctl stop %s %s %s".formatted(AGENT, COORDINATOR, KAFKA));
    startWaiting(office, COORDINATOR, AGENT);
    office.run("systemctl start --no-block " + KAFKA);
    awaitReady(office, KAFKA, COORDINATOR, AGENT);
    awaitWarning();
  }

  void disableTheKeyOfTheHost() {
    assertThat(office.run("sealift account key-disable administrator " + keyIn("/mnt/host.login")))
        .contains("site shop may still accept access key");
    awaitWarning();
    shop.run(CLOCK, DISK_KEY);
  }

  /** With the link, a time server sets the clock. Nobody restarts anything. */
  void catchUp() {
    shop.restoreLink();
    clocks.set("shop", Duration.ZERO);

    await().untilAsserted(() -> assertThat(shop.fail(DISK_KEY)).contains("access key"));
    await()
        .untilAsserted(() ->
            assertThat(office.run("sealift status || true"))
                .containsPattern("(?m)^shop +1 ")
                .doesNotContain("is behind", "its first agent", "is offline"));
    // Status names a lag only after a minute, but this command warns of it at once.
    await()
        .untilAsserted(() ->
            assertThat(office.run("sealift region set shop --max-offline none"))
                .doesNotContain("keeps its earlier"));
    awaitReady(shop, AGENT, SERVE);
  }

  private void awaitWarning() {
    await()
        .untilAsserted(
            () -> assertThat(office.run("sealift status || true")).contains("shop is behind"));
  }

  /** Returns when each unit has told systemd its state. */
  private static void startWaiting(Machine machine, String... units) {
    machine.run("systemctl start --no-block " + String.join(" ", units));
    for (String unit : units) {
      await()
          .untilAsserted(
              () -> assertThat(machine.run("systemctl show -P StatusText " + unit)).isNotBlank());
    }
  }

  private static void awaitReady(Machine machine, String... units) {
    for (String unit : units) {
      await().untilAsserted(() -> machine.run("systemctl is-active " + unit));
      assertThat(machine.run("systemctl show -p Type -p NRestarts " + unit).lines())
          .as(unit)
          .containsExactlyInAnyOrder("Type=notify", "NRestarts=0");
    }
  }
}
