package io.sealift.coordinator.backup;

import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupDirectory.StoredBackup;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupState;
import io.sealift.protocol.api.BackupApi.MachineBackupJson;
import io.sealift.protocol.api.OpenEnum;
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
  private static final Duration OLD = Duration.ofDays(3);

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
            own.stream().map(one -> file(one, true)),
            regions.stream()
                .flatMap(
                    region -> region.stored().stream().map(one -> file(one, region.uses(one)))))
        .toList();
  }

  private static BackupApi.BackupFileJson file(StoredBackup stored, boolean inUse) {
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
  List<MachineBackupJson> machines(BackupClockReadings time) {
    MachineBackupJson headOffice = headOffice(time);
    return Stream.concat(
            Stream.of(headOffice),
            regions.stream()
                .filter(region -> region.ringId().isPresent())
                .map(region -> region(region, headOffice, time)))
        .toList();
  }

  /** Whether the next rounds should correct this state by themselves. */
  static boolean lags(MachineBackupJson machine) {
    return machine.state().is(BackupState.OUTDATED) || machine.state().is(BackupState.UNSENT);
  }

  private record MachineStatus(
      Optional<RegionId> region, Optional<StoredBackup> last, List<String> keptAt) {
    MachineBackupJson in(BackupState state, String reason) {
      return new MachineBackupJson(
          region,
          OpenEnum.of(state),
          last.map(StoredBackup::storedAt),
          last.map(one -> one.file().toString()),
          keptAt,
          reason.isEmpty() ? Optional.empty() : Optional.of(reason));
    }

    Optional<String> whyOutdated(boolean hasAllChanges, BackupClockReadings time) {
      if (last.isEmpty()) {
        return Optional.of("there is no backup yet");
      }
      if (time.isOlder(last.get().storedAt(), OLD)) {
        return Optional.of("the last backup is more than %d days old".formatted(OLD.toDays()));
      }
      return hasAllChanges ? Optional.empty() : Optional.of("the last changes are not saved yet");
    }
  }

  private MachineBackupJson headOffice(BackupClockReadings time) {
    Optional<StoredBackup> last = own.stream().findFirst();
    MachineStatus row =
        new MachineStatus(Optional.empty(), last, last.map(this::holders).orElse(List.of()));
    Optional<String> failed =
        failure.or(() -> copied().flatMap(BackupDirectoryMirror.Result::failure));
    if (failed.isPresent()) {
      return row.in(BackupState.FAILED, failed.get());
    }
    if (recovery.isEmpty()) {
      return row.in(BackupState.OFF, "the cluster has no recovery key");
    }
    return row.whyOutdated(isCurrent, time)
        .map(why -> row.in(BackupState.OUTDATED, why))
        .orElseGet(() -> byHolders(row));
  }

  private MachineBackupJson byHolders(MachineStatus row) {
    if (awaitsDirectory()) {
      return row.in(BackupState.UNSENT, "it is not in %s yet".formatted(copy.get().directory()));
    }
    // An oversized backup is UNSENT even if a remote site has an older backup of the same state,
    // because the site's copy will never be refreshed.
    if (excess.isPresent() && branches().findAny().isPresent()) {
      return row.in(
          BackupState.UNSENT,
          "it is too large for the branches, so set coordinator.backup-directory, or reduce its"
              + " largest part: "
              + excess.get());
    }
    if (!row.keptAt().isEmpty()) {
      return row.in(BackupState.SAFE, "");
    }
    if (branches().findAny().isEmpty()) {
      return row.in(BackupState.LOCAL, "the cluster has only one machine");
    }
    return row.in(BackupState.UNSENT, "no branch has received it yet");
  }

  /**
   * Whether the newest backup only needs to be sent to a remote site: the backup is not too large
   * to send, and no copy to the user's backup directory is pending.
   */
  boolean isReadyForBranches() {
    return !awaitsDirectory() && excess.isEmpty();
  }

  long bytesForBranches() {
    return own.isEmpty() || hasDirectory() || branches().findAny().isEmpty()
        ? 0
        : own.get(0).backup().size();
  }

  boolean hasNoOtherPlace() {
    return !own.isEmpty() && !hasDirectory() && branches().findAny().isEmpty();
  }

  private boolean hasDirectory() {
    return copy.filter(BackupDirectoryMirror.Result::isElsewhere).isPresent();
  }

  private boolean awaitsDirectory() {
    return copy.isPresent() && copied().isEmpty();
  }

  /** The result of copying the newest backup to the user's backup directory. */
  private Optional<BackupDirectoryMirror.Result> copied() {
    return copy.filter(result -> result.backupId().equals(own.get(0).backup().id()));
  }

  private Stream<RegionBackupStatus> branches() {
    return regions.stream().filter(region -> !region.isLocal() && region.report().isPresent());
  }

  private List<String> holders(StoredBackup last) {
    return Stream.concat(
            copied()
                .filter(BackupDirectoryMirror.Result::isElsewhere)
                .map(result -> result.directory().toString())
                .stream(),
            branches()
                .filter(region -> region.holding(last).isPresent())
                .map(region -> region.id().value()))
        .toList();
  }

  private MachineBackupJson region(
      RegionBackupStatus region, MachineBackupJson headOffice, BackupClockReadings time) {
    // If the region runs on the head office's machine, its key ring reaches other machines only
    // inside the head office's backup.
    boolean isInside = region.isLocal() || region.report().isEmpty();
    List<String> places = isInside ? headOffice.keptAt() : List.of(MachineBackupJson.HEAD_OFFICE);
    MachineStatus row =
        new MachineStatus(
            Optional.of(region.id()),
            region.last(),
            region.last().isEmpty() || (isInside && !isCurrent) ? List.of() : places);
    if (recovery.isEmpty()) {
      return row.in(BackupState.OFF, headOffice.reason().orElse(""));
    }
    if (region.refuses(recovery.get().keys())) {
      return row.in(
          BackupState.OTHER_KEY,
          "it has pinned the recovery key %s, but the head office has %s"
              .formatted(
                  region.report().flatMap(BackupsChecked::recoveryKey).orElseThrow(),
                  recovery.get().keys().current().fingerprint()));
    }
    Optional<String> failed =
        region
            .failure()
            .or(
                () ->
                    region
                        .report()
                        .flatMap(BackupsChecked::failure)
                        .map(why -> why.by(region.id())));
    if (failed.isPresent()) {
      return row.in(BackupState.FAILED, failed.get());
    }
    Optional<String> outdated = row.whyOutdated(region.isSaved(recovery.get().keys()), time);
    if (outdated.isPresent()) {
      return row.in(
          BackupState.OUTDATED,
          outdated.get() + (region.isOnline() ? "" : ", and the site is offline"));
    }
    if (!row.keptAt().isEmpty()) {
      return row.in(BackupState.SAFE, "");
    }
    return headOffice.state().is(BackupState.LOCAL)
        ? row.in(BackupState.LOCAL, headOffice.reason().orElse(""))
        : row.in(BackupState.UNSENT, "it leaves with the head office's backup");
  }
}
