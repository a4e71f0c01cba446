package io.sealift.system.simulation.model;

import io.sealift.net.kafka.RegionMessageDecoder;
import io.sealift.net.kafka.Topics;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.protocol.message.ReportMessage;
import io.sealift.system.simulation.office.SimulatedCoordinator;
import io.sealift.system.simulation.runtime.MemoryBroker;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedAgent;
import io.sealift.system.simulation.site.SimulatedSite;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;

/** Starts a fault every few seconds, without waiting for the end of earlier ones. */
final class DenseFaults {
  private static final RegionMessageDecoder<ReportMessage> REPORTS =
      RegionMessageDecoder.of(ReportMessage.class);

  private final CheckedCluster cluster;
  private final Simulation simulation;
  private final MemoryBroker broker;

  /** Reports of running attempts are only hints: all work must finish without them. */
  private final boolean losesAllHints;

  DenseFaults(CheckedCluster cluster, boolean losesAllHints) {
    this.cluster = cluster;
    this.simulation = cluster.simulation;
    this.broker = cluster.roles.broker();
    this.losesAllHints = losesAllHints;
  }

  void begin() {
    cluster.office.setCommitFaultPercent(1);
    cluster.office.loseInputs(this::losesReport);
    cluster.roles.sites().forEach(site -> site.setTaskFaultPercent(3));
    cluster.every(1_000, this::startOne);
  }

  /** Ends all faults. The clocks stay wrong. */
  void end() {
    cluster.office.setCommitFaultPercent(0);
    cluster.office.pause(false);
    broker.setDown(false);
    for (SimulatedSite site : cluster.roles.sites()) {
      site.setTaskFaultPercent(0);
      site.pause(false);
      site.setKeyServiceDown(false);
      site.disk().setFull(false);
    }
    startRoles();
  }

  void startRoles() {
    cluster.coordinators.forEach(SimulatedCoordinator::start);
    cluster.roles.sites().forEach(SimulatedSite::start);
  }

  void setClocks(Duration error) {
    cluster.coordinators.forEach(one -> one.machine().setClockError(error));
  }

  void crash(SimulatedAgent agent, int millis) {
    agent.kill();
    cluster.after(millis, agent::start);
  }

  private void startOne() {
    if (!cluster.faulty()) {
      return;
    }
    SimulatedCoordinator coordinator = simulation.pick(cluster.coordinators);
    SimulatedSite site = simulation.pick(cluster.roles.sites());
    SimulatedAgent agent = simulation.pick(site.agents());
    int millis = cluster.between(300, 12_000);
    switch (cluster.between(0, 24)) {
      case 0 -> {
        simulation.note(coordinator.process() + " crashes");
        coordinator.kill();
        cluster.after(millis, coordinator::start);
      }
      case 1 -> during(millis, coordinator.process() + " stalls", coordinator::pause);
      case 2, 3 -> crash(agent, millis);
      case 4, 5 -> during(4 * millis, agent.id() + " stalls", agent::pause);
      case 6 -> during(millis, site + " has no key service", site::setKeyServiceDown);
      case 7 -> during(millis, site + " has no space", site.disk()::setFull);
      case 8 ->
          during(simulation.chance(30) ? 5 * millis : millis, "Kafka is away", broker::setDown);
      case 9 -> {
        Duration error = Duration.ofHours(cluster.between(-100, 100));
        simulation.note(coordinator.process() + "'s clock is wrong by " + error);
        coordinator.machine().setClockError(error);
      }
      case 10 -> {
        broker.compact(Topics.DEFAULT.journal());
        cluster.office.failOver();
      }
      default -> {
        // This second has no new fault.
      }
    }
  }

  private void during(int millis, String what, Consumer<Boolean> fault) {
    simulation.note("%s for %d ms".formatted(what, millis));
    fault.accept(true);
    cluster.after(millis, () -> fault.accept(false));
  }

  /** Loses, delays or repeats the reports of attempts. */
  private boolean losesReport(ConsumerRecord<String, byte[]> record) {
    if (!record.topic().startsWith("sealift.reports.")) {
      return false;
    }
    ReportMessage report = decode(record);
    if (report instanceof ReportMessage.AttemptsRunning) {
      return losesAllHints || (cluster.faulty() && simulation.chance(20));
    }
    if (!cluster.faulty() || !(report instanceof ReportMessage.AttemptReport)) {
      return false;
    }
    boolean isLate = simulation.chance(10);
    if (isLate || simulation.chance(10)) {
      cluster.after(
          cluster.between(5, isLate ? 10_000 : 30_000),
          () -> broker.append(new ProducerRecord<>(record.topic(), record.key(), record.value())));
    }
    return isLate || simulation.chance(3);
  }

  static ReportMessage decode(ConsumerRecord<String, byte[]> record) {
    try {
      return REPORTS.decode(record);
    } catch (MessageFormatException e) {
      throw new AssertionError(e);
    }
  }
}
