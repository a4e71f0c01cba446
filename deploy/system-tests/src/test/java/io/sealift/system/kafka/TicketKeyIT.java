package io.sealift.system.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.intake.DirectiveListener;
import io.sealift.agent.kms.local.KnownKeys;
import io.sealift.agent.store.StoreAdmission;
import io.sealift.coordinator.engine.TicketKeyAnnouncer;
import io.sealift.copy.AccountId;
import io.sealift.copy.RegionId;
import io.sealift.copy.SnapshotId;
import io.sealift.copy.StoreId;
import io.sealift.kafka.KafkaHealth;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.TopicProvisioner;
import io.sealift.kafka.TopicReader;
import io.sealift.kafka.Topics;
import io.sealift.protocol.DirectiveMessage;
import io.sealift.protocol.JsonMessageCodec;
import io.sealift.protocol.StoreIdentity;
import io.sealift.standalone.EmbeddedKafka;
import io.sealift.ticket.CoordinatorTime;
import io.sealift.ticket.TicketRefusedException;
import io.sealift.ticket.TicketSigner;
import io.sealift.ticket.TicketVerifier;
import io.sealift.ticket.TransferTicket;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How ticket keys are withdrawn, after an attacker could write the directives topic, too. */
class TicketKeyIT {
  private static final RegionId NORTH = new RegionId("north");
  private static final Duration INTERVAL = Duration.ofMillis(100);
  private static final Duration AT_ONCE = Duration.ofSeconds(5);

  @TempDir Path directory;
  private final KafkaHealth health = new KafkaHealth(new SimpleMeterRegistry());
  private final TicketVerifier agent = new TicketVerifier();
  private EmbeddedKafka kafka;
  private KafkaSettings settings;
  private TopicReader reader;

  @BeforeEach
  void start() throws Exception {
    kafka = new EmbeddedKafka(directory, 0);
    settings = KafkaSettings.of(kafka.bootstrapServers());
    new TopicProvisioner(settings.admin()).provision(List.of(NORTH), (short) 1);
    reader =
        TopicReader.fromBeginning(
            settings,
            List.of(Topics.DIRECTIVES),
            health,
            new DirectiveListener(
                agent,
                new TargetDirectives(NORTH),
                new StoreAdmission(NORTH, new StoreIdentity(new StoreId("st-1"), Optional.empty())),
                new KnownKeys(new RegionId("south")),
                new CoordinatorTime(InstantSource.system(), InstantSource.system()),
                InstantSource.system()));
  }

  @AfterEach
  void stop() {
    reader.close();
    kafka.close();
  }

  private TicketKeyAnnouncer coordinator(TicketSigner signer) throws Exception {
    return TicketKeyAnnouncer.start(settings, signer, health, Clock.systemUTC(), INTERVAL);
  }

  private void write(String key, byte @Nullable [] value) throws Exception {
    try (var producer = new KafkaProducer<String, byte @Nullable []>(settings.producer())) {
      producer.send(new ProducerRecord<>(Topics.DIRECTIVES, key, value)).get();
    }
  }

  private void awaitAccepted(TicketSigner signer, boolean accepted) {
    String ticket =
        signer.sign(
            new TransferTicket.Download(
                new AccountId("acme"),
                NORTH,
                new SnapshotId("s-1"),
                Set.of(),
                signer.now().plusSeconds(600)));
    Awaitility.await()
        .atMost(AT_ONCE)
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
    TicketSigner forged = new TicketSigner("forged");
    DirectiveMessage.TicketKey announcement = forged.announcement();
    write(announcement.key(), JsonMessageCodec.of(DirectiveMessage.class).encode(announcement));
    awaitAccepted(forged, true);
    TicketSigner old = new TicketSigner("coordinator-1");
    coordinator(old).close();
    awaitAccepted(old, true);

    TicketSigner restarted = new TicketSigner("coordinator-1");
    try (TicketKeyAnnouncer running = coordinator(restarted)) {
      assertThat(running).isNotNull();
      awaitAccepted(restarted, true);
      awaitAccepted(old, false);
      awaitAccepted(forged, false);
    }
    write(restarted.announcement().key(), null);
    awaitAccepted(restarted, false);
  }
}
