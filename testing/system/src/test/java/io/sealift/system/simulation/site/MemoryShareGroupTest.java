package io.sealift.system.simulation.site;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.intake.TaskQueue;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("gate")
class MemoryShareGroupTest {
  private static final RegionId SOUTH = new RegionId("south");

  private final Simulation simulation = new Simulation(1);
  private final MemoryBroker broker = new MemoryBroker(simulation, new SimulatedMachine("office"));
  private final MemoryShareGroup group = new MemoryShareGroup(simulation, broker, SOUTH);
  private final SimulatedMachine remote = new SimulatedMachine("south");
  private final TaskQueue first = group.join(simulation.start(remote, "first"));
  private final TaskQueue second = group.join(simulation.start(broker.machine(), "second"));

  @BeforeEach
  void publish() {
    broker.append(new ProducerRecord<>(Topics.DEFAULT.copyTasks(SOUTH), "task", new byte[0]));
  }

  @AfterEach
  void close() {
    simulation.close();
  }

  @Test
  void aTaskReturnsUntilAnAcknowledgementArrives() throws InterruptedException {
    first.acknowledge(first.poll().iterator().next(), AcknowledgeType.ACCEPT);
    remote.cutOff(true);
    first.commit();
    assertThat(second.poll()).isEmpty();

    simulation.run(Duration.ofSeconds(15));
    assertThat(first.isLost()).isTrue();
    second.acknowledge(second.poll().iterator().next(), AcknowledgeType.ACCEPT);
    second.commit();

    simulation.run(Duration.ofMinutes(1));
    assertThat(second.poll()).isEmpty();
  }

  @Test
  void aTaskIsDroppedAfterFiveDeliveries() throws InterruptedException {
    for (short count = 1; count <= 5; count++) {
      var task = first.poll().iterator().next();
      assertThat(task.deliveryCount()).contains(count);
      first.acknowledge(task, AcknowledgeType.RELEASE);
    }

    assertThat(first.poll()).isEmpty();
  }
}
