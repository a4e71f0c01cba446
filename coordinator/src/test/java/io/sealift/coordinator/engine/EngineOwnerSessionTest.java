package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.engine.Journal.ClaimResult;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CommandOutcome;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.EngineGeneration;
import io.sealift.model.KeyReference;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.RequestToken;
import io.sealift.model.SnapshotId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.api.AccountRole;
import io.sealift.protocol.api.JobKind;
import io.sealift.protocol.api.JobState;
import io.sealift.protocol.api.Refusal;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JournalPosition;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.SignedJournalPosition;
import io.sealift.protocol.message.TransferMode;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.telemetry.MetricNames;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What cannot be decided is set aside, and the next one goes on. */
class EngineOwnerSessionTest {
  private static final AccountId ACCOUNT = new AccountId("alice");
  private static final Account.StoredAccessKey ACCESS_KEY =
      new Account.StoredAccessKey("ak-admin", "sealed", true);
  private static final RegionId SOUTH = new RegionId("south");
  private static final String POISON = "poison";
  private static final String OUTAGE = "blackout";
  private static final TopicPartition COMMANDS = new TopicPartition(Topics.DEFAULT.commands(), 0);
  private static final TopicPartition REQUESTS =
      new TopicPartition(Topics.DEFAULT.copyRequests(), 0);

  private final MeterRegistry meters = new SimpleMeterRegistry();
  private final PickyJournal journal = new PickyJournal();
  private final EngineOwnerSession ownership = ownership();
  private final Map<TopicPartition, List<ConsumerRecord<String, byte[]>>> coming = new HashMap<>();
  private int renewedKeys;

  /** Takes no batch in which the poison is. */
  private static final class PickyJournal implements Journal {
    final ClusterState state = new ClusterState();
    final List<ProducerRecord<String, byte[]>> messages = new ArrayList<>();
    final Map<TopicPartition, Long> offsets = new HashMap<>();
    int batches;
    boolean isFenced;

    @Override
    public ClaimResult claim(String coordinatorId) {
      return new ClaimResult(
          EngineGeneration.NONE.next(), state, new ReentrantLock(), JournalPosition.START);
    }

    @Override
    public void append(Map<String, Optional<Entity>> records, Outbox outbox)
        throws AppendRefusedException, JournalAccessLostException {
      if (isFenced || records.toString().contains(OUTAGE)) {
        throw new JournalAccessLostException("Kafka does not answer", new IOException());
      }
      if (records.toString().contains(POISON)) {
        throw new AppendRefusedException("larger than Kafka takes", new IOException());
      }
      batches++;
      messages.addAll(outbox.messages());
      outbox.offsets().forEach((input, at) -> offsets.put(input, at.offset()));
    }

    @Override
    public void close() {}
  }

  private EngineOwnerSession ownership() {
    EngineDecider decider =
        new EngineDecider(
            TestPolicies.defaults(Set.of(SOUTH)),
            new RandomIdSource(),
            TestSigner.SIGNER.verifier());
    EngineMetrics metrics = new EngineMetrics(meters);
    CopyRequestAuthenticator defective =
        (known, headers, value, now) -> {
          throw new IllegalStateException("nobody has thought of this");
        };
    OutboxMessageFactory outbox =
        new OutboxMessageFactory(
            Topics.DEFAULT,
            new UserEventRouter(Topics.DEFAULT, new ProgressAggregator()::of, new RandomIdSource()),
            new TicketSigner("tk-1", SystemRuntime.INSTANCE.monotonic()),
            TestSigner.SIGNER,
            new OutboxMessageFactory.Administrator() {
              @Override
              public AccountId accountId() {
                return ACCOUNT;
              }

              @Override
              public void renewKey() {
                renewedKeys++;
              }

              @Override
              public Account account(Optional<Account> existing) {
                return existing.orElse(
                    new Account(
                        ACCOUNT, AccountRole.ADMINISTRATOR, List.of(ACCESS_KEY), Instant.EPOCH));
              }
            });
    return new EngineOwnerSession(
        journal,
        decider,
        new InputRecordProcessor(
            Topics.DEFAULT,
            decider,
            defective,
            new RecordedAudits(Clock.systemUTC()).audits(),
            Clock.systemUTC(),
            metrics),
        outbox,
        metrics,
        SystemRuntime.INSTANCE);
  }

  @BeforeEach
  void claim() throws Exception {
    ownership.claim("coordinator-1");
  }

  private void comes(TopicPartition input, String key, byte[] value) {
    List<ConsumerRecord<String, byte[]>> records =
        coming.computeIfAbsent(input, unread -> new ArrayList<>());
    records.add(new ConsumerRecord<>(input.topic(), 0, records.size(), key, value));
  }

  private void command(String id, String description) {
    Command command =
        new Command.CreateKey(
            "south", Optional.of(description), Optional.empty(), Optional.empty());
    comes(
        COMMANDS,
        id,
        JsonMessageCodec.of(CommandMessage.class)
            .encode(new CommandMessage(id, ACCOUNT, command, Optional.empty())));
  }

  private void step() throws Exception {
    Map<TopicPartition, OffsetAndMetadata> next = Map.of();
    ownership.step(new ConsumerRecords<>(Map.copyOf(coming), next), true);
    coming.clear();
  }

  private CommandOutcome outcome(String id) {
    return journal.state.find(CommandOutcome.class, CommandOutcome.key(id)).orElseThrow();
  }

  private Optional<Refusal.Code> refusal(String id) {
    return outcome(id).refusal().map(Refusal::code);
  }

  private List<String> deadLetters() {
    return journal.messages.stream()
        .filter(message -> message.topic().equals(Topics.DEFAULT.deadLetters()))
        .map(ProducerRecord::key)
        .toList();
  }

  private double setAside() {
    return meters.get(MetricNames.SET_ASIDE).counter().count();
  }

  @Test
  void aRecordOfWhichMoreFollowsThanKafkaTakesIsSetAside() throws Exception {
    command("c-1", "first");
    command("c-2", POISON);
    command("c-3", "third");

    step();

    assertThat(refusal("c-1")).isEmpty();
    assertThat(refusal("c-2")).contains(Refusal.Code.INTERNAL);
    assertThat(refusal("c-3")).isEmpty();
    assertThat(deadLetters()).containsExactly("c-2");
    assertThat(journal.offsets).containsEntry(COMMANDS, 3L);
    assertThat(journal.state.entities().toString()).doesNotContain(POISON);
    assertThat(setAside()).isEqualTo(1);
  }

  @Test
  void changesThatTheJournalMayNotHaveStoredAreUndone() throws Exception {
    Map<String, Entity> before = Map.copyOf(journal.state.entities());
    command("c-1", OUTAGE);

    assertThatThrownBy(this::step).isInstanceOf(JournalAccessLostException.class);

    assertThat(journal.state.entities()).isEqualTo(before);
  }

  private static CopyJob job(int number) {
    return new CopyJob(
        new CopyJobId("j-" + number),
        ACCOUNT,
        JobKind.COPY,
        JobState.RUNNING,
        new RequestToken("t-" + number),
        Optional.empty(),
        Optional.empty(),
        List.of(),
        List.of(SOUTH),
        5,
        Optional.empty(),
        Instant.EPOCH,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  private static TargetCopy target(int number) {
    return new TargetCopy(
        new CopyJobId("j-" + number),
        SOUTH,
        ACCOUNT,
        false,
        KeyReference.DEFAULT,
        Optional.empty(),
        List.of(),
        new TargetState.Paused(Instant.EPOCH),
        0,
        0,
        1,
        Instant.EPOCH,
        TransferMode.AUTO,
        Optional.empty());
  }

  @Test
  void theFirstDecisionsDoNotWaitForTheDirectivesOfAllJobs() throws Exception {
    int jobs = 1_200;
    for (int i = 0; i < jobs; i++) {
      for (Entity entity : List.of(job(i), target(i))) {
        journal.state.apply(entity.key(), entity);
      }
    }
    ownership.onTopicRecreated(new TopicPartition(Topics.DEFAULT.directives(), 0));
    command("c-1", "first");
    assertThat(directives()).isZero();

    step();

    assertThat(refusal("c-1")).isEmpty();
    assertThat(directives()).isBetween(1L, jobs / 2L);
    for (int i = 0; i < 5; i++) {
      step();
    }
    assertThat(directives()).isEqualTo(jobs);
  }

  @Test
  void aTakeoverRepeatsOnlyDirectivesThatRestrictAJob() throws Exception {
    TargetCopy running = target(2).withState(new TargetState.Preflight(Instant.EPOCH));
    for (Entity entity : List.of(job(1), target(1), job(2), running)) {
      journal.state.apply(entity.key(), entity);
    }
    claim();
    step();
    assertThat(directives()).isOne();

    ownership.onTopicRecreated(new TopicPartition(Topics.DEFAULT.directives(), 0));
    step();
    assertThat(journal.messages)
        .filteredOn(message ->
            message.topic().equals(Topics.DEFAULT.directives()) && message.key().equals("j-2"))
        .as("a directive that restricts nothing, and its tombstone")
        .map(message -> message.value() == null)
        .containsExactly(false, true);
  }

  private long directives() {
    return journal.messages.stream()
        .filter(message -> message.topic().equals(Topics.DEFAULT.directives()))
        .filter(message -> message.key().startsWith(CopyJobId.PREFIX))
        .count();
  }

  @Test
  void aDecisionThatThrowsIsSetAsideInOneBatchWithTheOthers() throws Exception {
    int before = journal.batches;
    comes(REQUESTS, "r-1", "{}".getBytes(StandardCharsets.UTF_8));
    command("c-1", "first");

    step();

    assertThat(journal.batches).isEqualTo(before + 1);
    assertThat(refusal("c-1")).isEmpty();
    assertThat(deadLetters()).containsExactly("r-1");
    assertThat(journal.messages)
        .filteredOn(message -> message.topic().equals(Topics.DEFAULT.jobEvents()))
        .extracting(message -> new String(message.value(), StandardCharsets.UTF_8))
        .anySatisfy(event -> assertThat(event).contains("job.refused", "INTERNAL"));
    assertThat(journal.offsets).containsEntry(COMMANDS, 1L).containsEntry(REQUESTS, 1L);
    assertThat(setAside()).isEqualTo(1);
  }

  @Test
  void aDefectInWorkThatIsDueKeepsNothingWaiting() throws Exception {
    TargetCopy orphan =
        new TargetCopy(
            new CopyJobId("j-gone"),
            SOUTH,
            ACCOUNT,
            false,
            KeyReference.DEFAULT,
            Optional.empty(),
            List.of(new SnapshotId("s-gone")),
            new TargetState.Waiting(Instant.EPOCH),
            1,
            0,
            1,
            Instant.EPOCH,
            TransferMode.AUTO,
            Optional.empty());
    journal.state.apply(orphan.key(), orphan);
    command("c-1", "first");

    step();
    command("c-2", "second");
    step();

    assertThat(refusal("c-1")).isEmpty();
    assertThat(refusal("c-2")).isEmpty();
    assertThat(setAside()).isEqualTo(1);
  }

  private void aSiteShowsAnUnknownTerm() {
    var position =
        new JournalPosition(JournalRevision.journalEpoch(journal.state), "successor", 99);
    var signed =
        new SignedJournalPosition(
            position, TestSigner.SIGNER.sign(SignedJournalPosition.PURPOSE, position.text()));
    var agent =
        TestAgents.agent("agent-1", SOUTH, 1, 1, Instant.now()).withSeen(Optional.of(signed));
    comes(
        new TopicPartition(Topics.DEFAULT.agents(SOUTH), 0),
        "agent-1",
        JsonMessageCodec.stamping(AgentMessage.class).encode(agent));
  }

  @Test
  void aReplacedOwnerDoesNotTakeItsSuccessorsDecisionsForLostOnes() throws Exception {
    journal.isFenced = true;
    aSiteShowsAnUnknownTerm();

    assertThatThrownBy(this::step).isInstanceOf(JournalAccessLostException.class);
    assertThat(renewedKeys).isZero();
  }

  @Test
  void aRealLossRenewsTheAdministratorsKey() throws Exception {
    aSiteShowsAnUnknownTerm();
    step();

    assertThat(renewedKeys).isOne();
  }
}
