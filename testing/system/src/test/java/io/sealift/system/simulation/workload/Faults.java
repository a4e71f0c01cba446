package io.sealift.system.simulation.workload;

import io.sealift.coordinator.state.RegionAbsence;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.office.SimulatedCoordinator;
import io.sealift.system.simulation.runtime.SimulatedMachine;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The faults of machines, links, clocks and disks. None of them loses durable data. */
final class Faults implements Feature {
  private final World world;
  private final SimulatedCluster cluster;
  private final Simulation simulation;

  Faults(World world) {
    this.world = world;
    this.cluster = world.cluster();
    this.simulation = world.simulation();
  }

  @Override
  public List<Action> actions() {
    return List.of(
        atSite(
            "crashes",
            (site, begins) -> {
              if (begins) {
                site.kill();
              } else {
                site.start();
              }
            }),
        atSite("stalls", SimulatedSite::pause),
        atSite("has a full disk", (site, begins) -> site.disk().setFull(begins)),
        new Action("Vault is down", this::vaultOutage),
        new Action("a branch is cut off", 2, () -> cutOff(world.anyBranch().machine())),
        new Action("a link is slow", 2, this::slowLink),
        new Action("a branch is absent for days", this::longAbsence),
        new Action("hours pass", () -> skip(Duration.ofHours(1), Duration.ofHours(30))),
        new Action(
            "a coordinator crashes",
            () -> {
              SimulatedCoordinator one = anyCoordinator();
              one.kill();
              return world.fault("a coordinator is down", 0, cluster.office()::start);
            }),
        new Action(
            "a coordinator stalls", () -> outage("a coordinator stalls", anyCoordinator()::pause)),
        new Action(
            "the broker is down", () -> outage("the broker is down", cluster.broker()::setDown)),
        new Action(
            "commits fail",
            () -> {
              cluster.office().setCommitFaultPercent(10);
              return world.fault("commits fail", () -> cluster.office().setCommitFaultPercent(0));
            }),
        new Action("a clock is wrong", this::wrongClock));
  }

  /**
   * Makes one branch receive nothing for this many actions, so that it falls several versions
   * behind.
   */
  void breakBranch(int actions) {
    SimulatedSite site = world.anyBranch();
    Consumer<Boolean> fault = simulation.chance(50) ? site.machine()::cutOff : site.disk()::setFull;
    fault.accept(true);
    var _ =
        world.fault(
            site + (site.machine().isCutOff() ? " stays cut off" : " stays full"),
            actions,
            () -> fault.accept(false));
  }

  private Action atSite(String what, BiConsumer<SimulatedSite, Boolean> fault) {
    return new Action(
        "a site " + what,
        () -> {
          // Imports go to the first site, so a run would do little while that one fails.
          SimulatedSite site = simulation.chance(50) ? world.anySite() : world.anyBranch();
          fault.accept(site, true);
          return world.fault(site.region() + " " + what, () -> fault.accept(site, false));
        });
  }

  private SimulatedCoordinator anyCoordinator() {
    return simulation.pick(cluster.office().coordinators());
  }

  /** Lasts for at most one further action, because users can do nothing without the head office. */
  private boolean outage(String what, Consumer<Boolean> fault) {
    fault.accept(true);
    return world.fault(what, simulation.random().nextInt(2), () -> fault.accept(false));
  }

  private boolean cutOff(SimulatedMachine machine) {
    machine.cutOff(true);
    return world.fault(machine.name() + " is cut off", () -> machine.cutOff(false));
  }

  private boolean vaultOutage() {
    SimulatedSite site = world.anySite();
    if (!site.hasVault()) {
      return false;
    }
    site.setKeyServiceDown(true);
    return world.fault("Vault is down in " + site, () -> site.setKeyServiceDown(false));
  }

  /** Makes a copy take seconds, so that other faults come in its middle. */
  private boolean slowLink() {
    SimulatedMachine machine = world.anyBranch().machine();
    cluster.network().setLink(machine, Duration.ofMillis(300), 16_000);
    return world.fault(
        machine.name() + " has a slow link",
        () -> cluster.network().setLink(machine, Duration.ofMillis(5), 10_000_000));
  }

  /** Cuts a branch off, and lets days pass. Returns false if the head office did not notice. */
  boolean longAbsence() {
    SimulatedSite site = world.anyBranch();
    var _ = cutOff(site.machine());
    return simulation.runUntil(
            () -> RegionAbsence.of(world.state(), site.region()).isPresent(), Duration.ofMinutes(5))
        && skip(Duration.ofDays(1), Duration.ofDays(4));
  }

  private boolean skip(Duration min, Duration max) {
    if (!cluster.office().isReady()) {
      return false;
    }
    Duration time = simulation.between(min, max).truncatedTo(ChronoUnit.SECONDS);
    simulation.note("skip " + time);
    cluster.office().skipIdle(time);
    cluster.run(Duration.ofSeconds(5)); // The last heartbeats look old after a skip.

    return true;
  }

  private boolean wrongClock() {
    SimulatedMachine machine = world.anySite().machine();
    Duration error =
        simulation
            .pick(List.of(Duration.ofMinutes(10), Duration.ofHours(8), Duration.ofDays(400)))
            .multipliedBy(simulation.chance(50) ? 1 : -1);
    machine.setClockError(error);
    return world.fault(
        "the clock of %s is off by %s".formatted(machine.name(), error),
        () -> machine.setClockError(Duration.ZERO));
  }
}
