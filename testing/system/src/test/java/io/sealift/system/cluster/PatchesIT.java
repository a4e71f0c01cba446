package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.DiskImages;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** No difference is computed twice, and few bytes cross twice. A relay counts them in the north. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PatchesIT {
  private static final int MIB = 1 << 20;

  /** All in one segment. They are compressed to about 15 MiB. */
  private static final int DATA_BYTES = 48 * MIB;

  /** The line fails after this many bytes. */
  private static final int CROSSED_BYTES = 10 * MIB;

  /** Most of the bytes that have crossed are then written. Compressed ones count three times. */
  private static final int WRITTEN_BYTES = 8 * MIB;

  private static final int MAX_REPEATED_BYTES = 4 * MIB;

  private final Path work;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final Relay line;

  PatchesIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = JvmCluster.with().olderVersions().relays().open(work.resolve("cluster"));
    this.client = cluster.client();
    this.line = cluster.relays().blockPort();
  }

  @AfterEach
  void repairLine() {
    line.repair();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void aRuleMakesOnePatchForTwoSites() throws IOException {
    assertThat(new WeeklyBuild(cluster, work, "direct").replicate())
        .isEqualTo(Map.of(NORTH, WeeklyBuild.SEGMENTS, SOUTH, 0, WEST, 0));
  }

  @Test
  void aHubPassesItsPatchOn() throws IOException {
    client.output("region", "set", SOUTH, "--via", WEST);
    double before = cluster.metrics(WEST, 1).bytes("patch");
    try {
      assertThat(new WeeklyBuild(cluster, work, "passed").replicate())
          .isEqualTo(Map.of(NORTH, WeeklyBuild.SEGMENTS, SOUTH, 0, WEST, 0));
      assertThat(cluster.metrics(WEST, 1).bytes("patch")).isGreaterThan(before);
    } finally {
      client.output("region", "set", SOUTH, "--via", "none");
    }
  }

  @ParameterizedTest
  @CsvSource({"plain, 1", "compact, 3"})
  void anImportShowsAndKeepsItsProgressWithinASegment(String mode, int compression)
      throws Exception {
    String name = "import-" + mode;
    Path disk = disk(name, DATA_BYTES);
    long before = line.bytes();
    line.failAfter(CROSSED_BYTES);

    CompletableFuture<String> image =
        CompletableFuture.supplyAsync(
            () -> client.importImage(NORTH, name, disk, "--transfer=" + mode));
    awaitWritten(awaitJobOf(name), (long) WRITTEN_BYTES * compression);
    cluster.stop(Role.agent(NORTH));
    cluster.start(Role.agent(NORTH));
    line.repair();

    assertFewRepeated(
        image.get(ClusterClient.TIMEOUT.toSeconds(), TimeUnit.SECONDS), NORTH, disk, before);
  }

  /** With {@code plain}, the stored blocks cross, and with {@code compact}, a patch. */
  @ParameterizedTest
  @ValueSource(strings = {"plain", "compact"})
  void aCopyKeepsItsProgressWithinASegment(String mode) throws Exception {
    String name = "copy-" + mode;
    String older = client.importImage(NORTH, name, disk(name + "-older", MIB));
    client.awaitSucceeded(client.submit(ClusterClient.copy(older, NORTH, SOUTH)));
    Path disk = disk(name, DATA_BYTES);
    String newer = client.importImage(NORTH, name, disk);
    long before = line.bytes();
    line.failAfter(CROSSED_BYTES);

    String job = client.submit(ClusterClient.copy(newer, NORTH, SOUTH).put("transfer", mode));
    awaitWritten(job, WRITTEN_BYTES * 3L);
    cluster.stop(Role.agent(SOUTH));
    line.repair();
    cluster.start(Role.agent(SOUTH));

    client.awaitSucceeded(job);
    assertFewRepeated(client.imageOf(job, SOUTH), SOUTH, disk, before);
  }

  private Path disk(String name, int bytes) throws IOException {
    return SparseDisk.empty(DATA_BYTES)
        .with(0, bytes, name.hashCode())
        .write(work.resolve(name + ".raw"));
  }

  private String awaitJobOf(String name) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(
            () ->
                client
                    .get("/v1/jobs")
                    .path("jobs")
                    .valueStream()
                    .filter(job -> job.path("name").asText().equals(name))
                    .findAny(),
            Optional::isPresent)
        .orElseThrow()
        .path("jobId")
        .asText();
  }

  /** Waits until the command line shows this progress, which is less than the only segment. */
  private void awaitWritten(String job, long bytes) {
    long shown =
        Awaitility.await()
            .atMost(ClusterClient.TIMEOUT)
            .until(
                () -> ClusterClient.bytesDone(client.run("job", "show", job, "--json").json()),
                done -> done >= bytes);
    assertThat(shown).isLessThan(DATA_BYTES);
  }

  private void assertFewRepeated(String image, String region, Path disk, long crossedBefore) {
    long stored = client.get("/v1/images/" + image).requiredAt("/disks/0/storedBytes").asLong();
    assertThat(line.bytes() - crossedBefore).isLessThan(stored + MAX_REPEATED_BYTES);
    DiskImages.assertSame(client.exportImage(image, region, work.resolve(image)), disk);
  }
}
