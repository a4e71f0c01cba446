package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.microsoft.playwright.Locator;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** "Use this image": the copied commands run in a shell. The image's page then lists its hosts. */
@InBrowser
class UseConsoleIT {
  private final JvmCluster cluster;
  private final Path disk;
  private final Terminal owner;
  private final String web;
  @RegisterExtension final ConsoleUsers users;

  UseConsoleIT(@TempDir Path work) throws Exception {
    cluster = JvmCluster.open(work.resolve("cluster"));
    users = new ConsoleUsers(cluster::endpoint);
    owner = new Terminal(work, cluster.client().environment());
    disk = DiskImages.write(work.resolve("web.raw"), 3, 7);
    web = cluster.client().importImage(NORTH, "web", disk);
    cluster.stop(Role.agent(SOUTH)); // So the copy never ends.
    owner.here("image", "copy", "web", "--to", SOUTH);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private ConsoleUser open(AccessKey key, String view) {
    ConsoleUser user = users.come().open(view).signedIn(key);
    user.page().context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
    user.button("Use this image").click();
    user.page().locator(".steps").waitFor();
    return user;
  }

  private static List<String> copySteps(ConsoleUser user, String platform) {
    user.choose("use-platform", platform);
    List<String> steps = new ArrayList<>();
    for (Locator button : user.page().locator(".steps button").all()) {
      button.click();
      steps.add((String) user.page().evaluate("navigator.clipboard.readText()"));
    }
    return steps;
  }

  private AccessKey pullKey(String account, String region) {
    JsonNode key =
        owner.here("account", "key-create", account, "--allow", "pull", "--region", region);
    return new AccessKey(
        key.findPath("accessKeyId").asText(), key.findPath("accessKeySecret").asText());
  }

  private Workplace host(Path directory, AccessKey key) {
    return new Workplace(directory, cluster.client().environment())
        .with("SEALIFT_ACCESS_KEY_ID", key.id())
        .with("SEALIFT_ACCESS_KEY_SECRET", key.secret());
  }

  @Test
  void aPullKeyLinksADiskToACopyThatStillRuns(@TempDir Path directory) throws IOException {
    requirePrograms("qemu-img");
    AccessKey key = pullKey(owner.get("/v1/images/" + web).path("owner").asText(), SOUTH);
    ConsoleUser user = open(key, "#/versions/web");
    assertThat(user.page().locator("#use-region option")).hasCount(1);
    List<String> steps = copySteps(user, "libvirt");
    user.examine("use-early");
    Workplace host = host(directory, key);

    try (SealiftProcess server = host.start(steps.get(0))) {
      String export = server.awaitLine("nbd+unix://");
      // The copy never ends, so the agent of its region is not there to wrap a passphrase.
      host.run(
          List.of(steps.get(1) + " --plain", "qemu-img compare '%s' %s".formatted(export, disk)));
    }
    assertThat(directory.resolve("vm1.qcow2")).isNotEmptyFile();
  }

  @Test
  void aPullKeyExportsAFile(@TempDir Path directory) throws IOException {
    requirePrograms("qemu-img");
    AccessKey key = pullKey(owner.get("/v1/images/" + web).path("owner").asText(), NORTH);
    ConsoleUser user = open(key, "#/versions/web");
    List<String> steps = copySteps(user, "file");
    user.examine("use-file");

    host(directory, key).run(List.of(steps.get(0), "qemu-img compare web-1.qcow2 " + disk));
  }

  @Test
  void aPullKeyCreatesADiskFromASharedImage(@TempDir Path directory) throws Exception {
    requirePrograms("jq", "qemu-img");
    cluster
        .client()
        .importImage(
            NORTH, "base", disk, "--key", cluster.client().createKey(NORTH), "--boot-mode", "uefi");
    cluster.client().createAccount("partner", "VIEWER");
    owner.here("image", "share", "base", "partner");
    AccessKey key = pullKey("partner", NORTH);

    List<String> steps = copySteps(open(key, "#/images?owner=others"), "QEMU");

    assertThat(steps.get(1)).contains("OVMF");
    host(directory, key)
        .run(
            List.of("qemu-system-x86_64() { echo \"$@\" > options; }", steps.get(0), steps.get(1)));
    assertThat(directory.resolve("options")).content().contains("/vm1.qcow2,encrypt");
    assertThat(directory.resolve("vm1.qcow2")).isNotEmptyFile();
  }

  @Test
  void theCommandsForTemplatesAreThoseOfTheGuide() throws IOException {
    ConsoleUser user = open(cluster.administratorKey(), "#/versions/web");
    for (String platform : List.of("KubeVirt", "OpenStack", "Incus", "Proxmox")) {
      String shown = String.join("\n", copySteps(user, platform));
      String manual =
          String.join("\n", PageCommands.of(Path.of("../../docs/guides/templates.md"), platform));
      assertThat(shown.replace("--region north", "--region south").replace("size:1Gi", "size:20Gi"))
          .isEqualTo(manual.replace("\\\n  ", "").replace("debian-12", "web"));
      user.measure(platform);
    }
    user.examine("use");
  }

  @Test
  void ofThirtyHostsOnlyThoseThatLackTheVersionHaveARow() throws Exception {
    ConsoleUser user = users.come();
    user.page().addInitScript(Path.of("src/test/resources/console/examples.js"));
    user.open("#/versions/web-frontend?thirty");

    assertThat(user.page().locator(".hosts")).containsText("web-frontend:11 is on 29 of 32 hosts.");
    assertThat(user.page().locator(".hosts tbody")).hasCount(3);
    assertThat(user.row("eu-frankfurt/pve2/web-frontend-proxmox"))
        .containsText("not enough free space");
    assertThat(user.row("eu-zurich/pve1/web-frontend-proxmox")).containsText("Unknown since");
    user.button("Forget pve3 in eu-dublin").click();
    user.confirm();
    assertThat(user.page().locator("dialog")).hasCount(0);
    assertThat(user.page().evaluate("sent[0].host")).isEqualTo("pve3");
  }

  @Test
  void noNameAddsACommandOrAnOption(@TempDir Path directory) throws IOException {
    ConsoleUser user = users.come().open("");
    String hostile = "a'; touch x; $(touch x) `touch x` \"\\ *";
    String command =
        """
        async (name) => (await import('/console/use/recipes.js')).stepsOf('file',
          { name, version: 1, imageId: 'm-1', region: 'north', disks: [{}] }, {})[0].lines[0]
        """;
    for (String name : List.of(hostile, "--force", "@file", "a\ntouch x")) {
      new Workplace(directory, Map.of())
          .run(
              List.of(
                  "sealift() { printf '%s\\n' \"$@\" > words; }",
                  (String) user.page().evaluate(command, name)));
      assertThat(Files.readAllLines(directory.resolve("words")))
          .hasSize(7)
          .element(2)
          .isEqualTo(name.equals(hostile) ? name + ":1" : "m-1");
      assertThat(directory.resolve("x")).doesNotExist();
    }
  }
}
