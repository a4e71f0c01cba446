package io.sealift.system.attack;

import static io.sealift.system.attack.HostileRequests.fetchOfAnInventedTopic;
import static io.sealift.system.attack.HostileRequests.produce;
import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.app.broker.FreePortFinder;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.net.tunnel.TunnelException;
import io.sealift.security.authority.RoleCertificateFiles;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import io.sealift.system.process.SealiftProcess;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Floods a broker with the memory limits of its systemd unit, at its port and through tunnels. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KafkaPortAttackIT {
  private static final String SHOP_ADDRESS = "127.0.9.1";
  private static final String REPORTS = Topics.DEFAULT.reports(new RegionId("shop"));
  private static final Duration RECOVERY = Duration.ofSeconds(30);

  private final JoinedSites sites;
  private final SealiftProcess broker;
  private final List<AutoCloseable> held = new ArrayList<>();
  private int changes;

  /** Each attack has its own address, because one that has connected too often must wait. */
  private String address = SHOP_ADDRESS;

  KafkaPortAttackIT(@TempDir Path work) throws IOException {
    sites = new JoinedSites(work, "127.0.0.1", "3600s");
    sites.configureServer("broker.local-port=" + FreePortFinder.any());
    broker =
        sites.launch(
            Role.KAFKA,
            "env",
            "JAVA_TOOL_OPTIONS=-XX:+ExitOnOutOfMemoryError -XX:MaxDirectMemorySize=128m");
  }

  @BeforeAll
  void start() {
    broker.awaitLine(SealiftProcess.READY);
    sites.start(Role.COORDINATOR);
    join("shop");
  }

  @AfterEach
  void theClusterStillWorks() throws Exception {
    try {
      assertAChangeWorks();
    } finally {
      for (AutoCloseable connection : held) {
        connection.close();
      }
      held.clear();
    }
  }

  @AfterAll
  void stop() {
    sites.close();
  }

  private void assertAChangeWorks() {
    assertThat(broker.isAlive()).as("the broker runs: %s", broker.err()).isTrue();
    sites.run("account", "create", "user-" + ++changes);
  }

  /** Each attack has its own site, because a site that has sent too much must wait. */
  private KafkaWire.Dialer join(String site) {
    sites.join(site);
    address = "127.0.8." + ++changes;
    return KafkaWire.Dialer.of(as(site));
  }

  private KafkaWire.Dialer join(String site, boolean inTunnels) {
    String name = inTunnels ? "far-" + site : site;
    KafkaWire.Dialer direct = join(name);
    return inTunnels ? direct.through(sites.tunnelsOf(name)) : direct;
  }

  private KafkaSettings as(String site) {
    return new KafkaSettings(
        "127.0.0.1:" + sites.kafkaPort(),
        RoleCertificateFiles.clientProperties(sites.directory(site).resolve("tls/agent")));
  }

  private <T extends AutoCloseable> T hold(T connection) {
    held.add(connection);
    return connection;
  }

  private Socket halfOpen(int number) throws IOException {
    InetAddress from = InetAddress.getByName("127.0.7." + (1 + number % 250));
    Socket socket = hold(new Socket(InetAddress.getLoopbackAddress(), sites.kafkaPort(), from, 0));
    socket.setSoTimeout((int) RECOVERY.toMillis());
    socket.getOutputStream().write(new byte[] {0x16, 3, 1, 0x40, 0});
    return socket;
  }

  private static boolean isCutByTheBroker(Socket socket) {
    try {
      socket.getInputStream().transferTo(OutputStream.nullOutputStream());
      return true;
    } catch (IOException e) {
      return !(e instanceof SocketTimeoutException);
    }
  }

  @Test
  void halfOpenConnectionsKeepNobodyOutAndAreCutThoughTheyStaySilent() throws Exception {
    KafkaWire.Dialer shop = KafkaWire.Dialer.of(as("shop"));
    KafkaWire open = hold(shop.from(SHOP_ADDRESS)).greet();

    for (int number = 0; number < 12_000; number++) {
      var _ = halfOpen(number);
      if (number % 4000 == 3999) {
        open.greet();
        hold(shop.from(SHOP_ADDRESS)).greet();
        assertAChangeWorks();
      }
    }

    Awaitility.await()
        .atMost(RECOVERY)
        .pollInterval(Duration.ofSeconds(1))
        .ignoreExceptions()
        .untilAsserted(() -> hold(shop.from("127.0.9.2")).greet());
    assertThat(isCutByTheBroker(halfOpen(0))).isTrue();
  }

  /** Both sites come from one address here, as they do behind a reverse proxy. */
  @Test
  void aSitesHalfOpenTunnelsKeepNoOtherSiteOut() throws IOException {
    KafkaWire.Dialer honest = join("honest", true);
    KafkaWire.Dialer hostile = join("silent", true);
    KafkaWire open = hold(honest.from(address)).greet();
    hold(hostile.from(address)).greet();
    List<String> refusals = new ArrayList<>();

    // More than the handshakes that the broker allows for all its clients together.
    for (int number = 1; number <= 600; number++) {
      try {
        hold(hostile.connect(address)).getOutputStream().write(new byte[] {0x16, 3, 1, 0x40, 0});
      } catch (TunnelException e) {
        refusals.add(e.toString());
      }
      if (number % 100 == 0) {
        open.greet();
        hold(honest.from(address)).greet();
      }
    }

    assertThat(refusals).allMatch(refusal -> refusal.contains("too many tunnels"));
  }

  @Test
  void aSiteWithTooManyTunnelsGetsNoMoreButOthersDo() throws IOException {
    KafkaWire.Dialer site = join("hoarder", true);

    flood(site, 210, KafkaWire::greet);

    assertThatThrownBy(() -> hold(site.from(address))).hasMessageContaining("too many tunnels");
    hold(join("modest", true).from(address)).greet();
  }

  @Test
  void aRemovedSiteLosesItsTunnelsAndGetsNoNewOne() throws IOException {
    KafkaWire.Dialer site = join("gone", true);
    KafkaWire open = hold(site.from(address)).greet();

    sites.run("region", "remove", "far-gone", "--force");

    assertThat(isCutByTheBroker(open.socket())).isTrue();
    assertThatThrownBy(() -> hold(site.from(address))).hasMessageContaining("was removed");
  }

  /** Sends one request on each connection, and goes on if the broker cuts it. */
  private void flood(KafkaWire.Dialer site, int connections, Attack attack) {
    for (int number = 0; number < connections; number++) {
      try {
        attack.on(hold(site.from(address)));
      } catch (IOException e) {
        assertThat(broker.isAlive()).as("the broker runs: %s", broker.out()).isTrue();
      }
    }
  }

  private interface Attack {
    void on(KafkaWire wire) throws IOException;
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void announcedRequestsDoNotFillTheMemory(boolean inTunnels) throws IOException {
    KafkaWire.Dialer site = join("announcer", inTunnels);

    hold(site.from(address)).greet();
    flood(site, 8, wire -> wire.announce(100_000_000));
    flood(site, 80, wire -> wire.announce(8_000_000));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void requestsThatGrowWhenTheyAreParsedDoNotFillTheMemory(boolean inTunnels) {
    var keys = new FindCoordinatorRequestData().setCoordinatorKeys(nCopies(1_000_000, ""));

    var topics = new ProduceRequestData().setAcks((short) 1);
    for (int number = 0; number < 50_000; number++) {
      topics.topicData().add(new TopicProduceData().setName("t" + number));
    }
    KafkaWire.Dialer site = join("parser", inTunnels);

    assertThatThrownBy(() -> hold(site.from(address)).ask(topics, 9))
        .isInstanceOf(IOException.class);
    flood(site, 12, wire -> wire.send(keys, 4));
  }

  @Test
  void recordsThatGrowWhenTheyAreReadAreRefused() throws IOException {
    KafkaWire.Dialer site = join("splitter");
    SimpleRecord tiny = new SimpleRecord(new byte[1]);
    Header[] headers = nCopies(100_000, new RecordHeader("", null)).toArray(Header[]::new);
    String topic = Topics.DEFAULT.reports(new RegionId("splitter"));
    hold(site.from(address)).ask(produce(topic, 1, "none", tiny), 9);

    for (ProduceRequestData request :
        List.of(
            produce(topic, 1, "none", nCopies(50_000, tiny).toArray(SimpleRecord[]::new)),
            produce(topic, 1, "none", new SimpleRecord(0, new byte[0], new byte[0], headers)),
            produce(topic, 5_000, "none", tiny))) {
      KafkaWire wire = hold(site.from(address));
      assertThatThrownBy(() -> wire.ask(request, 9)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aSiteCannotFillTheSessionsOfFetches() throws IOException {
    KafkaWire.Dialer site = join("reader");
    KafkaWire fetcher = hold(site.from(address));
    KafkaWire member = hold(site.from(address));
    var share =
        new ShareFetchRequestData().setGroupId(Topics.DEFAULT.agentGroup(new RegionId("reader")));
    member.ask(share.setMemberId("first"), 1);
    fetcher.ask(fetchOfAnInventedTopic(), 13);

    assertThatThrownBy(() -> member.ask(share.setMemberId("second"), 1))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(
            () -> {
              for (int number = 0; number < 200; number++) {
                fetcher.ask(fetchOfAnInventedTopic(), 13);
              }
            })
        .isInstanceOf(IOException.class);
  }

  @Test
  void aSiteWithTooManyConnectionsLosesItsOldest() throws IOException {
    KafkaWire.Dialer site = join("hoarder");
    KafkaWire oldest = hold(site.from(address)).greet();

    flood(site, 200, KafkaWire::greet);

    assertThatThrownBy(oldest::greet).isInstanceOf(IOException.class);
  }

  @Test
  void waitingFetchesEndAndCountAsConnections() {
    KafkaWire.Dialer site = join("waiter");
    var topic =
        new FetchRequestData.FetchTopic().setTopic(Topics.DEFAULT.views(new RegionId("waiter")));
    topic.partitions().add(new FetchRequestData.FetchPartition().setPartitionMaxBytes(1 << 20));
    var fetch = new FetchRequestData().setTopics(List.of(topic)).setMinBytes(Integer.MAX_VALUE);
    // A fetch of a topic that is not ready yet ends at once, and its connection would not count.
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> {
          try (KafkaWire wire = site.from(address)) {
            return wire.ask(fetch.setMaxWaitMs(0), 4)
                .errorCounts()
                .keySet()
                .equals(Set.of(Errors.NONE));
          }
        });

    assertThatThrownBy(() -> hold(site.from(address)).ask(fetch.setMaxWaitMs(Integer.MAX_VALUE), 4))
        .isInstanceOf(IOException.class)
        .isNotInstanceOf(SocketTimeoutException.class);
    flood(site, 410, wire -> wire.send(fetch.setMaxWaitMs(120_000), 4));

    assertThatThrownBy(() -> hold(site.from(address)).greet()).isInstanceOf(IOException.class);
  }

  @Test
  void aRemovedSiteIsCutAndGetsNoMemory() throws IOException {
    KafkaWire.Dialer site = join("gone");
    KafkaWire open = hold(site.from(address)).greet();

    sites.run("region", "remove", "gone", "--force");

    assertThat(isCutByTheBroker(open.socket())).isTrue();
    assertThatThrownBy(() -> write(as("gone"), 1))
        .hasRootCauseInstanceOf(TopicAuthorizationException.class);
    var small = new FindCoordinatorRequestData().setCoordinatorKeys(List.of("k".repeat(4000)));
    KafkaWire again = hold(site.from(address));
    assertThatThrownBy(
            () -> {
              for (int number = 0; number < 200; number++) {
                again.ask(small, 4);
              }
            })
        .isInstanceOf(IOException.class);
    flood(site, 8, wire -> wire.announce(100_000_000));
  }

  private static void write(KafkaSettings site, int bytes) throws Exception {
    Map<String, Object> properties = site.producer();
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
    properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
    try (var producer = new KafkaProducer<String, byte[]>(properties)) {
      producer.send(new ProducerRecord<>(REPORTS, "x", new byte[bytes])).get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void aSiteWritesOnlySmallRecordsWithoutCompression() throws Exception {
    write(as("shop"), 700 << 10);

    for (String compression : List.of("gzip", "zstd", "lz4", "snappy")) {
      var request = produce(REPORTS, 1, compression, new SimpleRecord(new byte[500_000]));
      KafkaWire wire = hold(KafkaWire.Dialer.of(as("shop")).from(SHOP_ADDRESS));

      assertThatThrownBy(() -> wire.ask(request, 9))
          .as("no decompression of " + compression)
          .isInstanceOf(IOException.class);
    }
    assertThatThrownBy(() -> write(as("shop"), 1 << 20))
        .hasCauseInstanceOf(RecordTooLargeException.class);
  }

  /** Otherwise a site could make another one download data over its slow or metered link. */
  @Test
  void noSiteWritesToATopicThatAnotherSiteReads() throws Exception {
    join("neighbour");
    Map<String, Object> properties = as("shop").producer();
    properties.put(ProducerConfig.COMPRESSION_TYPE_CONFIG, "none");
    properties.put(ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG, false);
    try (Admin neighbour = Admin.create(as("neighbour").admin());
        var shop = new KafkaProducer<String, byte[]>(properties)) {
      // Kafka lists each topic for which the client has any right.
      Set<String> topics =
          Awaitility.await()
              .atMost(RECOVERY)
              .until(
                  () -> neighbour.listTopics().names().get(),
                  names -> names.contains(Topics.DEFAULT.copyTasks(new RegionId("neighbour"))));

      for (String topic : topics) {
        assertThatThrownBy(
                () -> shop.send(new ProducerRecord<>(topic, "x", new byte[1])).get(), topic)
            .as(topic)
            .hasCauseInstanceOf(TopicAuthorizationException.class);
      }
    }
  }

  /** Lasts longer than producer ids and tombstones, so that memory and disk reach their peak. */
  @Test
  void producerIdsAndGroupMembersWithoutEndFillNeitherMemoryNorDisk() throws Exception {
    KafkaWire.Dialer writer = join("writer");
    KafkaWire.Dialer joiner = join("joiner");
    long end = System.nanoTime() + Duration.ofMinutes(4).toNanos();
    try (var idle = new KafkaProducer<String, byte[]>(as("shop").producer())) {
      idle.send(new ProducerRecord<>(REPORTS, "x", new byte[1])).get();

      var joins =
          CompletableFuture.runAsync(
              () -> repeat(joiner, end, HostileRequests::joinAndLeave),
              task -> new Thread(task).start());
      repeat(writer, end, HostileRequests::writeAsANewProducer);
      joins.get();

      idle.send(new ProducerRecord<>(REPORTS, "x", new byte[1])).get();
    }
    try (Stream<Path> files = Files.walk(sites.directory(JoinedSites.SERVER))) {
      long bytes = files.mapToLong(file -> file.toFile().length()).sum();
      System.out.println("MiB on the server's disk: " + (bytes >> 20));
      assertThat(bytes).isLessThan(1 << 30);
    }
  }

  private void repeat(KafkaWire.Dialer site, long end, Attack attack) {
    while (System.nanoTime() < end && broker.isAlive()) {
      try (KafkaWire wire = site.from(address)) {
        while (System.nanoTime() < end) {
          attack.on(wire);
        }
      } catch (IOException e) {
        LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
      }
    }
  }
}
