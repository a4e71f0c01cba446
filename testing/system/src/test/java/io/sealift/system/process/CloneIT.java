package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.testing.S3Server;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.FileTree;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of a running agent are copied, and a second agent starts from the copy. */
class CloneIT {
  private static final String NORTH = JoinedSites.SERVER;
  private static final String CLONE = "clone";
  private static final String AGENT = "region-agent";
  private static final String WORKS = "region agent ready";

  private final Path work;
  private final JoinedSites sites;
  private final Terminal user;

  CloneIT(@TempDir Path work) throws IOException {
    this.work = work;
    sites = new JoinedSites(work, "127.0.0.1", "365d");
    user = sites.terminal();
  }

  @AfterEach
  void stop() {
    sites.close();
  }

  @Test
  void theCloneOfADirectoryDoesNothingWhileTheCoordinatorAndTheOriginalRestart() throws Exception {
    SealiftProcess original = startServer();
    SealiftProcess clone = startClone();
    List<Path> segments = segmentsOfClone();
    assertOnlyTheOriginalWorks(clone, 2);

    sites.stop(Role.COORDINATOR);
    original.kill();
    moveTo(NORTH, "127.0.0.3");
    // Without a coordinator, so the agent has neither asked for its id nor waited for an answer.
    SealiftProcess restarted = sites.launch(Role.agent(NORTH));
    until(() -> restarted.out().contains(WORKS));
    sites.start(Role.COORDINATOR);

    until(() -> status().contains("the first at 127.0.0.3:"));
    assertOnlyTheOriginalWorks(clone, 3);
    assertThat(segmentsOfClone()).isNotEmpty().isEqualTo(segments);
    sites.stop(Role.agent(CLONE));
    until(() -> !status().contains("clone"));
    importAndExport(4);
  }

  @Test
  void theCloneOfAnAgentWithABucketDoesNothing() throws Exception {
    try (S3Server s3 = S3Server.seaweed(work.resolve("s3"))) {
      Map<String, String> environment = new HashMap<>(s3.environment());
      environment.put("XDG_CONFIG_HOME", work.resolve("config").toString());
      String init = "server init --host 127.0.0.1 --region north --store s3://images/north";
      new Terminal(work, environment).here(sites.on(NORTH, init));
      startServer();

      assertOnlyTheOriginalWorks(startClone(), 2);
    }
  }

  private SealiftProcess startServer() throws IOException {
    SealiftProcess agent = sites.launch(Role.agent(NORTH));
    sites.start(Role.KAFKA, Role.COORDINATOR);
    agent.awaitLine(SealiftProcess.READY);
    importAndExport(1);
    return agent;
  }

  private SealiftProcess startClone() throws IOException {
    String from = sites.directory(NORTH).toString();
    String to = sites.directory(CLONE).toString();
    // Temporary files may vanish meanwhile.
    until(() -> Shell.exitCode("cp", "-aT", from, to) == 0);
    Files.writeString(settings(CLONE), Files.readString(settings(CLONE)).replace(from, to));
    moveTo(CLONE, "127.0.0.2");
    SealiftProcess clone = sites.launch(Role.agent(CLONE));
    until(() -> clone.out().contains("this machine is a clone") || clone.out().contains(WORKS));
    return clone;
  }

  private void assertOnlyTheOriginalWorks(SealiftProcess clone, int seed) throws IOException {
    assertThat(clone.out()).doesNotContain(WORKS);
    until(() -> status().contains("second at"));
    assertThat(status()).containsPattern("first at 127.0.0.[13]:\\d+").contains("127.0.0.2:");
    JsonNode ready = StrictJson.mapper().readTree(clone.awaitLine(SealiftProcess.READY));
    String health = ready.path("management").asText() + "/health/ready";
    assertThat(Shell.run(Map.of(), "curl", "-sk", "-w%{http_code}", "https://" + health))
        .contains("this machine is a clone", "503");
    importAndExport(seed);
    assertThat(user.get("/v1/agents").toString()).contains("north-1").doesNotContain("127.0.0.2");
    assertThat(user.get("/v1/sites").toString()).contains("127.0.0.").doesNotContain("127.0.0.2");
    assertThat(clone.out()).doesNotContain(WORKS);
  }

  private void importAndExport(int seed) throws IOException {
    Path disk = DiskImages.writeSparse(work.resolve("web" + seed + ".raw"), 2, 1, seed);
    JsonNode image = user.here("image", "import", disk.toString(), "--region", NORTH);
    user.assertExportIsSame(image.path("imageId").asText(), NORTH, disk);
  }

  private List<Path> segmentsOfClone() {
    return FileTree.files(sites.directory(CLONE))
        .filter(file -> file.toString().endsWith(".seg"))
        .toList();
  }

  private Path settings(String machine) {
    return sites.directory(machine).resolve(AGENT + ".properties");
  }

  private void moveTo(String machine, String host) throws IOException {
    String text = Files.readString(settings(machine));
    Files.writeString(
        settings(machine), text.replaceAll("(agent.(?:advertised|bind)-host *= *).*", "$1" + host));
  }

  private String status() {
    return user.runHere("status").out().replaceAll("\\s+", " ");
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(condition);
  }
}
