package io.sealift.system.simulation.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.sealift.agent.kms.local.KeyRingBackupCopy;
import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.app.run.KeyRingRestorer;
import io.sealift.coordinator.account.SecretSealer;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.JournalRestore;
import io.sealift.coordinator.backup.KeyRingBackupBundler;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.protocol.api.BackupApi;
import io.sealift.system.simulation.SimulatedCluster;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Checks that each backup that the head office calls safe opens from another machine. */
public record SafeBackups(SimulatedCluster cluster, Operator operator) {

  /** Returns the number of machines whose backup is called safe. */
  public int check() throws IOException, InterruptedException {
    List<BackupApi.MachineBackupJson> safe =
        cluster.office().call(BackupApi.GET_BACKUPS).machines().stream()
            .filter(machine -> machine.state() == BackupApi.BackupState.SAFE)
            .toList();
    for (BackupApi.MachineBackupJson machine : safe) {
      assertThat(machine.keptAt())
          .as("the holders of the backup of %s", machine.machine())
          .isNotEmpty();
      for (String holder : machine.keptAt()) {
        if (holder.equals(BackupApi.MachineBackupJson.HEAD_OFFICE)) {
          checkAtHeadOffice(machine.region().orElseThrow());
        } else {
          checkAtBranch(machine, cluster.site(holder));
        }
      }
    }
    return safe.size();
  }

  private void checkAtHeadOffice(RegionId region) throws IOException, InterruptedException {
    assertThat(operator.branches())
        .as("the sites on other machines than the head office")
        .contains(cluster.site(region));
    checkKeyRing(
        region, operator.safe.downloadKeyRing(region).map(RecoveryKeySafe.KeyRingBackup::contents));
  }

  private void checkAtBranch(BackupApi.MachineBackupJson machine, SimulatedSite holder) {
    assertThat(operator.branches())
        .as("the sites on other machines than the head office")
        .contains(holder);
    String name = "the safe backup of %s at %s".formatted(machine.machine(), holder);
    VerifiedHeadOfficeBackup backup =
        operator.backupAt(holder).orElseThrow(() -> new AssertionError(name + " is missing"));
    try {
      if (machine.region().isPresent()) {
        checkKeyRing(
            machine.region().get(),
            backup.keyRing(KeyRingBackupBundler.PREFIX + machine.region().get()));
      } else {
        List<String> secrets =
            HeadOfficeBackupSource.keysIn(
                backup.part(HeadOfficeBackupSource.PART).text(HeadOfficeBackupSource.SECRETS));
        assertThat(
                new JournalRestore(name, backup::openJournal)
                    .summary()
                    .canDecryptWith(SecretSealer.of(backup.file(), secrets)))
            .as("%s has its journal's secrets", name)
            .isTrue();
      }
    } catch (IOException e) {
      throw new AssertionError(name + " does not open", e);
    }
  }

  private void checkKeyRing(RegionId region, Optional<BackupContents> ring) {
    assertThat(ring).as("the safe backup of the key ring of %s", region).isPresent();
    try {
      assertThat(
              KeyRingBackupCopy.of(
                      ring.orElseThrow().files(), cluster.site(region).keyRingLocator())
                  .region())
          .isEqualTo(region);
    } catch (IOException e) {
      if (!KeyRingRestorer.isOutage(e)) {
        throw new AssertionError("the safe backup of %s does not open".formatted(region), e);
      }
    }
  }
}
