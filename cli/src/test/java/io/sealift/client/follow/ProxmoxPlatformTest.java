package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.protocol.view.SiteImage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Passes on one node of the imitation of Proxmox. */
@Tag("gate")
final class ProxmoxPlatformTest {

  private static final SiteImage UEFI = TestSite.image(2, 1, "UEFI", "Debian");

  private ImitatedNode node;

  @BeforeEach
  void createCluster(@TempDir Path root) throws Exception {
    node = ImitatedNode.first(root);
  }

  @Test
  void aPassWithNothingToDoCallsNoProgram() throws Exception {
    node.release(1, 2);
    List<String> calls = node.calls();

    node.release(2);

    assertThat(node.calls()).isEqualTo(calls);
  }

  @ParameterizedTest
  @CsvSource({
    "dir, qm clone ID 200 --name vm, 'linked clones need it, such as VM 200'",
    "zfspool, qm clone ID 200 --name vm, 'linked clones need it, such as VM 200'",
    "lvmthin, qm set ID --tags audit, it has the tag audit",
    "lvmthin, qm set ID --protection 1, it is protected",
    "lvmthin, qm set ID --lock backup, it is locked (backup)"
  })
  void anOldTemplateThatMustStayCostsNoCall(String type, String command, String reason)
      throws Exception {
    node.useStorage("vms", type, "");
    node.release(1, 2);
    node.run(command.replace("ID", node.id("web.v1")));
    node.keep = 1;
    List<String> calls = node.calls();

    assertThat(node.pass(TestSite.image(2, true, 1)).removalFailed()).isFalse();

    assertThat(node.calls()).isEqualTo(calls);
    assertThat(node.notes).contains("kept the old template web.v1: " + reason);
  }

  @Test
  void onLvmThinALinkedCloneNeedsNoTemplate() throws Exception {
    node.keep = 1;
    node.release(1);
    node.run("qm clone %s 200 --name vm".formatted(node.id("web")));

    node.release(2);

    assertThat(node.names()).containsExactlyInAnyOrder("vm", "web");
    assertThat(node.volumes()).contains("vm-200-disk-0");
  }

  /** The disk has 64 MiB with 1 MiB of data, and the cloud-init drive has 4 MiB. */
  @ParameterizedTest
  @CsvSource({
    "lvmthin,'',5",
    "dir,'',5",
    "zfspool,sparse=1,5",
    "lvm,'',68",
    "zfspool,'',69",
    "dir,preallocation=full,68"
  })
  void aVersionArrivesOnlyIfTheReserveStaysFree(String type, String options, int needed)
      throws Exception {
    node.useStorage("vms", type, options);
    node.run("qm imitate free vms " + (needed + 9));

    assertThatThrownBy(() -> node.release(1))
        .isInstanceOf(InsufficientSpaceException.class)
        .hasMessageContainingAll(
            "needs %d.0 MiB in the storage vms".formatted(needed),
            "%d.0 MiB are free".formatted(needed + 9),
            "10.0 MiB must stay free");
    assertThat(node.tasks()).isEmpty();
    assertThat(node.site.exports).isZero();

    node.run("qm imitate free vms " + (needed + 10));
    node.release(1);
    assertThat(node.overflows()).isEmpty();
  }

  @Test
  void aStorageThatFillsDuringTheDownloadIsNotWritten() throws Exception {
    node.site.duringExport = () -> node.run("qm imitate free local-lvm 0");

    assertThatThrownBy(() -> node.release(1)).isInstanceOf(InsufficientSpaceException.class);

    assertThat(node.overflows()).isEmpty();
    assertThat(node.names()).isEmpty();
  }

  @Test
  void aDiskThatTheUserAddsCountsBeforeItIsAllocated() throws Exception {
    node.useStorage("vms", "lvm", "");
    node.settings = Map.of("scsi5", "vms:0.5,discard=on");
    node.run("qm imitate free vms 520");

    assertThatThrownBy(() -> node.release(1)).hasMessageContaining("needs 580.0 MiB");

    assertThat(node.tasks()).isEmpty();
  }

  @Test
  void aRollbackNeedsNoSpace() throws Exception {
    node.release(1, 2);
    String first = node.id("web.v1");
    node.run("qm imitate free local-lvm 0");

    node.release(1);

    assertThat(node.id("web")).isEqualTo(first);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "1"})
  void aTemplateWithADiskThatWasNotConvertedGetsNoName(String converted) throws Exception {
    node.release(1);
    List<String> volumes = node.volumes();
    Files.writeString(node.file("run/no-bases"), converted);

    assertThatThrownBy(() -> node.pass(UEFI))
        .hasMessageContainingAll("has not converted all disks", "already exists");

    assertThat(node.names()).containsExactly("web");
    assertThat(node.volumes()).isEqualTo(volumes);
  }

  @Test
  void aStorageMayHaveCloudInitInItsName() throws Exception {
    node.useStorage("cloudinit-templates", "dir", "");

    node.release(1);

    assertThat(node.names()).containsExactly("web");
  }

  /** The host dies at each step of a release in turn, until one release is complete. */
  @Test
  void afterAKillTheNextPassFinishesAndLosesNothing() throws Exception {
    node.keep = 1;
    node.release(1);
    node.run("qm imitate pool golden");
    node.run("pvesh set /pools --poolid golden --vms " + node.id("web"));
    node.run("qm set %s --tags debian".formatted(node.id("web")));
    int version = 2;
    for (boolean hasDied = true; hasDied; version++) {
      Files.writeString(node.file("run/steps-left"), Integer.toString(version - 2));
      try {
        hasDied = node.pass(TestSite.image(version, true, 1)).removalFailed();
      } catch (IOException e) {
        assertThat(e).hasMessageContaining("exit code 137");
      }
      if (node.names().contains("web")) {
        assertThat(node.config("web"))
            .contains("scsi0: local-lvm:base-")
            .doesNotContain("unfinished");
      }
      Files.delete(node.file("run/steps-left"));

      node.release(version);

      assertThat(node.names()).containsExactly("web");
      assertThat(node.volumes()).hasSize(2);
      assertArranged("debian");
    }
    assertThat(version).as("the kills have hit").isGreaterThan(12);
  }

  @Test
  void aVmThatAKillHasLeftWithoutItsTagIsRemoved() throws Exception {
    Path death = Files.createFile(node.file("run/dies-nameless"));
    assertThatThrownBy(() -> node.release(1)).hasMessageContaining("exit code 137");
    Files.delete(death);

    node.release(1);

    assertThat(node.names()).containsExactly("web");
  }

  @Test
  void anotherStorageThatIsOfflineBlocksNoVersion() throws Exception {
    node.run("qm imitate storage nas nfs 100");
    Files.writeString(node.file("run/unreachable"), "nas");
    Files.writeString(node.file("run/no-bases"), "0");
    assertThatThrownBy(() -> node.release(1)).hasMessageContaining("has not converted");
    Files.delete(node.file("run/no-bases"));

    node.release(1);

    assertThat(node.names()).containsExactly("web");
    assertThat(node.notes).anyMatch(line -> line.contains("pvesm list local-lvm --vmid"));
  }

  private void assertArranged(String tags) throws IOException {
    assertThat(node.config("web")).contains("\ntags: " + tags + "\n");
    assertThat(node.file("etc/pve/user.cfg"))
        .content()
        .containsPattern("pool:golden:.*" + node.id("web"));
  }

  @Test
  void aWithdrawnLastVersionLosesItsNameAndTagsButStaysForItsLinkedClone() throws Exception {
    node.useStorage("vms", "dir", "");
    node.release(1);
    node.run("qm set %s --tags debian".formatted(node.id("web")));
    node.run("qm clone %s 200 --name vm".formatted(node.id("web")));
    List<String> volumes = node.volumes();
    node.site.withdraw(1);

    assertThat(node.pass().version()).isEmpty();

    assertThat(node.names()).containsExactlyInAnyOrder("vm", "web.v1");
    assertThat(node.config("web.v1")).doesNotContain("tags:");
    assertThat(node.volumes()).isEqualTo(volumes);
    node.run("qm destroy 200");
    node.pass();
    assertThat(node.names()).isEmpty();
  }

  @Test
  void theVersionAfterAWithdrawnLastOneInheritsItsPoolAndTags() throws Exception {
    node.release(1);
    node.run("qm imitate pool golden");
    node.run("pvesh set /pools --poolid golden --vms " + node.id("web"));
    node.run("qm set %s --tags debian".formatted(node.id("web")));
    node.site.withdraw(1);
    node.pass();
    assertThat(node.names()).isEmpty();

    node.release(2);

    assertArranged("debian");
  }

  @Test
  void thePoolAndTheTagsMoveWithTheNameAlsoAtARollback() throws Exception {
    node.release(1, 2);
    node.run("qm imitate pool golden");
    node.run("pvesh set /pools --poolid golden --vms " + node.id("web"));
    node.run("qm set %s --tags debian;prod".formatted(node.id("web")));

    node.release(1);
    assertArranged("debian;prod");
    node.release(3, 4);

    assertArranged("debian;prod");
    assertThat(node.names()).containsExactlyInAnyOrder("web", "web.v3");
  }

  @Test
  void thePoolAndTheTagsCanBeSettings() throws Exception {
    node.run("qm imitate pool golden");
    node.settings = Map.of("pool", "golden", "tags", "Debian");

    node.release(1, 2, 3);

    assertArranged("debian");
    assertThat(node.names()).containsExactlyInAnyOrder("web", "web.v2");
  }

  /** Proxmox stores tags in lower case. */
  @Test
  void aTagFromTheSettingsKeepsNoTemplate() throws Exception {
    node.settings = Map.of("tags", "Debian");
    node.release(1);

    assertThat(node.platform().reasonToKeep(node.platform().list().get(0))).isEmpty();
  }

  @Test
  void aCloneHasNoTagAndMayHaveTheImagesName() throws Exception {
    node.release(1);
    node.run("qm clone %s 200 --name web".formatted(node.id("web")));
    node.run("qm snapshot 200 before");
    String clone = node.run("qm config 200");

    node.release(2, 1);

    assertThat(node.run("qm config 200")).isEqualTo(clone).doesNotContain("tags");
  }

  @Test
  void aCloneThatBecameATemplateIsTheUsers() throws Exception {
    node.release(1);
    node.run("qm clone %s 200 --name web --full".formatted(node.id("web")));
    node.run("qm template 200");

    assertThatThrownBy(() -> node.release(2))
        .hasMessageContaining("the template 200 with the name web exists");
  }

  @Test
  void theUsersNotesDoNotHideATemplate() throws Exception {
    node.release(1);
    Files.writeString(
        node.configuration("web"),
        "#Gr%C3%BC%C3%9Fe%3A 100%25\n#[draft]\n#unfinished\n" + node.config("web"));
    List<String> calls = node.calls();

    node.release(1);

    assertThat(node.calls()).isEqualTo(calls);
  }

  @ParameterizedTest
  @CsvSource({"nothing, No such storage", "local, takes no disk images", "off, is not active"})
  void aWrongStorageShowsAlsoIfThereIsNothingToDo(String storage, String reason) throws Exception {
    node.useStorage("off", "nfs", "disable=1");
    node.storage = storage;

    assertThatThrownBy(() -> node.platform().check()).hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource({
    "memroy, 4096, Unknown option: memroy",
    "memory, much, memory: invalid format",
    "pool, nothing, pool 'nothing' does not exist",
    "scsi0, discard=on, Sealift sets scsi0 itself",
    "template, 1, Sealift sets template itself",
    "boot, order=virtio0, has no device virtio0"
  })
  void aWrongSettingShowsBeforeTheDownloadWithItsCause(String key, String value, String cause)
      throws Exception {
    node.settings = Map.of(key, value);

    assertThatThrownBy(() -> node.release(1)).hasMessageContaining(cause);

    assertThat(node.site.exports).isZero();
    assertThat(node.names()).isEmpty();
  }

  @Test
  void aClusterFileSystemThatIsNotMountedIsNoEmptyNode() throws Exception {
    Files.delete(node.file("etc/pve/local"));

    assertThatThrownBy(() -> node.release(1)).hasMessageContaining("while pve-cluster runs");
  }

  @Test
  void aUefiTemplateHasItsCloudInitDriveOnScsiAndDoesNotUpgrade() throws Exception {
    node.pass(UEFI);

    assertThat(node.config("web"))
        .contains(
            "bios: ovmf",
            "efidisk0: local-lvm:base-",
            "ciupgrade: 0",
            "ostype: l26",
            "boot: order=scsi0\n")
        .containsPattern("scsi0: .*discard=on")
        .containsPattern("scsi1: .*cloudinit")
        .doesNotContain("ide2", "tpmstate0");
  }

  @ParameterizedTest
  @CsvSource({
    "Windows Server 2022, win11",
    "Windows Server 2019, win10",
    "windows 11, win11",
    "Microsoft Windows Server 2022, win11",
    "Microsoft Windows 10, win10",
    "win11, win11",
    "win2022, win11",
    "win10, win10",
    "win7, win10",
    "wxp, win10",
    "w2k8, win10",
    "wvista, win10"
  })
  void windowsGetsATpmAndDevicesThatNeedNoDriver(String platform, String type) throws Exception {
    node.pass(TestSite.image(1, 1, "UEFI", platform));

    assertThat(node.config("web"))
        .contains(
            "ostype: " + type,
            "machine: pc-q35",
            "sata0: local-lvm:base-",
            "net0: e1000=",
            "pre-enrolled-keys=1")
        .containsPattern("tpmstate0: local-lvm:base-.*version=v2.0");
  }

  @ParameterizedTest
  @CsvSource({"SCSI, scsi2", "VIRTIO, scsi0", "SATA, sata2", "IDE, ide2"})
  void theUserChoosesTheBus(DiskBus bus, String cloudInit) throws Exception {
    node.bus = Optional.of(bus);

    node.pass(TestSite.image(1, 2, "BIOS", "Debian"));

    assertThat(node.config("web"))
        .contains(
            bus.word() + "0: local-lvm:base-",
            bus.word() + "1: local-lvm:base-",
            "order=" + bus.word() + "0")
        .containsPattern(cloudInit + ": .*cloudinit");
  }

  @Test
  void aBusWithTooFewPlacesIsRefused() {
    node.bus = Optional.of(DiskBus.IDE);

    assertThatThrownBy(() -> node.pass(TestSite.image(1, 4, "BIOS", "Debian")))
        .hasMessageContaining("choose another --bus");
  }

  @Test
  void theUsersCloudInitDriveAndBootOrderReplaceSealifts() throws Exception {
    node.settings = Map.of("ide2", "local-lvm:cloudinit", "boot", "order=scsi0;ide2;net0");

    node.release(1);

    assertThat(node.config("web"))
        .containsOnlyOnce("cloudinit")
        .contains("ide2: ", "order=scsi0;ide2;net0");
  }
}
