package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.testing.Prerequisites.assumeMachine;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.protocol.view.HostApi.DiskPassphrase;
import io.sealift.runtime.file.Directories;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.Shell;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The disk with a site's store and key ring takes no writes. Needs the right to mount. */
class UnwritableSiteIT {
  @TempDir private Path work;
  private final Deque<Runnable> cleanUp = new ArrayDeque<>();
  private Path mount;
  private JvmCluster cluster;
  private ClusterClient client;
  private Path disk;
  private String key;
  private String image;
  private DiskPassphrase diskKey;

  @BeforeEach
  void start() throws Exception {
    mount = Files.createDirectories(work.resolve("cluster/regions/south"));
    assumeMachine(
        Shell.exitCode("mount", "-t", "tmpfs", "-o", "size=1g", "none", mount.toString()) == 0,
        "a read-only disk needs the right to mount a file system");
    cleanUp.push(() -> Shell.run("umount", "-l", mount.toString()));
    cluster = JvmCluster.open(work.resolve("cluster"));
    cleanUp.push(cluster::close);
    client = cluster.client();
    disk = Files.writeString(work.resolve("disk.raw"), "data".repeat(1 << 18));
    key = client.createKey(SOUTH);
    image = client.importImage(SOUTH, "web", disk, "--key", key);
    client.awaitSites();
    diskKey = client.diskKey(image);
  }

  @AfterEach
  void stop() {
    cleanUp.forEach(Runnable::run);
  }

  @Test
  void aSiteServesFromAReadOnlyOrFullDiskAndRecovers() throws Exception {
    full();
    readOnly();
  }

  private void full() throws Exception {
    remount("size=16m,nr_inodes=500");
    Path filler = Files.createDirectory(mount.resolve("filler"));
    assertThat(Shell.exitCode("dd", "if=/dev/zero", "of=" + filler.resolve("bytes"))).isOne();
    awaitOnlyProblem("the disk of its store is full");
    assertServes("without-bytes");

    cluster.stop(Role.agent(SOUTH));
    remount("size=1g");
    assertThat(Shell.exitCode("sh", "-c", "cd $0 && touch $(seq 500)", filler.toString())).isOne();
    cluster.start(Role.agent(SOUTH));
    awaitOnlyProblem("the disk of its store is full");
    assertServes("without-inodes");

    Directories.delete(filler);
    await(() -> assertThat(problems()).isEmpty());
  }

  private void readOnly() throws Exception {
    ClusterClient host = client.withPullKey("administrator", SOUTH);
    client.awaitSites();
    cluster.stop(Role.agent(SOUTH));
    remount("ro");
    cluster.start(Role.agent(SOUTH));

    awaitOnlyProblem("the disk of its store is read-only");
    assertServes("read-only");
    String away =
        client.submit(ClusterClient.withEncrypted(ClusterClient.copy(image, SOUTH), NORTH, ""));
    client.awaitSucceeded(away);
    String other = client.importImage(NORTH, "mail", disk);
    String waiting = client.submit(ClusterClient.copy(other, NORTH, SOUTH));
    client.awaitJob(waiting, job -> job.toString().contains("is read-only"));

    client.output("account", "key-disable", "administrator", host.rest().accessKey().id());
    await(() -> assertThat(client.awaitSites().toString()).contains("it cannot save the changes"));
    JsonNode disabling = client.post("/v1/keys/%s/disable".formatted(key));
    await(() ->
        assertThatThrownBy(() -> client.assertUnwraps(SOUTH, diskKey))
            .hasMessageContaining("disabled"));
    awaitOnlyProblem("south is behind");
    try (InputStream page = cluster.metricsEndpoint().resolve("/metrics").toURL().openStream()) {
      Scrape metrics = Scrape.of(new String(page.readAllBytes(), StandardCharsets.UTF_8));
      assertThat(metrics.value("sealift_write_problem", SOUTH, "read-only")).isOne();
    }

    remount("rw");
    client.awaitSucceeded(waiting);
    client.awaitOperation(disabling);
    await(() -> assertThat(problems()).isEmpty());
    await(() -> assertThat(client.awaitSites().sites()).allMatch(site -> site.behind().isEmpty()));
  }

  private void assertServes(String output) throws Exception {
    assertThat(client.exportImage(image, SOUTH, work.resolve(output + ".raw")))
        .hasSameBinaryContentAs(disk);
    client.assertUnwraps(SOUTH, diskKey);
    assertThat(client.get("/v1/images/" + image).path("status").asText()).isEqualTo("AVAILABLE");
  }

  private void remount(String options) {
    Shell.run("mount", "-o", "remount," + options, mount.toString());
  }

  private void awaitOnlyProblem(String words) {
    await(() ->
        assertThat(problems()).singleElement().asString().contains("SITE_CANNOT_WRITE", words));
  }

  private List<JsonNode> problems() {
    return client
        .get("/v1/problems")
        .path("problems")
        .valueStream()
        .filter(problem -> problem.path("region").asText().equals(SOUTH))
        .toList();
  }

  private static void await(ThrowingRunnable assertion) {
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .pollInterval(Duration.ofMillis(500))
        .untilAsserted(assertion);
  }
}
