package io.sealift.system.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.KafkaReporters;
import io.sealift.model.AgentId;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.Endpoint;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.system.cluster.ClusterClient;
import io.sealift.system.harness.JoinedSites;
import io.sealift.system.harness.Role;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Counts the bytes at the network interface of an idle site for each way to Kafka, and then needs
 * the sites. Five agents are real. The other sites only register; some lead to a real agent's
 * ports, and 14 are unreachable.
 */
class IdleSiteIT {
  private static final Duration WINDOW = Duration.ofMinutes(Long.getLong("sealift.minutes", 5));

  /** The last connection of the agent's start ends after five minutes. */
  private static final Duration UNTIL_REST = Duration.ofSeconds(310);

  private static final String SHOP = "shop";
  private static final String HUB = "hub";
  private static final String DEAD = "dead";
  private static final String DIRECT = "direct";
  private static final String PROXIED = "proxied";

  /** The shop uses the tunnel. Hourly reports and daily probes add up to 30 MB to each figure. */
  private static final Map<String, Integer> MAX_MEGABYTES =
      Map.of(DIRECT, 220, SHOP, 220, PROXIED, 400);

  private final SiteNetwork network = new SiteNetwork();
  private final Proxies proxies = new Proxies(network);
  private final Worker registrations = SystemRuntime.INSTANCE.worker("simulated-sites");
  private final List<KafkaReporter> simulated = new ArrayList<>();

  @TempDir Path work;

  @AfterEach
  void stop() {
    registrations.close();
    simulated.forEach(KafkaReporter::abort);
    network.close();
    proxies.close();
  }

  @Test
  @Timeout(4 * 3600)
  void anIdleSiteAmongThirtyIsNearlyFreeAndACopyWakesIt() throws Exception {
    Path disk = DiskImages.write(work.resolve("disk.raw"), 1, 1);
    var _ = startRealSitesWith(disk);
    simulateTheOtherSites(addressOfHub());
    pass(UNTIL_REST);

    assertNearlyFree(megabytesAMonth("30 sites, 14 of them unreachable"));

    sealift("image import %s --region hub --name mail".formatted(disk));
    sealift("image copy mail --to shop,direct,proxied --wait");
    terminal().assertExportIsSame("mail", SHOP, disk);
  }

  @Test
  @Tag("measurement")
  @Timeout(4 * 3600)
  void anIdleSiteIsNearlyFreeAndStillAnswersAtOnce() throws Exception {
    Path disk = DiskImages.write(work.resolve("disk.raw"), 1, 1);
    SealiftProcess dead = startRealSitesWith(disk);
    AgentRegistered hub = addressOfHub();

    pass(UNTIL_REST);
    Map<String, Double> withFive = megabytesAMonth("5 sites");
    simulateTheOtherSites(hub);
    pass(Duration.ofSeconds(30));
    Map<String, Double> withThirty = megabytesAMonth("30 sites, 14 of them unreachable");
    assertThat(agentsOf(SHOP)).isEqualTo(1);

    // Access keys and their withdrawals reach a site in its view. The command waits up to 3 s.
    sealift("account key-create administrator --allow pull");
    Duration view = timeOf("the rest of a view's way", () -> !siteOf(SHOP).hasNonNull("behind"));
    Duration task = timeOf("a whole task", () -> sealift("key create prod --region shop") != null);
    assertADeadAgentIsNoticedWhenItGetsATask(dead, disk);
    assertWithdrawalsEndALongFetch();

    assertNearlyFree(withFive);
    assertNearlyFree(withThirty);
    assertThat(view).isLessThan(Duration.ofSeconds(7));
    assertThat(task).isLessThan(Duration.ofSeconds(3));
  }

  /** Returns the agent of {@link #DEAD}. */
  private SealiftProcess startRealSitesWith(Path disk) throws IOException {
    network.open(work);
    network.start(HUB);
    network.addMachine(DIRECT);
    network.join(DIRECT, SiteNetwork.URL, Map.of());
    network.useDirectKafka(DIRECT);
    Map<String, String> squid = proxies.startSquid();
    proxies.addMachineBehind(Proxies.SQUID, PROXIED);
    network.join(PROXIED, SiteNetwork.URL, squid);
    network.start(Map.of(), Role.agent(DIRECT), Role.agent(PROXIED));
    SealiftProcess dead = network.start(DEAD);
    network.start(SHOP);
    sealift("image import %s --region hub --name web".formatted(disk));
    sealift("image copy web --to shop,dead,direct,proxied --wait");
    return dead;
  }

  private void simulateTheOtherSites(AgentRegistered hub) throws IOException {
    for (int number = 5; number < 30; number++) {
      simulate(hub, number);
    }
  }

  /** They are written in transactions, and a commit does not wake every kind of fetch. */
  private void assertWithdrawalsEndALongFetch() throws Exception {
    List<String> keys = new CopyOnWriteArrayList<>();
    try (TopicReader reader = directives(record -> keys.add(String.valueOf(record.key())))) {
      reader.awaitCaughtUp(ClusterClient.TIMEOUT);
      for (int round = 0; round < 5; round++) {
        String id =
            ClusterClient.accessKey(sealift("account key-create administrator --allow pull")).id();
        sealift("account key-disable administrator " + id);
        Duration time =
            timeOf(
                "the rest of a withdrawal's way",
                () -> keys.stream().anyMatch(key -> key.endsWith(id)));
        assertThat(time).isLessThan(Duration.ofSeconds(7));
      }
    }
  }

  private TopicReader directives(RecordHandler handler) throws IOException {
    return TopicReader.fromBeginning(
        kafkaOf(HUB).withLongFetches(),
        List.of(Topics.DEFAULT.directives()),
        new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE),
        handler);
  }

  private JsonNode siteOf(String region) {
    return terminal().get("/v1/sites").findParents("region").stream()
        .filter(site -> site.path("region").asText().equals(region))
        .findFirst()
        .orElseThrow();
  }

  private void assertADeadAgentIsNoticedWhenItGetsATask(SealiftProcess agent, Path disk) {
    agent.kill();
    sealift("image import %s --region hub --name mail".formatted(disk));
    assertThat(agentsOf(DEAD)).as("nobody has needed it yet").isEqualTo(1);
    sealift("image copy mail --to dead");
    assertThat(timeOf("noticing a dead agent", () -> agentsOf(DEAD) == 0))
        .isLessThan(Duration.ofSeconds(15));
  }

  private Terminal terminal() {
    return network.sites().terminal();
  }

  private JsonNode sealift(String line) {
    return terminal().here(line.split(" ", -1));
  }

  private int agentsOf(String region) {
    return terminal().get("/v1/regions").findParents("agents").stream()
        .filter(each -> each.path("region").asText().equals(region))
        .findFirst()
        .orElseThrow()
        .required("agents")
        .asInt();
  }

  private static Duration timeOf(String what, Callable<Boolean> isDone) {
    long start = System.nanoTime();
    Awaitility.await().atMost(ClusterClient.TIMEOUT).pollDelay(Duration.ZERO).until(isDone);
    Duration time = Duration.ofNanos(System.nanoTime() - start);
    System.out.printf("figure: %s: %.1f s%n", what, time.toMillis() / 1e3);
    return time;
  }

  private static void pass(Duration time) {
    Awaitility.await().forever().pollDelay(time).until(() -> true);
  }

  private long bytes(String site) throws IOException {
    return network.bytes(site, "rx") + network.bytes(site, "tx");
  }

  private Map<String, Double> megabytesAMonth(String when) throws IOException {
    Map<String, Long> before = new TreeMap<>();
    for (String site : MAX_MEGABYTES.keySet()) {
      before.put(site, bytes(site));
    }
    pass(WINDOW);
    Map<String, Double> figures = new TreeMap<>();
    for (Map.Entry<String, Long> site : before.entrySet()) {
      double megabytes =
          (bytes(site.getKey()) - site.getValue()) / 1e6 * Duration.ofDays(30).dividedBy(WINDOW);
      System.out.printf("figure: %s: %s: %.0f MB a month%n", when, site.getKey(), megabytes);
      figures.put(site.getKey(), megabytes);
    }
    return figures;
  }

  private static void assertNearlyFree(Map<String, Double> megabytes) {
    MAX_MEGABYTES.forEach(
        (site, limit) -> assertThat(megabytes.get(site)).as(site).isLessThan(limit));
  }

  private KafkaSettings kafkaOf(String region) throws IOException {
    Path file = work.resolve(region + ".properties");
    KafkaTools.writeSettings(file, network.sites().directory(region).resolve("tls/agent"));
    return new KafkaSettings(
        SiteNetwork.SERVER_ADDRESS + ":" + network.sites().kafkaPort(),
        Files.readAllLines(file).stream()
            .map(line -> line.split(" = ", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
  }

  private AgentRegistered addressOfHub() throws Exception {
    List<String> found = new CopyOnWriteArrayList<>();
    try (TopicReader reader =
        directives(record -> {
          if (record.value() != null && String.valueOf(record.key()).startsWith("address/hub/")) {
            found.add(new String(record.value(), StandardCharsets.UTF_8));
          }
        })) {
      reader.awaitCaughtUp(ClusterClient.TIMEOUT);
    }
    return decode(found.get(0));
  }

  private static AgentRegistered decode(String address) throws MessageFormatException {
    DirectiveMessage message =
        JsonMessageCodec.of(DirectiveMessage.class)
            .decode(address.getBytes(StandardCharsets.UTF_8));
    return ((DirectiveMessage.AgentAddress) message).agent();
  }

  private void simulate(AgentRegistered real, int number) throws IOException {
    RegionId region = new RegionId("shop-" + number);
    JoinedSites sites = network.sites();
    terminal()
        .here(
            sites.on(
                region.value(), sites.add(region.value()) + " --host " + SiteNetwork.UNREACHABLE));
    KafkaReporter reporter = KafkaReporters.of(kafkaOf(region.value()), region);
    simulated.add(reporter);
    AgentRegistered agent =
        real.withRegion(region)
            .withAgentId(AgentId.of(region, 1))
            .withControlEndpoint(
                number < 16 ? real.controlEndpoint() : new Endpoint(SiteNetwork.UNREACHABLE, 9102));
    registrations.repeat(
        Duration.ZERO,
        Duration.ofSeconds(20),
        () -> reporter.register(agent.withAt(Instant.now())));
  }
}
