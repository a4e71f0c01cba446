package io.sealift.system.simulation.office;

import io.sealift.coordinator.engine.JobJournalContract;
import io.sealift.coordinator.engine.Journal;
import io.sealift.coordinator.engine.JournalFollower;
import io.sealift.coordinator.engine.JournalHighWaterMark;
import io.sealift.coordinator.engine.KafkaJournal;
import io.sealift.coordinator.query.ClusterStateReplica;
import io.sealift.net.kafka.Topics;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;

/** The real journal keeps its contract on the simulated Kafka, as it does on a broker. */
final class MemoryKafkaTest extends JobJournalContract {
  private final Simulation simulation = new Simulation(1);
  private final MemoryBroker broker = new MemoryBroker(simulation, new SimulatedMachine("office"));
  private final MemoryKafka kafka = new MemoryKafka(simulation, broker);
  @TempDir Path directory;

  @Override
  protected Journal open() {
    SimulatedProcess process = simulation.start(broker.machine(), "coordinator");
    var follower = new JournalFollower(new ClusterStateReplica(), entity -> {});
    var _ = broker.clients(process).read(Topics.DEFAULT.journal(), follower);
    try {
      return new KafkaJournal(
          kafka.clients(process, process::kill),
          follower,
          JournalHighWaterMark.open(directory.resolve("mark")),
          process);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @AfterEach
  void close() {
    simulation.close();
  }
}
