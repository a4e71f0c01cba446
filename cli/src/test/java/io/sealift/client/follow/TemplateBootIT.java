package io.sealift.client.follow;

import static io.sealift.testing.Prerequisites.assumeMachine;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static io.sealift.testing.Prerequisites.requireSoftware;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.model.RegionId;
import io.sealift.model.digest.ImageDigest;
import io.sealift.protocol.api.Build;
import io.sealift.protocol.view.DecisionSequenceNumber;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Boots Debian with cloud-init on the devices of a template for Proxmox. */
class TemplateBootIT {
  private static final String KEY =
      "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAABAgMEBQYHCAkKCwwNDg8QERITFBUWFxgZGhscHR4f user";
  private static final String BUILT = "Debian: ";

  @ParameterizedTest
  @ValueSource(strings = {"BIOS", "UEFI"})
  @Timeout(30 * 60)
  void aCloneGetsItsKeyAndItsHostNameAndDoesNotUpgrade(String bootMode, @TempDir Path work)
      throws Exception {
    HostCommandRunner runner = new HostCommandRunner(work, System.getenv());
    Map<String, String> options = templateOf(debian(runner), bootMode);

    List<String> console = new ProxmoxClone(runner, options).boot("vm1", KEY);

    console.forEach(System.out::println);
    // An upgrade would install version 2 of the package.
    assertThat(console)
        .filteredOn(line -> line.startsWith("SEALIFT "))
        .containsExactly(
            "SEALIFT firmware: " + bootMode,
            "SEALIFT host name: vm1",
            "SEALIFT key: " + KEY,
            "SEALIFT package: 1");
  }

  /** The options that {@code image follow --into proxmox:local} gives to {@code qm}. */
  static Map<String, String> templateOf(Path disk, String bootMode) throws IOException {
    ImageFollowConfig config =
        new ImageFollowConfig(
            "web",
            new RegionId("south"),
            "web",
            "proxmox",
            "local",
            2,
            Map.of(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    Build build =
        new Build(
            ImageDigest.of(List.of()), Optional.of(bootMode), Optional.empty(), Optional.empty());
    var size = new TemplateSpec.DiskSize(Files.size(disk), Files.size(disk));
    ProxmoxHardware hardware =
        new ProxmoxHardware(
            config,
            new TemplateSpec(
                config.ownershipTag(1, build, new DecisionSequenceNumber(0, 0)),
                build,
                List.of(size)));
    Map<String, String> options = hardware.createOptions();
    options.putAll(hardware.driveOptions(List.of(disk)));
    return options;
  }

  /** Skips the test where the disk cannot be built or booted. */
  private static Path debian(HostCommandRunner runner) throws IOException, InterruptedException {
    requirePrograms("qemu-system-x86_64", "genisoimage", "mmdebstrap", "mke2fs");
    requireSoftware(Files.exists(ProxmoxClone.FIRMWARE), "ovmf is not installed");
    assumeMachine(System.getProperty("user.name").equals("root"), "only root can build a Debian");
    String script = Path.of("../build/debian").toAbsolutePath().toString();
    HostCommandRunner.Output built = runner.run(List.of("bash", script, "cloud-guest.raw"));
    requireSoftware(
        built.out().startsWith(BUILT), "no Debian can be created here: " + built.reason());
    return Path.of(built.out().strip().substring(BUILT.length()));
  }
}
