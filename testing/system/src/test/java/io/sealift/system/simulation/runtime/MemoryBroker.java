package io.sealift.system.simulation.runtime;

import io.sealift.net.kafka.RecordHandler;
import io.sealift.net.kafka.TopicClients;
import io.sealift.net.kafka.TopicSubscription;
import io.sealift.net.kafka.TopicWriter;
import io.sealift.net.kafka.Topics;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.TimestampType;

/**
 * Topics as lists, each with one partition. A topic exists as soon as it is used. This models what
 * a role can see of Kafka, such as delays, outages and compaction, but not its protocol.
 */
public final class MemoryBroker {
  /** The content of all topics, like a copy of a broker's directory. */
  public record Content(
      Map<String, NavigableMap<Long, ConsumerRecord<String, byte[]>>> records,
      Map<String, Long> ends) {
    public static Content empty() {
      return new Content(new TreeMap<>(), new HashMap<>());
    }

    Content copy() {
      Content copy = empty();
      records.forEach((topic, log) -> copy.records.put(topic, new TreeMap<>(log)));
      copy.ends.putAll(ends);
      return copy;
    }
  }

  private final Simulation simulation;
  private final SimulatedMachine machine;
  private final Map<String, Set<Runnable>> waiting = new TreeMap<>();
  private final List<Consumer<ConsumerRecord<String, byte[]>>> observers = new ArrayList<>();
  private final Map<String, Integer> epochs = new HashMap<>();
  private final Set<SimulatedMachine> refused = new HashSet<>();
  private Content content = Content.empty();
  private boolean isDown;
  private Duration longestDelay = Duration.ofMillis(20);

  public MemoryBroker(Simulation simulation, SimulatedMachine machine) {
    this.simulation = simulation;
    this.machine = machine;
  }

  public SimulatedMachine machine() {
    return machine;
  }

  /** Returns the writers and readers of this process. */
  public TopicClients clients(SimulatedProcess process) {
    return new TopicClients() {
      @Override
      public Topics topics() {
        return Topics.DEFAULT;
      }

      @Override
      public TopicWriter writer(Map<String, Object> tuning) {
        return new MemoryTopicWriter(MemoryBroker.this, process, tuning);
      }

      @Override
      public TopicSubscription read(
          Supplier<List<String>> topics, Optional<Instant> since, RecordHandler handler) {
        return new MemoryTopicReader(MemoryBroker.this, process, topics, since, handler);
      }
    };
  }

  public void setDown(boolean isStopped) {
    isDown = isStopped;
  }

  /** Denies or allows a machine's access to all topics. Its clients see an outage. */
  public void setRefused(SimulatedMachine client, boolean isRefused) {
    if (isRefused) {
      refused.add(client);
    } else {
      refused.remove(client);
    }
  }

  public boolean isReachableFrom(SimulatedProcess process) {
    return !isDown
        && !refused.contains(process.machine())
        && process.isAlive()
        && process.machine().reaches(machine);
  }

  /** Sets how long a record may take to the broker, and again to each reader. */
  public void setLongestDelay(Duration delay) {
    longestDelay = delay;
  }

  public Duration nextDelay() {
    return simulation.between(Duration.ofMillis(1), longestDelay);
  }

  /** Returns the time with which the broker stamps records. */
  public Instant time() {
    return simulation.now().plus(machine.clockError());
  }

  /** Appends a record at once. */
  public RecordMetadata append(ProducerRecord<String, byte[]> sent) {
    String topic = sent.topic();
    long offset = advance(topic);
    long millis = time().toEpochMilli();
    int keyBytes = sent.key() == null ? -1 : sent.key().length();
    int valueBytes = sent.value() == null ? -1 : sent.value().length;
    var record =
        new ConsumerRecord<>(
            topic,
            0,
            offset,
            millis,
            TimestampType.LOG_APPEND_TIME,
            keyBytes,
            valueBytes,
            sent.key(),
            sent.value(),
            sent.headers(),
            Optional.empty());
    log(topic).put(offset, record);
    observers.forEach(observer -> observer.accept(record));
    return new RecordMetadata(
        new TopicPartition(topic, 0), offset, 0, millis, keyBytes, valueBytes);
  }

  /**
   * Appends a transaction at once. As in Kafka, its commit marker takes one offset in each topic.
   */
  public List<RecordMetadata> commit(List<ProducerRecord<String, byte[]>> records) {
    List<RecordMetadata> written = records.stream().map(this::append).toList();
    records.stream().map(ProducerRecord::topic).distinct().forEach(this::advance);
    return written;
  }

  private long advance(String topic) {
    wake(topic);
    return content.ends().merge(topic, 1L, Long::sum) - 1;
  }

  private void wake(String topic) {
    Optional.ofNullable(waiting.remove(topic))
        .ifPresent(all -> all.forEach(reader -> simulation.after(nextDelay(), reader)));
  }

  private NavigableMap<Long, ConsumerRecord<String, byte[]>> log(String topic) {
    return content.records().computeIfAbsent(topic, any -> new TreeMap<>());
  }

  public List<String> topics() {
    return List.copyOf(content.records().keySet());
  }

  public long end(String topic) {
    return content.ends().getOrDefault(topic, 0L);
  }

  /** Returns the records from this offset on. */
  public List<ConsumerRecord<String, byte[]>> read(String topic, long offset) {
    return List.copyOf(log(topic).tailMap(offset).values());
  }

  /** Runs the action once, a network delay after the topic's next change, outside all processes. */
  public void afterNextChange(String topic, Runnable action) {
    waiting.computeIfAbsent(topic, any -> new LinkedHashSet<>()).add(action);
  }

  /** Shows each appended record to a check. */
  public void observe(Consumer<ConsumerRecord<String, byte[]>> observer) {
    observers.add(observer);
  }

  /** Keeps only the last record of each key. */
  public void compact(String topic) {
    Set<String> keys = new HashSet<>();
    log(topic).descendingMap().values().removeIf(record -> !keys.add(record.key()));
  }

  /** Deletes the records before this time, as a topic's retention does. */
  public void expire(String topic, Instant before) {
    log(topic).values().removeIf(record -> record.timestamp() < before.toEpochMilli());
  }

  /** Deletes a topic and creates it again. */
  public void recreate(String topic) {
    content.records().remove(topic);
    content.ends().remove(topic);
    epochs.merge(topic, 1, Integer::sum);
    wake(topic);
  }

  /**
   * Counts how often the topic was created again or replaced. A reader then starts from the
   * beginning.
   */
  public int epoch(String topic) {
    return epochs.getOrDefault(topic, 0);
  }

  public Content save() {
    return content.copy();
  }

  /** Replaces all topics, as when the broker starts with an old or an empty directory. */
  public void replace(Content saved) {
    topics().forEach(this::recreate);
    content = saved.copy();
  }
}
