package io.sealift.system.simulation.site;

import io.sealift.agent.diagnosis.MachineProbes;
import io.sealift.agent.intake.AgentKafka;
import io.sealift.agent.intake.TaskQueue;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.KafkaHealth;
import io.sealift.net.kafka.Topics;
import io.sealift.operations.doctor.CheckRunner;
import io.sealift.operations.doctor.NetworkChecks;
import io.sealift.protocol.message.CheckResult;
import io.sealift.runtime.schedule.Backoff;
import io.sealift.runtime.schedule.RetryLoop;
import io.sealift.runtime.schedule.Worker;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Replaces the admin client and the probes with which an agent checks its connection to Kafka. */
record MemoryAgentKafka(
    MemoryBroker broker, SimulatedProcess process, RegionId region, MemoryShareGroup tasks)
    implements AgentKafka, MachineProbes {
  private static final String NO_ANSWER = "Kafka does not answer";

  // As in TopicMonitor, so a resting agent notices an outage only after minutes.
  private static final Duration INTERVAL = Duration.ofSeconds(2);
  private static final int RESTING_INTERVALS = 140;

  @Override
  public void awaitAccess(Consumer<String> waits) throws InterruptedException {
    for (var retries = new RetryLoop(process, Backoff.CONNECTION);
        !broker.isReachableFrom(process);
        retries.pause()) {
      waits.accept(NO_ANSWER);
    }
  }

  @Override
  public TaskQueue joinQueue(int tasksPerFetch) {
    return tasks.join(process);
  }

  @Override
  public Runnable monitor(
      KafkaHealth health, BooleanSupplier isResting, Consumer<String> recreated) {
    String topic = Topics.DEFAULT.copyTasks(region);
    AtomicInteger epoch = new AtomicInteger(broker.epoch(topic));
    AtomicInteger skipped = new AtomicInteger();
    Worker timer = process.worker("topic-monitor");
    timer.repeat(
        Duration.ZERO,
        INTERVAL,
        () -> {
          if (isResting.getAsBoolean()
              && health.problem().isEmpty()
              && skipped.incrementAndGet() < RESTING_INTERVALS) {
            return;
          }
          skipped.set(0);
          if (!broker.isReachableFrom(process)) {
            health.markUnreachable();
            return;
          }
          health.markReachable();
          if (epoch.getAndSet(broker.epoch(topic)) != broker.epoch(topic)) {
            recreated.accept(topic);
          }
        });
    return timer::close;
  }

  @Override
  public Optional<String> findNetworkFault() {
    return Optional.empty();
  }

  @Override
  public void startMachineChecks(CheckRunner checks, Instant now) {
    // They would examine the machine that runs the test.
  }

  @Override
  public void startNetworkChecks(CheckRunner checks, List<NetworkChecks.AgentAddress> sources) {
    checks.add(
        broker.isReachableFrom(process)
            ? CheckResult.ok("port", "Kafka answers")
            : CheckResult.failed("port", NO_ANSWER, "check the network"));
  }
}
