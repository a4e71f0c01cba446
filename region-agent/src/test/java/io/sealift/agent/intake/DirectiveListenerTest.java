package io.sealift.agent.intake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.sealift.agent.attempt.TargetDirectives;
import io.sealift.agent.kms.local.KeyDirectiveTracker;
import io.sealift.agent.store.StoreAcceptanceTracker;
import io.sealift.model.AccessRight;
import io.sealift.model.AccountId;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.model.StoreId;
import io.sealift.model.digest.DiskDigest;
import io.sealift.net.kafka.RecordAgeEstimator;
import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentRegistry;
import io.sealift.protocol.message.DirectiveMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.StoreIdentity;
import io.sealift.protocol.ticket.CoordinatorTimeEstimator;
import io.sealift.protocol.ticket.TicketRefusedException;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.protocol.ticket.TicketVerifier;
import io.sealift.protocol.ticket.TransferTicket;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** How ticket keys and rights come and go by records of the directives topic. */
class DirectiveListenerTest {
  private static final RegionId SOUTH = new RegionId("south");
  private static final AccessRight ACCESS_KEY = AccessRight.accessKey("ak-1");
  private final JsonMessageCodec<DirectiveMessage> codec =
      JsonMessageCodec.stamping(DirectiveMessage.class);
  private final TicketVerifier tickets = new TicketVerifier(SystemRuntime.INSTANCE.monotonic());
  private final TicketSigner signer = new TicketSigner("c1", SystemRuntime.INSTANCE.monotonic());
  private final String ticket =
      signer.sign(
          new TransferTicket.Download(
              new AccountId("acme"),
              SOUTH,
              new SnapshotId("s-1"),
              DiskDigest.of(new byte[32]),
              Set.of(ACCESS_KEY),
              Instant.now().plusSeconds(600)));
  private final TargetDirectives directives = new TargetDirectives(SystemRuntime.INSTANCE, SOUTH);
  private final KeyDirectiveTracker keyDirectives = new KeyDirectiveTracker(SOUTH);
  private final DirectiveListener listener =
      new DirectiveListener(
          tickets,
          directives,
          new StoreAcceptanceTracker(
              SystemRuntime.INSTANCE,
              SOUTH,
              new StoreIdentity(new StoreId("st-1"), Optional.empty())),
          keyDirectives,
          new CoordinatorTimeEstimator(InstantSource.system(), InstantSource.system()),
          InstantSource.system());

  private void record(String key, @Nullable DirectiveMessage message) {
    byte @Nullable [] value = message == null ? null : codec.encode(message);
    listener.handle(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 7, key, value));
  }

  private void isRefused(String reason) {
    assertThatExceptionOfType(TicketRefusedException.class)
        .isThrownBy(() -> tickets.verify(ticket))
        .withMessage(reason);
  }

  @Test
  void aTicketKeyIsGoodUntilItsRecordIsRemoved() throws Exception {
    record("ticket-key/c1", signer.announcement());
    assertThat(tickets.verify(ticket)).isInstanceOf(TransferTicket.Download.class);

    record("ticket-key/c1", null);

    isRefused("ticket is signed by an unknown key");
  }

  @Test
  void aTicketKeyUnderAnotherRecordsKeyIsRefusedBecauseNobodyCouldWithdrawIt() {
    record("j-1", signer.announcement());
    record("ticket-key/c2", signer.announcement());

    isRefused("ticket is signed by an unknown key");
  }

  @Test
  void aRightIsWithdrawnAsLongAsItsRecordIsThere() throws Exception {
    record("ticket-key/c1", signer.announcement());
    record("withdrawn/access-key/ak-1", new DirectiveMessage.RightWithdrawn(ACCESS_KEY));
    isRefused("ticket needs access-key/ak-1, which was withdrawn");

    record("withdrawn/access-key/ak-1", null);

    assertThat(tickets.verify(ticket).rights()).containsExactly(ACCESS_KEY);
  }

  @Test
  void aKeyThatNobodyAnnouncesAnyMoreIsForgottenWithoutItsTombstone() throws Exception {
    TicketSigner successor = new TicketSigner("c2", SystemRuntime.INSTANCE.monotonic());
    record("ticket-key/c1", signer.announcement());
    for (int i = 0; i < DirectiveMessage.TicketKey.MISSED_ANNOUNCEMENTS; i++) {
      record("ticket-key/c2", successor.announcement());
    }
    assertThat(tickets.knowsSignerOf(ticket)).isTrue();

    record("ticket-key/c2", successor.announcement());

    isRefused("ticket is signed by an unknown key");
  }

  @Test
  void aKeyInARecreatedTopicIsNewEvenIfTheBrokersClockIsWrong() throws Exception {
    InstantSource clock = InstantSource.system();
    RecordHandler first =
        new AgentRegistryUpdater(
            new AgentRegistry(), clock, new RecordAgeEstimator(clock), listener);
    first.onReadStarted(Map.of(new TopicPartition(Topics.DEFAULT.directives(), 0), 100L));

    first.onRecordsLost(Topics.DEFAULT.directives());
    // The record's timestamp is decades old.
    record("ticket-key/c1", signer.announcement());

    assertThat(tickets.verify(ticket)).isInstanceOf(TransferTicket.Download.class);
  }

  @Test
  void anAnnouncementWithoutTheProtocolVerifiesNoTicketAndAsksForAnUpgrade() {
    byte[] old = JsonMessageCodec.of(DirectiveMessage.class).encode(signer.announcement());
    listener.handle(new ConsumerRecord<>(Topics.DEFAULT.directives(), 0, 7, "ticket-key/c1", old));

    isRefused("ticket is signed by an unknown key");
    assertThat(listener.upgradeAdvice().orElseThrow()).startsWith("the head office has Sealift");

    record("ticket-key/c1", signer.announcement());
    assertThat(listener.upgradeAdvice()).isEmpty();
  }
}
