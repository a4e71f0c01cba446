package io.sealift.system.container;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.api.HostReportApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.ComposeCluster;
import io.sealift.system.observability.ObservabilityFiles;
import io.sealift.system.process.DiskImages;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The deployed Prometheus, and what the dashboards ask it for. */
@OnContainers
class ComposeDashboardsIT {
  private static final int MEBIBYTES = 80;
  private static final long RATE = 512 << 10;

  private ComposeCluster cluster;
  private ComposePrometheus prometheus;

  // Not in a constructor: JUnit makes instances of tests that it skips.
  @BeforeEach
  void start(ComposeCluster shared) {
    cluster = shared;
    prometheus = new ComposePrometheus(shared);
  }

  @Test
  void everyPanelOfEveryDashboardShowsSomethingDuringACopy() throws Exception {
    Path disk = DiskImages.write(cluster.files().resolve("watched.raw"), MEBIBYTES, 77);
    ClusterUser user = new ClusterUser(cluster);
    String imageId = user.importImage("north", disk);
    user.client().awaitSucceeded(user.copy(imageId, 0, "south=alias/acs/ecs"));
    copyWithoutItsKey(user);
    leaveAVersionUnapproved(user);
    user.json("account", "key-create", "administrator", "--allow", "pull", "--expires", "90d");
    user.json("account", "quota", "administrator", "1T", "--region", "south");
    user.json("account", "create", "watcher");
    user.json("image", "share", imageId, "watcher");
    String jobId = user.copy(imageId, RATE, "south=alias/acs/ecs", "west");

    // So the table of missing versions has a row.
    var host =
        ClusterClient.object()
            .put("image", "watched.raw")
            .put("region", "south")
            .put("host", "pve1")
            .put("entry", "proxmox")
            .put("hasTimer", false);
    user.client()
        .call(
            HostReportApi.REPORT_HOST,
            StrictJson.mapper().convertValue(host, HostReportApi.HostReport.class));
    List<String> silent = new ArrayList<>(queries());
    Awaitility.await()
        .atMost(ComposeCluster.TIMEOUT)
        .pollInterval(Duration.ofSeconds(2))
        .untilAsserted(() -> {
          silent.removeIf(prometheus::answers);
          assertThat(silent).as("queries without an answer").isEmpty();
        });
    user.json("job", "cancel", jobId);
  }

  private void leaveAVersionUnapproved(ClusterUser user) {
    for (int version = 1; version <= 2; version++) {
      String file = "unapproved-%d.raw".formatted(version);
      DiskImages.write(cluster.files().resolve(file), MEBIBYTES, 80 + version);
      user.json("image", "import", "--region", "north", "--name", "unapproved", file);
      user.json("image", "replicate", "unapproved", "--to", "north", "--manual");
    }
  }

  /** A copy that fails, because the key of its source is scheduled for deletion while it runs. */
  private void copyWithoutItsKey(ClusterUser user) {
    DiskImages.write(cluster.files().resolve("locked.raw"), MEBIBYTES, 78);
    String keyId = user.json("key", "create", "--region", "north").path("keyId").asText();
    String imageId =
        user.json(
                "image",
                "import",
                "--region",
                "north",
                "--name",
                "locked",
                "--key",
                keyId,
                "locked.raw")
            .path("imageId")
            .asText();
    String jobId = user.copy(imageId, RATE, "south=alias/acs/ecs");
    user.json("key", "schedule-deletion", keyId, "--days", "7");
    user.await("the end", () -> !user.client().job(jobId).path("state").asText().equals("RUNNING"));
    assertThat(user.client().job(jobId).path("state").asText()).isEqualTo("FAILED");
  }

  @Test
  void everyTargetIsScrapedAndEveryRuleIsWell() throws Exception {
    Awaitility.await()
        .atMost(ComposeCluster.TIMEOUT)
        .untilAsserted(() -> {
          JsonNode targets =
              prometheus.ask("targets?state=active").path("data").path("activeTargets");
          // The proxy, two coordinators, and two agents in each of three regions.
          assertThat(targets).hasSize(9);
          assertThat(targets)
              .allSatisfy(target -> assertThat(target.path("health").asText()).isEqualTo("up"));
        });
    for (JsonNode group : prometheus.ask("rules").path("data").path("groups")) {
      assertThat(group.path("rules")).isNotEmpty();
      for (JsonNode rule : group.path("rules")) {
        assertThat(rule.path("health").asText()).as(rule.toString()).isEqualTo("ok");
      }
    }
  }

  /** What every panel asks for, of a region with a running copy. */
  private static List<String> queries() throws IOException {
    List<String> queries = new ArrayList<>();
    for (Path dashboard : ObservabilityFiles.dashboards()) {
      ObservabilityFiles.queries(dashboard).stream()
          // What panels choose from is no panel.
          .filter(query -> !query.startsWith("label_values"))
          // What nothing went wrong with is left out by the panel, and must be there all the same.
          .map(query -> query.replaceFirst(" > 0$", ""))
          // No alert fires, so this query must only be valid.
          .map(query -> query.contains("ALERTS") ? query + " or vector(0)" : query)
          // South already has the data, so only the copy to west lasts until the next scrape.
          .map(query -> query.replace("$region", query.contains("(position") ? "west" : "south"))
          .forEach(queries::add);
    }
    return queries;
  }
}
