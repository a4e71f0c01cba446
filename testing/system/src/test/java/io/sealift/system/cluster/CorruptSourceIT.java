package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertTimeout;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Files of an image are altered or missing: its copies and exports fail, and it is repaired. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CorruptSourceIT {
  private static final int SEGMENTS = 4;
  private static final int BLOCKS = 4;
  private static final int BAD_SEGMENT = 2;
  private static final Duration AT_ONCE = Duration.ofSeconds(40);

  private final Path work;

  private final JvmCluster cluster;
  private final ClusterClient client;

  CorruptSourceIT(@TempDir Path work) throws Exception {
    this.work = work;

    this.cluster = JvmCluster.with().olderVersions().open(work.resolve("cluster"));
    this.client = cluster.client();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  /** Each name has other bytes, because any image with equal bytes is a source for a repair. */
  private Path disk(String name) throws IOException {
    return new TestDisk(name.hashCode(), SEGMENTS, BLOCKS).write(work.resolve(name + ".disk"));
  }

  private void assertExportIsItsDisk(String imageId, String region) throws IOException {
    DiskImages.assertSame(
        client.exportImage(imageId, region, work.resolve(imageId)),
        disk(image(imageId).path("name").asText()));
  }

  private JsonNode image(String imageId) {
    return client.get("/v1/images/" + imageId);
  }

  private void awaitStatus(String imageId, String status) {
    await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> image(imageId).path("status").asText().equals(status));
  }

  private SnapshotFiles files(String imageId) {
    return cluster.files(NORTH, image(imageId).path("disks").path(0).path("snapshotId").asText());
  }

  private Path segment(String imageId) throws Exception {
    SnapshotFiles files = files(imageId);
    String name =
        files.segments().keySet().stream()
            .filter(file -> file.startsWith("%08d-".formatted(BAD_SEGMENT)))
            .findFirst()
            .orElseThrow();
    return files.directory().resolve(name);
  }

  private void harm(String imageId) throws Exception {
    SegmentFile.harmLastBlock(segment(imageId));
  }

  @Test
  void anExportOfACorruptBlockEndsAtOnceAndNamesIt() throws Exception {
    String bad = client.importImage(NORTH, "exported", disk("exported"));
    harm(bad);
    Path output = work.resolve("out.raw");

    Terminal.Ended export = assertTimeout(AT_ONCE, () -> client.export(bad, NORTH, output));

    assertThat(export.exitCode()).as("%s", export).isEqualTo(1);
    assertThat(export.err())
        .contains("block %d of segment %d".formatted(BLOCKS - 1, BAD_SEGMENT))
        .contains("region north has wrong data", "sealift status");
    assertThat(output).doesNotExist();
    awaitStatus(bad, "DAMAGED");
    assertThat(client.export(bad, NORTH, output).exitCode()).isEqualTo(4);
  }

  @Test
  void anExportOfACorruptBlockContinuesFromAnotherRegion() throws Exception {
    String bad = withCopy("continued", "");
    harm(bad);

    assertExportIsItsDisk(bad, NORTH);
  }

  @Test
  void aMissingSegmentEndsACopyAtOnceAndMakesTheImageDamaged() throws Exception {
    String bad = client.importImage(NORTH, "cut", disk("cut"));
    Files.delete(segment(bad));
    Path output = work.resolve("cut.out");
    String missing = "segment %d of snapshot".formatted(BAD_SEGMENT);

    String copy = client.submit(ClusterClient.copy(bad, NORTH, SOUTH));
    JsonNode failure = ClusterClient.target(client.awaitEnd(copy), SOUTH).path("failure");
    awaitStatus(bad, "DAMAGED");
    Terminal.Ended export = assertTimeout(AT_ONCE, () -> client.export(bad, NORTH, output));

    assertThat(failure.path("code").asText()).as("%s", failure).isEqualTo("SOURCE_CORRUPT");
    assertThat(failure.path("message").asText()).contains(missing).contains("is missing");
    assertThat(export.exitCode()).as("%s", export).isNotZero();
    assertThat(export.err()).containsIgnoringCase("damaged");
  }

  /** Imports a disk, and copies it to another region under this key. */
  private String withCopy(String name, String key) throws Exception {
    String id = client.importImage(NORTH, name, disk(name), "--tag", "a=b");
    client.awaitSucceeded(
        client.submit(ClusterClient.withEncrypted(ClusterClient.copy(id, NORTH), SOUTH, key)));
    return id;
  }

  private void scrubEvery(String time) {
    client.output("region", "set", NORTH, "--scrub-every", time);
  }

  @Test
  void fourKindsOfDamageAreRepairedWithoutAUserFromARegionWithAnotherKey() throws Exception {
    String key = client.createKey(SOUTH);
    Map<String, SnapshotFiles> damaged = new LinkedHashMap<>();
    for (String name : List.of("flipped", "shortened", "missing", "manifest")) {
      String id = withCopy(name, key);
      damaged.put(id, files(id));
    }
    List<String> ids = List.copyOf(damaged.keySet());
    List<JsonNode> before = ids.stream().map(this::withoutDisks).toList();
    harm(ids.get(0));
    try (RandomAccessFile file = new RandomAccessFile(segment(ids.get(1)).toFile(), "rw")) {
      file.setLength(file.length() - 1);
    }
    Files.delete(segment(ids.get(2)));
    Path manifest = files(ids.get(3)).directory().resolve("manifest.json");
    Files.writeString(manifest, Files.readString(manifest).replace("\"key-", "\"key-0"));

    scrubEvery("1s");
    try {
      await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> damaged.values().stream().noneMatch(SnapshotFiles::exist));
    } finally {
      scrubEvery("off");
    }

    assertThat(ids.stream().map(this::withoutDisks)).isEqualTo(before);
    for (String id : ids) {
      assertExportIsItsDisk(id, NORTH);
    }
    assertThat(repairOf("flipped").path("targets").path(0).path("bytesTransferred").asLong())
        .isBetween((long) TestDisk.BLOCK_BYTES, 1L << 20);
  }

  @Test
  void aUserRepairsALostImageFromTheRegionOfTheirChoice() throws Exception {
    String id = withCopy("gone", "");
    JsonNode before = withoutDisks(id);
    Files.move(files(id).directory(), work.resolve("gone"));
    client.run("rebuild", "--region", NORTH);
    awaitStatus(id, "LOST");

    Terminal.Ended refused = client.run("image", "repair", id, "--from", WEST);
    String told = client.output("image", "repair", "gone", "--region", NORTH, "--from", SOUTH);

    assertThat(refused.err()).contains("region west has no healthy copy");
    assertThat(told).contains("is repaired");
    assertThat(withoutDisks(id)).isEqualTo(before);
    assertExportIsItsDisk(id, NORTH);
  }

  private JsonNode withoutDisks(String imageId) {
    return ((ObjectNode) image(imageId)).without("disks");
  }

  private JsonNode repairOf(String name) {
    return client
        .get("/v1/jobs")
        .path("jobs")
        .valueStream()
        .filter(job ->
            job.path("kind").asText().equals("REPAIR") && job.path("name").asText().equals(name))
        .findFirst()
        .orElseThrow();
  }
}
