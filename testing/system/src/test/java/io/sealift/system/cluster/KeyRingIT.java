package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.log.ExpectedErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A region's key ring is replaced by its backup, comes back, and is lost for good. */
@ExpectedErrors("key ring is missing or outdated")
class KeyRingIT {
  private static final TestDisk DISK = new TestDisk(43, 3, 3);

  @TempDir private Path work;
  private JvmCluster cluster;
  private ClusterClient client;
  private Path disk;
  private Path ring;

  @BeforeEach
  void start() throws Exception {
    disk = DISK.write(work.resolve("disk.raw"));
    cluster = JvmCluster.open(work.resolve("cluster"));
    client = cluster.client();
    ring = cluster.keyRing(NORTH).resolve("keys.sealed");
  }

  @AfterEach
  void stop() throws Exception {
    cluster.close();
  }

  @Test
  void aRegionWorksOnlyWithItsNewestKeyRingUntilThatIsGivenUp() throws Exception {
    String key = client.createKey(NORTH);
    String first = client.importImage(NORTH, "first", disk, "--key", key);
    byte[] backup = Files.readAllBytes(ring);
    change(key, "rotate");
    String second = client.importImage(NORTH, "second", disk, "--key", key);
    byte[] newest = Files.readAllBytes(ring);

    restore(backup);
    awaitStatus(second, "KEY_MISSING");
    assertThat(client.run("status").out()).contains("The key ring of north is outdated");
    assertThatThrownBy(() -> change(key, "rotate")).hasMessageContaining("is outdated");
    assertExported(first);

    restore(newest);
    awaitStatus(second, "AVAILABLE");
    assertExported(second);

    change(key, "disable");
    restore(backup);
    awaitStatus(second, "KEY_MISSING");
    assertThatThrownBy(this::accept).hasMessageContaining("nothing was given up");
    awaitStatus(second, "KEY_MISSING");
    assertThat(accept("--yes"))
        .contains("(second:1) of account administrator is lost")
        .doesNotContain(first);
    awaitStatus(second, "LOST");
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> client.get("/v1/keys/" + key).path("version").asInt() == 3);
    awaitStatus(first, "KEY_DISABLED");
    change(key, "enable");
    assertExported(first);
    assertExported(client.importImage(NORTH, "third", disk, "--key", key));

    loseTheRing(first);
  }

  private void loseTheRing(String image) throws Exception {
    cluster.stop(Role.agent(NORTH));
    Files.delete(ring);
    assertThatThrownBy(() -> cluster.start(Role.agent(NORTH)))
        .rootCause()
        .hasMessageStartingWith("there is no key ring in")
        .hasMessageEndingWith("sealift region accept-key-ring north");
    awaitStatus(image, "KEY_MISSING");
    assertThat(client.run("status").out())
        .contains("The key ring of north is unusable", "reports: \"there is no key ring in");

    assertThat(accept("--yes")).contains("gave up its key ring; 2 images and 2 snapshots are lost");

    cluster.start(Role.agent(NORTH));
    awaitStatus(image, "LOST");
    String again = client.importImage(NORTH, "again", disk);
    client.awaitSucceeded(client.submit(ClusterClient.copy(again, NORTH, SOUTH)));
  }

  private void change(String key, String action) throws Exception {
    client.awaitOperation(client.post("/v1/keys/%s/%s".formatted(key, action)));
  }

  private String accept(String... options) {
    return client.output(
        Stream.concat(Stream.of("region", "accept-key-ring", NORTH), Stream.of(options))
            .toArray(String[]::new));
  }

  private void restore(byte[] content) throws IOException {
    Files.move(
        Files.write(ring.resolveSibling("restored"), content),
        ring,
        StandardCopyOption.ATOMIC_MOVE);
  }

  private void assertExported(String image) throws IOException {
    Path file = client.exportImage(image, NORTH, work.resolve("out.raw"));
    assertThat(Files.mismatch(file, disk)).isEqualTo(-1);
    Files.delete(file);
  }

  private void awaitStatus(String image, String status) {
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> client.get("/v1/images/" + image).path("status").asText().equals(status));
  }
}
