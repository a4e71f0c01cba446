package io.sealift.system.simulation.recovery;

import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.client.RestFailure;
import io.sealift.coordinator.backup.SecretRecoveryKeyFile;
import io.sealift.coordinator.state.KeyRingRecord;
import io.sealift.coordinator.state.Restore;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.protocol.api.ImageApi;
import io.sealift.protocol.api.KeyRingCondition;
import io.sealift.protocol.api.Problem;
import io.sealift.protocol.api.RecoveryApi;
import io.sealift.protocol.api.RegionApi;
import io.sealift.protocol.api.Remedy;
import io.sealift.protocol.api.VersionApi;
import io.sealift.security.signature.AccessKey;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Follows the guides to backups and failures. Each method blocks the test's thread, and throws an
 * {@link IOException} if the head office refuses or stays unreachable.
 */
public final class Operator {
  private static final Duration PROOF_TIMEOUT = Duration.ofSeconds(30);

  /** An agent logs this if its key ring's backup lacks the keys of the last seconds. */
  private static final String OUTDATED_RING = "key ring is missing or outdated";

  final RecoveryKeySafe safe;
  private final SimulatedCluster cluster;
  private Consumer<String> unpinListener = version -> {};
  private final AdministratorCalls office;
  private final JoinedMachines machines;
  private final HeadOfficeDisk disk;
  private final SiteKnowledge knowledge;

  public Operator(SimulatedCluster cluster) {
    this.cluster = cluster;
    this.office = new AdministratorCalls(cluster);
    this.machines =
        new JoinedMachines(
            cluster, cluster.simulation().start(cluster.broker().machine(), "operator").ids());
    this.disk = new HeadOfficeDisk(cluster);
    this.safe = new RecoveryKeySafe(office, new SecretRecoveryKeyFile(disk.files()));
    this.knowledge = new SiteKnowledge(cluster, machines);
  }

  public SiteKnowledge knowledge() {
    return knowledge;
  }

  /** Replaces the recovery key, and checks it. */
  public void createRecoveryKey() throws IOException, InterruptedException {
    Path publicKey = disk.files().recoveryFile();
    if (!Files.exists(publicKey)) {
      cluster.await("the first recovery key", () -> Files.exists(publicKey), PROOF_TIMEOUT);
    }
    safe.createKey();
    safe.prove();
  }

  /** Adds the site's region, joins its machine, and starts it. Returns the machine's login. */
  public AccessKey addRegion(SimulatedSite site) throws IOException, InterruptedException {
    return machines.join(site, Optional.empty());
  }

  /** Returns the login from the region's last join. */
  public Optional<AccessKey> login(RegionId region) {
    return machines.login(region);
  }

  /** Returns the sites that do not share the head office's machine. */
  public List<SimulatedSite> branches() {
    return cluster.sites().stream().filter(site -> !disk.localSites().contains(site)).toList();
  }

  /**
   * Destroys a branch's machine, and joins an empty one. It gets the old keys if the head office
   * has their backup.
   */
  public void replaceBranch(SimulatedSite site) throws IOException, InterruptedException {
    site.kill();
    Optional<RecoveryKeySafe.KeyRingBackup> ring = safe.downloadKeyRing(site.region());
    office.call(
        RegionApi.REPLACE_MACHINE.of(site.region()),
        new RegionApi.Replacement(true, ring.map(RecoveryKeySafe.KeyRingBackup::ringId)));
    cluster.expectError(OUTDATED_RING);
    site.wipe();
    knowledge.forget(site.region());
    machines.join(site, ring);
  }

  /** Opens the newest backup of the head office that this branch holds. */
  public Optional<VerifiedHeadOfficeBackup> backupAt(SimulatedSite branch) {
    try {
      return safe.openHeldBy(branch);
    } catch (IOException e) {
      throw new AssertionError("the backup at %s does not open".formatted(branch.region()), e);
    }
  }

  /**
   * Destroys the head office's machine, restores this branch's backup on an empty one, and starts
   * it.
   */
  public void loseAndRestoreHeadOffice(SimulatedSite holder, boolean keepsImages)
      throws IOException, InterruptedException {
    powerOff();
    disk.erase(keepsImages);
    disk.restore(backupAt(holder).orElseThrow());
    machines.updateKafkaAccess();
    knowledge.journalWentBack(true);
    disk.powerOn();
  }

  /** Loses the journal without a backup, joins the branches again, and rebuilds all regions. */
  public void loseJournalAndRebuild() throws IOException, InterruptedException {
    disk.powerOff();
    disk.eraseJournal();
    machines.updateKafkaAccess();
    disk.powerOn();
    cluster.await("the head office is ready", cluster.office()::isReady, PROOF_TIMEOUT);
    for (SimulatedSite branch : branches()) {
      addRegion(branch);
    }
    for (SimulatedSite site : cluster.sites()) {
      office.call(
          RecoveryApi.REBUILD_REGION.of(site.region()),
          new RecoveryApi.Rebuild(false, Optional.empty()));
    }
    cluster.run(PROOF_TIMEOUT);
  }

  private void powerOff() throws InterruptedException {
    cluster.expectError(OUTDATED_RING);
    // An older journal may name a store that was replaced since.
    cluster.expectError("region agent has lost its store");
    disk.powerOff();
    for (SimulatedSite branch : branches()) {
      knowledge.record(branch);
    }
  }

  public void copyOfficeFiles() throws IOException {
    disk.takeCopy();
  }

  public boolean hasOldFiles() {
    return disk.hasCopy();
  }

  /** Restarts the head office with the files of {@link #copyOfficeFiles}. */
  public void putOldFilesBack() throws IOException, InterruptedException {
    cluster.expectError("decisions were lost");
    powerOff();
    disk.putCopyBack();
    knowledge.journalWentBack(false);
    machines.updateKafkaAccess();
    disk.powerOn();
  }

  /**
   * Works as {@code confirm-restore --yes --enable all}: admits the sites, waits for their proofs,
   * and enables the other rights.
   */
  public void confirmRestore() throws IOException, InterruptedException {
    List<RegionId> suspended = office.call(RecoveryApi.GET_RESTORE).suspendedRegions();
    Optional<List<String>> all = Optional.of(List.of(RecoveryApi.Confirmation.ALL));
    office.call(
        RecoveryApi.CONFIRM_RESTORE, new RecoveryApi.Confirmation(Optional.empty(), true, all));
    cluster
        .simulation()
        .runUntil(
            () ->
                suspended.stream()
                    .noneMatch(
                        region -> Restore.awaitsComparison(cluster.office().state(), region)),
            PROOF_TIMEOUT);
    office.call(
        RecoveryApi.CONFIRM_RESTORE, new RecoveryApi.Confirmation(Optional.empty(), false, all));
  }

  /**
   * Runs the recovery commands that {@code sealift status} names, and joins the machines that a
   * restore has forgotten.
   */
  public void followRemedies() throws IOException, InterruptedException {
    for (Problem problem : office.call(RegionApi.LIST_PROBLEMS).problems()) {
      if (problem.remedy().isPresent()) {
        try {
          follow(problem, problem.remedy().get());
        } catch (RestFailure e) {
          cluster
              .simulation()
              .note("the remedy of %s was refused: %s".formatted(problem.code(), e.getMessage()));
        }
      }
    }
    for (SimulatedSite site : cluster.sites()) {
      if (machines.isForgotten(site.region())) {
        cluster.simulation().note(site.region() + " joins again");
        addRegion(site);
      }
    }
  }

  private void follow(Problem problem, Remedy remedy) throws IOException, InterruptedException {
    Supplier<SimulatedSite> site = () -> cluster.site(problem.region().orElseThrow());
    switch (remedy.command()) {
      case "confirm-restore" -> confirmRestore();
      case "backup check" -> safe.prove();
      case "join" -> machines.pinRecoveryKey(site.get());
      case "region accept-store" -> {
        office.call(RecoveryApi.ACCEPT_STORE.of(site.get().region()));
        // A restart, because an agent that has just been refused may not have exited yet.
        site.get().kill();
        site.get().start();
      }
      case "rebuild" ->
          office.call(
              RecoveryApi.REBUILD_REGION.of(site.get().region()),
              new RecoveryApi.Rebuild(false, Optional.empty()));
      case "region add", "restore" -> {
        if (!remedy.arguments().contains("--recovery-key")) {
          return;
        }
        recoverKeyRing(site.get());
      }
      case "image repair" -> {
        var lookup =
            new VersionApi.ImageLookup(
                Optional.of(remedy.arguments().get(0)), Optional.of(remedy.arguments().get(2)));
        office.call(
            ImageApi.REPAIR_IMAGE.of(
                office.call(VersionApi.LOOK_UP_IMAGE, lookup).image().imageId()),
            new ImageApi.ImageRepair(Optional.empty()));
      }
      case "image unpin" -> {
        unpinListener.accept(remedy.arguments().get(0));
        office.call(
            VersionApi.UNPIN_VERSION,
            new VersionApi.VersionChange(remedy.arguments().get(0), false));
      }
      case "image delete" -> delete(remedy.arguments().get(0));
      default -> {
        return;
      }
    }
    cluster
        .simulation()
        .note("the operator answered %s with %s".formatted(problem.code(), remedy.command()));
  }

  /** Tells the listener each version that the operator is about to unpin, on a problem's advice. */
  public void beforeUnpin(Consumer<String> listener) {
    unpinListener = listener;
  }

  private void delete(String versionOrId) throws IOException, InterruptedException {
    if (versionOrId.contains(":")) {
      office.call(
          VersionApi.DELETE_VERSIONS,
          new VersionApi.VersionDeletion(versionOrId, Optional.empty(), false, false, false));
    } else {
      office.call(ImageApi.DELETE_IMAGE.of(versionOrId), new ImageApi.ImageDeletion(false, false));
    }
  }

  /** Restores a key ring from its backup, and gives up the keys that the backup lacks. */
  private void recoverKeyRing(SimulatedSite site) throws IOException, InterruptedException {
    if (branches().contains(site)) {
      machines.join(site, safe.downloadKeyRing(site.region()));
    } else {
      var backups = new BackupDirectory(disk.files().backupsOfHeadOffice()).files();
      // A head office that was just restored may not have written a backup yet.
      if (!backups.isEmpty()) {
        disk.restore(safe.open(backups.get(0)));
      }
      site.start();
    }
    if (!cluster
        .simulation()
        .runUntil(
            () ->
                KeyRingRecord.of(cluster.office().state(), site.region()).condition()
                    == KeyRingCondition.IN_ORDER,
            Duration.ofMinutes(1))) {
      office.call(
          RecoveryApi.ACCEPT_KEY_RING.of(site.region()), new RecoveryApi.AcceptKeyRing(false));
      site.start();
    }
  }
}
