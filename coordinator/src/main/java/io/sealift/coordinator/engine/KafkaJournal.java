package io.sealift.coordinator.engine;

import io.sealift.coordinator.engine.Journal.ClaimResult;
import io.sealift.coordinator.state.EngineClaim;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.model.Causes;
import io.sealift.model.EngineGeneration;
import io.sealift.net.kafka.Topics;
import io.sealift.runtime.schedule.Time;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.InvalidRecordException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RecordBatchTooLargeException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal on the topic {@code sealift.journal}. All owners use the same transactional id, so
 * Kafka rejects writes of an old owner.
 *
 * <p>Messages and input offsets are in the same transaction as the journal records. A crash can
 * therefore never separate a decision from its effects. Tasks are sent after the transaction,
 * because Kafka (4.3.1) answers a waiting share fetch at once when a record is appended, but not
 * when a transaction is committed.
 */
public final class KafkaJournal implements Journal {
  private static final Logger LOGGER = LoggerFactory.getLogger(KafkaJournal.class);

  // The key of the no-op record that a new owner of the engine writes first. Readers ignore it,
  // because no entity or job has this key.
  private static final String FENCE_KEY = "engine/fence";

  // How long close() waits for unsent tasks. The next owner of the engine publishes the rest.
  private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(1);

  // The consumer group for committing input offsets. It has no member id, because Kafka would
  // refuse a member's offsets during a rebalance. The transactional id alone decides which owner
  // may write.
  private final ConsumerGroupMetadata inputGroup;

  private final KafkaClients kafka;
  private final Topics topics;
  private final JournalFollower follower;
  private final JournalHighWaterMark highWaterMark;
  private final Time clock;
  private final Producer<String, byte[]> producer;
  private final Producer<String, byte[]> taskProducer;
  private EngineGeneration generation = EngineGeneration.NONE;

  // Kafka's producer thread writes these fields before a commit returns.
  private volatile long firstAppendedOffset;
  private volatile long lastAppendedOffset;
  private volatile long brokerTimeMillis;
  private volatile long brokerTimeAtNanos;

  /**
   * Connects to Kafka. Earlier owners keep write access until {@link #claim}.
   *
   * @param follower the journal's follower, which must keep running until this object is closed
   */
  @SuppressWarnings("removal") // ConsumerGroupMetadata becomes an interface in Kafka 5.0.
  public KafkaJournal(
      KafkaClients kafka,
      JournalFollower follower,
      JournalHighWaterMark highWaterMark,
      Time clock) {
    this.kafka = kafka;
    this.topics = kafka.topics();
    this.inputGroup = new ConsumerGroupMetadata(topics.engineGroup());
    this.follower = follower;
    this.highWaterMark = highWaterMark;
    this.clock = clock;
    this.producer =
        kafka.producer(kafka.settings().transactionalProducer(topics.journalTransactionalId()));
    this.taskProducer = kafka.producer(kafka.settings().roundRobinProducer());
  }

  @Override
  public ClaimResult claim(String coordinatorId) throws JournalAccessLostException {
    try {
      producer.initTransactions();
      requireFirstRecords();
      fence();
      return completeClaim(coordinatorId);
    } catch (KafkaException | AppendRefusedException e) {
      throw new JournalAccessLostException("cannot claim the engine", e);
    }
  }

  private ClaimResult completeClaim(String coordinatorId)
      throws AppendRefusedException, JournalAccessLostException {
    follower.lock().lock();
    try {
      follower.await(lastAppendedOffset, clock);
      ClusterState state = follower.state();
      Optional<String> problem = highWaterMark.problem(follower.generation());
      if (problem.isPresent()) {
        throw new UnusableJournalException(problem.get());
      }

      generation = follower.generation().next();
      LinkedHashMap<String, Optional<Entity>> records = new LinkedHashMap<>();
      EngineClaim claim = new EngineClaim(generation, coordinatorId, clock.instant());
      records.put(claim.key(), Optional.of(claim));
      // Where a key's last record is an invalid one from a former owner, write the valid value
      // again, because Kafka's compaction keeps only the last record of each key.
      follower.fencedKeys().forEach(key -> records.put(key, state.find(key)));
      append(records, Outbox.EMPTY);
      state.apply(claim.key(), claim);
      LOGGER.atInfo().addKeyValue("entities", state.size()).log("journal claimed");
      return new ClaimResult(generation, state, follower.lock(), highWaterMark.position());
    } finally {
      follower.lock().unlock();
    }
  }

  private void requireFirstRecords() throws UnusableJournalException {
    try (var consumer = kafka.consumer(kafka.settings().consumer())) {
      TopicPartition journal = new TopicPartition(topics.journal(), 0);
      long first = consumer.beginningOffsets(List.of(journal)).getOrDefault(journal, 0L);
      if (first > 0) {
        // Compaction alone never moves a topic's start, so records were deleted.
        throw new UnusableJournalException(
            "the journal has lost its first %d records. Stop all coordinators, and run sealift restore FILE"
                .formatted(first));
      }
    }
  }

  /**
   * Appends a record that all readers ignore. A reader that reaches it has read all records of
   * earlier owners.
   *
   * <p>This also ends transactions that Kafka has left open. Seen with Kafka 4.3.1 after brokers
   * were killed between a commit and its markers: the transaction coordinator considers a
   * transaction finished, but one partition has no end marker for it. Readers of committed records
   * are stuck there until the same producer ends a later transaction in that partition. That marker
   * ends both transactions with the same result. A commit is safe: the writer either saw a
   * successful commit or got no answer. For the events topic, the next event does the same.
   */
  private void fence() throws UnusableJournalException {
    long end = follower.end();
    List<ProducerRecord<String, byte[]>> fences = new ArrayList<>();
    for (String topic : List.of(topics.journal(), topics.directives(), topics.archive())) {
      fences.add(record(topic, FENCE_KEY, null, EngineGeneration.NONE));
    }
    commit(fences, Outbox.EMPTY);
    requireNotTruncated(end);
  }

  /**
   * Returns a message that all readers ignore. Appending it fails unless the writer still owns the
   * engine.
   */
  static Outbox ownershipProbe(Topics topics) {
    return new Outbox(
        List.of(record(topics.archive(), FENCE_KEY, null, EngineGeneration.NONE)),
        List.of(),
        Map.of(),
        Instant.MAX);
  }

  private void requireNotTruncated(long end) throws UnusableJournalException {
    if (firstAppendedOffset < end) {
      throw new UnusableJournalException(
          "the journal has lost records: it ended at offset %d, but new records start at offset %d. Stop all coordinators, and run sealift restore FILE"
              .formatted(end, firstAppendedOffset));
    }
  }

  private static ProducerRecord<String, byte[]> record(
      String topic, String key, byte @Nullable [] value, EngineGeneration writer) {
    ProducerRecord<String, byte[]> record = new ProducerRecord<>(topic, 0, key, value);
    record.headers().add(JournalCodec.GENERATION_HEADER, JournalCodec.encode(writer));
    return record;
  }

  @Override
  public void append(Map<String, Optional<Entity>> records, Outbox outbox)
      throws AppendRefusedException, JournalAccessLostException {
    List<ProducerRecord<String, byte[]>> messages = new ArrayList<>(encodeRecords(records));
    messages.addAll(outbox.messages());
    // Checks the deadline before the transaction begins, because an abort is unsafe: a stalled
    // broker can lose the abort marker, and the next commit would include the aborted records.
    if (brokerTime().isAfter(outbox.deadline())) {
      throw new AppendRefusedException("a command has missed its deadline", null);
    }
    // Hold the lock during the commit, so that the JournalFollower does not apply these records to
    // the state a second time.
    follower.lock().lock();
    try {
      commit(messages, outbox);
      requireNotTruncated(follower.end());
      if (!records.isEmpty()) {
        follower.recordAppended(firstAppendedOffset, lastAppendedOffset, records);
      }
    } catch (KafkaException | IllegalStateException e) {
      Optional<Throwable> fault = recordRelatedCause(e);
      if (fault.isPresent()) {
        abort();
        throw new AppendRefusedException(String.valueOf(fault.get().getMessage()), e);
      }
      throw new JournalAccessLostException("cannot append to the journal", e);
    } finally {
      follower.lock().unlock();
    }
    outbox.tasks().forEach(this::publish);
  }

  /**
   * Estimates the brokers' current time from the timestamp of the last appended record. Valid only
   * after {@link #claim}.
   */
  Instant brokerTime() {
    return Instant.ofEpochMilli(brokerTimeMillis).plusNanos(clock.nanoTime() - brokerTimeAtNanos);
  }

  private List<ProducerRecord<String, byte[]>> encodeRecords(Map<String, Optional<Entity>> records)
      throws AppendRefusedException {
    List<ProducerRecord<String, byte[]>> encoded = new ArrayList<>();
    for (Map.Entry<String, Optional<Entity>> entry : records.entrySet()) {
      try {
        byte @Nullable [] value = entry.getValue().map(JournalCodec::encode).orElse(null);
        encoded.add(record(topics.journal(), entry.getKey(), value, generation));
      } catch (IllegalStateException e) {
        throw new AppendRefusedException(entry.getKey() + " cannot be written", e);
      }
    }
    return encoded;
  }

  private void commit(List<ProducerRecord<String, byte[]>> messages, Outbox outbox) {
    firstAppendedOffset = Long.MAX_VALUE;
    long startNanos = clock.nanoTime();
    producer.beginTransaction();
    for (ProducerRecord<String, byte[]> message : messages) {
      // The future can be ignored, because a failed send also fails the commit.
      Future<RecordMetadata> _ =
          producer.send(message, (metadata, problem) -> onAppended(metadata, problem, startNanos));
    }
    if (!outbox.offsets().isEmpty()) {
      producer.sendOffsetsToTransaction(outbox.offsets(), inputGroup);
    }

    producer.commitTransaction();
  }

  /**
   * Returns the cause if the failure is due to the record itself, so that retrying cannot help.
   * Returns empty for a Kafka outage.
   */
  private static Optional<Throwable> recordRelatedCause(Throwable problem) {
    return Causes.of(problem)
        .filter(cause ->
            cause instanceof RecordTooLargeException
                || cause instanceof RecordBatchTooLargeException
                || cause instanceof InvalidRecordException)
        .findFirst();
  }

  private void abort() throws JournalAccessLostException {
    try {
      producer.abortTransaction();
    } catch (KafkaException | IllegalStateException e) {
      throw new JournalAccessLostException("cannot abort a transaction", e);
    }
  }

  private void onAppended(
      @Nullable RecordMetadata metadata, @Nullable Exception problem, long startNanos) {
    if (problem == null && metadata != null && metadata.topic().equals(topics.journal())) {
      firstAppendedOffset = Math.min(firstAppendedOffset, metadata.offset());
      lastAppendedOffset = metadata.offset();
      brokerTimeMillis = metadata.timestamp();
      // Note the local time that matches datedMillis, for time(). Use the transaction's start, not
      // now: a broker with a slow disk responds long after it has set the timestamp.
      brokerTimeAtNanos = startNanos;
    }
  }

  private void publish(ProducerRecord<String, byte[]> task) {
    try {
      Future<RecordMetadata> _ =
          taskProducer.send(task, (metadata, problem) -> logIfUnsent(task, problem));
    } catch (KafkaException e) {
      logIfUnsent(task, e);
    }
  }

  private static void logIfUnsent(
      ProducerRecord<String, byte[]> task, @Nullable Exception problem) {
    if (problem != null) {
      LOGGER
          .atWarn()
          .addKeyValue("topic", task.topic())
          .addKeyValue("taskId", task.key())
          .addKeyValue("reason", problem.getMessage())
          .log("task not published, will try again");
    }
  }

  @Override
  public void close() {
    producer.close(Duration.ZERO);
    taskProducer.close(SHUTDOWN_TIMEOUT);
  }
}
