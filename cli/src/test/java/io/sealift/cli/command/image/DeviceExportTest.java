package io.sealift.cli.command.image;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.WithTransfers;
import io.sealift.client.disk.BlockDeviceWriter;
import io.sealift.client.disk.RunningVm;
import io.sealift.protocol.message.TransferMode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exports to a loop device that is full of random bytes, through a link as LVM has them. */
@SuppressWarnings("try") // The device only has to be held.
@Tag("gate")
class DeviceExportTest extends WithTransfers {
  private Path volume;
  private byte[] before;

  @BeforeEach
  void attach() throws Exception {
    volume = directory.resolve("volume");
    assumeMachine(Files.isWritable(Path.of("/dev/loop-control")), "needs loop devices");
    before = Files.readAllBytes(disk("backing", 1 << 20, IntStream.range(0, 16).toArray()));
    Files.createSymbolicLink(volume, Path.of(shell("losetup -f --show backing")));
  }

  @AfterEach
  void detach() throws Exception {
    if (Files.exists(volume)) {
      shell("losetup -d $(readlink volume) && rm volume");
    }
  }

  private Path imported(long sizeBytes) throws IOException {
    Path disk = disk("system.raw", sizeBytes, 0, 3, 9);
    importing(disk);
    return disk;
  }

  private void assertDeviceHasOnly(Path disk) throws IOException {
    byte[] expected = new byte[before.length];
    ByteBuffer.wrap(expected).put(Files.readAllBytes(disk));
    assertThat(Arrays.mismatch(Files.readAllBytes(directory.resolve("backing")), expected))
        .isEqualTo(-1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1 << 20, 900_001, 655_360 + 512})
  void theDeviceEqualsTheImage(long sizeBytes) throws IOException {
    Path disk = imported(sizeBytes);

    exported("golden:1", volume, "--force");

    assertDeviceHasOnly(disk);
  }

  @Test
  void anInterruptedExportSaysSoAndThenReceivesOnlyTheDifference() throws IOException {
    Path disk = imported(1 << 20);
    interruptAt(agent.requests.get() + 2);
    assertEnded(
        exporting("golden:1", volume, "--force", "--connections=1"), 130, "volume is incomplete");
    agent.fault = n -> 0;
    // The missing block, and the first one, which is written last.
    assertThat(exported("golden:1", volume, "--force", "--transfer=plain")).isEqualTo(2 * BLOCK);
    assertDeviceHasOnly(disk);
  }

  @ParameterizedTest
  @ValueSource(longs = {1 << 20, 768 << 10})
  void anInterruptedExportLeavesNoPartitionTable(long sizeBytes) throws Exception {
    Path disk = disk("system.raw", sizeBytes, 0, 3, 9);
    shell(
        "for d in system.raw volume; do printf 'label: gpt\\n64,1024' | sfdisk -q --no-reread"
            + " --no-tell-kernel $d; done");
    assertEnded(importing(disk), 0, "");
    interruptAt(agent.requests.get() + 2);

    assertEnded(exporting("golden:1", volume, "--force", "--connections=1"), 130, "incomplete");

    byte[] left = Files.readAllBytes(directory.resolve("backing"));
    assertThat(Arrays.copyOf(left, BLOCK)).containsOnly(0);
    assertThat(new String(left, StandardCharsets.ISO_8859_1).indexOf("EFI PART")).isEqualTo(-1);
    agent.fault = n -> 0;
    exported("golden:1", volume, "--force");
    assertDeviceHasOnly(disk);
    assertThat(exported("golden:1", volume, "--force")).as("received again").isZero();
    assertDeviceHasOnly(disk);
  }

  @Test
  void aDiskOfOneSectorLeavesNoOlderData() throws IOException {
    Path disk = disk("small.raw", 512, 0);
    importing(disk);

    exported("golden:1", volume, "--force");

    assertDeviceHasOnly(disk);
  }

  @Test
  void aDeviceIsNotWrittenAsAStream() throws Exception {
    Process export =
        process("LC_ALL=C", "image", "export", "golden", "--region=a", "--output=-")
            .redirectOutput(volume.toFile())
            .start();

    assertThat(export.getErrorStream())
        .asString(StandardCharsets.UTF_8)
        .contains("is a block device");
    assertThat(export.waitFor()).isEqualTo(4);
  }

  @Test
  void pagesThatMoveWithinTheDeviceArriveRight() throws IOException {
    byte[] moved = new byte[before.length];
    System.arraycopy(before, 0, moved, 8192, before.length - 8192);
    Path disk = Files.write(directory.resolve("moved.raw"), moved);
    importing(disk);

    coordinator.restartWith(TransferMode.AUTO);
    exported("golden:1", volume, "--force", "--transfer=compact");

    assertDeviceHasOnly(disk);
  }

  @Test
  void aRefusedDeviceIsUnchanged() throws IOException {
    imported((1 << 20) + 1);

    assertEnded(exporting("golden:1", volume), 4, "--force overwrites");
    assertEnded(exporting("golden:1", volume, "--force", "--format=qcow2"), 4, "only raw");
    assertEnded(exporting("golden:1", volume, "--force"), 4, "enlarge the device");
    try (RunningVm vm = RunningVm.writing(volume, "raw")) {
      assertEnded(exporting("golden:1", volume, "--force"), 4, "in use by a VM");
    }
    assertThat(volume).hasBinaryContent(before);
  }

  @Test
  void aMountedDeviceIsRefused() throws Exception {
    imported(1 << 20);
    shell("mkfs.ext4 -qF volume && mkdir mounted && mount volume mounted");
    try {
      assertEnded(exporting("golden:1", volume, "--force"), 4, "is mounted or in use");
    } finally {
      shell("umount mounted");
    }
  }

  @Test
  void noVmStartsDuringAnExport() throws Exception {
    try (BlockDeviceWriter held = BlockDeviceWriter.open(volume)) {
      assertThat(shell("qemu-io -V && ! qemu-io -f raw -c quit volume")).contains("Failed to lock");
    }
  }
}
