package io.sealift.system.cluster;

import static io.sealift.system.cluster.ClusterClient.object;
import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static io.sealift.system.harness.JvmCluster.WEST;
import static io.sealift.testing.Prerequisites.requirePrograms;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.sealift.client.nbd.NbdClient;
import io.sealift.system.harness.JvmCluster;
import io.sealift.system.harness.Role;
import io.sealift.system.process.SealiftProcess;
import io.sealift.system.process.Shell;
import java.io.IOException;
import java.io.InputStream;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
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

  private final Path work;
  private final Path socket;
  private final Path disk;
  private final JvmCluster cluster;
  private final ClusterClient owner;
  private final SealiftProcess server;

  ServeIT(@TempDir Path work) throws Exception {
    this.work = work;
    disk = DISK.write(work.resolve("disk.raw"));
    cluster = JvmCluster.open(work.resolve("cluster"));
    owner = cluster.client().as(cluster.client().createAccount("shop", "OPERATOR"));
    socket = work.resolve("nbd");
    server = serve(pullKey(SOUTH), socket);
  }

  @AfterAll
  void stop() {
    try (cluster;
        server) {
      assertThat(server.err()).doesNotContain("Exception");
    }
  }

  private ClusterClient pullKey(String region) {
    return cluster.client().withPullKey("shop", region);
  }

  private SealiftProcess serve(ClusterClient host, Path at, String... more) {
    SealiftProcess started =
        SealiftProcess.start(
            work,
            host.environment(),
            Stream.concat(Stream.of("image", "serve", "--socket", at.toString()), Stream.of(more))
                .toList());
    started.awaitLine("nbd+unix://");
    return started;
  }

  private static SocketChannel connect(Path at) throws IOException {
    return SocketChannel.open(UnixDomainSocketAddress.of(at));
  }

  private static byte[] read(NbdClient vm, long position) throws IOException {
    byte[] page = new byte[4096];
    vm.read(position, page, page.length);
    return page;
  }

  /** Reads a page of an image's system disk, over a new connection. */
  private byte[] read(String image, long position) throws IOException {
    try (SocketChannel channel = connect(socket)) {
      return read(NbdClient.open(channel, image + "/0"), position);
    }
  }

  /** Repeats the read until the server knows the image, and may read it. */
  private byte[] awaitRead(String image, long position) {
    return Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .ignoreExceptionsInstanceOf(IOException.class)
        .until(() -> read(image, position), page -> true);
  }

  private static boolean isRefused(NbdClient vm) {
    try {
      read(vm, 0);
      return false;
    } catch (IOException e) {
      return true;
    }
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

  private String copied(String name, Path file) throws Exception {
    String job =
        owner.submit(
            ClusterClient.withEncrypted(
                ClusterClient.copy(owner.importImage(NORTH, name, file), NORTH), SOUTH, ""));
    owner.awaitSucceeded(job);
    return job;
  }

  @Test
  void theExportsOfTwoRegionsEqualTheDisk() throws Exception {
    requirePrograms("nbdcopy", "qemu-img");
    String image = owner.imageOf(copied("web", disk), SOUTH);
    try (SealiftProcess north = serve(pullKey(NORTH), work.resolve("north"), "web")) {
      Shell.run(
          Map.of(
              "WORK",
              work.toString(),
              "NORTH",
              north.awaitLine("nbd+unix://"),
              "SOUTH",
              "nbd+unix:///%s/0?socket=nbd".formatted(image)),
          "bash",
          "-euxc",
          """
          cd "$WORK"
          qemu-img compare "$NORTH" disk.raw
          nbdcopy "$SOUTH" - | cmp - disk.raw
          """);
    }
  }

  @Test
  void aNewVersionIsServedAndAnOldOneNeverChanges() throws Exception {
    String first = owner.importImage(SOUTH, "weekly", disk);
    Path next = new TestDisk(45, 1, 1).write(work.resolve("next.raw"));
    Path weekly = work.resolve("weekly");
    try (SealiftProcess named = serve(pullKey(SOUTH), weekly, "weekly");
        SocketChannel before = connect(weekly)) {
      NbdClient vm = NbdClient.open(before, first + "/0");

      String second = owner.importImage(SOUTH, "weekly", next);

      try (SocketChannel after = connect(weekly)) {
        assertThat(read(NbdClient.open(after, second + "/0"), 0))
            .as(named.err())
            .isEqualTo(page(next, 0));
      }
      assertThat(read(vm, 0)).isEqualTo(page(0));
    }
  }

  @Test
  void aRunningCopyIsReadAtItsSourceAndThenInItsRegion() throws Exception {
    String source = owner.importImage(WEST, "early", disk);
    String job =
        owner.submit(ClusterClient.copy(source, WEST, SOUTH).put("maxBytesPerSecond", 64 << 10));
    String copy = owner.imageOf(job, SOUTH);

    assertThat(read(copy, 0)).isEqualTo(page(0));
    assertThat(server.err()).contains("early:1: reading from region west until");
    assertThatIOException()
        .isThrownBy(() -> read(source, 0))
        .withMessageContaining("no such image");

    owner.post("/v1/jobs/%s/limit".formatted(job), object().put("maxBytesPerSecond", 1 << 30));
    owner.awaitSucceeded(job);
    cluster.stop(Role.agent(WEST));
    assertThat(read(copy, TestDisk.SEGMENT_BYTES)).isEqualTo(page(TestDisk.SEGMENT_BYTES));
  }

  @Test
  void readsWaitForAnAgentThatReturnsAtAnotherAddress() throws Exception {
    String image = owner.importImage(SOUTH, "outage", disk);
    awaitRead(image, 0);
    cluster.stop(Role.agent(SOUTH));
    cluster.stop(Role.COORDINATOR);

    FutureTask<byte[]> waiting = new FutureTask<>(() -> read(image, TestDisk.SEGMENT_BYTES));
    new Thread(waiting, "waiting-read").start();
    until(() -> server.err().contains("outage:1: reads wait"));
    cluster.start(Role.COORDINATOR);
    cluster.start(Role.agent(SOUTH));

    assertThat(waiting)
        .succeedsWithin(ClusterClient.TIMEOUT)
        .isEqualTo(page(TestDisk.SEGMENT_BYTES));
  }

  @Test
  void aDamagedBlockIsAnErrorUntilItIsRepaired() throws Exception {
    // Any other image with these bytes would be a source for the repair.
    Path own = new TestDisk(46, 3, 4).write(work.resolve("harmed.disk"));
    String job = copied("harmed", own);
    String image = owner.imageOf(job, SOUTH);
    SegmentFile.harmLastBlock(cluster.files(SOUTH, owner.snapshotOf(job, SOUTH)).firstSegment());
    long damaged = 3L * TestDisk.BLOCK_BYTES;

    cluster.stop(Role.agent(NORTH));
    try (SocketChannel channel = connect(socket)) {
      NbdClient vm = NbdClient.open(channel, image + "/0");
      assertThatIOException().isThrownBy(() -> read(vm, damaged));
      assertThat(read(image, TestDisk.SEGMENT_BYTES)).isEqualTo(page(own, TestDisk.SEGMENT_BYTES));
    } finally {
      cluster.start(Role.agent(NORTH));
    }

    assertThat(awaitRead(image, damaged)).isEqualTo(page(own, damaged));
  }

  @Test
  void cachedReadsEndWithTheKeyTheShareAndTheAccessKey() throws Exception {
    String key = owner.createKey(SOUTH);
    String locked = owner.importImage(SOUTH, "locked", disk, "--key", key);
    String shared = cluster.client().importImage(SOUTH, "gift", disk);
    String share = "/v1/images/%s/share".formatted(shared);
    cluster.client().post(share, object().set("addAccounts", object().arrayNode().add("shop")));
    String own = owner.importImage(SOUTH, "own", disk);
    List.of(locked, shared).forEach(image -> awaitRead(image, 0));
    ClusterClient host = pullKey(SOUTH);
    try (SealiftProcess other = serve(host, work.resolve("own"), "own");
        SocketChannel first = connect(socket);
        SocketChannel second = connect(socket);
        SocketChannel third = connect(work.resolve("own"))) {
      List<NbdClient> reading =
          new ArrayList<>(
              List.of(
                  NbdClient.open(first, locked + "/0"),
                  NbdClient.open(second, shared + "/0"),
                  NbdClient.open(third, own + "/0")));
      assertThat(reading).as(other.err()).noneMatch(ServeIT::isRefused);

      owner.awaitOperation(owner.post("/v1/keys/%s/disable".formatted(key)));
      cluster
          .client()
          .post(share, object().set("removeAccounts", object().arrayNode().add("shop")));
      cluster
          .client()
          .post("/v1/accounts/shop/keys/%s/disable".formatted(host.settings().accessKey().id()));

      Awaitility.await()
          .atMost(Duration.ofSeconds(10))
          .untilAsserted(() -> {
            reading.removeIf(ServeIT::isRefused);
            assertThat(reading).isEmpty();
          });
    }
    owner.awaitOperation(owner.post("/v1/keys/%s/enable".formatted(key)));
    assertThat(awaitRead(locked, 0)).isEqualTo(page(0));
  }
}
