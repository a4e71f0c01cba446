package io.sealift.coordinator.engine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.progress.ProgressAggregator;
import io.sealift.coordinator.state.Account;
import io.sealift.coordinator.state.CopyJob;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.TestRegions;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.TraceParent;
import io.sealift.net.kafka.Topics;
import io.sealift.net.kafka.TraceHeader;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.ticket.TicketSigner;
import io.sealift.runtime.json.StrictJson;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The trace of an input stays with what it begins, and goes out with every task of it. */
class EngineTracesTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ACCOUNT = new AccountId("alice");
  private static final TraceParent GIVEN =
      new TraceParent("4bf92f3577b34da6a3ce929d0e0e4736", "00f067aa0ba902b7", true);
  private static final String REQUEST =
      "{\"version\":1,\"requestToken\":\"t-1\",\"region\":\"south\",\"imageId\":\"m-none\","
          + "\"targets\":[{\"region\":\"south\"}]}";

  private final ClusterState state = TestRegions.state(new RegionId("south"));
  private final OutboxMessageFactory outbox =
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
            public Account account(Optional<Account> existing) {
              return existing.orElseThrow();
            }
          });
  private final RecordedAudits audits = new RecordedAudits(() -> NOW);
  private final EngineDecider decider = decider();
  private final InputRecordProcessor inputs =
      new InputRecordProcessor(
          Topics.DEFAULT,
          decider,
          (known, headers, value, now) -> ACCOUNT,
          audits.audits(),
          () -> NOW,
          new EngineMetrics(new SimpleMeterRegistry()));

  private static EngineDecider decider() {
    return new EngineDecider(
        TestPolicies.defaults(Set.of(new RegionId("south"))),
        new RandomIdSource(),
        TestSigner.SIGNER.verifier());
  }

  private static ConsumerRecord<String, byte[]> command() {
    CommandMessage message =
        new CommandMessage(
            "c-1",
            ACCOUNT,
            new Command.CreateKey(
                "south", Optional.of("a key"), Optional.empty(), Optional.empty()),
            Optional.empty());
    return new ConsumerRecord<>(
        Topics.DEFAULT.commands(),
        0,
        7,
        "c-1",
        JsonMessageCodec.of(CommandMessage.class).encode(message));
  }

  private static ConsumerRecord<String, byte[]> request() {
    return new ConsumerRecord<>(
        Topics.DEFAULT.copyRequests(), 0, 7, "t-1", REQUEST.getBytes(UTF_8));
  }

  private static ConsumerRecord<String, byte[]> with(
      ConsumerRecord<String, byte[]> record, String header) {
    record.headers().add("traceparent", header.getBytes(UTF_8));
    return record;
  }

  private BatchChanges decided(ConsumerRecord<String, byte[]> record) {
    BatchChanges changes = new BatchChanges(state, NOW);
    inputs.decision(record, changes, NOW).action().run();
    return changes;
  }

  /** The trace of the one task that is published. */
  private Optional<TraceParent> published(BatchChanges changes) {
    List<ProducerRecord<String, byte[]>> tasks = outbox.tasks(changes);
    assertThat(tasks).hasSize(1);
    return TraceParent.parse(TraceHeader.text(tasks.get(0).headers()));
  }

  /** The state that another coordinator makes of the journal. */
  private static ClusterState replayed(BatchChanges changes, UnaryOperator<ObjectNode> as)
      throws Exception {
    ClusterState other = TestRegions.state(new RegionId("south"));
    for (Map.Entry<String, Optional<Entity>> record : changes.records().entrySet()) {
      byte[] json = JournalCodec.encode(record.getValue().orElseThrow());
      ObjectNode read = (ObjectNode) StrictJson.mapper().readTree(json);
      byte[] kept = StrictJson.mapper().writeValueAsBytes(as.apply(read));
      other.apply(record.getKey(), JournalCodec.decode(kept).orElseThrow());
    }
    return other;
  }

  private static AgentMessage.AgentRegistered agent(Instant at) {
    return TestAgents.agent("south-1", new RegionId("south"), 2, 2, at);
  }

  private Optional<TraceParent> publishedAgain(ClusterState other) {
    EngineDecider successor = decider();
    BatchChanges changes = new BatchChanges(other, NOW);
    // Long enough for a task that nobody has started.
    for (int second = 1; changes.tasks().isEmpty() && second <= 60; second++) {
      Instant later = NOW.plusSeconds(second);
      changes = new BatchChanges(other, later);
      successor.agentRegistered(agent(later), later);
      successor.advance(changes, later);
    }
    return published(changes);
  }

  @Test
  void aTaskBearsTheTraceOfTheCommandThatBeganIt() {
    BatchChanges changes = decided(with(command(), GIVEN.header()));

    assertThat(published(changes)).contains(GIVEN);
    assertThat(changes.cause()).isEmpty();
  }

  @Test
  void aTaskThatAnotherCoordinatorPublishesAgainBearsTheSameTrace() throws Exception {
    BatchChanges changes = decided(with(command(), GIVEN.header()));

    ClusterState other = replayed(changes, UnaryOperator.identity());

    assertThat(publishedAgain(other)).contains(GIVEN);
  }

  @Test
  void aJobThatIsStoredWithoutATraceGoesOn() throws Exception {
    BatchChanges changes = decided(with(command(), GIVEN.header()));

    ClusterState other = replayed(changes, entity -> entity.without(List.of("trace")));

    assertThat(publishedAgain(other)).isEmpty();
  }

  @Test
  void aJobsTraceIsReadFromTheJournal() throws MessageFormatException {
    Entity job = Objects.requireNonNull(TestEntities.all().get("job-traced"));
    ClusterState other = TestRegions.state(new RegionId("south"));
    other.apply(job.key(), JournalCodec.decode(JournalCodec.encode(job)).orElseThrow());

    assertThat(JobTraces.of(other, ((CopyJob) job).jobId().value())).contains(GIVEN);
  }

  @Test
  void aRequestGoesOnWithTheTraceOfItsRecordInASpanOfItsOwn() {
    BatchChanges changes = decided(with(request(), GIVEN.header()));

    JobEventMessage refused = changes.events().get(0);
    assertThat(changes.causeOf(refused))
        .hasValueSatisfying(trace -> {
          assertThat(trace.traceId()).isEqualTo(GIVEN.traceId());
          assertThat(trace.spanId()).isNotEqualTo(GIVEN.spanId());
        });
    inputs.onAppended();
    assertThat(audits.records().get(0).at("/what/traceId").asText()).isEqualTo(GIVEN.traceId());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "malformed", "00-00000000000000000000000000000000-00f067aa0ba902b7-01"})
  void aRequestWhoseHeaderIsNoGoodBeginsATrace(String header) {
    BatchChanges changes = decided(with(request(), header));

    assertThat(changes.causeOf(changes.events().get(0)))
        .hasValueSatisfying(trace -> assertThat(trace.traceId()).isNotEqualTo(GIVEN.traceId()));
  }

  @Test
  void aJobWithoutARequestHasOneTrace() {
    CopyJob job = (CopyJob) Objects.requireNonNull(TestEntities.all().get("job"));
    state.apply(job.key(), job);
    String id = job.jobId().value();

    assertThat(job.trace()).isEmpty();
    assertThat(JobTraces.of(state, id)).isPresent().isEqualTo(JobTraces.of(state, id));
  }
}
