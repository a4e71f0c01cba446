package io.sealift.system.simulation.runtime;

import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.runtime.schedule.Worker;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;

/** Reads topics of a {@link MemoryBroker}. An exception of the handler fails the simulation. */
final class MemoryTopicReader implements TopicSubscription {
  private static final Duration IDLE_POLL = Duration.ofSeconds(2);

  private final MemoryBroker broker;
  private final SimulatedProcess process;
  private final Supplier<List<String>> topics;
  private final long sinceMillis;
  private final RecordHandler handler;
  private final Worker thread;
  private final Map<String, Cursor> cursors = new LinkedHashMap<>();
  private final CompletableFuture<Boolean> caughtUp = new CompletableFuture<>();
  private boolean isClosed;

  MemoryTopicReader(
      MemoryBroker broker,
      SimulatedProcess process,
      Supplier<List<String>> topics,
      Optional<Instant> since,
      RecordHandler handler) {
    this.broker = broker;
    this.process = process;
    this.topics = topics;
    this.sinceMillis = since.map(Instant::toEpochMilli).orElse(0L);
    this.handler = handler;
    this.thread = process.worker("reader");
    thread.repeat(broker.nextDelay(), IDLE_POLL, this::poll);
  }

  private void poll() {
    if (!broker.isReachableFrom(process)) {
      return;
    }
    List<String> names = topics.get();
    cursors.keySet().retainAll(names);
    if (!caughtUp.isDone()) {
      handler.onReadStarted(
          names.stream()
              .collect(Collectors.toMap(name -> new TopicPartition(name, 0), broker::end)));
    }
    names.forEach(name -> cursors.computeIfAbsent(name, Cursor::new).fetch());
    if (!caughtUp.isDone()) {
      handler.onCaughtUp();
      caughtUp.complete(true);
    }
  }

  /** The position in one topic. It runs when that topic has changed. */
  private final class Cursor implements Runnable {
    private final String topic;
    private int epoch;
    private long offset;

    Cursor(String topic) {
      this.topic = topic;
      this.epoch = broker.epoch(topic);
      this.offset =
          broker.read(topic, 0).stream()
              .filter(record -> record.timestamp() >= sinceMillis)
              .map(ConsumerRecord::offset)
              .findFirst()
              .orElse(broker.end(topic));
    }

    @Override
    public void run() {
      if (!isClosed && equals(cursors.get(topic))) {
        thread.execute(this::fetch);
      }
    }

    void fetch() {
      if (!broker.isReachableFrom(process)) {
        return;
      }
      if (epoch != broker.epoch(topic)) {
        epoch = broker.epoch(topic);
        offset = 0;
        handler.onRecordsLost(topic);
      }
      broker.afterNextChange(topic, this);
      long end = broker.end(topic);
      if (end > offset) {
        broker.read(topic, offset).forEach(handler::handle);
        offset = end;
        handler.onPositionAdvanced(new TopicPartition(topic, 0), end);
      }
    }
  }

  @Override
  public void awaitCaughtUp(Duration timeout) throws InterruptedException, TimeoutException {
    try {
      var _ = process.get(caughtUp, timeout);
    } catch (ExecutionException e) {
      throw new IllegalStateException("the reader has stopped", e);
    }
  }

  @Override
  public void onTopicRecreated(String topic) {
    // The next fetch sees the topic's new epoch.
  }

  @Override
  public Optional<RuntimeException> failure() {
    return Optional.empty();
  }

  @Override
  public void close() {
    isClosed = true;
    thread.close();
    caughtUp.completeExceptionally(new IllegalStateException("closed"));
  }
}
