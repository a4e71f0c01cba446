package io.sealift.client.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.sealift.runtime.json.StrictJson;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The imitation does what the programs of Proxmox 8.4 and 9.1 were seen to do. */
@Tag("gate")
final class ProxmoxImitationTest {
  private ImitatedNode node;
  private String importing;

  @BeforeEach
  void createVm(@TempDir Path root) throws Exception {
    node = ImitatedNode.first(root);
    node.useStorage("files", "dir", "");
    node.run("qm create 100 --name a --memory 512 --net0 virtio,bridge=vmbr0");
    importing =
        "qm set 100 --scsi0 files:0,import-from="
            + TestSite.withLength(root.resolve("disk"), 16 * TestSite.MIB);
  }

  private void assertFails(String line, int code, String reason) {
    assertThatThrownBy(() -> node.run(line))
        .hasMessageContainingAll("exit code " + code + ":", reason);
  }

  @Test
  void aKilledImportLeavesNoLockButAVolumeThatNothingNames() throws Exception {
    Files.writeString(node.file("run/steps-left"), "1");

    assertFails(importing, 137, "");

    assertThat(node.config("a")).doesNotContain("lock", "disk-0");
    assertThat(node.volumes()).containsExactly("vm-100-disk-0.raw");
  }

  @Test
  void destroyGetsNoLockWhileAnImportRuns() throws Exception {
    Files.createFile(node.file("run/stall"));
    Files.createFile(node.file("run/impatient"));
    FutureTask<String> running = new FutureTask<>(() -> node.run(importing));
    new Thread(running).start();
    try {
      await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(node.file("run/stalled")));

      assertFails("qm destroy 100", 255, "lock-100.conf' - got timeout");
    } finally {
      Files.delete(node.file("run/stall"));
      assertThat(running.get()).contains("transferred");
    }
  }

  @Test
  void mistakesHaveTheRealCodesAndTexts() {
    assertFails(
        "qm set 100 --pool a",
        255,
        "Unknown option: pool | 400 unable to parse option | qm set <vmid> [OPTIONS]");
    assertFails(
        "qm set 100 --ide2 files:cloudinit --scsi1 files:cloudinit",
        255,
        "cloud-init drive is already attached");
    assertFails("qm set 100 --scsi0 local:1", 2, "storage 'local' does not support vm images");
  }

  @Test
  void aFailedConversionExitsWithZeroAndKeepsTheEarlierDisks() throws Exception {
    node.run(importing + " --efidisk0 files:1 --ide2 files:cloudinit");
    Files.writeString(node.file("run/no-bases"), "1");

    assertThat(node.run(List.of("qm", "template", "100")).errors()).contains("already exists");

    assertThat(node.config("a"))
        .containsPattern("scsi0: files:100/base-100-disk-[01].raw,size=16M")
        .contains("efidisk0: files:100/vm-100-disk-", "vm-100-cloudinit", "template: 1");
  }

  @Test
  void aLinkedCloneOnADirectoryFailsTheTaskThatDestroysItsTemplate() throws Exception {
    node.run(importing);
    node.run("qm template 100");
    node.run("qm clone 100 101 --name b");

    assertFails("qm destroy 100", 255, "is still in use by linked cloned");

    assertThat(node.tasks()).last().asString().contains("qmdestroy:100", "still in use");
    assertThat(node.config("b")).contains("files:100/base-100-disk-0.raw/101/vm-101-disk-0.qcow2");
  }

  @Test
  void answersHaveTheRealFields() throws Exception {
    node.run("qm template 100");

    assertThat(StrictJson.mapper().readTree(node.run("pvesh get /nodes/localhost/qemu")).get(0))
        .hasSize(16);
    assertThat(node.run("pvesh get /nodes/localhost/qemu/100/config"))
        .contains(
            "digest",
            "meta",
            "vmgenid",
            "virtio=BC:24:11:",
            "\"memory\": \"512\"",
            "\"template\": 1");
    assertThat(node.run("qm list")).containsPattern("100 a +stopped +512");
  }

  @ParameterizedTest
  @CsvSource({"lvmthin, No space left on device", "lvm, out of space"})
  void aWriteBeyondTheStorageFailsAndIsRecorded(String type, String reason) throws Exception {
    node.useStorage("small", type, "");
    node.run("qm imitate free small 15");

    assertFails(importing.replace("files:", "small:"), 255, reason);

    assertThat(node.overflows()).hasSize(1);
  }
}
