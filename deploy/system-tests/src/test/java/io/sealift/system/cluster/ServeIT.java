package io.sealift.system.cluster;

import static io.sealift.system.cluster.ClusterClient.object;
import static io.sealift.system.cluster.TestCluster.NORTH;
import static io.sealift.system.cluster.TestCluster.SOUTH;
import static io.sealift.system.cluster.TestCluster.WEST;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** Real clients read from {@code image serve}, which has a pull key for one region. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ServeIT {
  private static final TestDisk DISK = new TestDisk(44, 3, 4);

  private final HttpClient http =
      HttpClient.newBuilder()
          .version(HttpClient.Version.HTTP_1_1)
          .followRedirects(HttpClient.Redirect.NORMAL)
          .build();
  private final Path work;
  private final Path disk;
  private final TestCluster cluster;
  private final ClusterClient owner;
  private final SealiftProcess server;
  private final String root;

  ServeIT(@TempDir Path work) throws Exception {
    this.work = work;
    disk = DISK.write(work.resolve("disk.raw"));
    cluster = TestCluster.start(work.resolve("cluster"));
    owner = cluster.client().as(cluster.client().createAccount("shop", "OPERATOR"));
    server = serve(pullKey(SOUTH), "--socket", work.resolve("nbd").toString());
    root = server.awaitLine("http://");
  }

  @AfterAll
  void stop() {
    try (cluster;
        server) {
      assertThat(server.err())
          .doesNotContain(URI.create(root).getPath().replace("/", ""), "Exception");
    }
  }

  private ClusterClient pullKey(String region) {
    return cluster.client().withPullKey("shop", region);
  }

  private SealiftProcess serve(ClusterClient host, String... more) {
    return SealiftProcess.start(
        work,
        host.environment(),
        Stream.concat(Stream.of("image", "serve", "--listen", "127.0.0.1:0"), Stream.of(more))
            .toList());
  }

  private CompletableFuture<HttpResponse<byte[]>> ask(String url, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(root).resolve(url)).timeout(ClusterClient.TIMEOUT);
    return http.sendAsync(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        HttpResponse.BodyHandlers.ofByteArray());
  }

  private CompletableFuture<HttpResponse<byte[]>> page(String url, long position) {
    return ask(url, "Range", "bytes=%d-%d".formatted(position, position + 4095));
  }

  private byte[] page(long position) throws IOException {
    return page(disk, position);
  }

  private static byte[] page(Path disk, long position) throws IOException {
    try (InputStream bytes = Files.newInputStream(disk)) {
      bytes.skipNBytes(position);
      return bytes.readNBytes(4096);
    }
  }

  private static void until(Callable<Boolean> condition) {
    Awaitility.await().atMost(ClusterClient.TIMEOUT).until(condition);
  }

  private void awaitStatus(String url, int status) {
    until(() -> page(url, 0).get().statusCode() == status);
  }

  private String copied(String name, Path file) throws Exception {
    String job =
        owner.submit(
            ClusterClient.withEncrypted(
                ClusterClient.copy(owner.importImage(NORTH, name, file), NORTH), SOUTH, ""));
    owner.awaitSucceeded(job);
    return job;
  }

  @Test
  void filesAndExportsOfTwoRegionsEqualTheDisk() throws Exception {
    assumeTrue(
        Shell.exitCode("which", "wget", "nbdkit", "nbdcopy", "qemu-img") == 0,
        "needs wget, nbdkit, nbdcopy and qemu-img");
    String image = owner.imageOf(copied("web", disk), SOUTH);
    try (SealiftProcess north = serve(pullKey(NORTH), "web")) {
      Shell.run(
          Map.of(
              "WORK",
              work.toString(),
              "SOUTH",
              root + image + "/web",
              "NORTH",
              north.awaitLine("http://"),
              "NBD",
              "nbd+unix:///%s/0?socket=nbd".formatted(image),
              "no_proxy",
              "127.0.0.1"),
          "bash",
          "-euxc",
          """
          cd "$WORK"
          wget -q "$SOUTH.qcow2" "$SOUTH.qcow2.sha256" "$SOUTH.raw"
          cmp web.raw disk.raw
          qemu-img check web.qcow2
          qemu-img compare web.qcow2 disk.raw
          sha256sum -c web.qcow2.sha256
          truncate -s 100001 web.qcow2
          wget -S -c "$NORTH" 2>wget.log
          grep ' 206 ' wget.log
          sha256sum -c web.qcow2.sha256
          nbdkit -r -U - curl "$SOUTH.qcow2" --run 'qemu-img check "$uri" && qemu-img compare "$uri" disk.raw'
          nbdcopy "$NBD" - | cmp - disk.raw
          """);
    }
  }

  @Test
  void latestFollowsReleasesAndAVersionNeverChanges() throws Exception {
    String first = owner.importImage(SOUTH, "weekly", disk);
    HttpResponse<byte[]> before = page("latest/weekly.raw", 0).get();
    String second =
        owner.importImage(SOUTH, "weekly", new TestDisk(45, 1, 1).write(work.resolve("next.raw")));
    String tag = before.headers().firstValue("ETag").orElseThrow();

    HttpResponse<byte[]> resumed =
        ask("latest/weekly.raw", "Range", "bytes=5-", "If-Range", tag).get();

    assertThat(resumed.uri().getPath()).contains(second);
    assertThat(resumed.statusCode()).isEqualTo(200);
    assertThat(page(before.uri().toString(), 0).get().body()).isEqualTo(page(0));
    assertThat(ask("1/weekly.raw", "If-None-Match", tag).get().statusCode()).isEqualTo(304);
    assertThat(ask("1/weekly.raw", "Range", "bytes=-7").get().body()).hasSize(7);
    assertThat(ask(root).get().body())
        .asString(UTF_8)
        .contains("weekly:1\t" + first + "/weekly.qcow2");
  }

  @Test
  void aRunningCopyIsReadAtItsSourceAndThenInItsRegion() throws Exception {
    String source = owner.importImage(WEST, "early", disk);
    String job =
        owner.submit(ClusterClient.copy(source, WEST, SOUTH).put("maxBytesPerSecond", 64 << 10));

    assertThat(page("1/early.raw", 0).get().body()).isEqualTo(page(0));
    assertThat(server.err()).contains("early:1: reading from region west until");
    assertThat(page(source + "/early.raw", 0).get().statusCode()).isEqualTo(404);

    owner.post("/v1/jobs/%s/limit".formatted(job), object().put("maxBytesPerSecond", 1 << 30));
    owner.awaitSucceeded(job);
    cluster.stopAgent(WEST, 1);
    assertThat(page("1/early.raw", TestDisk.SEGMENT_BYTES).get().body())
        .isEqualTo(page(TestDisk.SEGMENT_BYTES));
  }

  @Test
  void readsWaitForAnAgentThatReturnsAtAnotherAddress() throws Exception {
    String url = owner.importImage(SOUTH, "outage", disk) + "/outage.raw";
    awaitStatus(url, 206);
    cluster.stopAgent(SOUTH, 1);
    cluster.stopCoordinator();

    CompletableFuture<HttpResponse<byte[]>> waiting = page(url, TestDisk.SEGMENT_BYTES);
    until(() -> server.err().contains("outage:1: reads wait"));
    cluster.startCoordinator();
    cluster.startAgent(SOUTH, 1);

    assertThat(waiting.get().body()).isEqualTo(page(TestDisk.SEGMENT_BYTES));
  }

  @Test
  void aDamagedBlockIsAnErrorUntilItIsRepaired() throws Exception {
    // Any other image with these bytes would be a source for the repair.
    Path own = new TestDisk(46, 3, 4).write(work.resolve("harmed.disk"));
    SnapshotFiles files = cluster.files(SOUTH, owner.snapshotOf(copied("harmed", own), SOUTH));
    SegmentFile.harmLastBlock(files.firstSegment());
    long damaged = 3L * TestDisk.BLOCK_BYTES;
    cluster.stopAgent(NORTH, 1);
    try {
      assertThat(page("1/harmed.raw", damaged).get().statusCode()).isEqualTo(500);
      assertThatThrownBy(() -> ask("1/harmed.qcow2").get()).hasCauseInstanceOf(IOException.class);
      assertThat(page("1/harmed.raw", TestDisk.SEGMENT_BYTES).get().body())
          .isEqualTo(page(own, TestDisk.SEGMENT_BYTES));
    } finally {
      cluster.startAgent(NORTH, 1);
    }

    until(() -> Arrays.equals(page("1/harmed.raw", damaged).get().body(), page(own, damaged)));
  }

  @Test
  void cachedReadsEndWithTheKeyTheShareAndTheAccessKey() throws Exception {
    String key = owner.createKey(SOUTH);
    String locked = owner.importImage(SOUTH, "locked", disk, "--key", key) + "/locked.raw";
    String shared = cluster.client().importImage(SOUTH, "gift", disk);
    String share = "/v1/images/%s/share".formatted(shared);
    cluster.client().post(share, object().set("addAccounts", object().arrayNode().add("shop")));
    owner.importImage(SOUTH, "own", disk);
    ClusterClient host = pullKey(SOUTH);
    try (SealiftProcess other = serve(host, "own")) {
      List<String> urls = List.of(locked, shared + "/gift.raw", other.awaitLine("http://"));
      urls.forEach(url -> awaitStatus(url, 206));
      awaitStatus("latest/administrator/gift.raw", 206);

      owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
      cluster
          .client()
          .post(share, object().set("removeAccounts", object().arrayNode().add("shop")));
      cluster
          .client()
          .post("/v1/accounts/shop/keys/%s/disable".formatted(host.settings().accessKey().id()));

      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .untilAsserted(
              () ->
                  assertThat(urls)
                      .allSatisfy(
                          url ->
                              assertThat(page(url, 0).get().statusCode()).as(url).isEqualTo(403)));
    }
    owner.awaitOperation(owner.post("/v1/keys/%s/enable".formatted(key)));
    awaitStatus(locked, 206);
  }
}
