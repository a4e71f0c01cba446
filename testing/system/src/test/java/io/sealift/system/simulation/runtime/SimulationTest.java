package io.sealift.system.simulation.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.sealift.net.kafka.TopicClients;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SimulationTest {
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final Simulation simulation = new Simulation(1);
  private final SimulatedMachine machine = new SimulatedMachine("shop");
  private final SimulatedProcess process = simulation.start(machine, "agent");
  private final List<String> seen = new ArrayList<>();

  @AfterEach
  void close() {
    simulation.close();
  }

  private List<String> orderOfThreads(long seed) {
    List<String> order = new ArrayList<>();
    try (Simulation own = new Simulation(seed)) {
      SimulatedProcess racing = own.start(machine, "racing");
      for (String name : List.of("a", "b", "c")) {
        racing
            .worker(name)
            .repeat(
                SECOND,
                SECOND,
                () -> {
                  racing.sleep(SECOND);
                  order.add(name);
                });
      }
      own.run(HOUR);
    }
    return order;
  }

  @Test
  void onlyTheSeedChoosesTheOrderOfThreads() {
    assertThat(orderOfThreads(1)).isEqualTo(orderOfThreads(1)).isNotEqualTo(orderOfThreads(2));
  }

  @Test
  void aWaitReleasesItsMonitor() {
    process
        .worker("waits")
        .execute(() -> {
          synchronized (seen) {
            while (seen.isEmpty()) {
              process.waitOn(seen, HOUR);
            }
            seen.add("woken");
          }
        });
    simulation.run(SECOND);
    synchronized (seen) {
      seen.add("set");
    }
    simulation.run(SECOND);

    assertThat(seen).containsExactly("set", "woken");
  }

  @Test
  void aKilledProcessDoesNoMoreWork() {
    process
        .worker("sleeps")
        .execute(() -> {
          try {
            process.sleep(HOUR);
            seen.add("worked");
          } finally {
            seen.add("unwound");
          }
        });
    simulation.run(SECOND);
    process.kill();
    simulation.run(HOUR);

    assertThat(seen).containsExactly("unwound");
  }

  @Test
  void aPausedProcessContinuesLater() {
    process.worker("late").execute(() -> seen.add("ran"));
    process.pause(true);
    simulation.run(HOUR);
    seen.add("continued");
    process.pause(false);
    simulation.run(SECOND);

    assertThat(seen).containsExactly("continued", "ran");
  }

  @Test
  void aDefectInAnyThreadFailsTheTest() {
    process.worker("broken").execute(() -> seen.remove(0));

    assertThatThrownBy(() -> simulation.run(HOUR)).hasMessageContaining("thread broken of agent");
  }

  @Test
  void aRecordWaitsForTheEndOfAnOutage() {
    TopicClients topics =
        new MemoryBroker(simulation, new SimulatedMachine("office")).clients(process);
    topics.read("t", record -> seen.add(record.key()));
    machine.cutOff(true);
    var sent = topics.writer(Map.of()).send(new ProducerRecord<>("t", "key", new byte[0]));
    simulation.run(Duration.ofMinutes(1));
    seen.add("connected");
    machine.cutOff(false);
    simulation.run(Duration.ofSeconds(5));

    assertThat(sent).isCompleted();
    assertThat(seen).containsExactly("connected", "key");
  }

  @Test
  void thirtySitesThatFailTogetherDoNotRetryInTheSameSecond() {
    Set<Long> seconds = new HashSet<>();
    for (int site = 0; site < 30; site++) {
      SimulatedProcess agent = simulation.start(machine, "agent-" + site);
      agent
          .worker("retries")
          .execute(() -> {
            RetryLoop retries = new RetryLoop(agent, Backoff.CONNECTION);
            for (int tries = 0; tries < 30; tries++) {
              retries.pause();
            }
            seconds.add(agent.instant().getEpochSecond());
          });
    }
    simulation.run(HOUR);

    assertThat(seconds).hasSizeGreaterThan(5);
  }
}
