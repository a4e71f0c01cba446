package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.client.nbd.NbdClient;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Region west is in hostile hands, on a cluster with TLS and access rules. It tries to make other
 * regions store, and hosts read, its own bytes. Each test has its own account and disk.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class HostileAgentIT {
  private static final String NAME = "gold";
  private static final int BLOCKS = 4;

  private final Path work;
  private final JvmCluster cluster;
  private final HostileAgent west;
  private int accounts;
  private ClusterClient client;
  private Path disk;

  HostileAgentIT(@TempDir Path work) throws Exception {
    this.work = work;
    SecuredKafka kafka = new SecuredKafka(work.resolve("broker"), "north,south,west");
    this.cluster = JvmCluster.with().kafka(kafka).olderVersions().open(work.resolve("cluster"));
    this.west = new HostileAgent(cluster, WEST);
    this.client = cluster.client();
    this.disk = work;
  }

  @BeforeEach
  void createAccountAndDisk() throws IOException {
    accounts++;
    client =
        cluster.client().as(cluster.client().createAccount("owner" + accounts, "ADMINISTRATOR"));
    disk = new TestDisk(accounts, 1, BLOCKS).write(work.resolve(accounts + ".raw"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private static void until(String what, Callable<Boolean> condition) {
    Awaitility.await(what).atMost(ClusterClient.TIMEOUT).until(condition);
  }

  private JsonNode image(String id) {
    return client.get("/v1/images/" + id);
  }

  private String snapshot(String image) {
    return image(image).requiredAt("/disks/0/snapshotId").asText();
  }

  private SnapshotFiles files(String image) {
    return cluster.files(image(image).path("region").asText(), snapshot(image));
  }

  private Stream<JsonNode> jobs() {
    return client.get("/v1/jobs").path("jobs").valueStream();
  }

  private String copy(String image, String from, String to) throws Exception {
    String job = client.submit(ClusterClient.copy(image, from, to));
    client.awaitSucceeded(job);
    return client.imageOf(job, to);
  }

  /** Flips a bit, lets a check find it, and returns the damaged files. */
  private SnapshotFiles damage(String image) throws Exception {
    SnapshotFiles files = files(image);
    SegmentFile.harmLastBlock(files.firstSegment());
    client.awaitOperationEnd(client.post("/v1/images/%s/verify".formatted(image)));
    return files;
  }

  private void awaitRepair(String image, SnapshotFiles damaged) {
    until(
        "the repair",
        () -> !damaged.exist() && image(image).path("status").asText().equals("AVAILABLE"));
  }

  /** Decrypts the files themselves, because an export would take another source. */
  private void assertStoresTheDisk(String image) throws Exception {
    assertThat(image(image).path("status").asText()).isEqualTo("AVAILABLE");
    assertThat(west.blocks(image(image).path("region").asText(), snapshot(image)))
        .isEqualTo(start());
  }

  /** All data of the disk. */
  private byte[] start() throws IOException {
    try (InputStream bytes = Files.newInputStream(disk)) {
      return bytes.readNBytes(BLOCKS * TestDisk.BLOCK_BYTES);
    }
  }

  private void awaitListedAsFaulty(String image) {
    until(
        "the problem of " + image,
        () ->
            client
                .get("/v1/problems")
                .path("problems")
                .valueStream()
                .anyMatch(problem ->
                    problem.path("code").asText().equals("SOURCE_FAULTY")
                        && problem.toString().contains(image)));
    assertThat(client.run("status").out()).containsPattern("got wrong bytes.*" + image);
  }

  /** The region gets an honest copy, and forges it later, during a repair of its own. */
  @ParameterizedTest
  @EnumSource
  void aForgedCopyNeverRepairsTheOriginalAndAnHonestOneSendsOnlyTheDamagedBlock(Forgery way)
      throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    copy(original, NORTH, SOUTH);
    String forged = copy(original, NORTH, WEST);
    west.forges(
        way,
        () -> {
          awaitRepair(forged, damage(forged));
          return forged;
        });

    SnapshotFiles damaged;
    cluster.stop(Role.agent(SOUTH));
    try {
      damaged = damage(original);
      Map<String, SnapshotFiles.Identity> before = damaged.segments();
      awaitListedAsFaulty(forged);

      assertThat(image(original).path("status").asText()).isEqualTo("DAMAGED");
      assertThat(damaged.segments()).isNotEmpty().isEqualTo(before);
    } finally {
      cluster.start(Role.agent(SOUTH));
    }

    awaitRepair(original, damaged);
    assertStoresTheDisk(original);
    assertThat(
            jobs()
                .filter(job -> job.path("kind").asText().equals("REPAIR"))
                .flatMap(ClusterClient::targets)
                .filter(target ->
                    target.path("region").asText().equals(NORTH)
                        && target.path("state").asText().equals("AVAILABLE")))
        .singleElement()
        .satisfies(target ->
            assertThat(target.path("bytesTransferred").asLong())
                .isBetween((long) TestDisk.BLOCK_BYTES, TestDisk.BLOCK_BYTES * 3L / 2));
  }

  @Test
  void aRuleFillsNoRegionFromAForgedCopyWhileTheOriginalIsAway() throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    String forged = west.forges(Forgery.ALL_HASHES, () -> copy(original, NORTH, WEST));

    cluster.stop(Role.agent(NORTH));
    try {
      client.output("image", "replicate", NAME, "--to", "south,west");
      awaitListedAsFaulty(forged);

      assertThat(availableIn(SOUTH)).isEmpty();
    } finally {
      cluster.start(Role.agent(NORTH));
    }

    until("the rule's copy", () -> !availableIn(SOUTH).isEmpty());
    assertStoresTheDisk(availableIn(SOUTH).get(0));
  }

  private List<String> availableIn(String region) {
    return client
        .get("/v1/images", Map.of("region", region))
        .path("images")
        .valueStream()
        .filter(image -> image.path("status").asText().equals("AVAILABLE"))
        .map(image -> image.path("imageId").asText())
        .toList();
  }

  @ParameterizedTest
  @EnumSource
  void aSiteBehindAForgingHubGetsTheOriginal(Forgery way) throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    String forged = west.forges(way, () -> copy(original, NORTH, WEST));

    client.output("region", "set", SOUTH, "--via", WEST);
    try {
      assertStoresTheDisk(copy(original, NORTH, SOUTH));
      awaitListedAsFaulty(forged);
    } finally {
      client.output("region", "set", SOUTH, "--via", "none");
    }
  }

  @ParameterizedTest
  @EnumSource
  void theImportRegionCannotChangeAnImage(Forgery way) throws Exception {
    String forged = west.forges(way, () -> client.importImage(WEST, NAME, disk));
    Path output = work.resolve(forged);

    JsonNode job = client.awaitEnd(client.submit(ClusterClient.copy(forged, WEST, SOUTH)));

    assertThat(job.at("/targets/0/failure/code").asText())
        .as("%s", job)
        .isEqualTo("DIGEST_MISMATCH");
    assertThat(availableIn(SOUTH)).isEmpty();
    awaitListedAsFaulty(forged);
    assertThat(client.export(forged, WEST, output).exitCode()).isNotZero();
    assertThat(output).doesNotExist();
  }

  @Test
  void aPatchFromAForgedVersionChangesNoImage() throws Exception {
    String older = copy(client.importImage(WEST, NAME, disk), WEST, SOUTH);
    byte[] moved = new byte[SparseDisk.PAGE + start().length];
    System.arraycopy(start(), 0, moved, SparseDisk.PAGE, start().length);
    Path newer = Files.write(work.resolve("moved.raw"), Arrays.copyOf(moved, start().length));
    String forged = west.forges(Forgery.BLOCKS, () -> client.importImage(WEST, NAME, newer));

    JsonNode job =
        client.awaitEnd(
            client.submit(ClusterClient.copy(forged, WEST, SOUTH).put("transfer", "compact")));

    assertThat(job.at("/targets/0/failure/code").asText())
        .as("%s", job)
        .isEqualTo("DIGEST_MISMATCH");
    assertThat(availableIn(SOUTH)).containsExactly(older);
  }

  /** With the other forgeries, the real agent refuses to send anything. */
  @Test
  void anExportFromALyingAgentContinuesInAnotherRegion() throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    String forged = west.forges(Forgery.BLOCKS, () -> copy(original, NORTH, WEST));

    DiskImages.assertSame(client.exportImage(forged, WEST, work.resolve(forged)), disk);

    awaitListedAsFaulty(forged);
  }

  @Test
  void aVmOfALyingAgentReadsInAnotherRegion() throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    String forged = west.forges(Forgery.BLOCKS, () -> copy(original, NORTH, WEST));
    Path socket = work.resolve("nbd");
    List<String> serve = List.of("image", "serve", "--socket", socket.toString(), "--region", WEST);
    byte[] read = new byte[start().length];

    try (SealiftProcess server = SealiftProcess.start(work, client.environment(), serve)) {
      server.awaitLine("nbd+unix://");
      try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
        NbdClient.open(channel, forged + "/0").read(0, read, read.length);
      }

      assertThat(read).as(server.err()).isEqualTo(start());
    }
    awaitListedAsFaulty(forged);
  }

  /** The region has copied the image, so it knows the original's data key. It can write there. */
  @ParameterizedTest
  @EnumSource
  void theRewrittenFilesOfAnotherRegionAreNeverExportedAndAreRepaired(Forgery way)
      throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    copy(original, NORTH, WEST);
    SnapshotFiles rewritten = files(original);
    Path output = work.resolve(original);
    // The new agent has not seen the genuine manifest.
    cluster.stop(Role.agent(NORTH));
    west.rewrite(NORTH, snapshot(original), way);
    cluster.start(Role.agent(NORTH));

    // It depends on the speed of the repair whether the export fails.
    if (client.export(original, NORTH, output).exitCode() == 0) {
      DiskImages.assertSame(output, disk);
    } else {
      assertThat(output).doesNotExist();
    }

    awaitRepair(original, rewritten);
    assertStoresTheDisk(original);
  }

  @Test
  @Order(Integer.MAX_VALUE - 1)
  void aRebuildAddsNoPlantedVersionAndUsesUpNoNumber() throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    client.output(
        "image", "replicate", NAME, "--to", "north,south", "--keep", "1", "--grace", "0s");
    until("the rule's copy", () -> !availableIn(SOUTH).isEmpty());
    JsonNode decoy =
        image(
            client.importImage(
                WEST, "decoy", new TestDisk(-1, 1, 1).write(work.resolve("decoy.raw"))));
    List<String> planted =
        List.of(
            west.plant(decoy, NAME, 2),
            west.plant(decoy, NAME, 999_999_999),
            west.plant(decoy, "unused", 1));

    Terminal.Ended rebuild = client.run("rebuild", "--region", WEST);
    cluster.client().run("confirm-restore", "--yes");

    assertThat(planted)
        .allSatisfy(
            id -> assertThat(rebuild.out()).containsPattern(id + ".*no coordinator has signed"));
    assertThat(client.images(WEST)).containsExactly(decoy.path("imageId").asText());
    assertThat(client.run("image", "show", NAME, "--json").json().path("version").asInt()).isOne();
    assertStoresTheDisk(original);
    String next =
        client.importImage(NORTH, NAME, new TestDisk(-2, 1, 1).write(work.resolve("next.raw")));
    assertThat(image(next).path("version").asInt()).isEqualTo(2);
  }

  @Test
  @Order(Integer.MAX_VALUE)
  void theRemovalOfTheRegionLeavesNoForgedCopy() throws Exception {
    String original = client.importImage(NORTH, NAME, disk);
    String forged = west.forges(Forgery.BLOCKS, () -> copy(original, NORTH, WEST));
    String copyOfForged = copy(forged, WEST, SOUTH);
    awaitListedAsFaulty(forged);

    client.output("region", "remove", WEST, "--force");

    assertThat(client.get("/v1/images").path("images").findValuesAsText("imageId"))
        .containsExactlyInAnyOrder(original, copyOfForged);
    assertStoresTheDisk(original);
    assertStoresTheDisk(copyOfForged);
    assertThat(client.run("status").out()).doesNotContain(forged);
  }
}
