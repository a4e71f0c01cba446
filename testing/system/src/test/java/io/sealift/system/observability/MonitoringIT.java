package io.sealift.system.observability;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.api.JobApi;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.Role;
import io.sealift.system.harness.SeparateRoles;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Takes a cluster with two coordinators through good and bad states, and compares the dashboards,
 * the alerts and the audit log with what the test has done to it.
 */
class MonitoringIT {
  private static final String OVERVIEW = "cluster-overview";
  private static final String PROBLEMS = "What is wrong?";
  private static final String SITES = "How is each site?";
  private static final Role NORTH = Role.agent("north");
  private static final Role SOUTH = Role.agent("south");

  @TempDir private Path work;
  private SeparateRoles cluster;
  private MonitoringStack monitoring;

  @BeforeEach
  void start() throws IOException {
    MonitoringStack.requirePrograms();
    monitoring = new MonitoringStack(work);
    cluster = SeparateRoles.openWithStandby(work, List.of(NORTH, SOUTH), List.of());
    monitoring.start(cluster.coordinatorMetrics());
    cluster.awaitAgents();
  }

  @AfterEach
  void stop() {
    Optional.ofNullable(monitoring).ifPresent(MonitoringStack::close);
    Optional.ofNullable(cluster).ifPresent(SeparateRoles::close);
  }

  @Test
  void monitoringShowsEachStateAsItIs() throws Exception {
    assertIdle();
    copySlowly();
    assertIdle();
    assertOneAuditLog();
    takeSouthOffline();
    loseSouthsImage();
    killBothCoordinators();
  }

  private void assertIdle() {
    await(() -> {
      assertThat(monitoring.shown(OVERVIEW, "Engine owners")).containsExactly("1");
      assertThat(monitoring.shown(OVERVIEW, "Sites without contact")).containsExactly("0");
      assertThat(monitoring.shown(OVERVIEW, "Open jobs")).containsExactly("0");
      assertThat(monitoring.shown(OVERVIEW, SITES))
          .containsExactlyInAnyOrder("north | 1", "south | 1");
      assertThat(monitoring.shown(OVERVIEW, PROBLEMS))
          .noneMatch(row -> row.contains("NEEDS_PERSON"));
      assertThat(runningCopies()).isEmpty();
    });
  }

  private List<String> runningCopies() throws IOException, InterruptedException {
    return monitoring.shown("job", "Which copies run?");
  }

  private void copySlowly() throws Exception {
    ClusterClient client = cluster.client();
    String imageId =
        client.importImage("north", "web", DiskImages.write(work.resolve("web.raw"), 32, 1));
    String jobId =
        client.submit(
            ClusterClient.copy(imageId, "north", "south").put("maxBytesPerSecond", 128 << 10));
    await(() -> {
      assertThat(monitoring.shown(OVERVIEW, "Open jobs")).containsExactly("1");
      assertThat(runningCopies()).singleElement().asString().contains("web:1");
    });
    client.call(JobApi.LIMIT_JOB.of(jobId), new JobApi.JobLimit(Optional.of(0L), Optional.empty()));
    client.awaitSucceeded(jobId);
  }

  private void assertOneAuditLog() {
    cluster.terminal().here("account", "create", "first");
    cluster.standbyTerminal().here("account", "create", "second");
    for (Terminal terminal : List.of(cluster.ownerTerminal(), cluster.standbyTerminal())) {
      await(() -> {
        JsonNode log = terminal.client().get("/v1/audit", Map.of("steps", "false"));
        assertThat(log.findValuesAsText("activity"))
            .containsExactly(
                "Create an account",
                "Create an account",
                "Limit a job's rate",
                "Copy an image",
                "Import an image");
        assertThat(Set.copyOf(log.findValuesAsText("recordedBy"))).hasSize(2);
        assertThat(log.has("missingCoordinators")).isFalse();
      });
    }
  }

  private void takeSouthOffline() {
    cluster.stop(SOUTH);
    await(() -> {
      assertThat(monitoring.shown(OVERVIEW, "Sites without contact")).containsExactly("1");
      assertThat(monitoring.shown(OVERVIEW, SITES))
          .containsExactlyInAnyOrder("north | 1", "south | 0");
      assertThat(monitoring.shown(OVERVIEW, PROBLEMS))
          .anyMatch(row -> row.contains("south is offline"));
    });
  }

  private void loseSouthsImage() throws IOException {
    Path store = work.resolve("regions/south/store");
    Files.move(store, store.resolveSibling("lost"));
    Files.createDirectory(store);
    cluster.launch(SOUTH);
    awaitProblem("The store of south is missing");
    cluster.kill(SOUTH);
    cluster.run("region", "accept-store", "south");
    cluster.start(SOUTH);
    awaitProblem("south has lost images");
  }

  /** Also waits for the lost image's alert, which needs a minute, as the missing standby does. */
  private void killBothCoordinators() {
    Role first = cluster.killOwner();
    awaitProblem("No standby coordinator runs");
    assertThat(
            cluster
                .ownerTerminal()
                .client()
                .get("/v1/audit")
                .path("missingCoordinators")
                .valueStream()
                .map(JsonNode::asText))
        .containsExactly(first.name());
    await(() ->
        assertThat(monitoring.delivered())
            .anySatisfy(alert -> {
              assertThat(alert.at("/labels/code").asText()).isEqualTo("IMAGES_LOST");
              assertThat(alert.at("/annotations/summary").asText())
                  .isEqualTo("south has lost images");
              assertThat(alert.at("/annotations/description").asText())
                  .contains("sealift image repair web:1 --region south");
            }));

    cluster.kill(first.withNumber(3 - first.number()));
    await(() -> {
      assertThat(monitoring.shown(OVERVIEW, "Engine owners")).containsExactly("0");
      assertThat(monitoring.shown(OVERVIEW, "Sites without contact")).isEmpty();
      assertThat(monitoring.shown(OVERVIEW, "Open jobs")).isEmpty();
      assertThat(monitoring.shown(OVERVIEW, PROBLEMS))
          .containsExactly("No coordinator answers | NEEDS_PERSON | NaN");
      for (String table :
          List.of(SITES, "Who lacks the latest version?", "What waits for approval?")) {
        assertThat(monitoring.shown(OVERVIEW, table)).containsExactly("Unknown | NaN");
      }
    });
  }

  private void awaitProblem(String message) {
    await(() ->
        assertThat(monitoring.shown(OVERVIEW, PROBLEMS)).anyMatch(row -> row.contains(message)));
  }

  private static void await(ThrowingRunnable assertions) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(3))
        .pollInterval(Duration.ofMillis(500))
        .ignoreExceptionsInstanceOf(IOException.class)
        .untilAsserted(assertions);
  }
}
