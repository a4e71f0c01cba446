package io.sealift.coordinator.backup;

import io.sealift.model.KeyRingId;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.BackupRetention;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.util.List;
import java.util.Optional;

/**
 * The facts about one region's backups at one moment.
 *
 * @param ringId empty while the region has no key ring
 * @param stored the backups that the region's rings have signed, the newest first
 * @param report the last backup report of the region's current machine
 * @param isLocal whether the region runs on the coordinator's machine
 * @param failure why the coordinator could not store the region's last backup
 */
record RegionBackupStatus(
    RegionId id,
    Optional<KeyRingId> ringId,
    BackupDirectory directory,
    List<StoredBackup> stored,
    Optional<BackupsChecked> report,
    boolean isLocal,
    boolean isOnline,
    Optional<String> failure) {
  boolean uses(StoredBackup backup) {
    return ringId.map(KeyRingId::value).equals(Optional.of(backup.backup().label().series()));
  }

  /** Returns the newest backup of the key ring that the region currently uses. */
  Optional<StoredBackup> latestBackup() {
    return stored.stream().filter(this::uses).findFirst();
  }

  List<StoredBackup> lastOfEachRing() {
    return BackupRetention.lastOfEachSeries(stored);
  }

  /** Reads the newest undamaged backup of the key ring with this id. */
  Optional<byte[]> readIntact(String series) {
    return stored.stream()
        .filter(candidate -> candidate.backup().label().series().equals(series))
        .flatMap(candidate -> directory.read(candidate).stream())
        .findFirst();
  }

  /** Whether the region's last key ring backup includes all changes that the site has reported. */
  boolean isSaved(RecoveryKeys keys) {
    Optional<String> state = report.flatMap(BackupsChecked::keyRing);
    return latestBackup()
        .map(StoredBackup::backup)
        .filter(backup -> keys.all().stream().anyMatch(backup::isFor))
        .filter(backup -> state.map(backup.label().state()::equals).orElse(true))
        .isPresent();
  }

  /**
   * Whether the site has pinned this recovery key. A site encrypts its backups to the pinned key,
   * and accepts head office backups encrypted to that key.
   */
  boolean pins(PublicRecoveryKey key) {
    return report.flatMap(BackupsChecked::recoveryKey).equals(Optional.of(key.fingerprint()));
  }

  /**
   * Whether the site has pinned an unknown recovery key: neither the cluster's current key nor an
   * earlier one.
   */
  boolean pinsUnknownKey(RecoveryKeys keys) {
    return report
        .flatMap(BackupsChecked::recoveryKey)
        .filter(pinnedKey -> !keys.includes(pinnedKey))
        .isPresent();
  }

  /**
   * Returns the head office backup stored at the site, according to its last report, if that backup
   * covers the same cluster state as {@code backup}.
   */
  Optional<AgentMessage.HeldBackup> matchingHeldBackup(StoredBackup backup) {
    return report
        .flatMap(BackupsChecked::held)
        .filter(held -> held.state().equals(backup.backup().label().state()));
  }

  /** Empty if the region runs on the coordinator's machine, or has never reported. */
  Optional<BackupRotation.RemoteSite> asRemoteSite(PublicRecoveryKey key) {
    return report
        .filter(ignored -> !isLocal)
        .map(lastReport ->
            new BackupRotation.RemoteSite(
                id, lastReport.held(), lastReport.receiving().isPresent(), isOnline && pins(key)));
  }
}
