package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** No byte crosses that the site already has. */
@OnSharedCluster
@Tag("gate")
class ReuseIT {
  private static final int DISK_BYTES = 8 << 20;

  private final Path work;
  private final SharedCluster cluster;
  private final ClusterClient client;

  ReuseIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = cluster;
    this.client = cluster.client();
  }

  private Terminal.Ended run(String line, Object... values) {
    Iterator<Object> next = List.of(values).iterator();
    return client
        .run(
            Stream.of(line.split(" ", -1))
                .map(word -> word.equals("%s") ? next.next().toString() : word)
                .toArray(String[]::new))
        .succeeded();
  }

  private JsonNode json(String line, Object... values) {
    return run(line + " --json", values).json();
  }

  /** Random bytes of this seed, which start so many bytes later. */
  private Path disk(String name, long seed, int shift) throws IOException {
    byte[] bytes = new byte[DISK_BYTES];
    new Random(seed).nextBytes(bytes);
    System.arraycopy(bytes, 0, bytes, shift, DISK_BYTES - shift);
    return Files.write(work.resolve(name + ".raw"), bytes);
  }

  /** Copies an image to the south, and returns the job's target. */
  private JsonNode copied(String name) {
    String job =
        json("image copy %s --to south --transfer compact --wait", name).path("jobId").asText();
    return json("job show %s", job).at("/targets/0");
  }

  private void assertInSouth(JsonNode imageId, Path disk) throws Exception {
    DiskImages.assertSame(
        client.exportImage(imageId.asText(), SOUTH, work.resolve(imageId.asText())), disk);
  }

  @Test
  void dataOfAnotherNameIsFoundAtAnyOffset() throws Exception {
    json("image import %s -r north", disk("web", 1, 0));
    copied("web");
    Path moved = disk("db", 1, 1_001);

    JsonNode imported = json("image import %s -r north --transfer compact", moved);
    String plan = run("image copy db --to south --dry-run").out();
    JsonNode copy = copied("db");

    assertThat(imported.path("sentBytes").asLong()).isLessThan(DISK_BYTES / 50);
    assertThat(plan).contains("reuses web:1");
    assertThat(copy.at("/base/name").asText()).isEqualTo("web:1");
    assertThat(copy.path("bytesTransferred").asLong()).isLessThan(DISK_BYTES / 50);
    assertInSouth(copy.path("imageId"), moved);
  }

  @Test
  void equalContentUnderAnotherNameDoesNotCross() throws Exception {
    json("image import %s -r south", disk("local", 2, 0));
    Path same = disk("central", 2, 0);
    json("image import %s -r north", same);

    JsonNode copy = copied("central");

    assertThat(copy.path("bytesTransferred").asLong()).isZero();
    assertInSouth(copy.path("imageId"), same);
  }

  @Test
  void anImportAtTheSiteFillsTheVersionAndEndsItsCopy() throws Exception {
    Path file = disk("seeded", 3, 0);
    json("image import %s -r north", file);
    String job = json("image copy seeded --to south --max-rate 64KiB").path("jobId").asText();

    Terminal.Ended wrong =
        client.run(
            "image", "import", disk("wrong", 5, 0).toString(), "-r", "south", "-n", "seeded:1");
    Terminal.Ended seed = run("image import %s -r south -n seeded:1 --json", file);

    assertThat(wrong.exitCode()).as("%s", wrong).isEqualTo(4);
    assertThat(seed.json().path("version").asInt()).isEqualTo(1);
    assertThat(json("job show %s", job).path("state").asText()).isEqualTo("CANCELLED");
    assertThat(json("image import %s -r south", file).path("upToDate").asBoolean()).isTrue();
    assertInSouth(seed.json().path("imageId"), file);
  }

  @Test
  void aKeyNeitherSearchesNorSeesAnImageOutsideItsScope() throws Exception {
    json("image import %s -r north", disk("secret", 4, 0));
    String owners = json("image import %s -r north", disk("open", 4, 7)).path("jobId").asText();
    JsonNode key =
        json("account key-create %s --allow push --image open --image probe", cluster.account());
    Terminal ci = new Terminal(work, client.as(ClusterClient.accessKey(key)).environment());

    assertThat(run("job show %s", owners).out()).containsPattern("Reuses:? +secret:1");
    assertThat(ci.runHere("job", "show", owners).succeeded().out()).doesNotContain("secret");

    json("image delete open --all-versions");
    JsonNode probe =
        ci.here(
            "image",
            "import",
            disk("probe", 4, 9).toString(),
            "--region=north",
            "--transfer=compact");

    assertThat(probe.path("sentBytes").asLong()).isGreaterThanOrEqualTo(DISK_BYTES);
  }
}
