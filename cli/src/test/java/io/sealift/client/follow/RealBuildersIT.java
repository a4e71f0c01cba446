package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.cli.CliRun;
import io.sealift.cli.WithTransfers;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Imports the disks of real image builders, and boots them on the devices of a template for
 * Proxmox.
 */
class RealBuildersIT extends WithTransfers {
  private static final Path SCRIPT =
      Path.of("src/test/resources/builders/build-disk").toAbsolutePath();

  @ParameterizedTest
  @CsvSource({
    "genimage, UEFI, partition 2 is almost empty",
    "debos, UEFI, no boot loader in EFI/BOOT",
    "vmdb2, BIOS, no boot loader for BIOS"
  })
  @Timeout(20 * 60)
  void aBuildBootsAndASabotagedOneIsRefused(String builder, String firmware, String evidence)
      throws Exception {
    requirePrograms(builder, "grub-mkimage", "qemu-system-x86_64", "genisoimage");
    requireSoftware(Files.exists(ProxmoxClone.FIRMWARE), "ovmf is not installed");
    assumeMachine(
        Files.isWritable(Path.of("/dev/loop-control")), "it has no loop devices for this user");
    shell(SCRIPT + " " + builder);

    CliRun imported = importing(directory.resolve("disk.img"));

    assertThat(imported.exitCode()).as(imported.err()).isZero();
    assertThat(imported.err()).isEmpty();
    String bootMode = json("image show golden").path("bootMode").asText("BIOS");
    assertThat(bootMode).isEqualTo(firmware);
    Path vm = Files.createDirectory(directory.resolve("vm"));
    exported("golden", vm.resolve("disk.raw"));
    var clone =
        new ProxmoxClone(
            new HostCommandRunner(vm, System.getenv()),
            TemplateBootIT.templateOf(vm.resolve("disk.raw"), bootMode));
    assertThat(clone.boot("vm1", "")).anyMatch(line -> line.contains("SEALIFT " + builder));

    shell(SCRIPT + " " + builder + " sabotaged");

    assertEnded(importing(directory.resolve("disk.img")), 4, evidence);
  }
}
