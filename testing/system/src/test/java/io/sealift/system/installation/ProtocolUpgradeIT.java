package io.sealift.system.installation;

import static io.sealift.system.installation.Machine.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.release.ProgramRelease;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The head office leaves the real release 0.3.0, which knows no protocols, before its two branches
 * behind NAT. {@code south} has VMs, and {@code shop} has a limit for its time offline.
 */
@Tag("alone")
class ProtocolUpgradeIT {
  private static final String CURRENT = ProgramRelease.CURRENT.version().text();
  private static final String UPGRADE = "apt install /mnt/sealift_*.deb </dev/null";
  private static final String EXPORT = "sealift image export web:1 --output web.raw --force";

  /** The boot sector writes 16 to QEMU's exit port, which gives the exit code 33. */
  private static final String BOOTING_DISK =
      """
      (printf '\\xb0\\x10\\xe6\\xf4'; head -c 506 /dev/zero; printf '\\x55\\xaa') >/mnt/web-1.raw
      head -c 8388096 /dev/urandom >>/mnt/web-1.raw
      """;

  @Test
  void anOldBranchServesItsHostsAndCatchesUpAfterItsUpgrade(@TempDir Path directory)
      throws IOException {
    Path oldPackage = Debian.release("0.3.0");
    try (Lab lab = new Lab(directory)) {
      Shell.run("cp", oldPackage.toString(), lab.shared() + "/old.deb");
      Sites sites =
          new Sites(
              lab.boot("north.example", Debian.withQemu()),
              lab.bootBehindNat("south.example", Debian.withQemu()),
              lab.bootBehindNat("shop.example", Debian.minimal()));

      sites.setUpWithTheOldRelease();
      sites.upgradeTheHeadOffice();
      sites.startVmsAtTheOldBranch();
      sites.upgradeTheBranch();
      sites.awaitTheOfflineLimit();
    }
  }

  /** The steps of the test, in their order. */
  private record Sites(Machine office, Machine south, Machine shop) {
    void setUpWithTheOldRelease() {
      for (Machine machine : List.of(office, south, shop)) {
        machine.run(Machine.QUICK_START, "apt install /mnt/old.deb");
      }
      office.run(
          "sealift server init --host north.example --region north >recovery.key", BOOTING_DISK);
      for (Machine branch : List.of(south, shop)) {
        office.run("sealift region add %s >/mnt/join".formatted(branch.site()));
        branch.run("$(cat /mnt/join)");
      }
      office.run(
          "sealift region set shop --max-offline 1m",
          "sealift image import /mnt/web-1.raw --name web",
          "sealift image copy web:1 --to south,shop --wait",
          "sealift image copy web:1 --region north --name old --to south --wait",
          "sealift image replicate web --to south");
      await().untilAsserted(() -> shop.run(EXPORT));
      south.run(
          "systemd-run --unit nbd -E HOME=/root sealift image serve --region south --socket"
              + " /root/south.sock");
      await().untilAsserted(() -> south.run("test -S south.sock"));
      south.run("sealift disk create web:1 --output linked.qcow2 --linked south.sock");
    }

    void upgradeTheHeadOffice() {
      assertThat(office.run(UPGRADE)).doesNotContain("not ready");
      office.run(
          "head -c 8M /dev/urandom >/mnt/web-2.raw",
          "sealift image import /mnt/web-2.raw --name web",
          "sealift image delete old --region south");

      await()
          .untilAsserted(() ->
              assertThat(office.run("sealift status --all || true").replaceAll("\\s+", " "))
                  .contains("south needs Sealift " + CURRENT, "shop needs Sealift " + CURRENT));
      assertThat(office.run("sealift region list")).containsPattern("(?m)^south .* 0.3.0");
      assertThat(south.fail("sealift job list")).contains("upgrade it to Sealift " + CURRENT);
    }

    void startVmsAtTheOldBranch() {
      startVm("linked.qcow2");

      south.run("systemctl restart sealift-region-agent");
      await().untilAsserted(() -> south.run("sealift disk create web --output vm.qcow2"));
      startVm("vm.qcow2");
      south.run("sealift image export old --output old.raw", "cmp old.raw /mnt/web-1.raw");
      south.fail("sealift image export web:2 --output web-2.raw");
    }

    void upgradeTheBranch() {
      south.run(UPGRADE);

      await()
          .untilAsserted(() ->
              south.run(
                  "sealift image export web --output web.raw --force",
                  "cmp web.raw /mnt/web-2.raw"));
      south.fail("sealift image export old --output old.raw --force");
      assertThat(office.run("sealift status --all || true")).doesNotContain("south needs");
      // The server of 0.3.0 reads the rest of the linked disk from the upgraded agent.
      south.run(
          "sealift disk key linked.qcow2 >secret",
          "qemu-img compare --object secret,id=key,file=secret --image-opts"
              + " driver=qcow2,file.filename=linked.qcow2,encrypt.key-secret=key"
              + " driver=raw,file.filename=/mnt/web-1.raw");
    }

    void awaitTheOfflineLimit() {
      await().untilAsserted(() -> assertThat(shop.fail(EXPORT)).contains("--max-offline limit"));
    }

    private void startVm(String disk) {
      south.run(
          "sealift disk key %s >secret".formatted(disk),
          "timeout 120 qemu-system-x86_64 -nodefaults -display none -device"
              + " isa-debug-exit,iobase=0xf4 -object secret,id=key,file=secret"
              + " -drive file=%s,format=qcow2,encrypt.key-secret=key || code=$?".formatted(disk),
          "test ${code-0} = 33");
    }
  }
}
