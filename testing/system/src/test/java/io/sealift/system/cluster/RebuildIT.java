package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.view.HostApi;
import io.sealift.runtime.json.StrictJson;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.Terminal;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Kafka and the coordinator's directory are lost; the regions' stores and key rings are not. */
class RebuildIT {
  private static final TestDisk DISK = new TestDisk(31, 3, 3);
  private static final List<String> ALL = List.of(NORTH, SOUTH, WEST);
  private static final String LEFTOVER = "s-left0ver";

  private final List<HostApi.DiskPassphrase> diskKeys = new ArrayList<>();

  @TempDir private Path work;

  /** Three regions with the same image, in the south under a customer's key. Returns that key. */
  private String fill(Path directory, Path disk) throws Exception {
    try (JvmCluster cluster = JvmCluster.open(directory)) {
      ClusterClient client = cluster.client();
      String imageId = client.importImage(NORTH, "web", disk);
      String key = client.createKey(SOUTH);
      client.awaitSucceeded(
          client.submit(
              ClusterClient.withEncrypted(ClusterClient.copy(imageId, NORTH, WEST), SOUTH, key)));
      for (String region : ALL) {
        diskKeys.add(client.diskKey(client.images(region).get(0)));
      }
      user(client, "sealift account create team")
          .here("image", "import", disk.toString(), "--region", WEST, "--name", "mail");
      // What a copy leaves that does not end.
      Path file =
          Files.createDirectories(cluster.store(NORTH).resolve("snapshots").resolve(LEFTOVER))
              .resolve("00000000-a-1.seg");
      Files.write(file, new byte[] {1});
      Files.setLastModifiedTime(file, FileTime.from(Instant.now().minus(Duration.ofHours(1))));
      return key;
    }
  }

  /** Returns a terminal with the access key that the command prints. */
  private Terminal user(ClusterClient client, String command) throws IOException {
    Workplace administrator = new Workplace(work, client.environment());
    administrator.run(command + " >user.login");
    return new Terminal(work, administrator.withLogin(work.resolve("user.login")).environment());
  }

  /** The manual's commands, from the step at which the cluster runs again. */
  private static List<String> steps() throws IOException {
    return PageCommands.inSentences("reference/operations.md", "Rebuilding the catalogue").stream()
        .dropWhile(command -> !command.startsWith("sealift rebuild"))
        .toList();
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  /** Every file in the stores of all regions, with what makes it the same file. */
  private static Map<Path, Object> files(JvmCluster cluster) throws IOException {
    Map<Path, Object> found = new TreeMap<>();
    for (String region : ALL) {
      try (Stream<Path> paths = Files.walk(cluster.store(region).resolve("snapshots"))) {
        for (Path path : paths.filter(Files::isRegularFile).toList()) {
          found.put(path, Files.readAttributes(path, "unix:ino,size,lastModifiedTime"));
        }
      }
    }
    return found;
  }

  /** What became of each region, by its name. */
  private static JsonNode rebuild(Workplace administrator, String command) throws IOException {
    String out = administrator.run(command + " --json");
    ObjectNode regions = ClusterClient.object();
    StrictJson.mapper()
        .readTree(out)
        .path("regions")
        .forEach(region -> regions.set(region.path("region").asText(), region));
    return regions;
  }

  private static void awaitSweeps(JvmCluster cluster) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() ->
            cluster
                    .records(Topics.DEFAULT.reports(new RegionId(NORTH)))
                    .json(message ->
                        message.path("type").asText().equals("store-inventory")
                            && message.path("region").asText().equals(NORTH))
                    .size()
                >= 2);
  }

  private void requireSame(ClusterClient client, String region, String imageId, Path disk)
      throws IOException {
    Path exported =
        client.exportImage(imageId, region, work.resolve(region + "-" + imageId + ".raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
    Files.delete(exported);
  }

  @Test
  void signedEntriesNeedNoAdoption() throws Exception {
    Path directory = work.resolve("cluster");
    fill(directory, DISK.write(work.resolve("disk.raw")));
    delete(directory.resolve("kafka"));
    Files.delete(directory.resolve("coordinator").resolve("journal.generation"));

    try (JvmCluster cluster = JvmCluster.open(directory)) {
      ClusterClient client = cluster.client();
      client.run("rebuild");

      assertThat(client.get("/v1/lookup", Map.of("image", "web:1")).path("copies"))
          .hasSize(ALL.size());
    }
  }

  @Test
  void theCatalogueComesBackFromTheStoresAndNothingInThemIsSwept() throws Exception {
    Path disk = DISK.write(work.resolve("disk.raw"));
    Path directory = work.resolve("cluster");
    String key = fill(directory, disk);
    delete(directory.resolve("kafka"));
    delete(directory.resolve("coordinator"));

    try (JvmCluster cluster = JvmCluster.open(directory)) {
      ClusterClient client = cluster.client();
      Map<Path, Object> before = files(cluster);
      awaitSweeps(cluster);
      assertThat(ALL).allSatisfy(region -> assertThat(client.images(region)).isEmpty());
      assertThat(files(cluster)).isEqualTo(before);

      Workplace administrator = new Workplace(work, client.environment());
      List<String> steps = steps();

      JsonNode told = rebuild(administrator, steps.get(0));
      assertThat(told.path(SOUTH).path("lines").toString())
          .contains(key)
          .contains("of account administrator");
      assertThat(told.path(NORTH).path("lines").valueStream().map(JsonNode::asText))
          .contains(
              "snapshot %s was skipped: region %s reports: \"it has no manifest: its copy or import was not finished\""
                  .formatted(LEFTOVER, NORTH));
      assertThat(ALL).allSatisfy(region -> assertThat(client.images(region)).isEmpty());
      assertThat(files(cluster)).isEqualTo(before);

      JsonNode unsigned = rebuild(administrator, steps.get(1));
      assertThat(unsigned.path(SOUTH).path("result").asText())
          .isEqualTo("snapshots: 0 added, 0 known, 0 lost, 1 skipped; keys: 1 added");
      JsonNode added =
          rebuild(administrator, steps.get(2).replace("REGION", String.join(" --region ", ALL)));
      assertThat(added.path(SOUTH).path("result").asText())
          .startsWith("snapshots: 1 added, 0 known, 0 lost, 0 skipped");
      assertThat(client.get("/v1/keys/" + key).path("state").asText()).isEqualTo("ENABLED");
      for (String region : ALL) {

        assertThat(client.images(region)).hasSize(1);
        assertThat(client.get("/v1/images/" + client.images(region).get(0)).path("name").asText())
            .isEqualTo("web");
        requireSame(client, region, client.images(region).get(0), disk);
      }

      assertThat(client.get("/v1/lookup", Map.of("image", "web:1")).path("copies"))
          .hasSize(ALL.size());
      assertThat(client.get("/v1/restore").path("confirmed").asBoolean()).isFalse();
      user(client, steps.get(4).replace("ACCOUNT", "team")).assertExportIsSame("mail", WEST, disk);
      administrator.run(steps.get(5));
      assertThat(client.get("/v1/restore").path("confirmed").asBoolean()).isTrue();
      for (String region : ALL) {
        client.assertUnwraps(region, diskKeys.get(ALL.indexOf(region)));
      }

      JsonNode again = rebuild(administrator, steps.get(3));
      assertThat(again.path(SOUTH).path("result").asText())
          .startsWith("snapshots: 0 added, 1 known, 0 lost");
      assertThat(ALL).allSatisfy(region -> assertThat(client.images(region)).hasSize(1));

      String job = client.submit(ClusterClient.newCopy(client.images(SOUTH).get(0), SOUTH, NORTH));
      client.awaitSucceeded(job);
      requireSame(client, NORTH, client.imageOf(job, NORTH), disk);

      // Once the catalogue is there, what nobody knows is nobody's.
      Awaitility.await()
          .atMost(ClusterClient.TIMEOUT)
          .until(() -> !cluster.files(NORTH, LEFTOVER).exist());
    }
  }
}
