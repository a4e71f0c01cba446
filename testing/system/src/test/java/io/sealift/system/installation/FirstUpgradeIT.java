package io.sealift.system.installation;

import static io.sealift.system.installation.Machine.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.release.ProgramRelease;
import io.sealift.system.log.ExpectedErrors;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The real release 0.1.0 sets up a head office and a branch behind NAT. apt then brings this build
 * to both machines, and takes them back. A shorter test starts with the real 0.2.0. {@link
 * UpgradeIT} tests apt's repository, with a stand-in for a later release.
 *
 * <p>Its machines need both processors: beside other clusters, it takes twice as long.
 */
@Tag("alone")
@ExpectedErrors("needs a newer Sealift than 0.") // Until the head office has its old journal.
class FirstUpgradeIT {
  private static final String FIRST = "0.1.0";
  private static final String SECOND = "0.2.0";
  private static final String CURRENT = ProgramRelease.CURRENT.version().text();
  private static final Path GUIDE = Path.of("../../docs/guides/upgrade.md");
  private static final String TRUST = "--trust /etc/publisher.pub";
  private static final String FOLLOW =
      """
      install -m 644 /mnt/publisher.pub /etc
      install /mnt/qm /usr/bin; ln -s qm /usr/bin/pvesh; qm imitate cluster
      sealift image follow web --into proxmox:local-lvm %s
      """
          .formatted(TRUST);

  @Test
  void aClusterOfTheFirstReleaseIsUpgradedAndGoesBack(@TempDir Path directory) throws IOException {
    try (Lab lab = new Lab(directory)) {
      Sites sites = Sites.boot(lab, FIRST);

      sites.setUpWithTheOldRelease();
      sites.addAHookThatAGroupCanReplace();
      sites.upgradeDuringACopy();
      sites.nameTheRefusedHook();
      sites.releaseAPatch();
      sites.rollBack();
      sites.moveSouthToTheOnePort();
      sites.checkTheBackups();
      sites.openTheEncryptedDisks();
      sites.takeSouthBack();
      sites.takeTheHeadOfficeBack();
      sites.openTheEncryptedDisks();
    }
  }

  @Test
  void aClusterOfTheSecondReleaseIsUpgradedAndGoesBack(@TempDir Path directory) throws IOException {
    try (Lab lab = new Lab(directory)) {
      Sites sites = Sites.boot(lab, SECOND);

      sites.setUpWithTheOldRelease();
      sites.upgradeDuringACopy();
      sites.releaseAPatch();
      sites.rollBack();
      sites.checkTheBackups();
      sites.openTheEncryptedDisks();
      sites.south().run("apt install --allow-downgrades /mnt/old.deb </dev/null");
      sites.takeTheHeadOfficeBack();
    }
  }

  /** The steps of the tests, in their order. The branch is also its own hypervisor. */
  private record Sites(String oldRelease, Machine office, Machine south) {
    static Sites boot(Lab lab, String oldRelease) {
      Shell.run("cp", Debian.release(oldRelease).toString(), lab.shared() + "/old.deb");
      Shell.run("cp", "src/test/resources/platforms/qm", lab.shared().toString());
      return new Sites(
          oldRelease,
          lab.boot("north.example", Debian.withQemu()),
          lab.bootBehindNat("south.example", Debian.withQemu()));
    }

    void setUpWithTheOldRelease() {
      for (Machine machine : List.of(office, south)) {
        machine.run(Machine.QUICK_START, Machine.POSTPONE_TIMERS, "apt install /mnt/old.deb");
        assertThat(machine.run("sealift --version")).contains(oldRelease);
      }
      office.run(
          "sealift server init --host north.example --region north >recovery.key",
          "ssh-keygen -q -t ed25519 -N '' -f publisher; cp publisher.pub /mnt",
          "head -c 16M /dev/urandom >/mnt/web-1.raw",
          "sealift image import /mnt/web-1.raw --name web --sign publisher",
          "sealift image replicate web --to all --keep 10 --trust publisher.pub");
      office.run("sealift region add %s >/mnt/join".formatted(south.site()));
      south.run("$(cat /mnt/join)");
      assertThat(publish(2)).contains("web:2 is released");
      south.run(FOLLOW);
      awaitTemplate(south, 2);
      south.run("sealift disk create web:2 --output vm.qcow2 " + TRUST);
    }

    void addAHookThatAGroupCanReplace() {
      south.run(
          "install -d -g staff -m 775 /opt/hooks; install /bin/true /opt/hooks",
          "sealift image follow web --as hook --run /opt/hooks/true");
    }

    void upgradeDuringACopy() {
      office.run(
          "cp $(sealift backup create | sed -n 's/.*last backup is //p') old.backup",
          "sealift region set south --max-rate 64KiB",
          "head -c 64M /dev/urandom >/mnt/slow.raw; sealift image import /mnt/slow.raw",
          "sealift image copy slow --to south --json | grep -om1 'j-[a-z0-9]*' >job");
      awaitTheJob("\"bytesDone\" *: *[1-9]");

      for (Machine machine : List.of(office, south)) {
        assertThat(machine.run("apt install /mnt/sealift_*.deb </dev/null"))
            .doesNotContain("not ready");
        assertThat(machine.run("sealift --version")).contains(CURRENT);
        awaitTheJob("RUNNING");
      }

      office.run("sealift region set south --max-rate none");
      await().untilAsserted(() -> assertThat(job()).doesNotContain("RUNNING"));
      assertThat(job()).contains("SUCCEEDED").doesNotContain("FAILED");
      await().untilAsserted(() -> south.run("sealift image export slow --output slow.raw"));
      south.run("cmp slow.raw /mnt/slow.raw");
      assertThat(office.run("sealift region list")).containsPattern("(?m)^south .* " + CURRENT);
    }

    /** Release 0.1.0 has accepted this hook, although a group can replace it. */
    void nameTheRefusedHook() {
      String cause = "a group can write to /opt/hooks";
      south.fail("systemctl start sealift-follow@hook-run");

      assertThat(south.fail("sealift doctor").replaceAll("\\s+", " ")).contains(cause);
      assertThat(office.run("sealift image list web").replaceAll("\\s+", " ")).contains(cause);

      south.run("chmod g-w /opt/hooks", "systemctl start sealift-follow@hook-run");
      south.run("sealift image follow web --as hook --stop");
    }

    void releaseAPatch() {
      assertThat(publish(3))
          .containsPattern("south: .* 9\\d % saved")
          .contains("web:3 is released");
      awaitTemplate(south, 3);
    }

    void rollBack() {
      assertThat(office.run("sealift image rollback web:3")).contains("latest is web:2");
      awaitTemplate(south, 2);
    }

    void moveSouthToTheOnePort() {
      assertThat(south.run("sealift join https://north.example:8080")).contains("no other port");

      sendFrom(south);

      await().untilAsserted(() -> office.run("sealift image export south -r north -o south.raw"));
      office.run("cmp south.raw /mnt/south.raw");
    }

    void checkTheBackups() {
      office.run("touch /mnt/before-backup", "sealift backup create");

      assertThat(office.run("sealift backup check --recovery-key recovery.key"))
          .containsPattern("(?m)^south .* opens")
          .contains("It opens all of them");
      await()
          .untilAsserted(() ->
              south.run(
                  "find /var/lib/sealift/keys/backups -name '*.backup' -newer"
                      + " /mnt/before-backup | grep ."));
    }

    void openTheEncryptedDisks() {
      south.run(
          "sealift disk key vm.qcow2 >secret",
          "qemu-img compare --object secret,id=key,file=secret --image-opts"
              + " driver=qcow2,file.filename=vm.qcow2,encrypt.key-secret=key"
              + " driver=raw,file.filename=/mnt/web-2.raw");
    }

    /** Changes the settings as docs/guides/upgrade.md says. */
    void takeSouthBack() {
      south.run(
          "sed -i -E -e '/^agent.(head-office|proxy) *=/d' -e"
              + " 's/^(kafka.bootstrap-servers) *=.*/\\1 = north.example:9092/'"
              + " /etc/sealift/region-agent.properties",
          "apt install --allow-downgrades /mnt/old.deb </dev/null");
    }

    void takeTheHeadOfficeBack() throws IOException {
      office.run("apt install --allow-downgrades /mnt/old.deb </dev/null");
      restoreTheOldBackup();
      await().untilAsserted(() -> office.run("sealift image export web:2 -r north -o back.raw"));
      office.run("cmp back.raw /mnt/web-2.raw");
    }

    /** Restores and confirms a backup of the head office with the commands of the guide. */
    private void restoreTheOldBackup() throws IOException {
      for (PageCommands.Block block : PageCommands.blocks(GUIDE)) {
        if (block.section().equals("Go back") && block.isSession()) {
          office.run(
              block.commands().stream()
                  .map(line -> line.replace("confirm-restore", "confirm-restore --yes"))
                  .toList());
        }
      }
    }

    /** Changes a few pages of the version before, and returns the output of the signed import. */
    private String publish(int version) {
      String disk = "/mnt/web-%d.raw".formatted(version);
      return office.run(
          "cp /mnt/web-%d.raw %s".formatted(version - 1, disk),
          "dd if=/dev/urandom of=%s bs=64K seek=%d count=1 conv=notrunc".formatted(disk, version),
          "sealift image import %s --name web --sign publisher --wait --timeout 4m"
              .formatted(disk));
    }

    /** Runs the timer's service until the template with the image's bare name is this version. */
    private static void awaitTemplate(Machine branch, int version) {
      await()
          .untilAsserted(() ->
              branch.run(
                  "systemctl start sealift-follow@web-proxmox",
                  "id=$(qm list | awk '$2 == \"web\" {print $1}')",
                  "qemu-img compare /var/lib/imitated-pve/*/base-$id-disk-0 /mnt/web-%d.raw"
                      .formatted(version)));
    }

    /** Imports an image with the branch's name there, and starts its copy to the head office. */
    private void sendFrom(Machine branch) {
      office.run("sealift account key-create administrator --allow push >/mnt/push.login");
      branch.run(
          "export SEALIFT_LOGIN=$(cat /mnt/push.login)",
          "head -c 2M /dev/urandom >/mnt/%s.raw".formatted(branch.site()),
          "sealift image import /mnt/%1$s.raw --region %1$s".formatted(branch.site()));
      office.run("sealift image copy %1$s --region %1$s --to north".formatted(branch.site()));
    }

    private void awaitTheJob(String pattern) {
      await().untilAsserted(() -> assertThat(job()).containsPattern(pattern));
    }

    private String job() {
      return office.run("sealift job show $(cat job) --json");
    }
  }
}
