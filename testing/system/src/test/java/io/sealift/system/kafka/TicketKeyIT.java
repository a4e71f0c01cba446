package io.sealift.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.intake.DirectiveListener;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.app.broker.BrokerTlsSettings;
import io.sealift.app.broker.EmbeddedKafka;
import io.sealift.coordinator.engine.TicketKeyAnnouncer;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.KafkaTopicClients;
import io.sealift.net.kafka.Principals;
import io.sealift.net.kafka.TopicReader;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.system.installation.PageCommands;
import io.sealift.system.process.KafkaTools;
import io.sealift.system.process.Workplace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How ticket keys are withdrawn, after an attacker could write the directives topic, too. */
class TicketKeyIT {
  private static final RegionId NORTH = new RegionId("north");
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  @TempDir Path directory;
  private final KafkaHealth health =
      new KafkaHealth(new SimpleMeterRegistry(), SystemRuntime.INSTANCE);
  private final TicketVerifier agent = new TicketVerifier(SystemRuntime.INSTANCE.monotonic());
  private EmbeddedKafka kafka;
  private KafkaSettings settings;
  private TopicReader reader;
  private Workplace operator;

  @BeforeEach
  void start() throws Exception {
    startKafkaAsTheManualSays();
    reader =
        TopicReader.fromBeginning(
            clientOf(Principals.agent(NORTH)),
            List.of(Topics.DEFAULT.directives()),
            health,
            new DirectiveListener(
                agent,
                new TargetDirectives(SystemRuntime.INSTANCE, NORTH),
                new StoreAcceptanceTracker(
                    SystemRuntime.INSTANCE,
                    NORTH,
                    new StoreIdentity(new StoreId("st-1"), Optional.empty())),
                new KeyDirectiveTracker(new RegionId("south")),
                new CoordinatorTimeEstimator(InstantSource.system(), InstantSource.system()),
                InstantSource.system()));
  }

  private void startKafkaAsTheManualSays() throws IOException {
    operator = KafkaTools.install(directory, Map.of());
    String[] commands =
        PageCommands.find(
                "reference/kafka.md", "init certificates --dir", "=kafka-1", "=127.0.0.1,localhost")
            .split("\n(?=sealift)", 2);
    operator.run(commands[0]);
    Path broker = directory.resolve("tls/broker-1");
    kafka =
        EmbeddedKafka.startSecured(
            Files.createDirectory(directory.resolve("kafka")),
            "127.0.0.1",
            0,
            Optional.empty(),
            new BrokerTlsSettings(broker.resolve("kafka.pem"), broker.resolve("ca.pem")));
    KafkaTools.writeSettings(directory.resolve("admin.properties"), Path.of("tls/admin"));
    operator.run(
        commands[1].replace("kafka-1:9092", kafka.bootstrapServers()) + " --replication-factor 1");
    settings = clientOf(Principals.COORDINATOR);
  }

  private KafkaSettings clientOf(String role) throws IOException {
    Path file = directory.resolve(role + ".properties");
    KafkaTools.writeSettings(file, directory.resolve("tls").resolve(role));
    return new KafkaSettings(
        kafka.bootstrapServers(),
        Files.readAllLines(file).stream()
            .map(line -> line.split(" = ", 2))
            .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
  }

  @AfterEach
  void stop() {
    reader.close();
    kafka.close();
  }

  private TicketKeyAnnouncer coordinator(TicketSigner signer) throws Exception {
    return TicketKeyAnnouncer.start(
        new KafkaTopicClients(settings, health),
        signer,
        new ClusterStateReplica(),
        SystemRuntime.INSTANCE,
        INTERVAL);
  }

  private void write(String key, byte[] value) throws Exception {
    try (var producer = new KafkaProducer<String, byte[]>(settings.producer())) {
      producer.send(new ProducerRecord<>(Topics.DEFAULT.directives(), key, value)).get();
    }
  }

  private void awaitAccepted(TicketSigner signer, boolean accepted) {
    String ticket =
        signer.sign(
            new TransferTicket.Download(
                new AccountId("acme"),
                NORTH,
                new SnapshotId("s-1"),
                DiskDigest.of(new byte[32]),
                Set.of(),
                signer.now().plusSeconds(600)));
    Awaitility.await()
        .atMost(TIMEOUT)
        .untilAsserted(() -> assertThat(isAccepted(ticket)).isEqualTo(accepted));
  }

  private boolean isAccepted(String ticket) {
    try {
      agent.verify(ticket);
      return true;
    } catch (TicketRefusedException e) {
      return false;
    }
  }

  @Test
  void aRestartWithdrawsTheOldKeyAndForgedOnesAndARemovedRecordItsKey() throws Exception {
    TicketSigner forged = new TicketSigner("forged", SystemRuntime.INSTANCE.monotonic());
    DirectiveMessage.TicketKey announcement = forged.announcement();
    write(
        announcement.key(), JsonMessageCodec.stamping(DirectiveMessage.class).encode(announcement));
    awaitAccepted(forged, true);
    TicketSigner old = new TicketSigner("coordinator-1", SystemRuntime.INSTANCE.monotonic());
    coordinator(old).close();
    awaitAccepted(old, true);

    TicketSigner restarted = new TicketSigner("coordinator-1", SystemRuntime.INSTANCE.monotonic());
    try (TicketKeyAnnouncer running = coordinator(restarted)) {
      assertThat(running).isNotNull();
      awaitAccepted(restarted, true);
      awaitAccepted(old, false);
      awaitAccepted(forged, false);
    }
    String key = restarted.announcement().key();
    String[] commands =
        PageCommands.find(
                "reference/operations.md",
                "null.marker",
                "HOST:PORT",
                kafka.bootstrapServers(),
                "ticket-key/ID",
                key)
            .split("\n(?=echo)", 2);
    // On a busy machine, five seconds may end before the first record.
    assertThat(operator.run(commands[0].replace("-ms 5000", "-ms 120000 --max-messages 1")))
        .startsWith("ticket-key/");
    awaitAccepted(restarted, true);
    operator.run(commands[1]);
    awaitAccepted(restarted, false);
  }
}
