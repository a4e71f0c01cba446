package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A site's disk dies, and the server gets another address. */
class MachineChangesIT {
  private static final String NORTH = JoinedSites.SERVER;
  private static final String SOUTH = "south";

  private final Path work;
  private final JoinedSites sites;
  private final Terminal user;
  private final Path disk;

  MachineChangesIT(@TempDir Path work) throws IOException {
    this.work = work;
    sites = new JoinedSites(work, "127.0.0.1", "365d");
    user = sites.terminal();
    disk = DiskImages.writeSparse(work.resolve("web.raw"), 2, 1, 1);
  }

  @BeforeEach
  void start() {
    sites.start(Role.headOffice());
    sites.join(SOUTH);
    sites.start(Role.agent(SOUTH));
    user.here("image", "import", disk.toString(), "--region", NORTH, "--name", "web");
    user.here("image", "replicate", "web", "--to", SOUTH);
    awaitImage("web:1", SOUTH);
  }

  @AfterEach
  void stop() {
    sites.close();
  }

  @Test
  void aNewMachineJoinsWithOneLineAndIsRefilled() {
    user.here("image", "import", disk.toString(), "--region", SOUTH, "--name", "local");

    user.here("image", "replicate", "local", "--to", NORTH);
    awaitImage("local:1", NORTH);

    assertThat(user.runHere("region", "add", SOUTH, "--replace", "--force").err())
        .contains("has a running agent");
    sites.stop(Role.agent(SOUTH));
    until(() -> user.runHere("region", "add", SOUTH, "--replace").exitCode() == 0);
    assertThat(user.runHere("account", "list").out()).contains("pull in south (disabled)");
    String line = user.here("region", "add", SOUTH, "--replace").path("command").asText();
    // The old machine returns before the new one has offered its store.
    sites.launch(Role.agent(SOUTH));
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .untilAsserted(
            () -> assertThat(sites.process(Role.agent(SOUTH)).out()).contains("no access"));

    user.here(sites.on("new", line));
    sites.start(Role.agent("new"));

    awaitImage("web:1", SOUTH);
    awaitImage("local:1", SOUTH);
    assertThat(FileTree.files(sites.directory("new"))).anyMatch(f -> f.toString().endsWith(".seg"));
    until(() -> user.runHere("status").exitCode() == 0);
    assertThat(user.get("/v1/sites").findValues("agents")).allMatch(agents -> agents.size() == 1);
  }

  @Test
  void theServerIsRestoredAtAnIpv6AddressAndTheSiteFollowsWithOneCommand() throws IOException {
    Path north = sites.directory(NORTH);
    SavedBackup backup = sites.backUp();
    sites.stop(Role.agent(NORTH), Role.COORDINATOR, Role.KAFKA);
    sites.stop(Role.agent(SOUTH));
    Path old = Files.move(north, work.resolve("old"));
    Files.move(old.resolve("store"), Files.createDirectory(north).resolve("store"));

    String told =
        user.runHere(backup.restore("--host", "::1", "--dir", north.toString())).succeeded().out();
    String url = told.replaceFirst("(?s).* join '(\\S+)'.*", "$1");
    sites.start(Role.headOffice());
    sites.confirmRestore(url);
    user.here("join", url, "--dir", sites.directory(SOUTH).toString());
    sites.start(Role.agent(SOUTH));

    until(() -> user.get("/v1/agents").findValuesAsText("controlEndpoint").size() == 2);
    assertThat(user.get("/v1/agents").findValuesAsText("controlEndpoint"))
        .allMatch(endpoint -> endpoint.startsWith("[0:0:0:0:0:0:0:1]:"));
    awaitImage("web:1", SOUTH);
    // Version numbers jump ahead until the site's store has been compared with the backup.
    until(() -> !user.get("/v1/restore").hasNonNull("restoredAt"));
    Path next = DiskImages.writeSparse(work.resolve("next.raw"), 2, 1, 2);
    user.here("image", "import", next.toString(), "--region", NORTH, "--name", "web", "--wait");
    user.assertExportIsSame("web:2", SOUTH, next);
  }

  private void awaitImage(String image, String region) {
    user.awaitExportIsSame(image, region, disk);
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(condition);
  }
}
