package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpServer;
import io.sealift.model.digest.Hashes;
import io.sealift.system.process.DiskImages;
import io.sealift.system.process.Terminal;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A CI job runs its commands twice, at once, or after an interruption. */
@OnSharedCluster
@Tag("gate")
class RepeatedCommandsIT {

  private final Path work;
  private final SharedCluster cluster;
  private final ClusterClient client;

  RepeatedCommandsIT(SharedCluster cluster, @TempDir Path work) throws Exception {
    this.work = work;
    this.cluster = cluster;
    this.client = cluster.client();
  }

  private Terminal.Ended run(String line, Object... values) {
    Iterator<Object> next = List.of(values).iterator();
    String[] words =
        Stream.of(line.split(" ", -1))
            .map(word -> word.equals("%s") ? next.next().toString() : word)
            .toArray(String[]::new);
    return client.run(words);
  }

  private JsonNode json(String line, Object... values) {
    return run(line + " --json", values).json();
  }

  private Path disk(String name, long seed) throws IOException {
    return new TestDisk(seed, 2, 2)
        .write(Files.createDirectories(work.resolve(name + seed)).resolve(name + ".raw"));
  }

  private List<String> versions(String name) {
    return json("image list %s", name).at("/names/0/versions").findValuesAsText("version");
  }

  private static void assertRefusedAsWithdrawn(Terminal.Ended ended, String version) {
    assertThat(ended.exitCode()).as("%s", ended).isEqualTo(4);
    assertThat(ended.err())
        .contains("equals %s, which is withdrawn".formatted(version), "image release " + version);
  }

  @Test
  void theSameContentMakesNoVersionAlsoInAnotherRegionAndIsRefusedOnceItIsWithdrawn()
      throws Exception {
    json("image import %s -r north", disk("same", 1));
    Path second = disk("same", 2);
    assertThat(json("image import %s -r north --label b2", second).path("version").asInt())
        .isEqualTo(2);

    Terminal.Ended again = run("image import %s -r north --wait", second);
    JsonNode elsewhere = json("image import %s -r south", second);

    assertThat(again.succeeded().err()).contains("same:2 is up to date");
    DiskImages.assertSame(
        client.exportImage(elsewhere.path("imageId").asText(), SOUTH, work.resolve("same.out")),
        second);
    assertThat(run("image import %s -r north --key service", second).err())
        .contains("needs another name");

    json("image rollback same:2");
    json("image rollback same:2");

    assertRefusedAsWithdrawn(run("image import %s -r north --wait", second), "same:2");
    assertThat(json("image show same:2").path("withdrawn").asBoolean()).isTrue();
    assertThat(versions("same")).containsExactly("2", "1");
    assertThat(json("image show same").path("version").asInt()).isEqualTo(1);
    assertThat(run("image delete same").err()).contains("same:2, same:1", "--all-versions");
  }

  @Test
  void twoImportsOfOneContentAtTheSameTimeMakeOneVersion() throws Exception {
    Path first = disk("twins", 3);
    Path copy =
        Files.copy(
            first, Files.createDirectory(work.resolve("other-machine")).resolve("twins.raw"));

    CompletableFuture<JsonNode> other =
        CompletableFuture.supplyAsync(
            () -> json("image import %s -r north", copy), task -> new Thread(task).start());

    assertThat(json("image import %s -r north", first).path("imageId"))
        .isEqualTo(other.join().path("imageId"));
    assertThat(versions("twins")).containsExactly("1");
  }

  @Test
  void anImportThatAnotherClientHasAbandonedIsContinued() throws Exception {
    Path disk = disk("abandoned", 4);
    ObjectNode request =
        ClusterClient.object()
            .put("requestToken", "abandoned")
            .put("region", NORTH)
            .put("name", "abandoned");
    request
        .putArray("disks")
        .addObject()
        .put("sizeBytes", Files.size(disk))
        .put("digest", DiskImages.digest(disk).value());
    JsonNode begun = client.post("/v1/imports", request);
    client.awaitState(begun.path("jobId").asText(), NORTH, "CREATING");

    JsonNode continued = json("image import %s -r north", disk);

    assertThat(continued.path("jobId")).isEqualTo(begun.path("jobId"));
    assertThat(versions("abandoned")).containsExactly("1");
  }

  @Test
  void aRepeatedCopyFollowsTheRunningOneAndThenMovesNothing() throws Exception {
    json("image import %s -r north", disk("copied", 5));
    String slow = json("image copy copied --to south --max-rate 64K").path("jobId").asText();

    JsonNode joined = json("image copy copied --to south,west");
    json("job limit %s --max-rate none", slow);
    json("image copy copied --to south,west --wait");

    assertThat(joined.path("targets").findValuesAsText("jobId")).containsExactly(slow);
    assertThat(json("image copy copied --to south,west --wait").findValuesAsText("present"))
        .containsExactly("true", "true");
    assertThat(json("image list copied").path("images").findValuesAsText("region"))
        .containsExactlyInAnyOrder(NORTH, SOUTH, WEST);
  }

  @Test
  void anImportWaitsForItsRuleAndEndsWithOneIfItNeedsTheUser() throws Exception {
    assertThat(json("key create prod -r west").path("keyId"))
        .isEqualTo(json("key create prod -r west").path("keyId"));
    json("image import %s -r north", disk("ruled", 6));
    json("image replicate ruled --to south,west=prod --manual");

    assertThat(json("image import %s -r north --wait", disk("ruled", 7)).path("state").asText())
        .isEqualTo("READY");
    assertThat(json("image show ruled").path("version").asInt()).isEqualTo(1);
    json("image release ruled:2");
    assertThat(json("image show ruled -r west").path("keyName").asText()).isEqualTo("prod");

    json("key disable prod");
    Terminal.Ended stuck = run("image import %s -r north --wait", disk("ruled", 8));
    assertThat(stuck.exitCode()).isEqualTo(1);
    assertThat(stuck.err())
        .contains(
            "ruled:3 needs you: west: key prod is disabled;",
            "sealift key enable prod --region west");
  }

  @Test
  void aCronLineDownloadsOnlyNewFilesAndTheVersionNamesItsFile() throws Exception {
    AtomicReference<byte[]> file = new AtomicReference<>(Files.readAllBytes(disk("cron", 20)));
    AtomicInteger downloads = new AtomicInteger();
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/cron.raw",
        exchange -> {
          try (exchange) {
            downloads.incrementAndGet();
            exchange.sendResponseHeaders(200, Objects.requireNonNull(file.get()).length);
            exchange.getResponseBody().write(Objects.requireNonNull(file.get()));
          }
        });
    server.start();
    String address = "http://127.0.0.1:%d/cron.raw".formatted(server.getAddress().getPort());
    Supplier<String> sum = () -> "sha256:" + Hashes.sha256Hex(Objects.requireNonNull(file.get()));
    String line = "image import %s --checksum %s --temp-dir %s -r north --architecture aarch64";
    try {
      json(line, address + "?token=secret", sum.get(), work);
      assertThat(json(line, address, sum.get(), work).path("upToDate").asBoolean()).isTrue();
      assertThat(downloads).hasValue(1);

      file.set(Files.readAllBytes(disk("cron", 21)));
      json(line, address + "?token=secret", sum.get(), work);
      json("image rollback cron:2");
      assertRefusedAsWithdrawn(run(line, address, sum.get(), work), "cron:2");
      json("image import %s -r north", disk("cron", 22));
      assertRefusedAsWithdrawn(run(line, address, sum.get(), work), "cron:2");
      assertThat(downloads).hasValue(2);

      assertThat(run("image show cron:2").out())
          .contains(address, sum.get(), "arm64", "UEFI")
          .doesNotContain("secret");
      assertThat(
              json(line + " --platform Debian", address, sum.get(), work).path("version").asInt())
          .isEqualTo(4);

      json(
          "image import %s --no-checksum --temp-dir %s -r north -n manual --architecture arm64",
          address, work);
      assertThat(run("image show manual").out()).contains(address).doesNotContain("sha256");
      downloads.set(0);
      json(line + " -n manual", address, sum.get(), work);
      json(line + " -n manual", address, sum.get(), work);
      assertThat(downloads).hasValue(1);
    } finally {
      server.stop(0);
    }
  }

  private Terminal with(JsonNode key) {
    return new Terminal(work, client.as(ClusterClient.accessKey(key)).environment());
  }

  @Test
  void theWeeklyRoutineNeedsOnlyAPushKeyAndAPullKey() throws Exception {
    String create =
        "account key-create " + cluster.account() + " --image weekly --allow %s --region %s";
    Terminal ci = with(json(create + " --expires 90d", "push", "north"));
    String old = json(create + " --description pve1", "pull", "south").path("accessKeyId").asText();
    Terminal host = with(json("account key-rotate %s %s", cluster.account(), old));
    ci.here("image", "import", disk("weekly", 30).toString());
    json("image replicate weekly --to south");
    Path second = disk("weekly", 31);
    Path exported = work.resolve("weekly.raw");

    ci.here("image", "import", second.toString(), "--region=north", "--wait");
    JsonNode again = ci.here("image", "import", second.toString(), "--region=north", "--wait");
    host.here("image", "export", "weekly", "--output=" + exported);

    assertThat(again.path("upToDate").asBoolean()).isTrue();
    assertThat(Files.mismatch(second, exported)).isEqualTo(-1);
    assertThat(host.runHere("status").out()).contains("this key may only pull weekly in south");
    assertThat(host.runHere("image", "list").out())
        .contains("weekly")
        .doesNotContainIgnoringCase("north");
    assertThat(ci.runHere("image", "delete", "weekly:1").err())
        .contains("may only push weekly in north");
    assertThat(run("account list").out())
        .containsPattern("push weekly in north +in (89|90) d.* last hour")
        .containsPattern("pull weekly in south +never +last hour +pve1");
  }

  @Test
  void aPushKeyThatCannotCopyTheEqualVersionSaysSo() throws Exception {
    Path file = disk("apart", 33);
    json("image import %s --region north", file);
    Terminal ci =
        with(
            json(
                "account key-create %s --allow push --image apart --region south",
                cluster.account()));

    assertThat(ci.runHere("image", "import", file.toString()).succeeded().err())
        .contains("equals apart:1, but this access key cannot copy it", "Imported as apart:2");
  }

  @Test
  void aPushKeySeesNoJobOfADeletedImageOutsideItsScope() throws Exception {
    String create = "account key-create " + cluster.account() + " --allow push --image %s";
    String job = json("image import %s --region north", disk("hidden", 32)).path("jobId").asText();
    json("image delete hidden --all-versions");

    assertThat(with(json(create, "hidden")).runHere("job", "show", job).out()).contains("hidden");
    assertThat(with(json(create, "other")).runHere("job", "show", job).exitCode()).isEqualTo(3);
  }
}
