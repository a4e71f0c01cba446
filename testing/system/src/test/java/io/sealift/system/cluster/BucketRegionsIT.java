package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.agent.store.StoreException;
import io.sealift.agent.testing.S3Server;
import io.sealift.runtime.file.Directories;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.Terminal;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.S3Object;

/** North has its store in SeaweedFS, south in Garage, and west in a directory. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class BucketRegionsIT {
  private final Path work;
  private final S3Server seaweed;
  private final S3Server garage;
  private final Relay line;
  private final JvmCluster cluster;
  private final ClusterClient client;
  private final Terminal terminal;

  BucketRegionsIT(@TempDir Path work) throws Exception {
    requirePrograms("garage");
    this.work = work;
    seaweed = S3Server.seaweed(work.resolve("seaweed"));
    garage = S3Server.garage(work.resolve("garage"));
    line = new Relay(seaweed.endpoint().getPort());
    URI relayed = URI.create("http://%s:%d".formatted(Relay.HOST, line.port()));
    cluster =
        JvmCluster.with()
            .olderVersions()
            .buckets(Map.of(NORTH, seaweed.bucket(NORTH, relayed), SOUTH, garage.bucket(SOUTH)))
            .open(work.resolve("cluster"));
    client = cluster.client();
    terminal = new Terminal(work, client.environment());
  }

  @AfterAll
  void stop() {
    try (seaweed;
        garage;
        line) {
      cluster.close();
    }
  }

  private Path disk(int seed) throws IOException {
    return new TestDisk(seed, 3, 6).write(work.resolve(seed + ".raw"));
  }

  private String copy(String image, String from, String... to) throws Exception {
    String job = client.submit(ClusterClient.copy(image, from, to));
    client.awaitSucceeded(job);
    return job;
  }

  private List<String> objectsOf(String snapshot) throws StoreException {
    try (S3Client s3 = seaweed.client()) {
      return s3
          .listObjectsV2(
              list -> list.bucket(S3Server.BUCKET).prefix("north/snapshots/" + snapshot + "/"))
          .contents()
          .stream()
          .map(S3Object::key)
          .filter(key -> !key.endsWith("/"))
          .toList();
    }
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(condition);
  }

  @Test
  void aNewVersionSendsOnlyItsChanges() throws Exception {
    Path disk = disk(1);
    copy(client.importImage(NORTH, "web", disk), NORTH, SOUTH, WEST);
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.writeUTF("the next week");
    }

    String job = copy(client.importImage(NORTH, "web", disk), NORTH, SOUTH, WEST);

    for (String region : List.of(SOUTH, WEST)) {
      assertThat(client.target(job, region).path("bytesTransferred").asLong())
          .isBetween(1L, 2L * TestDisk.BLOCK_BYTES);
      terminal.assertExportIsSame(client.imageOf(job, region), region, disk);
    }
  }

  @ParameterizedTest
  @CsvSource({"west, north, 1", "north, west, 2"})
  void noUnchangedBlockPassesBetweenTheAgentAndItsBucket(String from, String to, int passes)
      throws Exception {
    String name = "counted-" + from;
    Path disk = disk(name.hashCode());
    copy(client.importImage(from, name, disk), from, to);
    byte[] block = new byte[TestDisk.BLOCK_BYTES];
    new SplittableRandom(passes).nextBytes(block);
    try (RandomAccessFile file = new RandomAccessFile(disk.toFile(), "rw")) {
      file.write(block);
    }
    long before = line.bytes();

    String job = copy(client.importImage(from, name, disk), from, to);

    long bytes = line.bytes() - before;
    System.out.printf("figure: bytes to and from the bucket for one changed block: %d%n", bytes);
    // A target writes the changed block, and a source also reads it. The rest is less than a block.
    assertThat(bytes / TestDisk.BLOCK_BYTES).isEqualTo(passes);
    terminal.assertExportIsSame(client.imageOf(job, to), to, disk);
  }

  @Test
  void aMissingObjectIsRepairedAndADeletionLeavesNone() throws Exception {
    Path disk = disk(2);
    String job = copy(client.importImage(SOUTH, "mail", disk), SOUTH, NORTH);
    String image = client.imageOf(job, NORTH);
    String damaged = client.snapshotOf(job, NORTH);
    String segment = objectsOf(damaged).get(0);
    try (S3Client s3 = seaweed.client()) {
      s3.deleteObject(object -> object.bucket(S3Server.BUCKET).key(segment));
    }

    assertThat(terminal.runHere("image", "verify", image).exitCode()).isNotZero();
    until(() -> objectsOf(damaged).isEmpty());

    terminal.assertExportIsSame(image, NORTH, disk);
    terminal.here("rebuild", "--region", NORTH);
    terminal.here("image", "verify", image);
  }

  @ParameterizedTest
  @CsvSource({"503, SlowDown, throttles", "500, InternalError, has an error"})
  void copiesInBothDirectionsWaitForAServerThatFails(int status, String code, String words)
      throws Exception {
    Path disk = disk(status);
    String leaving = client.importImage(NORTH, "out-" + status, disk);
    // Equal bytes in the target region would make a transfer needless.
    Path other = disk(-status);
    String coming = client.importImage(WEST, "in-" + status, other);
    line.use((caller, server) -> refuse(caller, status, code));
    line.disconnect();
    Map<String, String> jobs =
        Map.of(
            WEST,
            client.submit(ClusterClient.copy(leaving, NORTH, WEST)),
            NORTH,
            client.submit(ClusterClient.copy(coming, WEST, NORTH)));
    try {
      jobs.forEach((region, job) ->
          until(() ->
              client
                  .target(job, region)
                  .path("waitingReason")
                  .toString()
                  .matches(".*STORE_UNAVAILABLE.*s3://images/north: the server " + words + ".*")));
    } finally {
      line.use(line::forward);
    }

    jobs.forEach((region, job) -> {
      client.awaitSucceeded(job);
      terminal.assertExportIsSame(
          client.imageOf(job, region), region, region.equals(WEST) ? disk : other);
    });
  }

  private static void refuse(Socket caller, int status, String code) throws IOException {
    String body = "<Error><Code>%s</Code></Error>".formatted(code);
    caller
        .getOutputStream()
        .write(
            "HTTP/1.1 %d No\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s"
                .formatted(status, body.length(), body)
                .getBytes(StandardCharsets.US_ASCII));
    caller.getInputStream().transferTo(OutputStream.nullOutputStream());
  }

  @ParameterizedTest
  @CsvSource({"north, without Vault", "south, does not keep the conditions"})
  void aSecondAgentIsRefusedWithTheReason(String region, String reason) {
    assertThatThrownBy(() -> cluster.start(Role.agent(region, 2)))
        .rootCause()
        .hasMessageContainingAll("can have only one agent", reason);
  }

  @Test
  void rcloneMovesAStoppedRegionIntoABucketAndBack() throws Exception {
    requirePrograms("rclone");
    Path disk = disk(3);
    String first = client.importImage(WEST, "from-directory", disk);
    String directory = cluster.store(WEST).toString();

    cluster.stop(Role.agent(WEST));
    cluster.buckets.put(WEST, seaweed.bucket(WEST));
    assertThatThrownBy(() -> cluster.start(Role.agent(WEST)))
        .rootCause()
        .hasMessageContaining("s3://images/west is not region west's store, but an empty one");
    move(directory, "s3:images/west");
    cluster.start(Role.agent(WEST));
    Directories.delete(cluster.store(WEST).resolve("snapshots"));
    until(() -> client.get("/v1/images/" + first).path("status").asText().equals("AVAILABLE"));
    terminal.assertExportIsSame(first, WEST, disk);
    String second = client.importImage(WEST, "from-bucket", disk);

    cluster.stop(Role.agent(WEST));
    cluster.buckets.remove(WEST);
    // The transfer cache stays on the local disk, so rclone must not miss its files in the bucket.
    Path cache = Files.createDirectories(cluster.store(WEST).resolve("spare"));
    Files.writeString(cache.resolve("draft.unfinished"), "half a patch");
    move("s3:images/west", directory);
    cluster.start(Role.agent(WEST));
    terminal.assertExportIsSame(first, WEST, disk);
    terminal.assertExportIsSame(second, WEST, disk);
  }

  private void move(String from, String to) throws IOException {
    new Workplace(work, seaweed.environment())
        .with("AWS_CA_BUNDLE", "")
        .with("RCLONE_CONFIG_S3_TYPE", "s3")
        .with("RCLONE_S3_PROVIDER", "SeaweedFS")
        .with("RCLONE_S3_ENV_AUTH", "true")
        .with("RCLONE_S3_ENDPOINT", seaweed.endpoint().toString())
        .run(
            PageCommands.find(
                "guides/s3.md",
                "rclone copy",
                "/var/lib/sealift/store",
                from,
                "s3:images/south",
                to));
  }

  @Test
  void aRuleMakesOnePatchForTwoSites() throws IOException {
    assertThat(new WeeklyBuild(cluster, work, "weekly").replicate())
        .isEqualTo(Map.of(NORTH, WeeklyBuild.SEGMENTS, SOUTH, 0, WEST, 0));
  }

  @Test
  void aPatchNeedsNoRequestForEachBlock() throws Exception {
    copy(
        client.importImage(NORTH, "parts", new TestDisk(5, 1, 1).write(work.resolve("small.raw"))),
        NORTH,
        WEST);
    Path disk =
        SparseDisk.empty(SparseDisk.SEGMENT)
            .with(0, (int) SparseDisk.SEGMENT, 4)
            .write(work.resolve("large.raw"));
    String image = client.importImage(NORTH, "parts", disk);
    double before = cluster.metrics(NORTH, 1).value("sealift_s3_requests_total");
    long start = System.nanoTime();

    String job = client.submit(ClusterClient.copy(image, NORTH, WEST).put("transfer", "compact"));
    client.awaitSucceeded(job);

    // BucketHealth sends one request every six seconds, however long the copy takes.
    long healthChecks = Duration.ofNanos(System.nanoTime() - start).toSeconds() / 6;
    double requests =
        cluster.metrics(NORTH, 1).value("sealift_s3_requests_total") - before - healthChecks;
    System.out.printf(
        "figure: requests for a patch: %.0f, and %d health checks%n", requests, healthChecks);
    // The segment has 128 blocks. Most requests are for manifests.
    assertThat(requests).isLessThan(32);
    terminal.assertExportIsSame(client.imageOf(job, WEST), WEST, disk);
  }

  @ParameterizedTest
  @CsvSource({"north, west", "west, north"})
  void aSendLimitHoldsAfterARestartAndSparesUsers(String source, String other) throws Exception {
    byte[] data = new byte[2 << 20];
    new SplittableRandom(source.hashCode()).nextBytes(data);
    Path disk = Files.write(work.resolve("limited.raw"), data);
    String image = client.importImage(source, "limited-" + source, disk);
    try {
      JsonNode set = cluster.run("region", "set", source, "--max-send-rate", "off");
      assertThat(set.at("/regions/0/sendLimit/bytesPerSecond").toString()).isEqualTo("0");
      assertThat(client.exportImage(image, source, work.resolve(source + "-limited.raw")))
          .hasSameBinaryContentAs(disk);
      cluster.run("region", "set", source, "--max-send-rate", "256KiB");
      cluster.stop(Role.agent(source, 1));
      cluster.start(Role.agent(source, 1));
      long start = System.nanoTime();

      String job = copy(image, source, SOUTH, other);

      // Only a lower bound, which a busy machine cannot break.
      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(16));
      assertThat(client.job(job).path("targets"))
          .allSatisfy(target ->
              assertThat(target.path("bytesTransferred").asLong()).isBetween(2L << 20, 2_300_000L));
    } finally {
      cluster.run("region", "set", source, "--max-send-rate", "none");
    }
  }
}
