package io.sealift.system.console;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;

import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.cluster.TestDisk;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Jobs that ended long ago. */
@InBrowser
class ArchiveConsoleIT {
  private final JvmCluster cluster;
  private final String jobId;

  @RegisterExtension final ConsoleUsers users;

  ArchiveConsoleIT(@TempDir Path work) throws Exception {
    this.cluster = JvmCluster.open(work.resolve("cluster"));
    this.users = new ConsoleUsers(cluster::endpoint);
    ClusterClient client = cluster.client();
    String image =
        client.importImage(NORTH, "web", new TestDisk(5, 1, 1).write(work.resolve("disk.raw")));
    this.jobId = client.submit(ClusterClient.copy(image, NORTH, SOUTH));
    client.awaitSucceeded(jobId);
    cluster.stop(Role.COORDINATOR);
    cluster.archiveAfter(Duration.ofSeconds(1));
    cluster.start(Role.COORDINATOR);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> client.get("/v1/jobs").path("total").asInt() == 0);
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void anOldJobIsFoundAmongTheArchivedOnes() {
    ConsoleUser user = users.come().open("#/jobs").signedIn(cluster.administratorKey());
    assertThat(user.page().locator("main")).containsText("No jobs");

    user.choose("state", "ARCHIVED");
    assertThat(user.row(jobId)).containsText("Succeeded");
    assertThat(user.page().locator("#region")).hasCount(0);
    user.examine("jobs-archived");

    user.row(jobId).locator("a.name").click();
    assertThat(user.heading("web")).isVisible();
    assertThat(user.button("Retry")).hasCount(0);
    user.examine("job-archived");
  }
}
