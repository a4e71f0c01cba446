package io.sealift.system.installation;

import static io.sealift.system.installation.Machine.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.log.ExpectedErrors;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * A head office under systemd loses decisions twice, while its branch keeps running. The
 * installation is slow, so the tests share it. The head office's only open port is 443, for which
 * its service needs a capability.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExpectedErrors("decisions were lost")
class LostStateIT {
  private static final String SERVICES = "sealift-{kafka,coordinator,region-agent}";
  private static final String KEY_FILE = "/var/lib/sealift/coordinator/administrator.env";
  private static final String LOGIN =
      "sealift login https://north.example --ca /etc/sealift/tls/agent/ca.pem <";
  private static final String JOURNAL =
      "journal=$(ls /var/lib/sealift/kafka/data/sealift.journal-0/*.log | tail -1)";

  private static final String READABLE_FILES =
      "find /etc/sealift /var/lib/sealift ~/.config/sealift -type f -exec runuser -u nobody --"
          + " sh -c 'for file; do if [ -r \"$file\" ]; then echo \"$file\"; fi; done' sh {} +";

  private Optional<Lab> lab = Optional.empty();

  private Machine office() {
    return new Machine(lab.orElseThrow(), "north.example");
  }

  private Machine shop() {
    return new Machine(lab.orElseThrow(), "shop.example");
  }

  @BeforeAll
  void install(@TempDir Path directory) throws IOException {
    lab = Optional.of(new Lab(directory));
    lab.get().boot(office().name(), Debian.withQemu()).allowOnly(443);
    lab.get().bootBehindNat(shop().name(), Debian.withQemu());
    for (Machine machine : List.of(office(), shop())) {
      machine.run(Machine.QUICK_START, "dpkg --install /mnt/sealift_*.deb");
    }
    office()
        .run(
            "sealift server init --host north.example --region north --set coordinator.port=443",
            "sealift region add shop >/mnt/join");
    shop().run("$(cat /mnt/join)");
    for (String host : List.of("thief", "host")) {
      office()
          .run(
              "sealift account key-create administrator --allow pull --region shop >/mnt/%s.login"
                  .formatted(host));
      shop().run(as(host, "sealift login </mnt/%s.login".formatted(host)));
    }
    office().run(imports(1), "sealift image replicate web --to shop");
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  @Test
  @Order(0)
  void onlyTheHeadOfficesOnePortAndTheAgentOfASiteListenBeyondLoopback() {
    assertThat(publicPorts(office())).containsExactly(443);
    assertThat(publicPorts(shop())).containsExactlyInAnyOrder(9102, 9103);
  }

  @Test
  @Order(0)
  void otherUsersReadNoKeyLoginImageOrBackup() {
    for (Machine machine : List.of(office(), shop())) {
      assertThat(machine.run(READABLE_FILES).lines())
          .allMatch(file -> file.matches("/etc/sealift/[a-z-]+\\.properties"));
    }
  }

  @Test
  @Order(0)
  void theHeadOfficesMachineReadsItsImagesWithoutTheCoordinator() {
    String export = "sealift image export web --region north --output own.raw --force";
    office().run(export, "systemctl stop sealift-coordinator");
    try {
      office().run(export, "cmp own.raw /mnt/1.raw");
    } finally {
      office().run("systemctl start sealift-coordinator");
    }
    await().untilAsserted(() -> office().run("sealift status | grep -E '^shop +1 '"));
  }

  @Test
  @Order(1)
  void olderFilesAreNoticedAtTheFirstContactAndTheSiteDoesNotGoBack() {
    office()
        .run(
            "systemctl kill --signal STOP " + SERVICES,
            "cp -a /var/lib/sealift /var/lib/older",
            "systemctl kill --signal CONT " + SERVICES,
            imports(2),
            imports(3),
            "sealift image rollback web:3",
            "sealift image delete web:3",
            disables("thief"));
    await().untilAsserted(() -> assertRefused("thief"));

    crash("find /var/lib/sealift -mindepth 1 -delete; cp -a /var/lib/older/. /var/lib/sealift");

    assertThat(awaitLoss()).contains("region shop has seen", "confirm-restore");
    assertRefused("thief");
    shop().run(exports("host"), "cmp web.raw /mnt/2.raw");

    assertThat(confirm())
        .contains("shop: has proved that access key", "version administrator/web:3");
    assertThat(office().fail("sealift image import /mnt/3.raw --name web --region north"))
        .contains("withdrawn");
    assertThat(office().run(imports(4))).contains("web:4");
    await().untilAsserted(() -> shop().run(exports("host"), "cmp web.raw /mnt/4.raw"));
    assertRefused("thief");
  }

  @Test
  @Order(2)
  void aFlippedBitInTheJournalIsNoticedAtTheStart() {
    office().run(JOURNAL, "stat -c %s $journal >intact", disables("host"));
    await().untilAsserted(() -> assertRefused("host"));

    crash(
        JOURNAL,
        "at=$(($(cat intact) + 70)); byte=$(od -An -tu1 -j$at -N1 $journal)",
        "printf \"\\\\$(printf %o $((byte ^ 1)))\" | dd of=$journal bs=1 seek=$at conv=notrunc");

    assertThat(awaitLoss()).contains("Kafka's files", "confirm-restore");
    assertRefused("host");

    assertThat(confirm()).contains("has proved that access key");
    await()
        .untilAsserted(() ->
            assertThat(office().run("sealift status"))
                .doesNotContain("is behind", "lost decisions"));
    // Status names a lag only after a minute, but this command warns of it at once.
    await()
        .untilAsserted(() ->
            assertThat(office().run("sealift region set shop --max-offline none"))
                .doesNotContain("keeps its earlier"));
    assertRefused("host");
  }

  @Test
  @Order(3)
  void theKeyFromTheCoordinatorsFileRestoresABackupAndTheCheckDeletesThatFile() {
    String file = "/var/lib/sealift/coordinator/recovery.key";
    assertThat(office().fail("sealift backup check --recovery-key - <" + file))
        .contains("name a copy");
    assertThat(office().fail("cat %s | sealift backup check --recovery-key -".formatted(file)))
        .contains("name a copy");
    await().untilAsserted(() -> office().run("sealift backup create"));
    office()
        .run(
            "grep -o 'slr1-.*' %s >recovery.key".formatted(file),
            "cat recovery.key | sealift backup check --recovery-key -",
            "if grep -rFf recovery.key /etc/sealift /var/lib/sealift; then exit 1; fi",
            "cp -r /var/lib/sealift/coordinator/backups/head-office backups");

    crash(
        "find /var/lib/sealift/{kafka,coordinator,keys} -mindepth 1 -delete",
        "sealift restore backups --recovery-key recovery.key");

    office().run(LOGIN + KEY_FILE, "test ! -e " + file);
    await()
        .untilAsserted(() ->
            office()
                .run(
                    "sealift image export web:1 --region north --output restored.raw --force",
                    "cmp restored.raw /mnt/1.raw"));
  }

  /** Returns the TCP ports on which Sealift's user listens at an address other than loopback. */
  private static List<Integer> publicPorts(Machine machine) {
    return machine
        .run(
            "cat /proc/net/tcp* | awk -v user=$(id -u sealift)"
                + " '$4 == \"0A\" && $8 == user && $2 !~ /0100007F:|^0+1000000:/ { print $2 }'")
        .lines()
        .map(address -> Integer.parseInt(address.substring(address.indexOf(':') + 1), 16))
        .toList();
  }

  /** Kills the head office's services, changes their files, and starts them. */
  private void crash(String... changes) {
    office()
        .run(
            "systemctl kill --signal KILL " + SERVICES,
            "systemctl stop " + SERVICES,
            String.join("\n", changes),
            "systemctl start " + SERVICES);
  }

  /** Waits until the administrator's key is refused, and returns the status under the new one. */
  private String awaitLoss() {
    await()
        .untilAsserted(
            () -> assertThat(office().fail("sealift account list")).contains("administrator.env"));
    office().run(LOGIN + KEY_FILE);
    return office().fail("sealift status");
  }

  /** Names no exception, so only the sites' proofs keep the revocations. */
  private String confirm() {
    String output = office().run("sealift confirm-restore --yes --enable all");
    assertThat(output).contains("has lost decisions");
    return output;
  }

  private void assertRefused(String host) {
    assertThat(shop().fail(exports(host))).contains("access key");
  }

  private static String imports(int number) {
    return "head -c 1M /dev/urandom >/mnt/%1$d.raw; sealift image import /mnt/%1$d.raw --name web --region north --wait"
        .formatted(number);
  }

  private static String exports(String host) {
    return "rm -f web.raw; " + as(host, "sealift image export web --region shop --output web.raw");
  }

  private static String disables(String host) {
    return "sealift account key-disable administrator " + keyOf(host);
  }

  private static String keyOf(String host) {
    return Branch.keyIn("/mnt/%s.login".formatted(host));
  }

  private static String as(String host, String command) {
    return "XDG_CONFIG_HOME=/root/%s %s".formatted(host, command);
  }
}
