package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.audit.RecordedAudits;
import io.sealift.coordinator.decision.EngineDecider;
import io.sealift.coordinator.decision.TestPolicies;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.TestSigner;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.AgentId;
import io.sealift.model.AttemptId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyId;
import io.sealift.model.RandomIdSource;
import io.sealift.model.RegionId;
import io.sealift.model.TaskId;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.JsonMessageCodec;
import io.sealift.protocol.message.KeyDescription;
import io.sealift.protocol.message.KeyState;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.protocol.message.TaskHeader;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A site that repeats valid or bad records adds little to the journal and the dead letters. */
@Tag("gate")
class HostileRecordsTest {
  private static final Instant NOW = Instant.parse("2026-03-01T12:00:00Z");
  private static final RegionId SHOP = new RegionId("shop");
  private static final RegionId NORTH = new RegionId("north");

  private final ClusterState state = new ClusterState();
  private final InputRecordProcessor inputs =
      new InputRecordProcessor(
          Topics.DEFAULT,
          new EngineDecider(
              TestPolicies.defaults(Set.of(SHOP, NORTH)),
              new RandomIdSource(),
              TestSigner.SIGNER.verifier()),
          (known, headers, value, now) -> new AccountId("alice"),
          new RecordedAudits(() -> NOW).audits(),
          () -> NOW,
          new EngineMetrics(new SimpleMeterRegistry()));

  private BatchChanges decide(String topic, byte[] value, Instant at) {
    BatchChanges changes = new BatchChanges(state, at);
    inputs.decision(new ConsumerRecord<>(topic, 0, 7, "a key", value), changes, at).action().run();
    return changes;
  }

  /**
   * Reports one of the region's own keys, with a description of 8 KB. Returns whether it counts.
   */
  private boolean changesKey(RegionId region, int revision, Instant at) {
    ReportMessage report =
        new ReportMessage.KeyChanged(
            new TaskHeader(new TaskId("t-1"), 1, new CopyJobId("j-1"), region),
            new AttemptId("a-1"),
            new AgentId("agent-1"),
            new KeyDescription(
                new KeyId("key-" + region),
                region,
                Optional.empty(),
                KeyState.ENABLED,
                1,
                "x".repeat(8_000),
                NOW,
                Optional.empty(),
                Optional.empty(),
                revision));
    return !decide(
            Topics.DEFAULT.reports(region),
            JsonMessageCodec.stamping(ReportMessage.class).encode(report),
            at)
        .isEmpty();
  }

  @Test
  void changesThatEverySiteDownloadsEndWithTheBudgetAndGoOnLater() {
    long counted =
        IntStream.range(0, 1_000).filter(revision -> changesKey(SHOP, revision, NOW)).count();

    assertThat(counted).isBetween(100L, 135L);
    assertThat(changesKey(NORTH, 1, NOW)).isTrue();
    assertThat(changesKey(SHOP, 1_000, NOW.plusSeconds(600))).isTrue();
  }

  @Test
  void deadLettersAreLimitedForEachRegion() {
    for (int i = 0; i < 1_000; i++) {
      decide(Topics.DEFAULT.reports(SHOP), new byte[1], NOW);
    }
    assertThat(inputs.deadLetters()).hasSize(100);

    assertThat(changesKey(SHOP, 1, NOW)).as("a valid report still counts").isTrue();
    decide(Topics.DEFAULT.reports(NORTH), new byte[1], NOW);
    assertThat(inputs.deadLetters()).hasSize(101);
  }
}
