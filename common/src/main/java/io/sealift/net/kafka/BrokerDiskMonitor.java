package io.sealift.net.kafka;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.sealift.runtime.schedule.SystemRuntime;
import io.sealift.runtime.schedule.Worker;
import io.sealift.runtime.telemetry.MetricNames;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.DescribeClusterOptions;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Node;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the brokers every five seconds how much space their disks have left. If a broker does not
 * answer, its last value stays: it may have stopped because its disk is full. A broker is forgotten
 * when it is unregistered. Runs on a background thread.
 */
public final class BrokerDiskMonitor implements AutoCloseable {
  private static final Logger LOGGER = LoggerFactory.getLogger(BrokerDiskMonitor.class);
  private static final Duration INTERVAL = Duration.ofSeconds(5);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final long MEBIBYTE = 1 << 20;

  private final ClockStepSafeKafkaClient<Admin> admin;
  private final long reserveBytes;
  private final Worker worker = SystemRuntime.INSTANCE.worker("broker-disks");
  private volatile Map<Integer, Long> freeBytes = Map.of();

  private BrokerDiskMonitor(KafkaSettings settings, long reserveBytes) {
    this.admin = ClockStepSafeKafkaClient.admin(settings.admin(TIMEOUT));
    this.reserveBytes = reserveBytes;
  }

  /**
   * Starts to poll the brokers.
   *
   * @param reserveBytes a disk with less free space counts as full
   */
  public static BrokerDiskMonitor start(
      KafkaSettings settings, long reserveBytes, MeterRegistry meters) {
    BrokerDiskMonitor monitor = new BrokerDiskMonitor(settings, reserveBytes);
    Gauge unusedGauge =
        Gauge.builder(MetricNames.KAFKA_DISK_FREE, monitor, BrokerDiskMonitor::minFreeBytes)
            .baseUnit("bytes")
            .register(meters);
    monitor.worker.repeat(Duration.ZERO, INTERVAL, monitor::refresh);
    return monitor;
  }

  private void refresh() throws InterruptedException {
    try {
      var includeFenced = new DescribeClusterOptions().includeFencedBrokers(true);
      Collection<Node> registeredNodes =
          AdminFutures.await(admin.get().describeCluster(includeFenced).nodes());
      List<Integer> activeBrokerIds =
          registeredNodes.stream().filter(node -> !node.isFenced()).map(Node::id).toList();
      Map<Integer, Long> updatedFreeBytes = new HashMap<>(freeBytes);
      updatedFreeBytes.keySet().retainAll(registeredNodes.stream().map(Node::id).toList());
      for (var logDirs : admin.get().describeLogDirs(activeBrokerIds).descriptions().entrySet()) {
        try {
          AdminFutures.await(logDirs.getValue()).values().stream()
              .flatMapToLong(directory -> directory.usableBytes().stream())
              .min()
              .ifPresent(usableBytes -> updatedFreeBytes.put(logDirs.getKey(), usableBytes));
        } catch (KafkaException e) {
          // Continue with the other brokers, because their disks may be full.
          logUnknown(e);
        }
      }
      freeBytes = Map.copyOf(updatedFreeBytes);
    } catch (KafkaException e) {
      logUnknown(e);
    }
  }

  private static void logUnknown(KafkaException cause) {
    LOGGER
        .atDebug()
        .addKeyValue("reason", cause.getMessage())
        .log("the space on a broker's disk is unknown");
  }

  private double minFreeBytes() {
    return freeBytes.values().stream().mapToDouble(Long::doubleValue).min().orElse(Double.NaN);
  }

  /**
   * Returns a message about the broker with the least free disk space, if that is below the
   * reserve. Empty if all brokers have enough, or none has answered yet.
   */
  public Optional<String> shortage() {
    return freeBytes.entrySet().stream()
        .min(Map.Entry.comparingByValue())
        .filter(fullest -> fullest.getValue() < reserveBytes)
        .map(fullest ->
            "the disk of Kafka's broker %d has %d MiB free, and %d MiB must stay free"
                .formatted(
                    fullest.getKey(), fullest.getValue() / MEBIBYTE, reserveBytes / MEBIBYTE));
  }

  @Override
  public void close() {
    worker.close();
    admin.close(Duration.ofSeconds(1));
  }
}
