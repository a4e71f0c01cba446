package io.sealift.system.simulation.recovery;

import io.sealift.app.restore.part.VerifiedHeadOfficeBackup;
import io.sealift.coordinator.backup.SecretRecoveryKeyFile;
import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PinnedRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import io.sealift.system.simulation.site.SimulatedSite;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The recovery keys in the operator's password manager, and the commands that need them. */
final class RecoveryKeySafe {
  private final AdministratorCalls office;
  private final SecretRecoveryKeyFile waitingKey;
  private final List<RecoveryKey> keys = new ArrayList<>();

  RecoveryKeySafe(AdministratorCalls office, SecretRecoveryKeyFile waitingKey) {
    this.waitingKey = waitingKey;
    this.office = office;
  }

  /** Works as {@code backup new-key}. */
  void createKey() throws IOException, InterruptedException {
    takeWaitingKey();
    RecoveryKey key = RecoveryKey.generate();
    keys.add(key);
    Optional<RecoveryKeys> old = office.call(BackupApi.LIST_BACKUP_FILES).recoveryKeys();
    RecoveryKeys chain =
        old.isPresent() ? old.get().replacing(current(old.get()), key) : RecoveryKeys.of(key);
    office.call(
        BackupApi.SET_RECOVERY_KEY, new BackupApi.NewRecoveryKey(chain, key.headOfficeSigner()));
  }

  /** Copies the key that a coordinator has created, if its file still exists. */
  private void takeWaitingKey() throws IOException {
    waitingKey.read().ifPresent(keys::add);
  }

  /** Proves to the head office that the operator has its key, as {@code backup check} does. */
  void prove() throws IOException, InterruptedException {
    takeWaitingKey();
    RecoveryKey key =
        current(office.call(BackupApi.LIST_BACKUP_FILES).recoveryKeys().orElseThrow());
    office.call(BackupApi.NOTE_RECOVERY_KEY_CHECK, new BackupApi.RecoveryKeyProof(key.proof()));
  }

  private RecoveryKey current(RecoveryKeys chain) {
    return find(chain.current()::equals);
  }

  private RecoveryKey find(Predicate<PublicRecoveryKey> fits) {
    return keys.stream()
        .filter(key -> fits.test(key.publicHalf()))
        .findFirst()
        .orElseThrow(() -> new AssertionError("the operator never had this recovery key"));
  }

  /** Opens the newest backup of the head office on this branch's disk. */
  Optional<VerifiedHeadOfficeBackup> openHeldBy(SimulatedSite branch) throws IOException {
    List<Path> files =
        new BackupDirectory(PinnedRecoveryKey.besideRing(branch.keyDirectory()).directory())
            .files();
    return files.isEmpty() ? Optional.empty() : Optional.of(open(files.get(0)));
  }

  VerifiedHeadOfficeBackup open(Path file) throws IOException {
    return VerifiedHeadOfficeBackup.of(file, find(SealedBackup.read(file)::isFor));
  }

  /** A decrypted backup of a key ring. */
  record KeyRingBackup(SealedBackup.Label label, BackupContents contents) {
    KeyRingId ringId() {
      return new KeyRingId(label.series());
    }
  }

  /**
   * Downloads the last backup of the region's present key ring, and opens it with the current
   * recovery key.
   */
  Optional<KeyRingBackup> downloadKeyRing(RegionId region)
      throws IOException, InterruptedException {
    BackupApi.BackupFilesJson listed = office.call(BackupApi.LIST_BACKUP_FILES);
    for (BackupApi.BackupFileJson file : listed.files()) {
      if (file.inUse() && file.region().equals(Optional.of(region))) {
        String data =
            office
                .call(
                    BackupApi.GET_BACKUP_FILE.of(file.backupId()),
                    new BackupApi.PieceQuery(Optional.empty()))
                .data();
        RecoveryKeys chain = listed.recoveryKeys().orElseThrow();
        try {
          SealedBackup backup = SealedBackup.decode("the key ring of " + region, data);
          byte[] content =
              backup.content(chain.keyFor(backup::isFor, current(chain)), file.signer());
          return Optional.of(
              new KeyRingBackup(
                  backup.label(), ForwardCompatibleJson.read(content, BackupContents.class)));
        } catch (IOException e) {
          throw new AssertionError("the head office offers a backup that does not open", e);
        }
      }
    }
    return Optional.empty();
  }
}
