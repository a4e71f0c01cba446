package io.sealift.system.simulation.office;

import io.sealift.net.kafka.TopicWriter;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Callback;
import org.apache.kafka.clients.producer.MockProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * A producer on a {@link MemoryKafka}, with transactions and their faults. Kafka's mock supplies
 * the methods that no coordinator calls.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // One simulated thread runs at a time.
final class MemoryProducer extends MockProducer<String, byte[]> {
  private enum Outcome {
    COMMITTED,
    REQUEST_LOST,
    ANSWER_LOST,
    CRASH_AFTER_COMMIT
  }

  private final MemoryKafka kafka;
  private final SimulatedProcess process;
  private final @Nullable Runnable crash;
  private final TopicWriter writer;
  private final List<ProducerRecord<String, byte[]>> records = new ArrayList<>();
  private final List<CompletableFuture<RecordMetadata>> results = new ArrayList<>();

  /** Zero for a producer without transactions. */
  private int epoch;

  MemoryProducer(MemoryKafka kafka, SimulatedProcess process, @Nullable Runnable crash) {
    this.kafka = kafka;
    this.process = process;
    this.crash = crash;
    this.writer = kafka.broker.clients(process).writer(Map.of());
  }

  @Override
  public void initTransactions() {
    kafka.requireReachable(process);
    epoch = kafka.fence();
  }

  @Override
  public void beginTransaction() {
    records.clear();
    results.clear();
  }

  @Override
  public CompletableFuture<RecordMetadata> send(ProducerRecord<String, byte[]> record) {
    if (epoch == 0) {
      return writer.send(record);
    }
    var result = new CompletableFuture<RecordMetadata>();
    records.add(record);
    results.add(result);
    return result;
  }

  @Override
  public Future<RecordMetadata> send(ProducerRecord<String, byte[]> record, Callback callback) {
    return send(record)
        .whenComplete((written, problem) -> callback.onCompletion(written, (Exception) problem));
  }

  @Override
  public void sendOffsetsToTransaction(
      Map<TopicPartition, OffsetAndMetadata> offsets, ConsumerGroupMetadata group) {
    // The order of the caller's map differs from one JVM to the next.
    for (TopicPartition input :
        offsets.keySet().stream().sorted(Comparator.comparing(TopicPartition::topic)).toList()) {
      var _ =
          send(
              MemoryKafka.offsetRecord(input, Objects.requireNonNull(offsets.get(input)).offset()));
    }
  }

  @Override
  public void commitTransaction() {
    kafka.requireReachable(process);
    if (kafka.isFenced(epoch)) {
      throw new ProducerFencedException("a newer producer has the same transactional id");
    }
    Outcome outcome =
        kafka.drawCommitFault() && crash != null
            ? kafka.simulation.pick(
                List.of(Outcome.REQUEST_LOST, Outcome.ANSWER_LOST, Outcome.CRASH_AFTER_COMMIT))
            : Outcome.COMMITTED;
    if (outcome != Outcome.REQUEST_LOST) {
      List<RecordMetadata> written = kafka.journal.commit(records);
      for (int i = 0; i < written.size(); i++) {
        results.get(i).complete(written.get(i));
      }
    }
    if (outcome == Outcome.CRASH_AFTER_COMMIT) {
      Objects.requireNonNull(crash).run();
    }
    if (outcome != Outcome.COMMITTED) {
      kafka.simulation.note("commit of %s: %s".formatted(process, outcome));
      process.requireAlive();
      throw new TimeoutException("the outcome of the commit is unknown");
    }
  }

  @Override
  public void close(Duration timeout) {
    writer.close(timeout);
  }
}
