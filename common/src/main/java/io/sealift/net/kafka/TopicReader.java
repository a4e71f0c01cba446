package io.sealift.net.kafka;

import io.sealift.runtime.file.DataFormat;
import io.sealift.runtime.schedule.Backoff;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetOutOfRangeException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.WakeupException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Reads all partitions of its topics, without a consumer group. It reads committed records from the
 * beginning or from a given time, and then continues with new records.
 *
 * <p>If Kafka fails, the reader reports the problem and tries again until it succeeds. A new client
 * continues at the old position, or at the start if that position no longer exists. If the handler
 * fails, the reader stops, and {@link #failure} returns the reason.
 *
 * <p>The consumer and the positions belong to the reader's thread. Other threads only wait for the
 * reader, and read the failure.
 */
public final class TopicReader implements TopicSubscription {
  private static final Logger LOGGER = LoggerFactory.getLogger(TopicReader.class);
  private static final Duration POLL_TIMEOUT = Duration.ofMillis(100);
  // A long poll timeout saves CPU and adds no delay: new records and close() end a poll at once.
  private static final Duration IDLE_POLL_TIMEOUT = Duration.ofSeconds(2);
  private static final int RECORDS_PER_POLL = 5_000;
  private static final int OS_DEFAULT_BUFFER_SIZE = -1;
  private static final int MAX_FAILURE_WARNINGS = 5;

  private final Map<String, Object> consumerProperties;
  private final Supplier<List<String>> topics;
  private final Optional<Instant> since;
  private final Optional<TombstoneExpiryGuard> expiryGuard;
  private final KafkaHealth health;
  private final String healthComponent;
  private final RecordHandler handler;
  private final Thread thread;
  private final StalledFetchDetector stallDetector = new StalledFetchDetector();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<Void> caughtUp = new CompletableFuture<>();
  private final Queue<String> recreatedTopics = new ConcurrentLinkedQueue<>();
  private final Map<TopicPartition, Long> positions = new HashMap<>();
  private volatile @Nullable RuntimeException failure;
  private volatile @Nullable StandaloneConsumer standaloneConsumer;
  private volatile long progressedAtNanos = System.nanoTime();

  private TopicReader(
      KafkaSettings settings,
      Supplier<List<String>> topics,
      Optional<Instant> since,
      Optional<TombstoneExpiryGuard> expiryGuard,
      KafkaHealth health,
      RecordHandler handler) {
    this.consumerProperties = settings.consumer();
    // Never reset offsets automatically: the reader seeks explicitly, so an invalid offset means
    // lost records, which must be detected.
    consumerProperties.put(ConsumerConfig.AUTO_OFFSET_RESET_CONFIG, "none");
    // Use large polls and socket buffers, so that the next fetch arrives while the handler works.
    // The client fetches again only after it has returned all buffered records.
    consumerProperties.putIfAbsent(ConsumerConfig.MAX_POLL_RECORDS_CONFIG, RECORDS_PER_POLL);
    consumerProperties.putIfAbsent(ConsumerConfig.RECEIVE_BUFFER_CONFIG, OS_DEFAULT_BUFFER_SIZE);
    this.health = health;
    this.topics = topics;
    this.healthComponent = "reading " + joinedTopicNames();
    this.since = since;
    this.expiryGuard = expiryGuard;
    this.handler = handler;
    this.thread = new Thread(this::run, "reader " + joinedTopicNames());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((ignored, cause) -> stop(cause));
  }

  public static TopicReader fromBeginning(
      KafkaSettings settings,
      Collection<String> topics,
      KafkaHealth health,
      RecordHandler handler) {
    return following(Optional.empty(), settings, () -> List.copyOf(topics), health, handler);
  }

  /**
   * Starts to read a changing list of topics. A change is noticed within two seconds.
   *
   * @param since the time of the first record; empty for the beginning
   */
  public static TopicReader following(
      Optional<Instant> since,
      KafkaSettings settings,
      Supplier<List<String>> topics,
      KafkaHealth health,
      RecordHandler handler) {
    return start(new TopicReader(settings, topics, since, Optional.empty(), health, handler));
  }

  /**
   * Starts to read the journal. If the reader lags so long that tombstones may have expired, it
   * reads the whole journal again.
   */
  public static TopicReader ofJournal(
      KafkaSettings settings, KafkaHealth health, RecordHandler handler, InstantSource clock) {
    Supplier<List<String>> journal = () -> List.of(settings.topics().journal());
    Optional<TombstoneExpiryGuard> expiryGuard =
        Optional.of(new TombstoneExpiryGuard(clock, System::nanoTime));
    return start(
        new TopicReader(settings, journal, Optional.empty(), expiryGuard, health, handler));
  }

  private static TopicReader start(TopicReader reader) {
    reader.thread.start();
    return reader;
  }

  @Override
  public void awaitCaughtUp(Duration timeout) throws InterruptedException, TimeoutException {
    while (true) {
      long previousProgressNanos = progressedAtNanos;
      try {
        caughtUp.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        return;
      } catch (ExecutionException e) {
        throw stoppedException();
      } catch (TimeoutException e) {
        if (progressedAtNanos == previousProgressNanos) {
          throw e;
        }
      }
    }
  }

  private IllegalStateException stoppedException() {
    return new IllegalStateException(
        "cannot wait for %s: the reader has stopped".formatted(joinedTopicNames()), failure);
  }

  @Override
  public void onTopicRecreated(String topic) {
    if (topics.get().contains(topic)) {
      recreatedTopics.add(topic);
      Optional.ofNullable(standaloneConsumer).ifPresent(StandaloneConsumer::wakeup);
    }
  }

  @Override
  public Optional<RuntimeException> failure() {
    return Optional.ofNullable(failure);
  }

  @Override
  public void close() {
    closing.countDown();
    Optional.ofNullable(standaloneConsumer).ifPresent(StandaloneConsumer::wakeup);
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private boolean isClosing() {
    return closing.getCount() == 0;
  }

  private void run() {
    try {
      readUntilStopped();
    } finally {
      caughtUp.completeExceptionally(stoppedException());
    }
  }

  private void readUntilStopped() {
    int failures = 0;
    while (!isClosing() && failure == null) {
      Map<TopicPartition, Long> previousPositions = Map.copyOf(positions);
      var _ = restartIfLagged(ConsumerRecords.empty());
      try (StandaloneConsumer consumer = new StandaloneConsumer(consumerProperties)) {
        standaloneConsumer = consumer;
        read(consumer);
      } catch (WakeupException e) {
        LOGGER
            .atDebug()
            .addKeyValue("topics", joinedTopicNames())
            .log("reader woken to stop or restart");
      } catch (OffsetOutOfRangeException e) {
        e.offsetOutOfRangePartitions()
            .keySet()
            .forEach(partition -> handleRecordsLost(partition.topic()));
      } catch (KafkaException e) {
        health.report(healthComponent, e.toString());
        failures = previousPositions.equals(positions) ? failures + 1 : 1;
        Backoff backoff =
            e instanceof AuthorizationException ? Backoff.REFUSAL : Backoff.CONNECTION;
        long backoffMillis = backoff.withJitter(failures, ThreadLocalRandom.current()).toMillis();
        LOGGER
            .atLevel(failures <= MAX_FAILURE_WARNINGS ? Level.WARN : Level.DEBUG)
            .addKeyValue("topics", joinedTopicNames())
            .addKeyValue("reason", e.toString())
            .addKeyValue("retryMillis", backoffMillis)
            .log("cannot read topics, trying again");
        pause(backoffMillis);
      }
    }
  }

  private void read(KafkaConsumer<String, byte[]> consumer) {
    List<String> topicNames = topics.get();
    assign(consumer, topicNames);
    // Get the end offsets before the first fetch. A broker answers in order, so this request would
    // otherwise wait behind a fetch, which blocks for seconds if there are no new records.
    Map<TopicPartition, Long> endOffsets =
        caughtUp.isDone() ? Map.of() : consumer.endOffsets(positions.keySet());
    handler.onReadStarted(endOffsets);
    while (!isClosing() && failure == null && topicNames.equals(topics.get())) {
      if (!caughtUp.isDone() && hasReached(endOffsets)) {
        handler.onCaughtUp();
        caughtUp.complete(null);
      }
      @Nullable String recreatedTopic = recreatedTopics.poll();
      if (recreatedTopic != null) {
        handleRecordsLost(recreatedTopic);
        return;
      }
      if (expiryGuard.isPresent()
          && expiryGuard
              .get()
              .reachedEnd(() -> consumer.endOffsets(positions.keySet()), this::hasReached)) {
        handler.onEndReached();
      }
      ConsumerRecords<String, byte[]> records =
          stallDetector.poll(consumer, caughtUp.isDone() ? IDLE_POLL_TIMEOUT : POLL_TIMEOUT);
      if (restartIfLagged(records)) {
        return;
      }

      for (ConsumerRecord<String, byte[]> record : records) {
        if (isClosing() || !tryHandle(record)) {
          return;
        }
      }
      // Take the consumer's offsets, which also advance past transaction markers and aborted
      // records.
      positions.replaceAll((partition, position) -> consumer.position(partition));
      positions.forEach(handler::onPositionAdvanced);
      if (!records.isEmpty()) {
        progressedAtNanos = System.nanoTime();
        health.markResolved(healthComponent);
      }
    }
  }

  private boolean restartIfLagged(ConsumerRecords<String, byte[]> fetched) {
    if (expiryGuard.isEmpty() || !expiryGuard.get().hasLaggedTooLong(fetched)) {
      return false;
    }
    LOGGER
        .atWarn()
        .addKeyValue("topics", joinedTopicNames())
        .log("away for too long, reading the topic again");
    // Compaction never invalidates offset 0, so an out-of-range error there means lost records.
    positions.replaceAll((partition, position) -> 0L);
    handler.onReadRestarted();
    return true;
  }

  private void handleRecordsLost(String topic) {
    LOGGER.atWarn().addKeyValue("topic", topic).log("records were lost, reading the topic again");
    positions.keySet().removeIf(partition -> partition.topic().equals(topic));
    try {
      handler.onRecordsLost(topic);
    } catch (IllegalStateException e) {
      stop(e);
    }
  }

  private String joinedTopicNames() {
    return String.join(", ", topics.get());
  }

  private void assign(KafkaConsumer<String, byte[]> consumer, List<String> topicNames) {
    List<List<PartitionInfo>> partitionsByTopic =
        topicNames.stream().map(consumer::partitionsFor).toList();
    if (partitionsByTopic.isEmpty()
        || partitionsByTopic.stream().anyMatch(topic -> topic == null || topic.isEmpty())) {
      throw new KafkaException("not all topics exist");
    }
    List<TopicPartition> partitions =
        partitionsByTopic.stream()
            .flatMap(List::stream)
            .map(info -> new TopicPartition(info.topic(), info.partition()))
            .toList();
    consumer.assign(partitions);
    positions.keySet().retainAll(partitions);
    List<TopicPartition> newPartitions =
        partitions.stream().filter(partition -> !positions.containsKey(partition)).toList();
    positions.putAll(StartOffsets.of(consumer, newPartitions, since));
    positions.forEach(consumer::seek);
  }

  // Any exception from a handler is a defect. Continuing would skip a record, so the reader stops
  // and reports it.
  @SuppressWarnings("checkstyle:IllegalCatch")
  private boolean tryHandle(ConsumerRecord<String, byte[]> record) {
    try {
      handler.handle(record);
      positions.put(new TopicPartition(record.topic(), record.partition()), record.offset() + 1);
      return true;
    } catch (RuntimeException e) {
      if (DataFormat.findFormatException(e).isPresent()) {
        // The data format is unsupported. That is no bug, so stop without logging a stack trace.
        failure = e;
        handler.onFailure(e);
        return false;
      }
      LOGGER
          .atError()
          .addKeyValue("topic", record.topic())
          .addKeyValue("partition", record.partition())
          .addKeyValue("offset", record.offset())
          .log("handler failed on a record");
      stop(e);
      return false;
    }
  }

  private void stop(Throwable cause) {
    LOGGER
        .atError()
        .addKeyValue("topics", joinedTopicNames())
        .setCause(cause)
        .log("reader stopped");
    RuntimeException reportedFailure =
        cause instanceof RuntimeException runtime
            ? runtime
            : new IllegalStateException("reader stopped", cause);
    failure = reportedFailure;
    health.reportPersistent(
        healthComponent, "stopped by a defect, restart this process: " + reportedFailure);
    handler.onFailure(reportedFailure);
  }

  private boolean hasReached(Map<TopicPartition, Long> endOffsets) {
    return endOffsets.entrySet().stream()
        .allMatch(end -> positions.getOrDefault(end.getKey(), 0L) >= end.getValue());
  }

  private void pause(long millis) {
    try {
      if (closing.await(millis, TimeUnit.MILLISECONDS)) {
        LOGGER.atDebug().addKeyValue("topics", joinedTopicNames()).log("reader closes");
      }
    } catch (InterruptedException e) {
      closing.countDown();
    }
  }
}
