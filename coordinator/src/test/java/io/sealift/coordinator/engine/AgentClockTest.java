package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.TestAgents;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.JsonMessageCodec;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whether an agent is given work does not depend on its clock. */
class AgentClockTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId SOUTH = new RegionId("south");

  private final EngineDecider decider =
      new EngineDecider(
          TestPolicies.defaults(Set.of(SOUTH)), new RandomIdSource(), TestSigner.SIGNER.verifier());
  private final InputRecordProcessor inputs =
      new InputRecordProcessor(
          Topics.DEFAULT,
          decider,
          (known, headers, value, now) -> new AccountId("alice"),
          new RecordedAudits(() -> NOW).audits(),
          () -> NOW,
          new EngineMetrics(new SimpleMeterRegistry()));

  private int slotsAfterRegistration(Duration clockError) {
    Instant said = NOW.plus(clockError);
    byte[] registration =
        JsonMessageCodec.stamping(AgentMessage.class)
            .encode(TestAgents.agent("south-1", SOUTH, 4, 4, said));
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(
            Topics.DEFAULT.agents(SOUTH),
            0,
            7,
            said.toEpochMilli(),
            TimestampType.CREATE_TIME,
            0,
            0,
            "south-1",
            registration,
            new RecordHeaders(),
            Optional.empty());
    inputs.decision(record, new BatchChanges(new ClusterState(), NOW), NOW).action().run();
    return decider.roster().slots(SOUTH, NOW);
  }

  @ParameterizedTest
  @ValueSource(longs = {-86_400, -9, 0, 9, 86_400})
  void anAgentWhoseClockIsWrongHasItsSlots(long seconds) {
    assertThat(slotsAfterRegistration(Duration.ofSeconds(seconds))).isEqualTo(4);
  }

  @Test
  void anAgentThatSpokeBeforeThisCoordinatorListenedIsNotTakenForAlive() {
    inputs.readingFrom(Map.of(new TopicPartition(Topics.DEFAULT.agents(SOUTH), 0), 8L));

    assertThat(slotsAfterRegistration(Duration.ofMinutes(-5))).isZero();
  }
}
