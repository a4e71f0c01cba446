package io.sealift.system.simulation.runtime;

import io.sealift.net.kafka.TopicWriter;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.TimeoutException;

/** Like Kafka's producer, it keeps records during an outage, until their delivery timeout. */
final class MemoryTopicWriter implements TopicWriter {
  private static final int KAFKA_DEFAULT_TIMEOUT_MILLIS = 120_000;
  private static final Duration RECONNECT = Duration.ofSeconds(1);

  private record Unsent(
      ProducerRecord<String, byte[]> record,
      long sinceNanos,
      CompletableFuture<RecordMetadata> result) {}

  private final MemoryBroker broker;
  private final SimulatedProcess process;
  private final Worker sender;
  private final long timeoutNanos;
  private final Queue<Unsent> unsent = new ArrayDeque<>();
  private boolean isClosed;

  MemoryTopicWriter(MemoryBroker broker, SimulatedProcess process, Map<String, Object> tuning) {
    this.broker = broker;
    this.process = process;
    this.sender = process.worker("producer");
    var millis =
        (Number)
            tuning.getOrDefault(
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG, KAFKA_DEFAULT_TIMEOUT_MILLIS);
    this.timeoutNanos = TimeUnit.MILLISECONDS.toNanos(millis.longValue());
  }

  @Override
  public CompletableFuture<RecordMetadata> send(ProducerRecord<String, byte[]> record) {
    if (isClosed || !process.isAlive()) {
      return CompletableFuture.failedFuture(new IllegalStateException("the writer is closed"));
    }
    if (unsent.isEmpty()) {
      deliverAfter(broker.nextDelay());
    }
    var result = new CompletableFuture<RecordMetadata>();
    unsent.add(new Unsent(record, process.simulation.elapsedNanos(), result));
    return result;
  }

  private void deliverAfter(Duration delay) {
    process.simulation.after(delay, () -> sender.execute(this::deliver));
  }

  private void deliver() {
    while (!unsent.isEmpty()) {
      Unsent next = unsent.element();
      if (process.simulation.elapsedNanos() - next.sinceNanos() > timeoutNanos) {
        unsent
            .remove()
            .result()
            .completeExceptionally(new TimeoutException("Kafka does not answer"));
      } else if (broker.isReachableFrom(process)) {
        unsent.remove().result().complete(broker.append(next.record()));
      } else {
        deliverAfter(RECONNECT);
        return;
      }
    }
  }

  @Override
  public void close(Duration timeout) {
    isClosed = true;
    if (!timeout.isZero()) {
      deliver();
    }
    while (!unsent.isEmpty()) {
      unsent.remove().result().completeExceptionally(new KafkaException("the writer is closed"));
    }
  }
}
