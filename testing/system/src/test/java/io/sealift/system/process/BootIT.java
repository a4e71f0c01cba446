package io.sealift.system.process;

import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.TrialCluster;
import io.sealift.system.installation.Debian;
import io.sealift.system.installation.PageCommands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Boots a real Debian with the recipes of docs/guides/start-a-vm.md, and imports it again with that
 * of docs/guides/files.md. QEMU emulates the processor. {@code TutorialIT} runs the recipe for QEMU
 * with an independent disk.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BootIT {
  private static final Path START_A_VM = Path.of("../../docs/guides/start-a-vm.md");
  private static final Path FILES = Path.of("../../docs/guides/files.md");
  private static final String READY = "nbd+unix://";

  private Optional<TrialCluster> cluster = Optional.empty();
  private Path image;
  private Terminal terminal;
  private Workplace host;
  private Guest guest;

  @BeforeAll
  void start(@TempDir Path work) {
    requirePrograms("qemu-system-x86_64", "qemu-img", "jq");
    image = Debian.guestDisk();
    cluster = Optional.of(TrialCluster.open(work.resolve("cluster"), work, "north,south"));
    terminal = cluster.get().terminal();
  }

  @AfterAll
  void stop() {
    cluster.ifPresent(TrialCluster::close);
  }

  @BeforeEach
  void importImage(@TempDir Path directory) {
    host =
        new Workplace(
            directory, Map.of("SEALIFT_DIR", cluster.orElseThrow().directory().toString()));
    guest = new Guest(directory);
    terminal.here("image", "import", image.toString(), "--region", "north", "--name", "web");
  }

  @AfterEach
  void deleteImage() {
    terminal.runHere("image", "delete", "web", "--all-versions", "--force");
  }

  @Test
  void qemuStartsDuringTheCopyAndWaitsForAKilledServer() throws IOException {
    String job =
        terminal
            .here("image", "copy", "web", "--to", "south", "--max-rate", "64K")
            .path("jobId")
            .asText();
    try (SealiftProcess server = serve()) {
      host.run(List.of(createLinked()));
      String disk =
          StrictJson.mapper()
              .readTree(host.directory().resolve("vm1.json").toFile())
              .path("qemu")
              .asText();
      try (SealiftProcess qemu =
          host.start(
              "qemu-system-x86_64 -m 512 -nodefaults -display none "
                  + disk
                  + guest.qemuOptions())) {
        guest.awaitBoot(qemu);
        assertThat(cluster.orElseThrow().client().job(job).path("state").asText())
            .isEqualTo("RUNNING");

        server.signal("STOP");
        guest.startCheck();
        terminal.here("job", "limit", job, "--max-rate", "none");
        cluster.orElseThrow().client().awaitSucceeded(job);
        server.kill();
        assertThat(guest.hasChecked()).isFalse();
        try (SealiftProcess again = serve()) {
          guest.assertCheckSucceeds();
          assertThat(again.err()).doesNotContain("Exception");
        }
      }
    }
  }

  @Test
  void aVmOfLibvirtSurvivesItsServerAndItsImageAndBecomesAnImage() throws IOException {
    requirePrograms("virsh", "virt-install");
    terminal.here("image", "copy", "web", "--to", "south", "--wait");
    try (Libvirt libvirt = new Libvirt(host);
        SealiftProcess server = serve()) {
      List<String> recipe = new ArrayList<>(PageCommands.of(START_A_VM, "libvirt"));
      String create = createLinked();
      recipe.replaceAll(line -> line.startsWith("sealift disk create") ? create : line);
      libvirt.run(
          String.join("\n", recipe)
              + " --virt-type qemu --graphics none --network none --channel none"
              + guest.virtInstallOptions());
      guest.awaitBoot();

      server.signal("STOP");
      guest.startCheck();
      server.kill();
      libvirt.run("until [ \"$(virsh domstate vm1)\" = paused ]; do sleep .2; done");
      try (SealiftProcess again = serve()) {
        libvirt.run("until grep -aq CHECKED- console; do virsh resume vm1 || true; sleep 1; done");
        guest.assertCheckSucceeds();
        assertThat(terminal.runHere("image", "delete", "web", "--all-versions").err())
            .contains("vm1.qcow2");
        libvirt.run(linked("virsh blockpull"), linked("sealift disk detach"));
        assertThat(again.err()).doesNotContain("Exception");
      }
      terminal.here("image", "delete", "web", "--all-versions");

      libvirt.run("virsh destroy vm1", "rm console", "virsh start vm1");
      guest.awaitBoot();
      guest.startCheck();
      guest.assertCheckSucceeds();
      assertNoPlainText();
      importWhileItWrites(libvirt);
    }
  }

  private void importWhileItWrites(Libvirt libvirt) throws IOException {
    guest.run("while :; do head -c 100000 /dev/urandom >>/noise; sync; sleep .3; done");
    List<String> recipe = new ArrayList<>(PageCommands.of(FILES, "Import a running VM"));
    // The backup job runs until the script exits.
    recipe.addAll(
        List.of(
            "sealift image export vm1 --output again.raw",
            "qemu-img compare again.raw nbd+unix:///vda?socket=backup.sock"));
    libvirt.run(recipe);
  }

  private void assertNoPlainText() {
    assertThat(Shell.exitCode("grep", "-qF", Guest.TEXT, image.toString())).isZero();
    assertThat(
            Shell.exitCode(
                "grep",
                "-qF",
                "-e",
                Guest.TEXT,
                "-e",
                "GNU General Public",
                host.directory() + "/vm1.qcow2"))
        .isOne();
  }

  private SealiftProcess serve() throws IOException {
    SealiftProcess server = host.start(linked("sealift image serve"));
    server.awaitLine(READY);
    return server;
  }

  private static String createLinked() throws IOException {
    return linked("sealift disk create") + " --json >vm1.json";
  }

  private static String linked(String beginning) throws IOException {
    return PageCommands.of(START_A_VM, "Linked disks").stream()
        .filter(line -> line.startsWith(beginning))
        .findFirst()
        .orElseThrow();
  }
}
