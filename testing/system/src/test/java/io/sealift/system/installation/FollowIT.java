package io.sealift.system.installation;

import static io.sealift.system.installation.FollowingMachine.AWAIT_STALL;
import static io.sealift.system.installation.FollowingMachine.STOP_TIMERS;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The contract of all platforms of {@code image follow}, under a real systemd and without a
 * terminal. Incus, the registry and Glance are real; {@code qm} is an imitation. One machine is the
 * head office and the host, and the tests are the weeks of its life.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class FollowIT {
  private final List<HostPlatform> platforms = List.of(HostPlatform.values());
  private Optional<Lab> lab = Optional.empty();
  private FollowingMachine following;
  private Machine machine;

  @BeforeAll
  void setUp(@TempDir Path directory) throws IOException {
    Lab opened = new Lab(directory);
    lab = Optional.of(opened);
    following = FollowingMachine.boot(opened);
    machine = following.machine();
    host("timeout 5m /mnt/platforms/start-glance");
    release(1);
  }

  @AfterAll
  void stop() throws IOException {
    if (lab.isPresent()) {
      lab.get().close();
    }
  }

  private String host(String... commands) {
    return following.host(commands);
  }

  private String on(HostPlatform platform, String... commands) {
    return host(platform.functions, String.join("\n", commands));
  }

  /** Returns the message of a command that ends with the exit code of a refusal. */
  private String refused(String command) {
    return following.exits(4, command);
  }

  /** Changes one MiB of the disk, and imports it. */
  private void release(int version) {
    machine.run(
        "dd if=/dev/urandom of=web.raw bs=1M count=1 seek=%d conv=notrunc".formatted(version),
        "cp web.raw /mnt/%d.raw".formatted(version),
        "sealift image import web.raw --region north --boot-mode uefi --wait");
  }

  private static String follow(HostPlatform platform) {
    return "sealift image follow web --into " + platform.into;
  }

  private void assertHas(HostPlatform platform, int version, int templates) {
    on(
        platform,
        "disk web",
        "qemu-img compare got.qcow2 /mnt/%d.raw".formatted(version),
        "count | tee /dev/stderr | grep -qx " + templates);
  }

  private void passAndAssert(int version, int templates) {
    for (HostPlatform platform : platforms) {
      host("systemctl start " + platform.unit());
      assertHas(platform, version, templates);
    }
  }

  @Test
  @Order(1)
  void oneCommandGivesATemplateAndATimer() {
    for (HostPlatform platform : platforms) {
      host(
          follow(platform), "systemctl is-active %s.timer".formatted(platform.unit()), STOP_TIMERS);
      assertHas(platform, 1, 1);
    }

    assertThat(host("sealift image follow")).containsPattern("web +incus +north +web:1 .* ok");
    assertThat(machine.run("sealift image list"))
        .contains("web:1 is on %1$d of %1$d hosts".formatted(platforms.size()));
    assertThat(on(HostPlatform.PROXMOX, "qm config $(vm web)"))
        .contains("scsi1", "efidisk0", "ovmf", "x86-64-v2-AES", "serial0: socket");
    assertThat(host("incus image info web", "incus profile show sealift-uefi"))
        .contains("- sealift-uefi", "cloud-init:config", "security.csm: \"false\"");
    assertThat(
            host(
                "systemctl show -p ProtectSystem -p CapabilityBoundingSet "
                    + HostPlatform.INCUS.unit()))
        .contains("ProtectSystem=strict", "CapabilityBoundingSet=\n");
  }

  @Test
  @Order(2)
  void aNewVersionCostsOnlyItsChanges() throws IOException {
    on(
        HostPlatform.PROXMOX,
        "incus image alias create pinned $(incus image list web.v1 -f csv -c F)",
        "incus profile create mine </dev/null",
        "incus image show web | sed 's/^public: .*/public: true/; s/^profiles:/&\\n"
            + "- mine/' | incus image edit web",
        "qm set $(vm web) --tags debian; pvesh set /pools --poolid golden --vms $(vm web)",
        "qm clone $(vm web) 200 --name linked",
        "qm clone $(vm web) 201 --name full --full 1");
    release(2);
    assertThat(machine.run("sealift image list"))
        .contains("web:2 is on 0 of", "(web-incus) has web:1: waits for its next pass");

    for (HostPlatform platform : platforms) {
      String result = host(follow(platform) + " --once --json").strip();

      assertThat(StrictJson.mapper().readTree(result).required("receivedBytes").asLong())
          .isBetween(1L << 20, 2L << 20);
      assertHas(platform, 2, 2);
    }
  }

  @Test
  @Order(3)
  void aKillDuringAnImportLeavesTheOldTemplateAndTheNextPassFinishes() {
    release(3);
    for (HostPlatform platform : platforms) {
      host(
          "rm -f /run/stalled; touch /run/stall",
          "systemctl start --no-block " + platform.unit(),
          AWAIT_STALL);
      assertThat(host("! %s --once 2>&1".formatted(follow(platform)))).contains("another pass");

      host(
          "systemctl kill --signal KILL " + platform.unit(),
          "systemctl stop " + platform.unit(),
          "rm /run/stall");

      on(platform, "disk web", "qemu-img compare got.qcow2 /mnt/2.raw");
      host("systemctl start " + platform.unit());
      // Version 1 stays for its linked clone, and for the user's alias.
      assertHas(
          platform, 3, Set.of(HostPlatform.PROXMOX, HostPlatform.INCUS).contains(platform) ? 3 : 2);
    }
    assertThat(host("ls /var/lib/imitated-pve/files@pve1 | grep -c -- '-9[0-9]*-'").strip())
        .as("three for each template")
        .isEqualTo("9");
    assertThat(host("cat /var/log/pve/tasks/index").lines()).allMatch(task -> task.endsWith(" OK"));
    assertArrangementsHaveSurvived();
  }

  private void assertArrangementsHaveSurvived() {
    assertThat(host("incus image show web")).contains("public: true", "- mine", "- sealift-uefi");
    assertThat(
            on(
                HostPlatform.PROXMOX,
                "grep -q \"^pool:golden:.*$(vm web)\" /etc/pve/user.cfg",
                "qm config $(vm web)"))
        .contains("tags: debian");
  }

  @Test
  @Order(4)
  void aCloneSurvivesThoughItGetsTheNumberOfItsTemplate() {
    String pass = "systemctl start " + HostPlatform.PROXMOX.unit();
    on(
        HostPlatform.PROXMOX,
        "first=$(vm web.v1); incus image alias delete pinned; qm destroy 200",
        pass,
        "qm clone 201 $first --name grandchild --full 1");

    on(HostPlatform.PROXMOX, pass, "vm grandchild", "vm full");
    host("systemctl start " + HostPlatform.INCUS.unit());

    assertHas(HostPlatform.PROXMOX, 3, 2);
    assertHas(HostPlatform.INCUS, 3, 2);
  }

  @Test
  @Order(5)
  void aRollbackArrivesWhileTheHeadOfficeIsDown() {
    machine.run("sealift image rollback web");
    machine.lab().stop(Role.COORDINATOR);

    passAndAssert(2, 1);
    assertArrangementsHaveSurvived();

    machine.lab().start(Role.COORDINATOR);
    Machine.await()
        .untilAsserted(() ->
            assertThat(host("systemctl start " + HostPlatform.INCUS.unit(), "sealift image list"))
                .contains("web:2 is on 1 of"));
    assertThat(machine.fail("sealift status")).contains("web:3, which is withdrawn");
    passAndAssert(2, 1);
  }

  @Test
  @Order(6)
  void anOutdatedOfferIsRefusedAndReportedAlsoWithoutTheCache() {
    String other = "sealift image follow web --region north --run true --as wary";
    assertThat(host(other + " --once 2>&1")).contains("cannot know whether web:2 is outdated");
    // The host now knows a later decision than the site shows, as in a replay.
    host(
        "sed -i -E 's/(\"sequence\" *: *)/\\19/' .config/sealift/follow/wary-run.json",
        "rm -r .cache/sealift/follow/wary-run");

    assertThat(refused(other + " --once")).contains("seen a later decision", "--accept-older");
    assertThat(machine.run("sealift image list")).contains("wary-run", "seen a later decision");

    host(other + " --once --accept-older", other + " --once", other + " --stop");
  }

  @Test
  @Order(6)
  void aTemplateThatProxmoxHasNotConvertedIsRemovedWithoutAForeignDisk() {
    String other = follow(HostPlatform.PROXMOX) + " --as half --once";

    // A deleted VM has left a disk under the next free number.
    String left = "$(qm imitate path files:vm-$(pvesh get /cluster/nextid)-disk-7.raw)";
    host("echo 1 >/run/no-bases; touch " + left);

    assertThat(host("! %s 2>&1".formatted(other))).contains("has not converted");

    assertThat(host("rm /run/no-bases " + left, "qm list")).doesNotContain("half");
  }

  @Test
  @Order(6)
  void aFullStorageIsRefusedAndTheHeadOfficeKnowsAtOnce() {
    String other = follow(HostPlatform.PROXMOX) + " --as large";

    assertThat(refused("qm imitate free files 110; " + other + " --once"))
        .contains(
            "in the storage files, and 100.0 MiB must stay free, but only 110.0 MiB are free");

    assertThat(machine.run("sealift image list")).contains("large-proxmox", "110.0 MiB are free");
    host(
        "test ! -e /var/lib/imitated-pve/overflows",
        "qm imitate free files 500",
        other + " --stop");
  }

  @Test
  @Order(6)
  void aFullCacheIsRefusedAndStaysEmpty() {
    String other =
        "XDG_CACHE_HOME=/root/small sealift image follow web --region north --run true --as tight";
    host("mkdir /root/small; mount -t tmpfs -o size=25m,mode=700 none /root/small");

    assertThat(refused(other + " --once"))
        .contains("in the cache /root/small/", "2.5 MiB must stay free");

    assertThat(
            host("find /root/small/sealift/follow -size +100k", other + " --stop >/dev/null 2>&1"))
        .isBlank();
  }

  @Test
  @Order(6)
  void incusKeepsItsReserveInItsDirectory() {
    String other = follow(HostPlatform.INCUS) + " --as large";

    assertThat(refused(other + " --once --disk-reserve 1000000GiB"))
        .contains("in /var/lib/incus/images, and", "must stay free, but");

    host(other + " --stop");
  }

  @Test
  @Order(6)
  void rootRefusesTheHomeOfAnotherUser() {
    assertThat(
            refused("install -d -o nobody /srv/user; HOME=/srv/user " + follow(HostPlatform.INCUS)))
        .contains("/srv/user belongs to nobody");

    assertThat(host("ls -A /srv/user")).isBlank();
  }

  @Test
  @Order(6)
  void windowsGetsAProfileWithATpm() {
    machine.run(
        "head -c 1M /dev/urandom >win.raw",
        "sealift image import win.raw --region north --boot-mode uefi --platform 'Windows Server"
            + " 2022' --wait");

    host("sealift image follow win --region north --into incus --once");

    assertThat(host("incus image show win", "incus profile show sealift-uefi-windows"))
        .contains("os: Windows", "- sealift-uefi-windows", "type: tpm");
  }

  @Test
  @Order(6)
  void aForeignObjectKeepsItsName() {
    for (HostPlatform platform : platforms) {
      String other = follow(platform).replace("vm/web", "vm/mine") + " --as mine";

      assertThat(on(platform, "disk web", "foreign mine", "! %s 2>&1".formatted(other)))
          .contains("exists, and Sealift has not created it");
    }
    assertThat(host("sealift image follow", "sealift image list")).doesNotContain("mine");
  }

  @Test
  @Order(6)
  void aTenantsPrivateImageMayHaveTheSameName() {
    host(
        "openstack project create tenant",
        "openstack image create --project tenant --private --file got.qcow2 --disk-format qcow2"
            + " web",
        "systemctl start " + HostPlatform.GLANCE.unit());
  }

  @Test
  @Order(7)
  void aProgramRunsOnceForEachChangeUntilItSucceeds() {
    String pass = "systemctl start sealift-follow@web-run";
    host(
        "echo '#!/bin/sh -e' >hook; chmod +x hook",
        "echo 'qemu-img compare $SEALIFT_DISKS /mnt/$SEALIFT_VERSION.raw; test ! -e /mnt/broken'"
            + " >>hook",
        "echo 'echo $SEALIFT_NAME:$SEALIFT_VERSION $SEALIFT_BOOT_MODE $SEALIFT_DIGEST >>/mnt/calls'"
            + " >>hook",
        "sealift image follow web --region north --run ./hook",
        STOP_TIMERS,
        "touch /mnt/broken");
    assertThat(host("! sealift image follow web --region north --run true --once 2>&1"))
        .contains("already follows");
    release(4);

    host("if %s; then exit 1; fi".formatted(pass));
    assertThat(machine.fail("sealift status"))
        .contains("lacks the latest version of web", "/hook has failed");
    host("rm /mnt/broken", "if %s; then exit 1; fi".formatted(pass));
    Machine.await()
        .untilAsserted(() ->
            assertThat(host("journalctl -u sealift-follow@web-run"))
                .contains("the timer waits for"));
    host("sealift image follow web --region north --run ./hook --once", pass);

    assertThat(host("cat /mnt/calls")).matches("web:2 UEFI sl1-\\w+\nweb:4 UEFI sl1-\\w+\n");
    assertThat(machine.run("sealift status")).doesNotContain("Host");
  }

  @Test
  @Order(6)
  void aWithdrawnOrDeletedLastVersionIsNoLongerOffered() {
    machine.run(
        "head -c 1M /dev/urandom >bad.raw; sealift image import bad.raw --region north --wait");

    platforms.forEach(platform -> on(platform, followBad(platform), "disk bad"));

    for (String decision :
        List.of("withdraw bad:1", "release bad:1", "delete bad --all-versions")) {
      boolean isOffered = decision.startsWith("release");

      machine.run("sealift image " + decision);
      for (HostPlatform platform : platforms) {
        on(
            platform,
            followBad(platform),
            "rm -f got.qcow2",
            "(disk bad) || true",
            "test %s -s got.qcow2".formatted(isOffered ? "" : "!"));
      }
      assertThat(host("find .cache/sealift/follow -name 'bad*.qcow2'").isBlank())
          .isEqualTo(!isOffered);
    }
    on(HostPlatform.INCUS, "disk web");
  }

  private static String followBad(HostPlatform platform) {
    return follow(platform).replace("web", "bad") + " --region north --once";
  }

  @Test
  @Order(8)
  void stopEndsOneEntryAndKeepsItsTemplates() {
    assertThat(host("! sealift image follow web --stop 2>&1")).contains("entries for web");

    host(
        "rm -f /run/stalled; touch /run/stall",
        "systemctl start --no-block " + HostPlatform.PROXMOX.unit(),
        AWAIT_STALL,
        follow(HostPlatform.PROXMOX) + " --stop",
        "rm /run/stall");

    assertThat(
            host(
                "sealift image follow",
                "sealift image list --json",
                "ls /etc/systemd/system/timers.target.wants"))
        .contains("web-incus")
        .doesNotContain("proxmox");
    assertHas(HostPlatform.PROXMOX, 2, 1);
  }

  @Test
  @Order(8)
  void stopAlsoEndsAnEntryWithoutATimer() {
    String trial = "sealift image follow web --region north --run true --as trial";
    assertThat(host(trial + " --once", "sealift image list --json")).contains("trial-run");

    host(trial + " --stop");

    assertThat(host("sealift image list --json", "ls .cache/sealift/follow"))
        .doesNotContain("trial");
  }

  @Test
  @Order(9)
  void theTimerOutlastsANewInstallationAndCatchesUpAfterAPowerCut() {
    machine.run(
        "apt remove sealift; apt install /mnt/sealift*.deb",
        "systemctl is-active %s.timer".formatted(HostPlatform.INCUS.unit()));

    machine.cutPower();
    machine.switchOn();

    Machine.await()
        .atMost(Duration.ofMinutes(10))
        .untilAsserted(() -> assertHas(HostPlatform.INCUS, 4, 2));
  }

  @Test
  @Order(10)
  void purgingThePackageDeletesTheUnencryptedCaches() {
    assertThat(machine.run("find /root/host/.cache -name '*.qcow2'")).contains("web-incus");

    machine.run("apt purge sealift");

    assertThat(
            machine.run(
                "find /root/host/.cache -name '*.qcow2'", "find /etc -name 'sealift-follow*'"))
        .isBlank();
  }
}
