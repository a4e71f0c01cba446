package io.sealift.coordinator.progress;

import io.sealift.coordinator.progress.AgentQuota.Verdict;
import io.sealift.coordinator.state.ClusterState;
import io.sealift.copy.AgentName;
import io.sealift.copy.RegionId;
import io.sealift.kafka.AgeAwareHandler;
import io.sealift.kafka.KafkaHealth;
import io.sealift.kafka.KafkaSettings;
import io.sealift.kafka.RegionCodec;
import io.sealift.kafka.TopicReader;
import io.sealift.kafka.Topics;
import io.sealift.protocol.MessageFormatException;
import io.sealift.protocol.ReportMessage;
import io.sealift.protocol.ReportMessage.AttemptsRunning;
import io.sealift.protocol.ReportMessage.SegmentSealed;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds a {@link ProgressAggregator} with the reports of all regions. The result is only displayed;
 * no decision depends on it. Confined to its reader's thread.
 */
public final class ProgressFeed extends AgeAwareHandler {
  private static final Logger LOGGER = LoggerFactory.getLogger(ProgressFeed.class);
  private static final Duration SWEEP_EVERY = Duration.ofSeconds(30);
  private static final int SWEEP_RECORDS = 10_000;
  private static final Duration AGE = Duration.ofHours(1);

  private final RegionCodec<ReportMessage> codec = RegionCodec.of(ReportMessage.class);
  private final ProgressAggregator aggregator;
  private final Consumer<Consumer<ClusterState>> state;
  private final InstantSource clock;
  private final AgentQuota quota = new AgentQuota();
  private Instant sweptAt;
  private int sinceSweep;

  public ProgressFeed(
      ProgressAggregator aggregator, Consumer<Consumer<ClusterState>> state, InstantSource clock) {
    super(clock);
    this.aggregator = aggregator;
    this.state = state;
    this.clock = clock;
    this.sweptAt = clock.instant();
  }

  /** Starts to read the reports of the last hour and all later ones. */
  public TopicReader start(
      KafkaSettings settings, Supplier<Set<RegionId>> regions, KafkaHealth health) {
    return TopicReader.following(
        Optional.of(clock.instant().minus(AGE)),
        settings,
        () -> regions.get().stream().map(Topics::reports).toList(),
        health,
        this);
  }

  /** Applies one record. Unreadable records are logged and skipped. */
  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    if (record.value() == null) {
      return;
    }
    try {
      accept(codec.decode(record), clock.instant().minus(ageOf(record)));
    } catch (MessageFormatException e) {
      LOGGER
          .atWarn()
          .addKeyValue("topic", record.topic())
          .addKeyValue("partition", record.partition())
          .addKeyValue("offset", record.offset())
          .addKeyValue("reason", e.getMessage())
          .log("report skipped");
    }
    sweepSometimes();
  }

  private void accept(ReportMessage message, Instant at) {
    if (message instanceof AttemptsRunning running) {
      // Each attempt counts against the quota, because each one takes memory.
      AgentName agent = new AgentName(running.region(), running.agentId());
      if (running.attempts().stream().allMatch(attempt -> isAllowed(agent, at))) {
        aggregator.accept(running, at);
      }
    } else if (message instanceof SegmentSealed sealed
        && isAllowed(new AgentName(sealed.region(), sealed.agentId()), at)) {
      aggregator.accept(sealed, at);
    }
  }

  private boolean isAllowed(AgentName agent, Instant at) {
    Verdict verdict = quota.count(agent, at);
    if (verdict == Verdict.FIRST_IGNORED) {
      LOGGER
          .atWarn()
          .addKeyValue("agentId", agent.agentId())
          .addKeyValue("reportsPerSecond", AgentQuota.REPORTS_PER_SECOND)
          .log("agent reports too often, some reports are ignored");
    }
    return verdict == Verdict.HEARD;
  }

  private void sweepSometimes() {
    sinceSweep++;
    Instant now = clock.instant();
    if (sinceSweep >= SWEEP_RECORDS
        || Duration.between(sweptAt, now).abs().compareTo(SWEEP_EVERY) > 0) {
      sinceSweep = 0;
      sweptAt = now;
      state.accept(current -> aggregator.sweep(current, now));
    }
  }
}
