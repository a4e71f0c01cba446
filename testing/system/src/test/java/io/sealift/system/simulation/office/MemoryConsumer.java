package io.sealift.system.simulation.office;

import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.ConsumerRebalanceListener;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.MockConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InterruptException;
import org.jspecify.annotations.Nullable;

/**
 * A consumer on a {@link MemoryKafka}: a member of the engine's group, or a reader of assigned
 * topics. Kafka's mock supplies the methods that no coordinator calls.
 */
@SuppressWarnings("UnsynchronizedOverridesSynchronized") // One simulated thread runs at a time.
final class MemoryConsumer extends MockConsumer<String, byte[]> {
  /**
   * An empty poll lasts longer than asked, because each one costs two thread switches. The engine's
   * clock counts a step of this length in full.
   */
  private static final Duration EMPTY_POLL = Duration.ofMillis(500);

  private static final int MAX_POLL_RECORDS = 500;

  final String instanceId;
  private final MemoryKafka kafka;
  private final MemoryBroker broker;
  private final SimulatedProcess process;
  private final Map<TopicPartition, Cursor> assigned = new LinkedHashMap<>();
  private final Set<Cursor> fetchable = new LinkedHashSet<>();
  private Set<String> subscribed = Set.of();
  private @Nullable ConsumerRebalanceListener listener;
  private CompletableFuture<Boolean> news = new CompletableFuture<>();
  private boolean isPaused;
  private boolean isEvicted;

  MemoryConsumer(MemoryKafka kafka, SimulatedProcess process, String instanceId) {
    super("earliest");
    this.kafka = kafka;
    this.broker = kafka.broker;
    this.process = process;
    this.instanceId = instanceId;
  }

  /** The position in one topic. It runs when that topic has changed. */
  private final class Cursor implements Runnable {
    private final TopicPartition partition;
    private long offset;

    Cursor(TopicPartition partition) {
      this.partition = partition;
    }

    List<ConsumerRecord<String, byte[]>> fetch(int limit) {
      String topic = partition.topic();
      var records = broker.read(topic, offset > broker.end(topic) ? 0 : offset);
      fetchable.remove(this);
      if (records.size() > limit) {
        offset = records.get(limit).offset();
        fetchable.add(this);
      } else {
        offset = broker.end(topic);
        broker.afterNextChange(topic, this);
      }
      return records.stream()
          .limit(limit)
          .filter(record -> listener == null || !kafka.isInputLost.test(record))
          .toList();
    }

    @Override
    public void run() {
      if (equals(assigned.get(partition))) {
        fetchable.add(this);
        wakeup();
      }
    }
  }

  @Override
  public ConsumerRecords<String, byte[]> poll(Duration timeout) {
    if (!canFetch()) {
      awaitNews();
    }
    if (listener != null) {
      followGroup(listener);
    }
    if (!canFetch()) {
      return ConsumerRecords.empty();
    }
    Map<TopicPartition, List<ConsumerRecord<String, byte[]>>> fetched = new LinkedHashMap<>();
    boolean isSingle = listener != null && kafka.pollsSingleInputs;
    for (Cursor cursor : List.copyOf(fetchable)) {
      var records = cursor.fetch(isSingle ? 1 : MAX_POLL_RECORDS);
      if (!records.isEmpty()) {
        fetched.put(cursor.partition, records);
        if (isSingle) {
          break;
        }
      }
    }
    return new ConsumerRecords<>(fetched, Map.of());
  }

  private boolean canFetch() {
    return !isPaused && !fetchable.isEmpty() && broker.isReachableFrom(process);
  }

  private void awaitNews() {
    var awaited = new CompletableFuture<Boolean>();
    news = awaited;
    // Completing the future is much cheaper than a TimeoutException.
    kafka.simulation.after(EMPTY_POLL, () -> awaited.complete(false));
    try {
      var _ = process.get(awaited, EMPTY_POLL);
    } catch (InterruptedException e) {
      throw new InterruptException(e);
    } catch (ExecutionException | TimeoutException e) {
      throw new IllegalStateException(e);
    }
  }

  private void followGroup(ConsumerRebalanceListener member) {
    boolean isConnected = broker.isReachableFrom(process);
    if (isEvicted || (isConnected && !kafka.heartbeat(this))) {
      Set<TopicPartition> lost = assignment();
      isEvicted = false;
      assigned.clear();
      fetchable.clear();
      member.onPartitionsLost(lost);
      member.onPartitionsAssigned(List.of());
    } else if (isConnected && assigned.size() < subscribed.size()) {
      List<TopicPartition> added =
          subscribed.stream()
              .map(topic -> new TopicPartition(topic, 0))
              .filter(input -> !assigned.containsKey(input))
              .toList();
      assign(added);
      var committed = kafka.committedOffsets();
      added.forEach(
          input -> seek(input, committed.getOrDefault(input, new OffsetAndMetadata(0)).offset()));
      member.onPartitionsAssigned(added);
    }
  }

  void evict() {
    isEvicted = true;
    wakeup();
  }

  @Override
  public void wakeup() {
    news.complete(true);
  }

  @Override
  public void subscribe(Collection<String> topics, ConsumerRebalanceListener member) {
    subscribed = new LinkedHashSet<>(topics);
    listener = member;
  }

  @Override
  public Set<String> subscription() {
    return subscribed;
  }

  @Override
  public void assign(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> assigned.put(partition, new Cursor(partition)));
  }

  @Override
  public Set<TopicPartition> assignment() {
    return new LinkedHashSet<>(assigned.keySet());
  }

  @Override
  public void pause(Collection<TopicPartition> partitions) {
    isPaused = true;
  }

  @Override
  public void resume(Collection<TopicPartition> partitions) {
    isPaused = false;
  }

  @Override
  public void seek(TopicPartition partition, long offset) {
    Cursor cursor = Objects.requireNonNull(assigned.get(partition));
    cursor.offset = offset;
    fetchable.add(cursor);
  }

  @Override
  public void seekToBeginning(Collection<TopicPartition> partitions) {
    partitions.forEach(partition -> seek(partition, 0));
  }

  @Override
  public long position(TopicPartition partition) {
    return Objects.requireNonNull(assigned.get(partition)).offset;
  }

  @Override
  public Map<TopicPartition, OffsetAndMetadata> committed(
      Set<TopicPartition> partitions, Duration timeout) {
    return kafka.committedOffsets();
  }

  @Override
  public Map<TopicPartition, Long> beginningOffsets(Collection<TopicPartition> partitions) {
    kafka.requireReachable(process);
    return partitions.stream().collect(Collectors.toMap(partition -> partition, partition -> 0L));
  }

  @Override
  public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
    kafka.requireReachable(process);
    return partitions.stream()
        .collect(
            Collectors.toMap(partition -> partition, partition -> broker.end(partition.topic())));
  }

  @Override
  public void close(CloseOptions options) {
    if (broker.isReachableFrom(process)) {
      kafka.leave(this);
    }
  }
}
