package io.sealift.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.intake.KafkaReporter;
import io.sealift.agent.intake.KafkaReporters;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.engine.CopyRequestAuthenticator;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.KafkaCommandSender;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Operation;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.TopicProvisioner;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.OperationState;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.TraceParentFactory;
import io.sealift.system.kafka.TopicDamage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClassicGroupState;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The engine on a real broker: commands are decided by one coordinator, survive it, and are known
 * when read again.
 */
class JobEngineIT {
  private static final RegionId REGION = new RegionId("east");
  private static final RegionId ADDED = new RegionId("west");
  @TempDir private Path directory;
  private final KafkaHealth health =
      new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);

  private final TraceParentFactory traces = new TraceParentFactory();

  private CopyRequestAuthenticator authenticator =
      (state, headers, value, now) -> TestEngine.ACCOUNT;

  private TestEngine engine(KafkaSettings kafka, String id) throws IOException {
    return engine(kafka, id, Set.of(REGION));
  }

  private TestEngine engine(KafkaSettings kafka, String id, Set<RegionId> regions)
      throws IOException {
    return TestEngine.start(directory, kafka, id, regions, health, authenticator);
  }

  @Test
  void aStandbyTakesOverAndKnowsWhatWasDecided() throws Exception {
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      ClusterStateReplica replica = new ClusterStateReplica();
      try (KafkaCommandSender sender = TestEngine.sender(kafka);
          TopicReader reader =
              TopicReader.fromBeginning(
                  kafka,
                  List.of(Topics.DEFAULT.journal()),
                  health,
                  new JournalFollower(replica, sender::onEntity))) {
        String first;
        try (TestEngine engine = engine(kafka, "coordinator-1")) {
          CommandOutcome made =
              sender
                  .send(
                      TestEngine.ACCOUNT,
                      traces.newTrace(),
                      new Command.CreateKey(
                          "east", Optional.of("a key"), Optional.empty(), Optional.empty()))
                  .get();
          first = made.subject().orElseThrow();
          assertThat(engine.isOwner()).isTrue();
        }
        try (TestEngine standby = engine(kafka, "coordinator-2")) {
          Awaitility.await().atMost(Duration.ofSeconds(30)).until(standby::isOwner);
          CommandOutcome refused =
              sender.send(TestEngine.ACCOUNT, traces.newTrace(), createKey("west")).get();
          assertThat(refused.refusal().orElseThrow().message()).startsWith("region: ");
          assertThat(
                  replica.<Optional<Operation>>read(
                      state -> state.find(Operation.class, Operation.KIND + first)))
              .isPresent();
        }
        assertThat(reader.failure()).isEmpty();
      }
    }
  }

  @Test
  void aCoordinatorThatJoinsOrLeavesDoesNotInterruptTheOwner() throws Exception {
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      try (TestEngine owner = engine(kafka, "coordinator-5")) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(owner::isOwner);
        int before = claims(kafka);
        try (TestEngine first = engine(kafka, "coordinator-1");
            TestEngine last = engine(kafka, "coordinator-9")) {
          awaitMembers(kafka, 3);
          assertThat(first.isOwner() || last.isOwner()).isFalse();
        }
        awaitMembers(kafka, 1);

        assertThat(owner.isOwner()).isTrue();
        assertThat(claims(kafka)).isEqualTo(before);
      }
    }
  }

  /** Waits for the group. The owner has records to decide at every moment of its changes. */
  private static void awaitMembers(KafkaSettings kafka, int count) {
    try (Admin admin = Admin.create(kafka.admin());
        KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.producer())) {
      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .pollInterval(Duration.ofMillis(5))
          .untilAsserted(() -> {
            producer.send(new ProducerRecord<>(Topics.DEFAULT.copyRequests(), new byte[1])).get();
            ClassicGroupDescription group =
                admin
                    .describeClassicGroups(List.of(Topics.DEFAULT.engineGroup()))
                    .all()
                    .get()
                    .values()
                    .iterator()
                    .next();
            assertThat(group.state()).isEqualTo(ClassicGroupState.STABLE);
            assertThat(group.members()).hasSize(count);
          });
    }
  }

  @Test
  void theLargestRecordThatKafkaTakesHoldsNothingUp() throws Exception {
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      byte[] garbage = new byte[KafkaSettings.MAX_RECORD_BYTES - 100];
      Map<String, Object> sending = kafka.producer();
      sending.put(ProducerConfig.MAX_REQUEST_SIZE_CONFIG, 2 * garbage.length);
      try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(sending)) {
        for (String input :
            List.of(
                Topics.DEFAULT.copyRequests(),
                Topics.DEFAULT.agents(REGION),
                Topics.DEFAULT.reports(REGION))) {
          byte[] value =
              input.equals(Topics.DEFAULT.copyRequests()) ? garbage : new byte[(1 << 20) - 100];
          producer.send(new ProducerRecord<>(input, "garbage", value)).get();
        }
      }

      decide(kafka, createKey("east"));

      try (TestEngine engine = engine(kafka, "coordinator-2")) {
        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .untilAsserted(() ->
                assertThat(TopicRecords.read(kafka, Topics.DEFAULT.deadLetters()).records())
                    .extracting(letter -> TopicRecords.header(letter, "sealift-topic"))
                    .containsExactlyInAnyOrder(
                        Topics.DEFAULT.copyRequests(),
                        Topics.DEFAULT.agents(REGION),
                        Topics.DEFAULT.reports(REGION)));
        assertThat(engine.engine().failure()).isEmpty();
      }
    }
  }

  @Test
  void aCommandThatKafkaDidNotTakeInTimeIsNotSentLater() throws Exception {
    Command.CreateKey command = createKey("east");
    EmbeddedKafka broker = new EmbeddedKafka(directory, 0);
    KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
    new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
    broker.close();
    try (KafkaCommandSender sender = TestEngine.sender(kafka)) {
      List<CompletableFuture<CommandOutcome>> refused =
          List.of(
              sender.send(TestEngine.ACCOUNT, traces.newTrace(), command),
              sender.send(TestEngine.ACCOUNT, traces.newTrace(), command));
      for (CompletableFuture<CommandOutcome> outcome : refused) {
        assertThat(outcome)
            .failsWithin(Duration.ofSeconds(30))
            .withThrowableThat()
            .withMessageContaining("Kafka did not accept the command");
      }
      broker = new EmbeddedKafka(directory, 0);
      // Until the producer has reconnected, further commands are refused too.
      Awaitility.await()
          .atMost(Duration.ofMinutes(1))
          .untilAsserted(() ->
              assertThat(sender.send(TestEngine.ACCOUNT, traces.newTrace(), command))
                  .failsWithin(Duration.ofSeconds(30))
                  .withThrowableThat()
                  .withMessageContaining("no decision arrived"));

      Awaitility.await()
          .atMost(Duration.ofSeconds(30))
          .until(() -> !TopicRecords.read(kafka, Topics.DEFAULT.commands()).json().isEmpty());
      assertThat(TopicRecords.read(kafka, Topics.DEFAULT.commands()).json()).hasSize(1);
    } finally {
      broker.close();
    }
  }

  @Test
  void anOwnerThatHangsSaysSo() throws Exception {
    CompletableFuture<AccountId> signer = new CompletableFuture<>();
    authenticator = (state, headers, value, now) -> signer.join();
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      try (TestEngine engine = engine(kafka, "coordinator-1")) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(engine::isOwner);
        try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.producer())) {
          producer.send(new ProducerRecord<>(Topics.DEFAULT.copyRequests(), new byte[1])).get();
        }
        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> engine.engine().stallReason().isPresent());

        signer.complete(TestEngine.ACCOUNT);

        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .until(() -> engine.engine().stallReason().isEmpty());
      } finally {
        signer.complete(TestEngine.ACCOUNT);
      }
    }
  }

  @Test
  void anOwnerThatClaimsAndFailsInTurnsIsInTroubleUntilItDecides() throws Exception {
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka =
          new KafkaSettings(broker.bootstrapServers(), Map.of("max.block.ms", "500"));
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      try (Admin admin = Admin.create(kafka.admin())) {
        admin.deleteTopics(List.of(Topics.DEFAULT.jobEvents())).all().get();
      }
      try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.producer())) {
        producer.send(new ProducerRecord<>(Topics.DEFAULT.copyRequests(), new byte[1])).get();
      }
      try (TestEngine engine = engine(kafka, "coordinator-1")) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> health.problem().isPresent());
        int seen = claims(kafka);
        while (claims(kafka) < seen + 2) {
          assertThat(health.problem()).isPresent();
        }

        new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);

        Awaitility.await().atMost(Duration.ofSeconds(30)).until(() -> health.problem().isEmpty());
        assertThat(engine.isOwner()).isTrue();
      }
    }
  }

  private static int claims(KafkaSettings kafka) {
    return TopicRecords.read(kafka, Topics.DEFAULT.journal()).keysWritten(EngineClaim.KEY).size();
  }

  @Test
  void offsetsThatKafkaForgotToCommitHoldNothingUp() throws Exception {
    Command.CreateKey command = createKey("east");
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION), (short) 1);
      // Offsets of several inputs are committed together, and there is one that has none.
      try (KafkaProducer<String, byte[]> producer = new KafkaProducer<>(kafka.producer())) {
        for (String input :
            List.of(Topics.DEFAULT.agents(REGION), Topics.DEFAULT.reports(REGION))) {
          producer.send(new ProducerRecord<>(input, "unreadable", new byte[1])).get();
        }
      }
      decide(kafka, command);
    }
    TopicDamage damage = new TopicDamage(directory);
    damage.cutLast("__consumer_offsets");
    damage.cutLast(Topics.DEFAULT.journal());

    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      decide(KafkaSettings.of(broker.bootstrapServers()), command);
    }
  }

  @Test
  void aCoordinatorThatIsBackAtOnceWithAnotherRegionHearsItsAgents() throws Exception {
    try (EmbeddedKafka broker = new EmbeddedKafka(directory, 0)) {
      KafkaSettings kafka = KafkaSettings.of(broker.bootstrapServers());
      new TopicProvisioner(kafka).provision(List.of(REGION, ADDED), (short) 1);
      try (TestEngine engine = engine(kafka, "coordinator-1")) {
        Awaitility.await().atMost(Duration.ofSeconds(30)).until(engine::isOwner);
      }
      ClusterStateReplica replica = new ClusterStateReplica();
      try (TestEngine engine = engine(kafka, "coordinator-1", Set.of(REGION, ADDED));
          KafkaCommandSender sender = TestEngine.sender(kafka);
          TopicReader reader =
              TopicReader.fromBeginning(
                  kafka,
                  List.of(Topics.DEFAULT.journal()),
                  health,
                  new JournalFollower(replica, sender::onEntity))) {
        Command.CreateKey command = createKey(ADDED.value());
        CopyJobId operation =
            new CopyJobId(
                sender
                    .send(TestEngine.ACCOUNT, traces.newTrace(), command)
                    .get()
                    .subject()
                    .orElseThrow());

        reportKey(kafka, operation);

        Awaitility.await()
            .atMost(Duration.ofSeconds(30))
            .until(() ->
                replica
                    .read(state -> state.find(Operation.class, Operation.KIND + operation))
                    .filter(found -> found.state() == OperationState.SUCCEEDED)
                    .isPresent());
        assertThat(engine.isOwner()).isTrue();
        assertThat(reader.failure()).isEmpty();
      }
    }
  }

  /** Says, as an agent of the added region, that the operation's key is made. */
  private void reportKey(KafkaSettings kafka, CopyJobId operation) {
    AgentId agent = new AgentId("west-1");
    try (KafkaReporter reporter = KafkaReporters.of(kafka, ADDED)) {
      reporter.sendBestEffort(
          new ReportMessage.KeyChanged(
              new TaskHeader(new TaskId("t-1"), 1, operation, ADDED),
              new AttemptId("a-1"),
              agent,
              new KeyDescription(
                  new KeyId("key-1"),
                  ADDED,
                  Optional.of(TestEngine.ACCOUNT),
                  KeyState.ENABLED,
                  1,
                  "",
                  Instant.EPOCH,
                  Optional.empty(),
                  Optional.empty(),
                  0)));
    }
  }

  /** Starts another engine, which decides the command. */
  private void decide(KafkaSettings kafka, Command command) throws Exception {
    ClusterStateReplica replica = new ClusterStateReplica();
    try (KafkaCommandSender sender = TestEngine.sender(kafka);
        TopicReader reader =
            TopicReader.fromBeginning(
                kafka,
                List.of(Topics.DEFAULT.journal()),
                health,
                new JournalFollower(replica, sender::onEntity));
        TestEngine engine = engine(kafka, "coordinator-1")) {
      Awaitility.await().atMost(Duration.ofSeconds(30)).until(engine::isOwner);
      CommandOutcome made =
          sender.send(TestEngine.ACCOUNT, traces.newTrace(), command).get(30, TimeUnit.SECONDS);
      assertThat(made.subject()).isPresent();
      assertThat(reader.failure()).isEmpty();
    }
  }

  private static Command.CreateKey createKey(String region) {
    return new Command.CreateKey(region, Optional.empty(), Optional.empty(), Optional.empty());
  }
}
