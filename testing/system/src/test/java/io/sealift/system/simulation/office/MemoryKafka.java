package io.sealift.system.simulation.office;

import io.sealift.coordinator.CoordinatorSettings;
import io.sealift.coordinator.engine.KafkaClients;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.AccountKafkaAccess;
import io.sealift.net.kafka.GrantedRoles;
import io.sealift.net.kafka.KafkaSettings;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Adds to a {@link MemoryBroker} what only coordinators use: the journal's transactional id, and
 * the engine's consumer group.
 */
final class MemoryKafka {
  /**
   * As in Kafka, committed offsets are records, so a copy of the broker's content includes them.
   */
  private static final String OFFSETS = "__consumer_offsets";

  final Simulation simulation;
  final MemoryBroker broker;
  final CommittedJournal journal;
  Predicate<ConsumerRecord<String, byte[]>> isInputLost = record -> false;
  boolean pollsSingleInputs;
  private int producerEpoch;
  private double commitFaultPercent;
  private @Nullable MemoryConsumer owner;
  private long ownerHeardAtNanos;

  MemoryKafka(Simulation simulation, MemoryBroker broker) {
    this.simulation = simulation;
    this.broker = broker;
    this.journal = new CommittedJournal(simulation, broker);
  }

  /**
   * Returns the clients of a process.
   *
   * @param crash kills the process, when a commit fault calls for that; null for a process without
   *     commit faults
   */
  KafkaClients clients(SimulatedProcess process, @Nullable Runnable crash) {
    return new KafkaClients() {
      @Override
      public KafkaSettings settings() {
        return KafkaSettings.of("localhost:9092");
      }

      @Override
      public GrantedRoles grantedRoles(Collection<RegionId> regions) {
        throw new UnsupportedOperationException(
            "the simulated coordinator manages the ACLs itself");
      }

      @Override
      public Producer<String, byte[]> producer(Map<String, Object> properties) {
        return new MemoryProducer(MemoryKafka.this, process, crash);
      }

      @Override
      public Consumer<String, byte[]> consumer(Map<String, Object> properties) {
        return new MemoryConsumer(
            MemoryKafka.this,
            process,
            String.valueOf(properties.get(ConsumerConfig.GROUP_INSTANCE_ID_CONFIG)));
      }

      @Override
      public String topicId(String topic) {
        requireReachable(process);
        return topic + "-" + broker.epoch(topic);
      }

      @Override
      public boolean awaitEmptyGroup(String group, Duration timeout) {
        return simulation.runUntil(
            () ->
                owner == null
                    || simulation.elapsedNanos() - ownerHeardAtNanos
                        >= CoordinatorSettings.SESSION_TIMEOUT.toNanos(),
            timeout);
      }

      @Override
      public void createTopics(Collection<RegionId> regions, short replicas) {
        // The broker creates a topic when it is used.
      }

      @Override
      public void createEventTopics(AccountKafkaAccess access, short replicas) {
        // The broker creates a topic when it is used.
      }
    };
  }

  /**
   * Fails at once, where a real client would first retry: the engine holds a lock during a commit,
   * so it must not block.
   */
  void requireReachable(SimulatedProcess process) {
    process.requireAlive();
    if (!broker.isReachableFrom(process)) {
      throw new TimeoutException("Kafka does not answer");
    }
  }

  /** Fences all earlier transactional producers, and returns the epoch of the next one. */
  int fence() {
    return ++producerEpoch;
  }

  boolean isFenced(int epoch) {
    return epoch != producerEpoch;
  }

  void setCommitFaultPercent(double percent) {
    commitFaultPercent = percent;
  }

  boolean drawCommitFault() {
    return simulation.chance(commitFaultPercent);
  }

  static ProducerRecord<String, byte[]> offsetRecord(TopicPartition input, long offset) {
    return new ProducerRecord<>(
        OFFSETS, input.topic(), Long.toString(offset).getBytes(StandardCharsets.UTF_8));
  }

  Map<TopicPartition, OffsetAndMetadata> committedOffsets() {
    broker.compact(OFFSETS);
    return broker.read(OFFSETS, 0).stream()
        .collect(
            Collectors.toMap(
                record -> new TopicPartition(record.key(), 0),
                record ->
                    new OffsetAndMetadata(
                        Long.parseLong(new String(record.value(), StandardCharsets.UTF_8)))));
  }

  /**
   * Notes a member's heartbeat, and returns whether the inputs are assigned to it. A restarted
   * member need not wait for its old session's end.
   */
  boolean heartbeat(MemoryConsumer member) {
    long now = simulation.elapsedNanos();
    if (owner != null
        && !owner.instanceId.equals(member.instanceId)
        && now - ownerHeardAtNanos < CoordinatorSettings.SESSION_TIMEOUT.toNanos()) {
      return false;
    }
    owner = member;
    ownerHeardAtNanos = now;
    return true;
  }

  void leave(MemoryConsumer member) {
    if (member.equals(owner)) {
      owner = null;
    }
  }

  /** Takes the inputs from their owner. The member that polls next gets them. */
  void rebalance() {
    if (owner != null) {
      owner.evict();
      owner = null;
    }
  }
}
