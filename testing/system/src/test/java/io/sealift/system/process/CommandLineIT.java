package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.system.cluster.OnSharedCluster;
import io.sealift.system.cluster.SharedCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What scripts rely on: exit codes, one JSON object per command, one line per refusal. */
@OnSharedCluster
@Tag("gate")
class CommandLineIT {
  private static final int FAILED = 1;
  private static final int USAGE = 2;
  private static final int NOT_FOUND = 3;
  private static final int REFUSED = 4;
  private static final int CANCELLED = 5;
  private static final String NOBODY = "m-00000000000000000000";

  private final Path work;
  private final SharedCluster cluster;
  private final Terminal terminal;
  private final Path disk;
  private final String imageId;

  CommandLineIT(SharedCluster cluster, @TempDir Path work) {
    this.cluster = cluster;
    this.work = work;
    disk = DiskImages.write(work.resolve("disk.raw"), 24, 3);
    terminal = new Terminal(work, cluster.client().environment());
    JsonNode imported =
        terminal.json("image", "import", "--region", "north", "--name", "shapes", disk.toString());
    imageId = imported.path("imageId").asText();
    assertThat(imageId).startsWith("m-");
  }

  @Test
  void aCopyIsOneJsonObjectWithItsTargets() {
    JsonNode copy =
        terminal.json(
            "image",
            "copy",
            imageId,
            "--region",
            "north",
            "--to",
            "south",
            "--name",
            "one",
            "--wait");

    assertThat(copy.path("jobId").asText()).startsWith("j-");
    assertThat(copy.path("targets")).hasSize(1);
    JsonNode target = copy.path("targets").path(0);
    assertThat(target.path("region").asText()).isEqualTo("south");
    JsonNode images = terminal.json("image", "list", "--region", "south").path("images");
    assertThat(images)
        .anySatisfy(image -> {
          assertThat(image.path("imageId")).isEqualTo(target.path("imageId"));
          assertThat(image.path("name").asText()).isEqualTo("one");
          assertThat(image.path("status").asText()).isEqualTo("AVAILABLE");
          assertThat(image.path("progress").asInt()).isEqualTo(100);
        });
  }

  /** The launcher gives each command only some of the libraries. */
  @Test
  void aCompressedFileHasTheDigestOfItsImportAndCanSignIt() throws IOException {
    Path packed = work.resolve("disk.raw.gz");
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(packed))) {
      Files.copy(disk, out);
    }

    assertThat(terminal.json("image", "digest", packed.toString()).path("digest").asText())
        .startsWith("sl1-")
        .isEqualTo(terminal.json("image", "show", imageId).path("digest").asText());

    String version = terminal.json("image", "show", imageId).path("name").asText() + ":1";
    String key = SshKeygen.createKey(work.resolve("key")).toString();
    terminal.run("image", "sign", version, packed.toString(), "--sign", key).succeeded();
    terminal
        .run(
            "image",
            "export",
            version,
            "--region=north",
            "-o",
            work + "/signed.raw",
            "--trust",
            key + ".pub")
        .succeeded();
  }

  @Test
  void whatDoesNotExistEndsWithThree() {
    assertRefused(NOT_FOUND, "image", "show", NOBODY);
    assertRefused(NOT_FOUND, "image", "copy", NOBODY, "--region", "north", "--to", "south");
    assertRefused(
        NOT_FOUND, "image", "import", "--region", "north", "--name", "none", work + "/none.raw");
  }

  @Test
  void whatIsNotAllowedEndsWithFour() {
    assertRefused(REFUSED, "image", "copy", imageId, "--region", "north", "--to", "north=service");
    assertRefused(
        REFUSED, "image", "import", "--region", "north", "--name", "acs:x", disk.toString());
  }

  @Test
  void aWrongCommandLineEndsWithTwo() {
    assertThat(terminal.run("image", "copy", imageId).exitCode()).isEqualTo(USAGE);
    Terminal.Ended ended = terminal.run("image", "copie");
    assertThat(ended.exitCode()).isEqualTo(USAGE);
    assertThat(ended.err()).contains("copie");
  }

  @Test
  void aClusterThatIsAwayEndsWithOne() {
    Map<String, String> nowhere =
        Map.of(
            "SEALIFT_ENDPOINT",
            "http://127.0.0.1:9",
            "SEALIFT_ACCESS_KEY_ID",
            "ak-00000000",
            "SEALIFT_ACCESS_KEY_SECRET",
            "00000000");
    Terminal.Ended ended = new Terminal(work, nowhere).run("image", "list");
    assertThat(ended.exitCode()).isEqualTo(FAILED);
    assertThat(ended.err().lines())
        .singleElement()
        .asString()
        .startsWith("sealift: no cluster answers at http://127.0.0.1:9");
  }

  @Test
  void aCancelledCopyEndsWithFiveForThoseWhoWait() {
    // The south has the data of the other image, so that its copy would end at once.
    Path other = DiskImages.write(work.resolve("other.raw"), 24, 4);
    String slow =
        terminal
            .json("image", "import", "--region", "north", "--name", "slow", other.toString())
            .path("imageId")
            .asText();
    try (SealiftProcess copy =
        terminal.start(
            "image",
            "copy",
            slow,
            "--region",
            "north",
            "--to",
            "south",
            "--name",
            "never",
            "--max-rate",
            "1MiB",
            "--wait")) {
      String jobId = copy.awaitLine("job: ").substring("job: ".length());
      terminal.json("job", "cancel", jobId);
      assertThat(copy.awaitExit()).as(copy.err()).isEqualTo(CANCELLED);
      assertThat(cluster.client().job(jobId).path("state").asText()).isEqualTo("CANCELLED");
    }
  }

  @Test
  void everyProblemOfAConfigurationFileIsToldAtOnceWithTheNearestKey() throws IOException {
    Path file = work.resolve("coordinator.properties");
    Files.write(
        file, List.of("regoins = a,b", "coordinator.port = 99999", "copy.max-targets = none"));

    Terminal.Ended ended = terminal.run("coordinator", "--config", file.toString());

    assertThat(ended.exitCode()).isEqualTo(USAGE);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err().lines())
        .anySatisfy(line -> assertThat(line).contains("regoins", "regions"))
        .anySatisfy(line -> assertThat(line).contains("coordinator.port: must be"))
        .anySatisfy(line -> assertThat(line).contains("copy.max-targets: must be"))
        .anySatisfy(line -> assertThat(line).contains("kafka.bootstrap-servers"))
        .allSatisfy(line -> assertThat(line).startsWith("sealift: "));
  }

  @Test
  void aQcow2FileComesBackAsAnEqualOne() throws Exception {
    Path qcow2 = work.resolve("disk.qcow2");
    Shell.run("qemu-img", "convert", "-O", "qcow2", disk.toString(), qcow2.toString());
    Path named = Files.copy(qcow2, work.resolve("disk.img"));
    assertRefused(REFUSED, "image", "import", "--region", "north", named.toString());
    terminal.json("image", "import", "--region", "north", "--name", "web", qcow2.toString());
    terminal.json("image", "copy", "web", "--to", "south=alias/acs/ecs", "--wait");
    Path exported = work.resolve("exported.qcow2");

    terminal.json(
        "image",
        "export",
        "web",
        "--region",
        "south",
        "--format",
        "qcow2",
        "--output",
        exported.toString());

    Shell.run("qemu-img", "compare", qcow2.toString(), exported.toString());
    Path fromSource = work.resolve("source.qcow2");
    terminal.json("image", "export", "web", "--region", "north", "--output", fromSource.toString());
    assertThat(Files.mismatch(fromSource, exported)).isEqualTo(-1);
  }

  private void assertRefused(int exitCode, String... arguments) {
    Terminal.Ended ended = terminal.run(arguments);
    assertThat(ended.exitCode()).as(ended.err()).isEqualTo(exitCode);
    assertThat(ended.out()).isEmpty();
    assertThat(ended.err().lines()).hasSize(1).first().asString().startsWith("sealift: ");
  }

  @Test
  void aChangeIsRequestedOnceEvenIfTheConnectionBreaks() throws IOException {
    List<String> methods = new CopyOnWriteArrayList<>();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/",
        exchange -> {
          exchange.getRequestBody().readAllBytes();
          methods.add(exchange.getRequestMethod());
          exchange.close();
        });
    server.start();
    Map<String, String> environment =
        Map.of(
            "SEALIFT_ENDPOINT",
            "http://127.0.0.1:" + server.getAddress().getPort(),
            "SEALIFT_ACCESS_KEY_ID",
            "key",
            "SEALIFT_ACCESS_KEY_SECRET",
            "s".repeat(32));
    try (SealiftProcess process =
        SealiftProcess.start(work, environment, List.of("account", "create", "once"))) {
      assertThat(process.awaitExit()).as(process.err()).isEqualTo(FAILED);
      assertThat(methods).containsExactly("POST");
    } finally {
      server.stop(0);
    }
  }
}
