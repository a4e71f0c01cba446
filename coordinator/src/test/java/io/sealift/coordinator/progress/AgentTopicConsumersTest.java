package io.sealift.coordinator.progress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.net.kafka.AgentRegistrationListener;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.AgentRegistered;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.ReportMessage.AttemptsRunning;
import io.sealift.protocol.message.ReportMessage.RunningAttempt;
import io.sealift.protocol.message.TaskHeader;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("gate")
final class AgentTopicConsumersTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId EAST = new RegionId("east");

  private static final String AGENTS = Topics.DEFAULT.agents(EAST);
  private static final String PROGRESS = Topics.DEFAULT.reports(EAST);

  private final LiveAgents agents = new LiveAgents();
  private final ProgressAggregator aggregator = new ProgressAggregator();
  private final ClusterState state = new ClusterState();
  private Instant now = NOW;

  private static ConsumerRecord<String, byte[]> record(
      String topic, String key, byte @Nullable [] value, Instant at) {
    return new ConsumerRecord<>(
        topic,
        0,
        0,
        at.toEpochMilli(),
        TimestampType.CREATE_TIME,
        0,
        0,
        key,
        value,
        new RecordHeaders(),
        Optional.empty());
  }

  private static byte[] agent() {
    AgentRegistered agent = TestAgents.agent("east-1", EAST, 4, 4, NOW);
    return JsonMessageCodec.stamping(AgentMessage.class).encode(agent);
  }

  @Test
  void anAgentWhoseClockIsWrongIsHeardWhenItSpeaks() {
    AgentRegistrationListener consumer =
        new AgentRegistrationListener(agents, () -> now, () -> now);
    for (Duration error : List.of(Duration.ofHours(-3), Duration.ofHours(3))) {
      now = now.plusSeconds(100);
      assertThat(agents.aliveIn(EAST, now)).isEmpty();
      consumer.handle(record(AGENTS, "east-1", agent(), now.plus(error)));
      assertThat(agents.aliveIn(EAST, now)).hasSize(1);
    }
  }

  @Test
  void whatWasInTheTopicBeforeIsAsOldAsItSays() {
    AgentRegistrationListener consumer =
        new AgentRegistrationListener(agents, () -> now, () -> now);
    consumer.onReadStarted(Map.of(new TopicPartition(AGENTS, 0), 1L));

    consumer.handle(record(AGENTS, "east-1", agent(), NOW.minusSeconds(60)));
    assertThat(agents.aliveIn(EAST, now)).isEmpty();

    consumer.handle(record(AGENTS, "east-1", agent(), NOW.minusSeconds(3)));
    assertThat(agents.aliveIn(EAST, now)).hasSize(1);
    assertThat(agents.aliveIn(EAST, now.plusSeconds(6))).isEmpty();
  }

  @Test
  void aTombstoneRemovesAnAgentAndNonsenseIsSkipped() {
    AgentRegistrationListener consumer =
        new AgentRegistrationListener(agents, () -> now, () -> now);
    consumer.handle(record(AGENTS, "east-1", agent(), NOW));
    consumer.handle(record(AGENTS, "east-1", "nonsense".getBytes(UTF_8), NOW));
    consumer.handle(record(AGENTS, "NO ID", null, NOW));
    assertThat(agents.all()).hasSize(1);
    consumer.handle(record(AGENTS, "east-1", null, NOW));
    assertThat(agents.all()).isEmpty();
  }

  @Test
  void whatAgentsSayOfAnotherRegionIsSkipped() {
    RegionId west = new RegionId("west");
    AgentRegistrationListener registrations =
        new AgentRegistrationListener(agents, () -> now, () -> now);
    registrations.handle(record(AGENTS, "east-1", agent(), NOW));

    registrations.handle(record(Topics.DEFAULT.agents(west), "east-2", agent(), NOW));
    registrations.handle(record(Topics.DEFAULT.agents(west), "east-1", null, NOW));
    new ProgressReportConsumer(aggregator, visitor -> visitor.accept(state), () -> now)
        .handle(record(Topics.DEFAULT.reports(west), "j-1", running("j-1"), NOW));

    assertThat(agents.all())
        .extracting(AgentRegistered::agentId)
        .containsExactly(new AgentId("east-1"));
    assertThat(aggregator.size()).isZero();
  }

  @Test
  void progressIsTakenNonsenseSkippedAndWhatIsOldSwept() {
    ProgressReportConsumer consumer =
        new ProgressReportConsumer(aggregator, visitor -> visitor.accept(state), () -> now);
    consumer.handle(record(PROGRESS, "j-1", running("j-1"), NOW));
    consumer.handle(record(PROGRESS, "j-1", "{}".getBytes(UTF_8), NOW));
    consumer.handle(record(PROGRESS, "j-1", null, NOW));
    assertThat(aggregator.size()).isEqualTo(1);
    now = NOW.plus(Duration.ofMinutes(10));
    consumer.handle(record(PROGRESS, "j-2", running("j-2"), now));
    assertThat(aggregator.size()).isEqualTo(1);
  }

  @ParameterizedTest
  @ValueSource(longs = {1, -3600})
  void aRegionThatRunsWildIsCutOffWhileItDoesAndTheOthersAreHeard(long nextSecond) {
    AgentRegistrationListener consumer =
        new AgentRegistrationListener(agents, () -> now, () -> now);
    for (int i = 0; i < 100_000; i++) {
      consumer.handle(record(AGENTS, "other", null, now));
    }
    consumer.handle(record(AGENTS, "east-1", agent(), now));
    RegionId west = new RegionId("west");
    byte[] other =
        JsonMessageCodec.stamping(AgentMessage.class)
            .encode(TestAgents.agent("west-1", west, 4, 4, NOW));
    consumer.handle(record(Topics.DEFAULT.agents(west), "west-1", other, now));
    assertThat(agents.all()).extracting(AgentRegistered::region).containsExactly(west);

    // The broker's clock may have been set back.
    for (int second = 0; second < 2; second++) {
      consumer.handle(record(AGENTS, "east-1", agent(), now.plusSeconds(nextSecond + second)));
    }
    assertThat(agents.all()).hasSize(2);
  }

  @Test
  void targetsThatNobodyKnowsTakeNoMoreThanTheirRoom() {
    for (int i = 0; i < 150_000; i++) {
      TaskHeader head = new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-" + i), EAST);
      aggregator.accept(running(head, "east-1"), now);
    }
    assertThat(aggregator.size()).isEqualTo(10_000);

    RegionId west = new RegionId("west");
    TaskHeader honest = new TaskHeader(new TaskId("t-2"), 1, new CopyJobId("j-1"), west);
    aggregator.accept(
        new AttemptsRunning(
            new AgentId("west-1"),
            west,
            List.of(new RunningAttempt(honest, new AttemptId("a-1"), 1))),
        now);
    assertThat(aggregator.size()).isEqualTo(10_001);

    aggregator.sweep(state, now.plusSeconds(600));
    aggregator.accept(
        running(new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-1"), EAST), "east-1"), now);
    assertThat(aggregator.size()).isOne();
  }

  private static byte[] running(String job) {
    return running(job, "east-1");
  }

  private static byte[] running(String job, String agent) {
    TaskHeader head = new TaskHeader(new TaskId("t-1"), 1, new CopyJobId(job), EAST);
    return JsonMessageCodec.stamping(ReportMessage.class).encode(running(head, agent));
  }

  private static AttemptsRunning running(TaskHeader head, String agent) {
    return new AttemptsRunning(
        new AgentId(agent), EAST, List.of(new RunningAttempt(head, new AttemptId("a-1"), 1)));
  }
}
