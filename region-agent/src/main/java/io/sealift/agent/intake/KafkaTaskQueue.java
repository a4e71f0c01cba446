package io.sealift.agent.intake;

import io.sealift.model.RegionId;
import io.sealift.net.kafka.ConsumerClockStepGuard;
import io.sealift.net.kafka.KafkaFeatureCheck;
import io.sealift.net.kafka.KafkaSettings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.Metric;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The agent's only share consumer. */
final class KafkaTaskQueue implements TaskQueue {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaTaskQueue.class);

  // The long-poll timeout for fetching tasks. A longer one would save an idle agent work, but delay
  // its shutdown, which waits for the last fetch.
  private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_FETCH_BYTES = 32 << 10;
  private static final int MAX_POLL_INTERVAL_MILLIS = 3_600_000;

  /**
   * How long the consumer may have no connection. Connections are replaced from time to time, and a
   * new one takes a moment.
   */
  private static final Duration DISCONNECT_TIMEOUT = Duration.ofSeconds(2);

  /**
   * After this many polls without a fetch, the consumer counts as stalled. A poll takes a second,
   * and a new member normally gets its partition within two heartbeats of 5 s.
   */
  private static final int MAX_POLLS_WITHOUT_FETCH = 30;

  private final KafkaSettings kafka;
  private final KafkaShareConsumer<String, byte[]> consumer;
  private final ConsumerClockStepGuard clockStepGuard;
  private final Metric connectionCount;
  private final Metric fetchCount;
  private long lastConnectedNanos;
  private double lastFetchCount;
  private int pollsWithoutFetch;
  private Optional<String> stallReason = Optional.empty();

  KafkaTaskQueue(KafkaSettings kafka, RegionId region, int tasksPerFetch) {
    this.consumer = new KafkaShareConsumer<>(properties(kafka, region, tasksPerFetch));
    this.clockStepGuard = new ConsumerClockStepGuard(consumer::wakeup);
    this.kafka = kafka;
    this.connectionCount = metric("connection-count");
    this.fetchCount = metric("fetch-total");
    boolean hasJoined = false;
    try {
      consumer.setAcknowledgementCommitCallback((records, error) -> logFailure(error));
      consumer.subscribe(List.of(kafka.topics().copyTasks(region)));
      hasJoined = true;
    } finally {
      if (!hasJoined) {
        close();
      }
    }
    this.lastConnectedNanos = System.nanoTime();
  }

  /**
   * Returns the share consumer's settings. It acquires exactly the tasks that it returns, so that
   * it holds none that another agent could start sooner.
   */
  private static Map<String, Object> properties(
      KafkaSettings kafka, RegionId region, int tasksPerFetch) {
    Map<String, Object> properties = kafka.shareConsumer(kafka.topics().agentGroup(region));
    properties.put(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, tasksPerFetch);
    properties.put(ConsumerConfig.SHARE_ACQUIRE_MODE_CONFIG, "record_limit");
    // Keep fetches small, because the broker scans this many bytes of waiting tasks for each fetch.
    // It always sends the first batch, even a larger one.
    properties.put(ConsumerConfig.FETCH_MAX_BYTES_CONFIG, MAX_FETCH_BYTES);
    properties.putIfAbsent(ConsumerConfig.FETCH_MAX_WAIT_MS_CONFIG, (int) FETCH_TIMEOUT.toMillis());
    // Allow a long time between polls, because this thread does not poll while all slots are taken.
    properties.put(ConsumerConfig.MAX_POLL_INTERVAL_MS_CONFIG, MAX_POLL_INTERVAL_MILLIS);
    // Make the idle timeout as long as the poll interval, or Kafka warns that a connection may be
    // closed between two polls.
    properties.put(ConsumerConfig.CONNECTIONS_MAX_IDLE_MS_CONFIG, MAX_POLL_INTERVAL_MILLIS);
    return properties;
  }

  private Metric metric(String name) {
    return consumer.metrics().entrySet().stream()
        .filter(metric -> metric.getKey().name().equals(name))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  private static void logFailure(@Nullable Exception error) {
    if (error != null) {
      LOGGER
          .atWarn()
          .addKeyValue("reason", error.getMessage())
          .log("acknowledgement failed, another agent may run the task, too");
    }
  }

  @Override
  public Iterable<ConsumerRecord<String, byte[]>> poll() {
    pollsWithoutFetch++;
    return clockStepGuard.poll(() -> consumer.poll(FETCH_TIMEOUT));
  }

  // A member without a partition sends no fetches, and Kafka's client reports no error for that.
  @Override
  public Optional<String> stallReason() throws InterruptedException {
    double fetches = ((Number) fetchCount.metricValue()).doubleValue();
    if (fetches != lastFetchCount) {
      lastFetchCount = fetches;
      pollsWithoutFetch = 0;
      stallReason = Optional.empty();
    } else if (pollsWithoutFetch >= MAX_POLLS_WITHOUT_FETCH) {
      pollsWithoutFetch = 0;
      stallReason =
          KafkaFeatureCheck.findProblem(kafka)
              .or(() ->
                  Optional.of(
                      "Kafka assigns no partition to the share group; check that its topics"
                          + " __consumer_offsets and __share_group_state exist, and need no"
                          + " more replicas than there are brokers"));
    }
    return stallReason;
  }

  @Override
  public void acknowledge(ConsumerRecord<String, byte[]> record, AcknowledgeType outcome) {
    consumer.acknowledge(record, outcome);
  }

  @Override
  public void commit() {
    consumer.commitAsync();
  }

  // A disconnected client busy-loops until it is closed (seen in Kafka 4.3.1).
  @Override
  public boolean isLost() {
    long now = System.nanoTime();
    if (((Number) connectionCount.metricValue()).doubleValue() > 0) {
      lastConnectedNanos = now;
    }
    return now - lastConnectedNanos > DISCONNECT_TIMEOUT.toNanos();
  }

  @Override
  public void abort() {
    consumer.close(Duration.ZERO);
  }

  @Override
  public void close() {
    clockStepGuard.close();
    consumer.close();
  }
}
