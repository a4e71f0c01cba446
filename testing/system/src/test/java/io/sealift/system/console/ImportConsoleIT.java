package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.Workplace;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console shows the command that imports a disk. */
@InBrowser
@OnSharedCluster
class ImportConsoleIT {
  private final Path work;
  private final SharedCluster cluster;
  @RegisterExtension final ConsoleUsers users;

  ImportConsoleIT(SharedCluster cluster, @TempDir Path work) {
    this.work = work;
    this.cluster = cluster;
    this.users = new ConsoleUsers(cluster::endpoint);
  }

  @Test
  void theDialogsOfAnImageFollowItsNameAndItsRule() throws Exception {
    ClusterClient client = cluster.client();
    String imageId =
        client.importImage(NORTH, "ruled", new TestDisk(32, 1, 2).write(work.resolve("ruled.raw")));
    String keyId = client.createKey(JvmCluster.WEST);
    ObjectNode rule = ClusterClient.object().put("name", "ruled");
    rule.putArray("targets").addObject().put("region", JvmCluster.WEST).put("keyId", keyId);
    client.post("/v1/names/replicate", rule);
    ConsoleUser user =
        users.come().open("#/images/" + imageId).signedIn(cluster.administratorKey());

    user.button("Copy").click();
    user.tick(JvmCluster.SOUTH, JvmCluster.WEST);
    assertThat(user.page().locator("#target-south option:checked")).hasText("Default key");
    assertThat(user.page().locator("#target-west option:checked")).hasText(keyId);
    user.examine("copy-ruled");

    user.page().keyboard().press("Escape");
    user.open("#/versions/ruled").button("Import").click();
    assertThat(user.page().locator("dialog")).containsText("--name ruled --region north");
    user.examine("import-version");
  }

  @Test
  void theCopiedCommandImportsADiskIntoTheChosenRegion() throws Exception {
    new TestDisk(31, 1, 2).write(work.resolve("shop.raw"));
    ConsoleUser user = users.come().open("#/images").signedIn(cluster.administratorKey());
    user.page().context().grantPermissions(List.of("clipboard-read", "clipboard-write"));
    user.button("Import disk").click();
    user.choose("import-region", SOUTH);
    assertThat(user.page().locator("dialog")).containsText("--region south");
    user.examine("import");
    user.page().locator("dialog .commands button").click();
    String command = String.valueOf(user.page().evaluate("navigator.clipboard.readText()"));

    new Workplace(work, cluster.client().environment())
        .run(List.of(command.replace("disk.qcow2", "shop.raw")));

    assertThat(cluster.client().get("/v1/images").path("images"))
        .filteredOn(image -> image.path("name").asText().equals("shop"))
        .extracting(image -> image.path("region").asText())
        .containsExactly(SOUTH);
  }
}
