package io.sealift.coordinator.engine;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.sealift.coordinator.decision.batch.BatchChanges;
import io.sealift.coordinator.decision.batch.BatchChanges.TargetTransition;
import io.sealift.coordinator.decision.batch.RepeatReason;
import io.sealift.coordinator.state.TargetState;
import io.sealift.protocol.message.JobEventMessage;
import io.sealift.runtime.telemetry.MetricNames;
import io.sealift.runtime.telemetry.TargetMetricNames;
import java.time.Duration;
import java.util.List;
import java.util.Locale;

/** Counts the engine's decisions after they became durable. Thread-safe. */
final class EngineMetrics {
  private final MeterRegistry meters;
  private final Timer decisionLatency;
  private final Counter journalRecords;
  private final Counter fencedResults;
  private final Counter setAside;

  EngineMetrics(MeterRegistry meters) {
    this.meters = meters;
    this.decisionLatency = meters.timer(MetricNames.DECISION_LATENCY);
    this.journalRecords = meters.counter(MetricNames.JOURNAL_RECORDS);
    this.fencedResults = meters.counter(MetricNames.FENCED_RESULTS);
    List.of(RepeatReason.values()).forEach(this::repeatCounter);
    this.setAside = meters.counter(MetricNames.SET_ASIDE);
  }

  /** Updates the metrics for a batch of changes, after the journal has stored the batch. */
  void recordBatch(BatchChanges changes, Duration latency) {
    journalRecords.increment(changes.records().size());
    fencedResults.increment(changes.fencedResults());
    changes.repeats().forEach(reason -> repeatCounter(reason).increment());
    changes.targetTransitions().forEach(this::recordTransition);
    for (JobEventMessage event : changes.events()) {
      if (event.type().equals(JobEventMessage.DAMAGE_TYPE)) {
        meters
            .counter(MetricNames.DAMAGE_FOUND, "region", String.valueOf(event.data().get("region")))
            .increment();
      }
    }
    decisionLatency.record(latency);
  }

  private Counter repeatCounter(RepeatReason reason) {
    return meters.counter(
        MetricNames.REDISPATCHES, "reason", reason.name().toLowerCase(Locale.ROOT));
  }

  void countSetAside() {
    setAside.increment();
  }

  private void recordTransition(TargetTransition transition) {
    TargetState from = transition.before().state();
    TargetState to = transition.after().state();
    String region = transition.after().region().value();
    if (from instanceof TargetState.Waiting && to.isRunning()) {
      meters
          .timer(MetricNames.QUEUE_WAIT, "region", region)
          .record(Duration.between(from.since(), to.since()));
    }
    if (!from.isTerminal() && to.isTerminal()) {
      meters
          .timer(TargetMetricNames.DURATION, "region", region, "outcome", to.word())
          .record(Duration.between(transition.after().createdAt(), to.since()));
    }
  }
}
