package io.sealift.system.simulation.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.coordinator.state.JournalRevision;
import io.sealift.coordinator.state.Restore;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.recovery.Operator;
import io.sealift.system.simulation.recovery.SafeBackups;
import io.sealift.system.simulation.runtime.Simulation;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Machines die or go back in time, and the operator recovers them. */
final class Disasters implements Feature {
  private final World world;
  private final SimulatedCluster cluster;
  private final Simulation simulation;
  private final Operator operator;
  private final SafeBackups backups;

  /** A command of the operator. */
  private interface Work {
    void run() throws IOException, InterruptedException;
  }

  private long highestEpoch = Long.MIN_VALUE;
  private long highestEpochBeforeRestore = Long.MIN_VALUE;

  Disasters(World world) {
    this.world = world;
    this.cluster = world.cluster();
    this.simulation = world.simulation();
    this.operator = world.operator();
    this.backups = new SafeBackups(cluster, operator);
  }

  @Override
  public List<Action> actions() {
    return List.of(
        new Action("replace a branch", 2, this::replaceBranch),
        new Action("restore the head office", 2, this::restoreHeadOffice),
        new Action("copy the head office's files, or put them back", 4, this::copyOrPutBack),
        new Action(
            "confirm a restore",
            8,
            () ->
                Restore.isUnconfirmed(world.state())
                    && attempt("confirm-restore", operator::confirmRestore)),
        new Action("follow the remedies", 2, () -> attempt("status", operator::followRemedies)),
        new Action(
            "replace the recovery key",
            () -> attempt("backup new-key", operator::createRecoveryKey)),
        new Action("open the safe backups", () -> attempt("backup check", backups::check)));
  }

  private boolean attempt(String command, Work work) throws InterruptedException {
    if (!cluster.office().isReady()) {
      return false;
    }
    simulation.note(command);
    try {
      work.run();
      return true;
    } catch (IOException e) {
      simulation.note(command + " fails: " + e.getMessage());
      return false;
    }
  }

  private boolean replaceBranch() throws IOException, InterruptedException {
    if (!cluster.office().isReady()) {
      return false;
    }
    SimulatedSite site = world.anyBranch();
    world.siteWasReplaced(site.region());
    if (!attempt("the machine of %s dies".formatted(site), () -> operator.replaceBranch(site))) {
      // Only a fault may keep an operator from replacing a machine.
      world.endFaults();
      // After a wrong clock, the documentation says to wait a minute.
      cluster.run(Duration.ofMinutes(1));
      operator.replaceBranch(site);
    }
    return true;
  }

  private boolean restoreHeadOffice() throws IOException, InterruptedException {
    SimulatedSite holder = world.anyBranch();
    if (operator.backupAt(holder).isEmpty()) {
      return false;
    }
    boolean keepsImages = simulation.chance(60);
    simulation.note(
        "the head office dies %s its images, and is restored from %s"
            .formatted(keepsImages ? "without" : "with", holder));
    cluster.office().kill();
    world.stateWasRestored();
    operator.loseAndRestoreHeadOffice(holder, keepsImages);
    return recover();
  }

  private boolean copyOrPutBack() throws IOException, InterruptedException {
    if (!operator.hasOldFiles()) {
      simulation.note("the head office's files are copied");
      operator.copyOfficeFiles();

      return true;
    }
    simulation.note("the head office's old files are put back");
    cluster.office().kill();
    world.stateWasRestored();
    operator.putOldFilesBack();
    world.happened("old files are put back");
    return recover();
  }

  /** Often finishes the recovery at once, because few other actions work before it. */
  private boolean recover() throws InterruptedException {
    if (simulation.chance(60)) {
      cluster.run(Duration.ofSeconds(20));
      attempt("status", operator::followRemedies);
    }
    return true;
  }

  @Override
  public void check() {
    operator.knowledge().check();
    long epoch = JournalRevision.journalEpoch(world.state());
    // With a wrong clock, a restore can repeat an epoch. A site must then prove the loss, so that
    // the journal gets a later one.
    if (epoch <= highestEpochBeforeRestore) {
      cluster.expectError("decisions were lost");
    }
    highestEpoch = Math.max(highestEpoch, epoch);
  }

  @Override
  public void stateWasRestored() {
    highestEpochBeforeRestore = highestEpoch;
  }

  @Override
  public void heal() throws InterruptedException {
    attempt("status", operator::followRemedies);
    // systemd restarts an agent that has stopped itself.
    cluster.sites().forEach(SimulatedSite::start);
  }

  @Override
  public List<String> unfinished() {
    return operator.knowledge().missing();
  }

  @Override
  public void checkAtEnd() throws IOException, InterruptedException {
    if (backups.check() > cluster.sites().size()) {
      world.happened("all backups are safe, and open");
    }
    for (SimulatedSite branch : operator.branches()) {
      assertThat(operator.knowledge().ask(branch, operator.login(branch.region()).orElseThrow()))
          .as("the images that the login of %s finds", branch)
          .isNotEmpty();
    }
  }
}
