package io.sealift.system.simulation.site;

import io.sealift.agent.intake.TaskQueue;
import io.sealift.model.RegionId;
import io.sealift.net.kafka.Topics;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.SimulatedProcess;
import io.sealift.system.simulation.runtime.Simulation;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;

/**
 * A region's queue of tasks, with the rules of Kafka's share groups: one member at a time holds a
 * task, and a task without an acknowledgement returns, up to five times.
 */
final class MemoryShareGroup {
  private static final Duration LOCK = Duration.ofSeconds(15);
  private static final Duration FETCH = Duration.ofSeconds(1);
  private static final Duration LOST_AFTER = Duration.ofSeconds(2);
  private static final int MAX_DELIVERIES = 5;

  private final Simulation simulation;
  private final MemoryBroker broker;
  private final String topic;
  private final NavigableMap<Long, OpenTask> open = new TreeMap<>();
  private CompletableFuture<Boolean> changed = CompletableFuture.completedFuture(true);
  private double lossPercent;
  private int epoch;
  private long offset;

  /** A task that no member has accepted or rejected. */
  private static final class OpenTask {
    private final ConsumerRecord<String, byte[]> record;
    private long lockedUntilNanos;
    private short deliveries;

    OpenTask(ConsumerRecord<String, byte[]> record) {
      this.record = record;
    }

    ConsumerRecord<String, byte[]> deliver(long nowNanos) {
      lockedUntilNanos = nowNanos + LOCK.toNanos();
      deliveries++;
      return new ConsumerRecord<>(
          record.topic(),
          0,
          record.offset(),
          record.timestamp(),
          record.timestampType(),
          record.serializedKeySize(),
          record.serializedValueSize(),
          record.key(),
          record.value(),
          record.headers(),
          Optional.empty(),
          Optional.of(deliveries));
    }
  }

  MemoryShareGroup(Simulation simulation, MemoryBroker broker, RegionId region) {
    this.simulation = simulation;
    this.broker = broker;
    this.topic = Topics.DEFAULT.copyTasks(region);
  }

  void setLossPercent(double percent) {
    lossPercent = percent;
  }

  TaskQueue join(SimulatedProcess process) {
    return new Member(process);
  }

  private Optional<ConsumerRecord<String, byte[]>> acquire() {
    if (epoch != broker.epoch(topic)) {
      epoch = broker.epoch(topic);
      offset = 0;
      open.clear();
    }
    broker.read(topic, offset).forEach(record -> open.put(record.offset(), new OpenTask(record)));
    offset = broker.end(topic);
    open.values().removeIf(task -> task.deliveries >= MAX_DELIVERIES);
    long now = simulation.elapsedNanos();
    return open.values().stream()
        .filter(task -> task.lockedUntilNanos <= now)
        .findFirst()
        .map(task -> task.deliver(now));
  }

  private CompletableFuture<Boolean> nextChange() {
    if (changed.isDone()) {
      changed = new CompletableFuture<>();
      broker.afterNextChange(topic, () -> changed.complete(true));
    }
    return changed;
  }

  private final class Member implements TaskQueue {
    private final SimulatedProcess process;
    private final Map<Long, AcknowledgeType> unsent = new TreeMap<>();
    private long connectedAtNanos = simulation.elapsedNanos();

    Member(SimulatedProcess process) {
      this.process = process;
    }

    @Override
    public List<ConsumerRecord<String, byte[]>> poll() throws InterruptedException {
      commit();
      Optional<ConsumerRecord<String, byte[]>> task =
          broker.isReachableFrom(process) ? acquire() : Optional.empty();
      if (task.isEmpty()) {
        var _ = process.awaitDone(nextChange(), FETCH);
        return List.of();
      }
      process.sleep(broker.nextDelay());
      return arrives() ? List.of(task.get()) : List.of();
    }

    private boolean arrives() {
      return broker.isReachableFrom(process) && !simulation.chance(lossPercent);
    }

    @Override
    public void acknowledge(ConsumerRecord<String, byte[]> record, AcknowledgeType outcome) {
      unsent.put(record.offset(), outcome);
    }

    @Override
    public void commit() {
      unsent.forEach((at, outcome) -> {
        OpenTask task = open.get(at);
        if (task == null || !arrives()) {
          return;
        }
        if (outcome == AcknowledgeType.RELEASE) {
          task.lockedUntilNanos = 0;
        } else {
          open.remove(at);
        }
      });
      unsent.clear();
    }

    @Override
    public boolean isLost() {
      if (broker.isReachableFrom(process)) {
        connectedAtNanos = simulation.elapsedNanos();
      }
      return simulation.elapsedNanos() - connectedAtNanos > LOST_AFTER.toNanos();
    }

    @Override
    public void abort() {
      unsent.clear();
    }

    @Override
    public void close() {
      commit();
    }
  }
}
