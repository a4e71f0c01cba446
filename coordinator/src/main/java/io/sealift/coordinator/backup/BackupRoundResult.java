package io.sealift.coordinator.backup;

import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.message.AgentMessage.BackupsChecked;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The result of one pass of the periodic backup loop, from which each machine's backup status is
 * derived. A backup counts as stored only once its receiver has verified the file.
 *
 * @param own the head office's backups, the newest first
 * @param isCurrent whether the newest backup is up to date
 * @param failure why the last backup attempt failed, if it did
 * @param copy the result of copying the newest backup to the user's backup directory, if there is
 *     one
 * @param excess describes the backup's largest part, if the backup is too large to send to sites
 *     and is on no other disk
 */
@RecordBuilder
record BackupRoundResult(
    Optional<PublicRecoveryKeyFile> recovery,
    List<StoredBackup> own,
    boolean isCurrent,
    Optional<String> failure,
    Optional<BackupDirectoryMirror.Result> copy,
    Optional<String> excess,
    List<RegionBackupStatus> regions)
    implements BackupRoundResultBuilder.With {
  /**
   * The age at which a backup counts as outdated. It is long enough for a machine to be off over a
   * weekend.
   */
  private static final Duration MAX_BACKUP_AGE = Duration.ofDays(3);

  /** The state before the first backup round has run. */
  static final BackupRoundResult NONE = withoutKey(List.of());

  static BackupRoundResult withoutKey(List<RegionBackupStatus> regions) {
    return new BackupRoundResult(
        Optional.empty(),
        List.of(),
        false,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        regions);
  }

  BackupRoundResult failed(String reason) {
    return withIsCurrent(false).withFailure(Optional.of(reason));
  }

  List<BackupApi.BackupFileJson> files() {
    return Stream.concat(
            own.stream().map(stored -> toFileJson(stored, true)),
            regions.stream()
                .flatMap(region ->
                    region.stored().stream()
                        .map(stored -> toFileJson(stored, region.uses(stored)))))
        .toList();
  }

  private static BackupApi.BackupFileJson toFileJson(StoredBackup stored, boolean inUse) {
    SealedBackup backup = stored.backup();
    return new BackupApi.BackupFileJson(
        backup.id(),
        backup.label().region(),
        stored.storedAt(),
        backup.size(),
        backup.signer(),
        inUse);
  }

  Optional<SealedBackup> find(String backupId) {
    return Stream.concat(own.stream(), regions.stream().flatMap(region -> region.stored().stream()))
        .map(StoredBackup::backup)
        .filter(backup -> backup.id().equals(backupId))
        .findFirst();
  }

  /**
   * Returns the backup status of the head office, followed by that of each region. Problems are
   * returned as they are; it is the caller that shows a recent one as {@code PENDING}.
   */
  List<MachineBackupJson> machines(BackupClockReadings clock) {
    MachineBackupJson headOffice = headOfficeStatus(clock);
    return Stream.concat(
            Stream.of(headOffice),
            regions.stream()
                .filter(region -> region.ringId().isPresent())
                .map(region -> regionStatus(region, headOffice, clock)))
        .toList();
  }

  /**
   * Whether the region may leave its password to a TPM, because another machine has its current key
   * ring, and somebody has the recovery key. The head office waits for the check of that key: until
   * then its disk may have the key, which opens the backups beside it.
   *
   * @param isKeyWaiting whether the coordinator's file has the key; if not, an unchecked key may be
   *     lost
   */
  boolean mayBindPassword(
      RegionBackupStatus region, boolean isKeyWaiting, BackupClockReadings clock) {
    return ((isKeyWaiting && !region.isLocal())
            || recovery.flatMap(PublicRecoveryKeyFile::checkedAt).isPresent())
        && regionStatus(region, headOfficeStatus(clock), clock).state() == BackupState.SAFE;
  }

  /** Whether the next rounds should correct this state by themselves. */
  static boolean isLagging(MachineBackupJson machine) {
    return machine.state() == BackupState.OUTDATED || machine.state() == BackupState.UNSENT;
  }

  private record MachineStatus(
      Optional<RegionId> region, Optional<StoredBackup> last, List<String> storedLocations) {
    MachineBackupJson toJson(BackupState state, String reason) {
      return new MachineBackupJson(
          region,
          state,
          last.map(StoredBackup::storedAt),
          last.map(stored -> stored.file().toString()),
          storedLocations,
          reason.isEmpty() ? Optional.empty() : Optional.of(reason));
    }

    Optional<String> whyOutdated(boolean hasAllChanges, BackupClockReadings clock) {
      if (last.isEmpty()) {
        return Optional.of("there is no backup yet");
      }
      if (clock.isOlderThan(last.get().storedAt(), MAX_BACKUP_AGE)) {
        return Optional.of(
            "the last backup is more than %d days old".formatted(MAX_BACKUP_AGE.toDays()));
      }
      return hasAllChanges ? Optional.empty() : Optional.of("the last changes are not saved yet");
    }
  }

  private MachineBackupJson headOfficeStatus(BackupClockReadings clock) {
    Optional<StoredBackup> last = own.stream().findFirst();
    MachineStatus status =
        new MachineStatus(
            Optional.empty(), last, last.map(this::storedLocations).orElse(List.of()));
    Optional<String> failureReason =
        failure.or(() -> newestMirrorResult().flatMap(BackupDirectoryMirror.Result::failure));
    if (failureReason.isPresent()) {
      return status.toJson(BackupState.FAILED, failureReason.get());
    }
    if (recovery.isEmpty()) {
      return status.toJson(BackupState.OFF, "the cluster has no recovery key");
    }
    return status
        .whyOutdated(isCurrent, clock)
        .map(reason -> status.toJson(BackupState.OUTDATED, reason))
        .orElseGet(() -> statusFromLocations(status));
  }

  private MachineBackupJson statusFromLocations(MachineStatus status) {
    if (awaitsDirectory()) {
      return status.toJson(
          BackupState.UNSENT, "it is not in %s yet".formatted(copy.get().directory()));
    }
    // An oversized backup is UNSENT even if a remote site has an older backup of the same state,
    // because the site's copy will never be refreshed.
    if (excess.isPresent() && remoteSites().findAny().isPresent()) {
      return status.toJson(
          BackupState.UNSENT,
          "it is too large for the remote sites, so set coordinator.backup-directory, or reduce its"
              + " largest part: "
              + excess.get());
    }
    if (!status.storedLocations().isEmpty()) {
      return status.toJson(BackupState.SAFE, "");
    }
    if (isSingleMachine()) {
      return status.toJson(BackupState.LOCAL, "the cluster has only one machine");
    }
    return status.toJson(BackupState.UNSENT, "no remote site has received it yet");
  }

  /**
   * Whether the newest backup only needs to be sent to a remote site: the backup is not too large
   * to send, and no copy to the user's backup directory is pending.
   */
  boolean isReadyForRemoteSites() {
    return !awaitsDirectory() && excess.isEmpty();
  }

  long bytesForRemoteSites() {
    return own.isEmpty() || hasExternalDirectory() || remoteSites().findAny().isEmpty()
        ? 0
        : own.get(0).backup().size();
  }

  boolean lacksOffMachineStorage() {
    return !own.isEmpty() && !hasExternalDirectory() && isSingleMachine();
  }

  /**
   * Whether all regions are known to run on this machine. After a restore, a region's machine is
   * unknown until it reports.
   */
  private boolean isSingleMachine() {
    return regions.stream()
        .allMatch(
            region -> region.report().isPresent() ? region.isLocal() : region.ringId().isEmpty());
  }

  private boolean hasExternalDirectory() {
    return copy.filter(BackupDirectoryMirror.Result::isOnOtherDevice).isPresent();
  }

  private boolean awaitsDirectory() {
    return copy.isPresent() && newestMirrorResult().isEmpty();
  }

  /** The result of copying the newest backup to the user's backup directory. */
  private Optional<BackupDirectoryMirror.Result> newestMirrorResult() {
    return copy.filter(result -> result.backupId().equals(own.get(0).backup().id()));
  }

  private Stream<RegionBackupStatus> remoteSites() {
    return regions.stream().filter(region -> !region.isLocal() && region.report().isPresent());
  }

  private List<String> storedLocations(StoredBackup last) {
    return Stream.concat(
            newestMirrorResult()
                .filter(BackupDirectoryMirror.Result::isOnOtherDevice)
                .map(result -> result.directory().toString())
                .stream(),
            remoteSites()
                .filter(region -> region.matchingHeldBackup(last).isPresent())
                .map(region -> region.id().value()))
        .toList();
  }

  private MachineBackupJson regionStatus(
      RegionBackupStatus region, MachineBackupJson headOffice, BackupClockReadings clock) {
    // If the region runs on the head office's machine, its key ring reaches other machines only
    // inside the head office's backup.
    boolean isInHeadOfficeBackup = region.isLocal() || region.report().isEmpty();
    List<String> locations =
        isInHeadOfficeBackup ? headOffice.keptAt() : List.of(MachineBackupJson.HEAD_OFFICE);
    MachineStatus status =
        new MachineStatus(
            Optional.of(region.id()),
            region.latestBackup(),
            region.latestBackup().isEmpty() || (isInHeadOfficeBackup && !isCurrent)
                ? List.of()
                : locations);
    if (recovery.isEmpty()) {
      return status.toJson(BackupState.OFF, headOffice.reason().orElse(""));
    }
    if (region.pinsUnknownKey(recovery.get().keys())) {
      return status.toJson(
          BackupState.OTHER_KEY,
          "it has pinned the recovery key %s, but the head office has %s"
              .formatted(
                  region.report().flatMap(BackupsChecked::recoveryKey).orElseThrow(),
                  recovery.get().keys().current().fingerprint()));
    }
    Optional<String> failureReason =
        region
            .failure()
            .or(() ->
                region
                    .report()
                    .flatMap(BackupsChecked::failure)
                    .map(reason -> reason.attributedTo(region.id())));
    if (failureReason.isPresent()) {
      return status.toJson(BackupState.FAILED, failureReason.get());
    }
    Optional<String> outdatedReason =
        status.whyOutdated(region.isSaved(recovery.get().keys()), clock);
    if (outdatedReason.isPresent()) {
      return status.toJson(
          BackupState.OUTDATED,
          outdatedReason.get() + (region.isOnline() ? "" : ", and the site is offline"));
    }
    if (!status.storedLocations().isEmpty()) {
      return status.toJson(BackupState.SAFE, "");
    }
    return headOffice.state() == BackupState.LOCAL
        ? status.toJson(BackupState.LOCAL, headOffice.reason().orElse(""))
        : status.toJson(BackupState.UNSENT, "it leaves with the head office's backup");
  }
}
