package io.sealift.coordinator.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.state.TargetCopy;
import io.sealift.coordinator.state.TargetState;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.AccountId;
import io.sealift.model.CopyJobId;
import io.sealift.model.KeyReference;
import io.sealift.model.RegionId;
import io.sealift.model.SnapshotId;
import io.sealift.protocol.message.TransferMode;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class EngineMetricsTest {
  private static final Instant ASKED = Instant.parse("2026-03-01T12:00:00Z");
  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();

  @Test
  void howLongATargetWaitedAndTookIsTimedWhenItsStateChanges() {
    EngineMetrics metrics = new EngineMetrics(registry);
    BatchChanges changes = new BatchChanges(new ClusterState(), Instant.EPOCH);
    TargetCopy target = waiting();
    changes.putIfChanged(target);
    changes.putIfChanged(target.withState(new TargetState.Preflight(ASKED.plusSeconds(7))));
    changes.putIfChanged(target.withState(new TargetState.Creating(ASKED.plusSeconds(8))));
    changes.putIfChanged(target.withState(new TargetState.Available(ASKED.plusSeconds(30), 0)));

    metrics.recordBatch(changes, Duration.ofMillis(3));

    assertThat(
            registry
                .get(MetricNames.QUEUE_WAIT)
                .tag("region", "east")
                .timer()
                .totalTime(TimeUnit.SECONDS))
        .isEqualTo(7);
    assertThat(
            registry
                .get(TargetMetricNames.DURATION)
                .tags("region", "east", "outcome", "available")
                .timer()
                .totalTime(TimeUnit.SECONDS))
        .isEqualTo(30);
    assertThat(registry.get(TargetMetricNames.DURATION).timer().count()).isEqualTo(1);
    assertThat(registry.get(MetricNames.DECISION_LATENCY).timer().count()).isEqualTo(1);
  }

  private static TargetCopy waiting() {
    return new TargetCopy(
        new CopyJobId("j-1"),
        new RegionId("east"),
        new AccountId("alice"),
        false,
        KeyReference.DEFAULT,
        Optional.empty(),
        List.of(new SnapshotId("s-1")),
        new TargetState.Waiting(ASKED),
        1000,
        0,
        1,
        ASKED,
        TransferMode.AUTO,
        Optional.empty());
  }
}
