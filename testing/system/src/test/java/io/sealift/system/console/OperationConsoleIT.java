package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Work that waits: operations without an agent, and a rule's cancelled copy. */
@InBrowser
class OperationConsoleIT {
  private final JvmCluster cluster;
  private final String imageId;
  @RegisterExtension final ConsoleUsers users;

  OperationConsoleIT(@TempDir Path work) throws Exception {
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.users = new ConsoleUsers(cluster::endpoint);
    this.imageId =
        cluster
            .client()
            .importImage(NORTH, "web", new TestDisk(5, 1, 2).write(work.resolve("web.raw")));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aCancelledVerificationStaysCancelledWhenTheAgentReturns() throws Exception {
    ClusterClient client = cluster.client();
    String verify = "/v1/images/%s/verify".formatted(imageId);
    cluster.stop(Role.agent(NORTH));
    String id = client.post(verify).path("operationId").asText();
    ConsoleUser user = users.come().open("#/overview").signedIn(cluster.administratorKey());
    assertThat(user.row(id)).containsText("Verify web:1");
    user.examine("operations");

    user.row(id).locator("button").click();
    user.button("Cancel operation").click();

    assertThat(user.row(id)).hasCount(0);
    cluster.start(Role.agent(NORTH));
    assertThat(client.awaitOperation(client.post(verify)).path("state").asText())
        .isEqualTo("SUCCEEDED");
    assertThat(client.get("/v1/operations/" + id).path("state").asText()).isEqualTo("CANCELLED");
  }

  @Test
  void aRulesCancelledCopyIsRetriedAsANewJob() throws Exception {
    ClusterClient client = cluster.client();
    ObjectNode off = ClusterClient.object();
    off.putArray("regions").add(SOUTH);
    off.putObject("change").put("maxBytesPerSecond", 0);
    client.post("/v1/region-settings", off);
    ObjectNode rule = ClusterClient.object().put("name", "web");
    rule.putArray("targets").addObject().put("region", SOUTH);
    client.post("/v1/names/replicate", rule);
    String first = runningJob(client);
    client.post("/v1/jobs/%s/cancel".formatted(first));
    ConsoleUser user = users.come().open("#/jobs/" + first).signedIn(cluster.administratorKey());

    user.button("Retry").click();

    assertThat(user.page()).hasURL(Pattern.compile("#/jobs/" + runningJob(client)));

    String second = runningJob(client);
    client.post("/v1/jobs/%s/cancel".formatted(second));
    user.open("#/versions/web").page().locator("[data-copy=south] .remedy button").click();
    assertThat(user.page().locator(".remedied")).containsText("The copy starts again");
    assertThat(runningJob(client)).isNotEqualTo(second);
  }

  private static String runningJob(ClusterClient client) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(
            () -> client.get("/v1/jobs", Map.of("state", "RUNNING")).at("/jobs/0/jobId").asText(),
            id -> !id.isEmpty());
  }
}
