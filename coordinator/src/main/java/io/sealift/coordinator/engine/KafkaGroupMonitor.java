package io.sealift.coordinator.engine;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.MultiGauge;
import io.micrometer.core.instrument.Tags;
import io.sealift.coordinator.progress.CoordinatorRoster;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.ClockStepSafeKafkaClient;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks Kafka regularly which coordinators are in the engine's group, and how many tasks of each
 * region no agent has taken yet. The gauge of a region is NaN while Kafka does not answer. Uses its
 * own thread.
 */
public final class KafkaGroupMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaGroupMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(15);
  private static final Duration MEMBERS_INTERVAL = Duration.ofSeconds(5);
  private static final long TIMEOUT_SECONDS = 10;

  private final Topics topics;
  private final Map<RegionId, Long> lags = new ConcurrentHashMap<>();
  private final Supplier<Set<RegionId>> regions;
  private final MultiGauge gauges;
  private final ClockStepSafeKafkaClient<Admin> admin;
  private final Worker worker = SystemRuntime.INSTANCE.worker("kafka-groups");

  private KafkaGroupMonitor(
      KafkaSettings settings, Supplier<Set<RegionId>> regions, MeterRegistry meters) {
    this.topics = settings.topics();
    this.regions = regions;
    this.admin = ClockStepSafeKafkaClient.admin(settings.admin());
    this.gauges = MultiGauge.builder(MetricNames.TASK_LAG).register(meters);
  }

  public static KafkaGroupMonitor start(
      KafkaSettings settings,
      Supplier<Set<RegionId>> regions,
      CoordinatorRoster roster,
      MeterRegistry meters) {
    KafkaGroupMonitor monitor = new KafkaGroupMonitor(settings, regions, meters);
    monitor.worker.repeat(Duration.ZERO, INTERVAL, monitor::refresh);
    monitor.worker.repeat(Duration.ZERO, MEMBERS_INTERVAL, () -> monitor.refreshMembers(roster));
    return monitor;
  }

  private void refreshMembers(CoordinatorRoster roster) throws InterruptedException {
    try {
      roster.observe(
          admin
              .get()
              .describeConsumerGroups(List.of(topics.engineGroup()))
              .all()
              .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
              .values()
              .stream()
              .flatMap(group -> group.members().stream())
              .flatMap(member -> member.groupInstanceId().stream())
              .map(InputTopics::coordinatorOf)
              .collect(Collectors.toSet()));
    } catch (ExecutionException | TimeoutException | KafkaException e) {
      LOGGER.atDebug().addKeyValue("reason", e.getMessage()).log("coordinators are unknown");
    }
  }

  private double valueOf(RegionId region) {
    return Optional.ofNullable(lags.get(region)).map(Long::doubleValue).orElse(Double.NaN);
  }

  // Each group is queried separately, because the query fails for a group that does not exist.
  private void refresh() throws InterruptedException {
    Set<RegionId> regionIds = regions.get();
    gauges.register(
        regionIds.stream()
            .<MultiGauge.Row<?>>map(region ->
                MultiGauge.Row.of(Tags.of("region", region.value()), () -> valueOf(region)))
            .toList());
    for (RegionId region : regionIds) {
      String group = topics.agentGroup(region);
      try {
        sum(admin
                .get()
                .listShareGroupOffsets(Map.of(group, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(group)
                .get(TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .values())
            .ifPresentOrElse(lag -> lags.put(region, lag), () -> lags.remove(region));
      } catch (ExecutionException | TimeoutException | KafkaException e) {
        lags.remove(region);
        LOGGER
            .atDebug()
            .addKeyValue("region", region)
            .addKeyValue("reason", e.getMessage())
            .log("task lag is unknown");
      }
    }
  }

  // Sums the lag of the partitions. An entry is null if the group has not read that partition yet.
  static Optional<Long> sum(Collection<@Nullable SharePartitionOffsetInfo> partitions) {
    return partitions.stream()
        .filter(Objects::nonNull)
        .flatMap(partition -> partition.lag().stream())
        .reduce((a, b) -> Math.max(0, a) + Math.max(0, b));
  }

  @Override
  public void close() {
    worker.close();
    // Do not wait for a running lag query, as nobody needs its result.
    admin.close(Duration.ZERO);
  }
}
