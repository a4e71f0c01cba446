package io.sealift.system.cluster;

import static io.sealift.system.harness.JvmCluster.NORTH;
import static io.sealift.system.harness.JvmCluster.SOUTH;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.Topics;
import io.sealift.system.harness.JvmCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntryFilter;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.SslAuthenticationException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.errors.TransactionalIdAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePatternFilter;
import org.apache.kafka.common.resource.ResourceType;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A cluster in which each role has its own certificate. Copies run, and Kafka refuses all access
 * that a role does not need.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class AccessRulesIT {
  private static final String AGENT = Principals.agent(new RegionId(NORTH));
  private static final String TASKS = Topics.DEFAULT.copyTasks(new RegionId(NORTH));
  private static final String OTHER_TASKS = Topics.DEFAULT.copyTasks(new RegionId(SOUTH));
  private static final String OTHER_GROUP = Topics.DEFAULT.agentGroup(new RegionId(SOUTH));
  private static final String AGENTS = Topics.DEFAULT.agents(new RegionId(NORTH));
  private static final Duration POLL = Duration.ofSeconds(10);

  private final Path work;
  private final SecuredKafka kafka;
  private final JvmCluster cluster;

  AccessRulesIT(@TempDir Path work) throws Exception {
    this.work = work;
    this.kafka = new SecuredKafka(work.resolve("secured"), "north,south,west");
    this.cluster = JvmCluster.with().kafka(kafka).open(work.resolve("cluster"));
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  private KafkaSettings as(String principal) {
    return kafka.clientOf(principal);
  }

  /** Reads a topic's first records as this role. */
  private void read(String principal, String topic) {
    try (KafkaConsumer<String, byte[]> consumer = new KafkaConsumer<>(as(principal).consumer())) {
      var partitions = consumer.partitionsFor(topic);
      consumer.assign(
          partitions.stream()
              .map(found -> new TopicPartition(found.topic(), found.partition()))
              .toList());
      var _ = consumer.poll(POLL);
    }
  }

  /** Writes a record to a topic as this role. */
  private void write(String principal, String topic) throws Throwable {
    Map<String, Object> properties = as(principal).producer();
    properties.put(ProducerConfig.MAX_BLOCK_MS_CONFIG, 10_000);
    try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(properties)) {
      producer
          .send(new ProducerRecord<>(topic, "probe", "{}".getBytes(StandardCharsets.UTF_8)))
          .get(30, TimeUnit.SECONDS);
    } catch (ExecutionException e) {
      throw e.getCause();
    } catch (KafkaException e) {
      // The producer's own first request may have been refused before the record's.
      throw e.getCause() instanceof AuthorizationException refusal ? refusal : e;
    }
  }

  @Test
  void aCopyRunsUnderTheseRules() throws Exception {
    ClusterClient client = cluster.client();
    Path disk = new TestDisk(3, 5, 6).write(work.resolve("disk.raw"));
    String image = client.importImage(NORTH, "web", disk);
    ObjectNode request = ClusterClient.copy(image, NORTH);
    ClusterClient.withEncrypted(request, SOUTH, client.createKey(SOUTH));
    String job = client.submit(request);
    client.awaitSucceeded(job);

    Path exported =
        client.exportImage(client.imageOf(job, SOUTH), SOUTH, work.resolve("exported.raw"));

    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
  }

  @ParameterizedTest
  @MethodSource("rights")
  void rightsThatAreTakenAwayAreMissedAloudAndCopiesGoOnWhenTheyAreBack(Set<ResourceType> rights)
      throws Exception {
    ClusterClient client = cluster.client();
    // A disk and a name for each run: a copy that the target already has would end at once.
    Path disk = new TestDisk(4 + rights.size(), 3, 4).write(work.resolve("slow.raw"));
    String image = client.importImage(NORTH, "slow-" + rights.size(), disk);
    String job =
        client.submit(ClusterClient.copy(image, NORTH, SOUTH).put("maxBytesPerSecond", 3 << 20));
    client.awaitState(job, SOUTH, "CREATING");
    assertThat(client.whyNotReady()).isEmpty();

    try {
      takeAway(Principals.COORDINATOR, rights);
      takeAway(Principals.agent(new RegionId(SOUTH)), rights);
      Awaitility.await().atMost(ClusterClient.TIMEOUT).untilAsserted(this::assertMissedAloud);
    } finally {
      kafka.initKafka();
    }
    client.awaitSucceeded(job);
    Path exported =
        client.exportImage(client.imageOf(job, SOUTH), SOUTH, work.resolve(job + ".raw"));
    assertThat(Files.mismatch(disk, exported)).isEqualTo(-1);
    Awaitility.await()
        .atMost(ClusterClient.TIMEOUT)
        .until(() -> client.whyNotReady().isEmpty() && cluster.isReady(SOUTH, 1));
  }

  private void assertMissedAloud() throws Exception {
    assertThat(cluster.client().whyNotReady()).contains("Not authorized");
    assertThat(cluster.coordinatorMetrics().value("sealift_engine_owner")).isZero();
    assertThat(cluster.coordinatorMetrics().value("sealift_kafka_problems")).isPositive();
    assertThat(cluster.metrics(SOUTH, 1).value("sealift_kafka_problems")).isPositive();
    assertThat(cluster.isReady(SOUTH, 1)).isFalse();
    assertThat(cluster.isReady(NORTH, 1)).isTrue();
  }

  static List<Set<ResourceType>> rights() {
    return List.of(
        Set.of(ResourceType.TOPIC), Set.of(ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID));
  }

  private void takeAway(String principal, Set<ResourceType> rights) throws Exception {
    AccessControlEntryFilter all =
        new AccessControlEntryFilter(
            "User:" + principal, null, AclOperation.ANY, AclPermissionType.ANY);
    try (Admin admin = Admin.create(as(Principals.ADMIN).admin())) {
      admin
          .deleteAcls(
              rights.stream()
                  .map(type -> new ResourcePatternFilter(type, null, PatternType.ANY))
                  .map(resources -> new AclBindingFilter(resources, all))
                  .toList())
          .all()
          .get(30, TimeUnit.SECONDS);
    }
  }

  @Test
  void preparingKafkaAgainChangesNothingAndSaysSo() {
    assertThat(kafka.initKafka()).isEqualTo("nothing to do: all topics and access rules exist\n");
  }

  @Test
  void aRegionThatIsGoneLeavesNothingBehind() throws Exception {
    Set<Object> before = kafka.contents();
    kafka.initKafkaFor("north,south,west,east");
    assertThat(kafka.contents()).hasSizeGreaterThan(before.size()).containsAll(before);

    String said = kafka.initKafka("--remove", "east");

    assertThat(kafka.contents()).containsExactlyInAnyOrderElementsOf(before);
    assertThat(said)
        .contains("deleted topic sealift.copy-tasks.east\n")
        .contains("deleted rule: User:agent-east may READ TOPIC sealift.directives\n")
        .doesNotContain("not needed");
  }

  @Test
  void anAgentReadsItsOwnRegionsTasksAndNoOthers() {
    assertThatCode(() -> read(AGENT, TASKS)).doesNotThrowAnyException();
    assertThatThrownBy(() -> read(AGENT, OTHER_TASKS))
        .isInstanceOf(TopicAuthorizationException.class);
    assertThatThrownBy(() -> read(AGENT, Topics.DEFAULT.journal()))
        .isInstanceOf(TopicAuthorizationException.class);
    assertThatThrownBy(() -> read(AGENT, Topics.DEFAULT.copyRequests()))
        .isInstanceOf(TopicAuthorizationException.class);
  }

  @Test
  void anAgentRegistersAndReportsForItsOwnRegionAlone() {
    RegionId other = new RegionId(SOUTH);
    for (String topic : List.of(AGENTS, Topics.DEFAULT.reports(new RegionId(NORTH)))) {
      assertThatCode(() -> write(AGENT, topic)).as(topic).doesNotThrowAnyException();
    }
    for (String topic : List.of(Topics.DEFAULT.agents(other), Topics.DEFAULT.reports(other))) {
      assertThatThrownBy(() -> write(AGENT, topic))
          .as(topic)
          .isInstanceOf(TopicAuthorizationException.class);
    }
    for (String topic : List.of(Topics.DEFAULT.agents(other), Topics.DEFAULT.reports(other))) {
      assertThatThrownBy(() -> read(AGENT, topic)).isInstanceOf(TopicAuthorizationException.class);
    }
  }

  @Test
  void anAgentReadsOnlyItsOwnViewAndWritesNone() {
    String own = Topics.DEFAULT.views(new RegionId(NORTH));
    assertThatCode(() -> read(AGENT, own)).doesNotThrowAnyException();
    assertThatThrownBy(() -> read(AGENT, Topics.DEFAULT.views(new RegionId(SOUTH))))
        .isInstanceOf(TopicAuthorizationException.class);
    assertThatThrownBy(() -> write(AGENT, own)).isInstanceOf(TopicAuthorizationException.class);
  }

  @Test
  void anAgentJoinsNoOtherRegionsGroup() {
    try (KafkaShareConsumer<String, byte[]> consumer =
        new KafkaShareConsumer<>(as(AGENT).shareConsumer(OTHER_GROUP))) {
      consumer.subscribe(List.of(TASKS));
      assertThatThrownBy(() -> consumer.poll(POLL)).isInstanceOf(GroupAuthorizationException.class);
    }
  }

  @Test
  void anAgentSetsNoOtherRegionsLocks() {
    try (Admin admin = Admin.create(as(AGENT).admin())) {
      var change =
          admin.incrementalAlterConfigs(
              Map.of(
                  new ConfigResource(ConfigResource.Type.GROUP, OTHER_GROUP),
                  List.of(
                      new AlterConfigOp(
                          new ConfigEntry("share.record.lock.duration.ms", "5000"),
                          AlterConfigOp.OpType.SET))));
      assertThatThrownBy(() -> change.all().get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(GroupAuthorizationException.class);
    }
  }

  @Test
  void anAgentWritesNeitherTasksNorDirectivesNorTheJournal() {
    for (String topic :
        List.of(TASKS, OTHER_TASKS, Topics.DEFAULT.directives(), Topics.DEFAULT.journal())) {
      assertThatThrownBy(() -> write(AGENT, topic))
          .as(topic)
          .isInstanceOf(TopicAuthorizationException.class);
    }
  }

  @Test
  void aProducerWritesRequestsAndReadsEventsAndNothingElse() {
    assertThatCode(() -> write(Principals.PRODUCER, Topics.DEFAULT.copyRequests()))
        .doesNotThrowAnyException();
    assertThatCode(() -> read(Principals.PRODUCER, Topics.DEFAULT.jobEvents()))
        .doesNotThrowAnyException();
    for (String topic :
        List.of(TASKS, Topics.DEFAULT.directives(), Topics.DEFAULT.commands(), AGENTS)) {
      assertThatThrownBy(() -> write(Principals.PRODUCER, topic))
          .as(topic)
          .isInstanceOf(TopicAuthorizationException.class);
      assertThatThrownBy(() -> read(Principals.PRODUCER, topic))
          .as(topic)
          .isInstanceOf(TopicAuthorizationException.class);
    }
    assertThatThrownBy(() -> read(Principals.PRODUCER, Topics.DEFAULT.copyRequests()))
        .isInstanceOf(TopicAuthorizationException.class);
  }

  @Test
  void aProducerThatWritesWithoutEndIsSlowedDown() throws Exception {
    var large =
        new ProducerRecord<String, byte[]>(Topics.DEFAULT.copyRequests(), new byte[512 << 10]);
    double delay = 0;
    try (var producer = new KafkaProducer<String, byte[]>(as(Principals.PRODUCER).producer())) {
      for (int sent = 0; delay == 0 && sent < 200; sent++) {
        producer.send(large).get();
        delay =
            producer.metrics().values().stream()
                .filter(each -> each.metricName().name().equals("produce-throttle-time-max"))
                .mapToDouble(each -> (double) each.metricValue())
                .sum();
      }
    }
    assertThat(delay).isPositive();
  }

  @Test
  void aProducerFollowsEventsInAGroupOfUsers() {
    try (KafkaConsumer<String, byte[]> consumer =
            new KafkaConsumer<>(as(Principals.PRODUCER).consumer("sealift.users.me"));
        KafkaConsumer<String, byte[]> intruder =
            new KafkaConsumer<>(as(Principals.PRODUCER).consumer(Topics.DEFAULT.engineGroup()))) {
      consumer.subscribe(List.of(Topics.DEFAULT.jobEvents()));
      assertThatCode(() -> consumer.poll(POLL)).doesNotThrowAnyException();
      intruder.subscribe(List.of(Topics.DEFAULT.jobEvents()));
      assertThatThrownBy(() -> intruder.poll(POLL)).isInstanceOf(GroupAuthorizationException.class);
    }
  }

  @Test
  void onlyACoordinatorTakesTheJournalsTransactionalId() {
    try (KafkaProducer<String, byte[]> producer =
        new KafkaProducer<>(
            as(AGENT).transactionalProducer(Topics.DEFAULT.journalTransactionalId()))) {
      assertThatThrownBy(producer::initTransactions)
          .isInstanceOf(TransactionalIdAuthorizationException.class);
    }
  }

  @Test
  void aMonitorDescribesAndDoesNotRead() throws Exception {
    try (Admin admin = Admin.create(as(Principals.MONITOR).admin())) {
      assertThat(admin.listTopics().names().get(30, TimeUnit.SECONDS))
          .contains(Topics.DEFAULT.journal(), TASKS, OTHER_TASKS);
      assertThatThrownBy(() ->
              admin
                  .createTopics(List.of(new NewTopic("probe", 1, (short) 1)))
                  .all()
                  .get(30, TimeUnit.SECONDS))
          .hasCauseInstanceOf(AuthorizationException.class)
          .cause()
          .isInstanceOfAny(TopicAuthorizationException.class, ClusterAuthorizationException.class);
    }
    assertThatThrownBy(() -> read(Principals.MONITOR, Topics.DEFAULT.jobEvents()))
        .isInstanceOf(TopicAuthorizationException.class);
    assertThatThrownBy(() -> write(Principals.MONITOR, Topics.DEFAULT.reports(new RegionId(NORTH))))
        .isInstanceOf(AuthorizationException.class);
  }

  @Test
  void nobodyIsHeardWithoutACertificate() {
    try (Admin admin = Admin.create(kafka.stranger().admin())) {
      assertThatThrownBy(() -> admin.listTopics().names().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"expired", "of another authority", "signed by itself", "for servers only"})
  void nobodyIsHeardWithABadCertificate(String defect) throws Exception {
    BadCertificates bad =
        new BadCertificates(
            Files.createTempDirectory(work, "bad"), kafka.authority(), Principals.ADMIN);
    Path shown = bad.write(bad.of(defect));

    try (Admin admin = Admin.create(kafka.showing(shown).admin())) {
      assertThatThrownBy(() -> admin.listTopics().names().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }

  @Test
  void olderTlsIsNotSpoken() throws Exception {
    Map<String, Object> older = new HashMap<>(as(Principals.ADMIN).admin());
    older.put("ssl.protocol", "TLSv1.2");
    older.put("ssl.enabled.protocols", "TLSv1.2");

    try (Admin admin = Admin.create(older)) {
      assertThatThrownBy(() -> admin.listTopics().names().get(60, TimeUnit.SECONDS))
          .hasCauseInstanceOf(SslAuthenticationException.class);
    }
  }
}
