package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.command.Command;
import io.sealift.coordinator.command.CommandMessage;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.runtime.schedule.SystemRuntime;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.junit.jupiter.api.Test;

/** A command whose sender has answered 503 is not carried out later. */
class CommandAgeTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final AccountId ACCOUNT = new AccountId("alice");

  private final EngineDecider decider =
      new EngineDecider(
          TestPolicies.defaults(Set.of(new RegionId("south"))),
          new RandomIdSource(),
          TestSigner.SIGNER.verifier());
  private final InputRecordProcessor inputs =
      new InputRecordProcessor(
          Topics.DEFAULT,
          decider,
          (known, headers, value, now) -> ACCOUNT,
          new RecordedAudits(() -> NOW).audits(),
          () -> NOW,
          new EngineMetrics(new SimpleMeterRegistry()));

  private boolean isCarriedOut(long offset, Duration age) {
    return isCarriedOut(offset, age, new RecordHeaders());
  }

  private boolean isCarriedOut(long offset, Duration age, Headers headers) {
    CommandMessage message =
        new CommandMessage(
            "c-1",
            ACCOUNT,
            new Command.CreateKey("south", Optional.empty(), Optional.empty(), Optional.empty()),
            Optional.empty());
    ConsumerRecord<String, byte[]> record =
        new ConsumerRecord<>(
            Topics.DEFAULT.commands(),
            0,
            offset,
            NOW.minus(age).toEpochMilli(),
            TimestampType.LOG_APPEND_TIME,
            0,
            0,
            "c-1",
            JsonMessageCodec.of(CommandMessage.class).encode(message),
            headers,
            Optional.empty());
    BatchChanges changes = new BatchChanges(new ClusterState(), NOW);
    inputs.decision(record, changes, NOW).action().run();
    assertThat(inputs.deadLetters()).isEmpty();
    return !changes.isEmpty();
  }

  @Test
  void whatWasThereBeforeTheEngineIsCarriedOutOnlyWhileSomebodyWaits() {
    inputs.readingFrom(Map.of(new TopicPartition(Topics.DEFAULT.commands(), 0), 8L));

    assertThat(isCarriedOut(6, Duration.ofSeconds(11))).isFalse();
    assertThat(isCarriedOut(7, Duration.ofSeconds(9))).isTrue();
  }

  @Test
  void whatABrokerTakesLateIsNotCarriedOut() {
    CommandDeadline deadline = new CommandDeadline(SystemRuntime.INSTANCE);
    assertThat(deadline.isKnown()).isFalse();
    deadline.updateBrokerTime(
        new RecordMetadata(
            new TopicPartition(Topics.DEFAULT.commands(), 0), 0, 0, NOW.toEpochMilli(), -1, -1));
    Headers headers = new RecordHeaders();
    deadline.put(headers, Duration.ofMinutes(1));

    assertThat(isCarriedOut(9, Duration.ofSeconds(-59), headers)).isTrue();
    assertThat(isCarriedOut(9, Duration.ofMinutes(-2), headers)).isFalse();
  }

  @Test
  void whatComesNowIsCarriedOutWhateverItsDate() {
    inputs.readingFrom(Map.of(new TopicPartition(Topics.DEFAULT.commands(), 0), 8L));

    assertThat(isCarriedOut(8, Duration.ofHours(3))).isTrue();
    assertThat(isCarriedOut(9, Duration.ofHours(-3))).isTrue();
  }
}
