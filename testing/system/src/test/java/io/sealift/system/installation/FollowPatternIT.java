package io.sealift.system.installation;

import static io.sealift.system.installation.FollowingMachine.STOP_TIMERS;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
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
 * Patterns and directories of {@code image follow}, under a real systemd. After the first test, no
 * command is typed on the host: the tests only start its timers' services, or look at it.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FollowPatternIT {
  private static final String TRUST = " --trust /etc/publisher.pub";
  private static final List<String> TARGETS =
      List.of("incus", "dir:/srv/images", "registry:localhost:5002/vm", "proxmox:files");

  /** A boot sector that ends QEMU with exit code 43, through the device isa-debug-exit. */
  private static final String BOOT_SECTOR = "\\272\\001\\005\\260\\025\\356\\364";

  private Optional<Lab> lab = Optional.empty();
  private FollowingMachine shop;

  @BeforeAll
  void setUp(@TempDir Path directory) throws IOException {
    requirePrograms("qemu-system-x86_64", "ssh-keygen");
    lab = Optional.of(new Lab(directory));
    shop = FollowingMachine.boot(lab.get());
    Shell.run("ssh-keygen", "-qt", "ed25519", "-N", "", "-f", lab.get().shared() + "/publisher");
    office(
        "install -m 644 /mnt/publisher.pub /etc",
        "install -d -g www-data -m 2750 /srv/images; ln -s /srv/images /var/www/html/images");
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  private String office(String... commands) {
    return shop.machine().run(commands);
  }

  private void release(String name, int version) {
    office(
        "head -c 3M /dev/urandom >/mnt/%s-%d.raw".formatted(name, version),
        "sealift image import /mnt/%1$s-%2$d.raw --name %1$s --region north --sign /mnt/publisher --wait"
            .formatted(name, version));
  }

  private static String service(String kind) {
    return "sealift-follow@till-_-" + kind;
  }

  private void runTimers() {
    TARGETS.forEach(target -> office("systemctl start " + service(target.replaceFirst(":.*", ""))));
  }

  private void assertEverywhere(String name, int version) {
    String compare = "qemu-img compare got.qcow2 /mnt/%s-%d.raw".formatted(name, version);
    for (HostPlatform platform :
        List.of(HostPlatform.INCUS, HostPlatform.REGISTRY, HostPlatform.PROXMOX)) {
      shop.host(platform.functions, "disk " + name, compare);
    }
    shop.host("curl -fso got.qcow2 http://localhost/images/%s.qcow2".formatted(name), compare);
  }

  @Test
  @Order(1)
  void aPatternWithoutAMatchInstallsItsTimer() {
    for (String target : TARGETS) {
      assertThat(shop.host("sealift image follow 'till-*' --into " + target + TRUST + " 2>&1"))
          .contains("has no image for till-* yet");
    }
    assertThat(shop.exits(2, "sealift image follow 'till-2*' --into incus"))
        .contains("overlaps till-*");
    assertThat(shop.exits(2, "touch till-a till-b; sealift image follow till-* --into incus"))
        .contains("quote the pattern");
  }

  @Test
  @Order(2)
  void aNewNameArrivesByTheTimersAlone() {
    // Only the watcher can start a pass from now on, because the timers' first pass is over.
    Machine.await()
        .untilAsserted(() ->
            office(
                "test $(systemctl show -P LastTriggerUSecMonotonic 'sealift-follow@*.timer' |"
                    + " grep -c '[1-9]') = 4"));
    release("till-2027", 1);
    release("other", 1);

    Machine.await()
        .atMost(Duration.ofMinutes(4))
        .untilAsserted(() ->
            assertThat(office("sealift image list")).contains("till-2027:1 is on 4 of 4 hosts"));

    shop.host(STOP_TIMERS);
    assertEverywhere("till-2027", 1);
    assertThat(shop.host("sealift image follow"))
        .containsPattern("till-\\* +incus .* ok\n +till-2027 +incus +north +till-2027:1 .* ok")
        .doesNotContain("other");
  }

  @Test
  @Order(3)
  void eachDownloadDuringAReleaseAndARollbackIsOneWholeVersion() {
    office(
        "systemd-run --unit downloads sh -c 'while :; do curl -fs"
            + " http://localhost/images/till-2027.qcow2 | sha256sum >>/mnt/downloads; sleep 0.02;"
            + " done'");
    release("till-2027", 2);
    runTimers();
    assertEverywhere("till-2027", 2);
    List<String> versions =
        office("cd /srv/images; sha256sum -c --quiet *.sha256; cut -c1-64 *.sha256")
            .lines()
            .toList();

    office("sealift image rollback till-2027");
    runTimers();

    assertEverywhere("till-2027", 1);
    assertThat(office("systemctl stop downloads", "cut -c1-64 /mnt/downloads | sort -u").lines())
        .hasSize(2)
        .hasSameElementsAs(versions);
  }

  @Test
  @Order(4)
  void aPilotsHostsReleaseAVersionOfAPatternsName() {
    office("sealift image replicate till-2027 --to all --pilot north --release-after 1s");
    office(
        "head -c 3M /dev/urandom >/mnt/till-2027-3.raw",
        "sealift image import /mnt/till-2027-3.raw --name till-2027 --sign /mnt/publisher");
    Machine.await()
        .untilAsserted(() ->
            office("systemctl start " + service("dir"), "test -e /srv/images/till-2027.v3.qcow2"));
    assertThat(office("sealift image list till-2027 --json")).contains("READY");

    runTimers();

    Machine.await()
        .untilAsserted(() ->
            assertThat(office("sealift image list till-2027 --json")).doesNotContain("READY"));
  }

  @Test
  @Order(5)
  void anIsoAndAnArchiveArriveEqualInTheDirectoryAndAreSkippedElsewhere() {
    office(
        "mkdir -p cd/etc; printf '%s' >cd/boot; truncate -s 2048 cd/boot".formatted(BOOT_SECTOR),
        "xorriso -as mkisofs -quiet -b boot -no-emul-boot -o till-rescue.iso cd",
        "tar -C cd -cf till-ct.tar .; gzip -k till-ct.tar");
    for (String file : List.of("till-rescue.iso", "till-ct.tar.gz")) {
      assertThat(
              office(
                  "sealift image import %s --region north --sign /mnt/publisher --wait 2>&1"
                      .formatted(file)))
          .doesNotContain("warning");
    }

    runTimers();

    office(
        "cmp till-rescue.iso /srv/images/till-rescue.iso",
        "cmp till-ct.tar.gz /srv/images/till-ct.tar.gz",
        "cp /srv/images/till-rescue.iso /mnt");
    assertThat(
            Shell.exitCode(
                "timeout",
                "2m",
                "qemu-system-x86_64",
                "-display",
                "none",
                "-device",
                "isa-debug-exit",
                "-boot",
                "d",
                "-cdrom",
                lab.orElseThrow().shared() + "/till-rescue.iso"))
        .isEqualTo(43);
    assertThat(shop.host("sealift image follow"))
        .containsPattern("till-rescue +incus .* is an ISO image");
    assertThat(office("sealift image list")).contains("till-rescue:1 is on 1 of 1 host\n");
  }

  @Test
  @Order(6)
  void anUnsignedNameAndAFullDirectoryFailOnlyTheirOwnNames() {
    office(
        "head -c 1M /dev/urandom >till-bad.raw; sealift image import till-bad.raw --region north"
            + " --wait");
    release("till-good", 1);

    shop.machine().fail("systemctl start " + service("dir"));

    assertThat(shop.host("ls -A /srv/images /srv/images/.sealift .cache/sealift/follow"))
        .contains("till-good.qcow2")
        .doesNotContain("till-bad");
    assertThat(office("sealift image list")).containsPattern("till-bad-dir.*sign");
    office("sealift image delete till-bad --all-versions");
    assertThat(
            shop.exits(
                4,
                "mkdir /srv/small; mount -t tmpfs -o size=2m,mode=755 none /srv/small; sealift"
                    + " image follow other --into dir:/srv/small --once"))
        .contains("in /srv/small, and");
    assertThat(shop.host("find /srv/small -type f")).isBlank();
  }

  @Test
  @Order(6)
  void anEntryForOneNameWinsAlsoInThePatternsSandbox() {
    shop.host(
        "sealift image follow till-2027 --into dir:/srv/images --set disk_format=raw",
        STOP_TIMERS,
        "systemctl start %s || true".formatted(service("dir")));

    assertThat(office("ls /srv/images"))
        .contains("till-2027.raw")
        .doesNotContain("till-2027.qcow2");
    assertThat(shop.host("cat /etc/sealift-follow/till-2027-dir.sh")).contains("--trust");
  }

  @Test
  @Order(7)
  void stopEndsAllNamesAndKeepsTheirTemplates() {
    assertThat(shop.exits(4, "sealift image follow till-2027 --into incus --stop"))
        .contains("a pattern follows");

    shop.host("sealift image follow 'till-*' --into incus --stop", "incus image show till-2027");

    assertThat(
            shop.host(
                "sealift image list --json", "ls .cache/sealift/follow .config/sealift/follow"))
        .contains("till-2027-dir")
        .doesNotContain("incus");
  }
}
