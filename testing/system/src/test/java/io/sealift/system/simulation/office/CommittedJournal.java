package io.sealift.system.simulation.office;

import io.sealift.coordinator.engine.GenerationFence;
import io.sealift.coordinator.engine.JournalCodec;
import io.sealift.coordinator.state.Entity;
import io.sealift.coordinator.state.cluster.ClusterState;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.Simulation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;

/**
 * The cluster state as the broker has it, decoded from the journal's bytes and independent of all
 * coordinators.
 */
final class CommittedJournal {
  private final Simulation simulation;
  private final MemoryBroker broker;
  private final List<Consumer<Map<String, Optional<Entity>>>> observers = new ArrayList<>();
  private ClusterState state = new ClusterState();
  private GenerationFence fence = new GenerationFence();
  private int epoch;
  private long offset;

  CommittedJournal(Simulation simulation, MemoryBroker broker) {
    this.simulation = simulation;
    this.broker = broker;
  }

  void observe(Consumer<Map<String, Optional<Entity>>> observer) {
    observers.add(observer);
  }

  ClusterState state() {
    var _ = readNewRecords();
    return state;
  }

  /** Appends a transaction, and shows its journal records to the observers. */
  @SuppressWarnings("checkstyle:IllegalCatch") // The engine would swallow a failed check.
  List<RecordMetadata> commit(List<ProducerRecord<String, byte[]>> records) {
    var _ = readNewRecords();
    List<RecordMetadata> written = broker.commit(records);
    try {
      Map<String, Optional<Entity>> batch = readNewRecords();
      if (!batch.isEmpty()) {
        observers.forEach(observer -> observer.accept(batch));
      }
    } catch (RuntimeException | AssertionError e) {
      simulation.fail(e);
    }
    return written;
  }

  /** Commits records in the name of the last owner, which must be fenced. */
  void put(List<? extends Entity> entities) {
    var records =
        entities.stream()
            .map(entity ->
                new ProducerRecord<>(
                    Topics.DEFAULT.journal(), entity.key(), JournalCodec.encode(entity)))
            .toList();
    byte[] writer = JournalCodec.encode(fence.current());
    records.forEach(record -> record.headers().add(JournalCodec.GENERATION_HEADER, writer));
    var _ = commit(records);
  }

  private Map<String, Optional<Entity>> readNewRecords() {
    if (epoch != broker.epoch(Topics.DEFAULT.journal())) {
      epoch = broker.epoch(Topics.DEFAULT.journal());
      offset = 0;
      state = new ClusterState();
      fence = new GenerationFence();
    }
    Map<String, Optional<Entity>> batch = new LinkedHashMap<>();
    for (ConsumerRecord<String, byte[]> record : broker.read(Topics.DEFAULT.journal(), offset)) {
      offset = record.offset() + 1;
      try {
        Optional<Entity> entity = JournalCodec.decode(record.value());
        if (fence.accepts(JournalCodec.generation(record.headers()), entity)) {
          state.apply(record.key(), entity.orElse(null));
          batch.put(record.key(), entity);
        }
      } catch (MessageFormatException e) {
        throw new AssertionError("cannot read back " + record.key(), e);
      }
    }
    return batch;
  }
}
