package io.sealift.coordinator.progress;

import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.AgeAwareRecordHandler;
import io.sealift.net.kafka.RegionMessageDecoder;
import io.sealift.net.kafka.SiteTokenBucket;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * Feeds a {@link ProgressAggregator} with the reports of all regions. The result is only displayed;
 * no decision depends on it. Confined to its reader's thread.
 */
public final class ProgressReportConsumer extends AgeAwareRecordHandler {
  private static final Duration SWEEP_INTERVAL = Duration.ofSeconds(30);
  private static final int SWEEP_RECORDS = 10_000;
  private static final Duration REPLAY_PERIOD = Duration.ofHours(1);

  private final RegionMessageDecoder<ReportMessage> codec =
      RegionMessageDecoder.of(ReportMessage.class);
  private final ProgressAggregator aggregator;
  private final Consumer<Consumer<ClusterState>> stateVisitor;
  private final InstantSource clock;
  private final SiteTokenBucket bucket = SiteTokenBucket.ofRecords();
  private Instant sweptAt;
  private int recordsSinceSweep;

  public ProgressReportConsumer(
      ProgressAggregator aggregator,
      Consumer<Consumer<ClusterState>> stateVisitor,
      InstantSource clock) {
    super(clock);
    this.aggregator = aggregator;
    this.stateVisitor = stateVisitor;
    this.clock = clock;
    this.sweptAt = clock.instant();
  }

  /** Starts to read the reports of the last hour and all later ones. */
  public TopicSubscription start(TopicClients kafka, Supplier<Set<RegionId>> regions) {
    return kafka.read(
        () -> regions.get().stream().map(kafka.topics()::reports).toList(),
        Optional.of(clock.instant().minus(REPLAY_PERIOD)),
        this);
  }

  /** Applies one record. Unreadable records are skipped. */
  @Override
  public void handle(ConsumerRecord<String, byte[]> record) {
    if (record.value() == null
        || !bucket.tryAdmit(record)
        || RegionMessageDecoder.hasOtherProtocol(record)) {
      return;
    }
    try {
      aggregator.accept(codec.decode(record), clock.instant().minus(ageOf(record)));
    } catch (MessageFormatException e) {
      // Skip the malformed record silently: the engine reads it too, and logs a warning.
    }
    sweepIfDue();
  }

  private void sweepIfDue() {
    recordsSinceSweep++;
    Instant now = clock.instant();
    if (recordsSinceSweep >= SWEEP_RECORDS
        || Duration.between(sweptAt, now).abs().compareTo(SWEEP_INTERVAL) > 0) {
      recordsSinceSweep = 0;
      sweptAt = now;
      stateVisitor.accept(current -> aggregator.sweep(current, now));
    }
  }
}
