package io.sealift.protocol.api;

import io.sealift.model.RegionId;
import io.sealift.security.recovery.BackupSigner;
import io.sealift.security.recovery.RecoveryKeys;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The REST routes for the backups that the head office makes and keeps, and the recovery key. */
@SuppressWarnings("MissingSummary") // The nested request and response records need no summary.
public final class BackupApi {
  public static final ApiRoute<Empty, BackupsJson> GET_BACKUPS =
      ApiRoute.get("/v1/backups", BackupsJson.class);
  public static final ApiRoute<Empty, Empty> CREATE_BACKUP =
      ApiRoute.post("/v1/backups", Empty.class);
  public static final ApiRoute<Empty, BackupFilesJson> LIST_BACKUP_FILES =
      ApiRoute.get("/v1/backup-files", BackupFilesJson.class);
  public static final ApiRoute<PieceQuery, BackupPieceJson> GET_BACKUP_FILE =
      ApiRoute.get("/v1/backup-files/:id", BackupPieceJson.class);
  public static final ApiRoute<NewRecoveryKey, Empty> SET_RECOVERY_KEY =
      ApiRoute.post("/v1/recovery-key", Empty.class);
  public static final ApiRoute<RecoveryKeyProof, Empty> NOTE_RECOVERY_KEY_CHECK =
      ApiRoute.post("/v1/recovery-key/check", Empty.class);

  /**
   * @param recoveryKey the fingerprint of the cluster's recovery key; absent until the cluster has
   *     one
   * @param checkedAt when an administrator first opened the backups with that key
   * @param recoveryKeyFile the file on the coordinator's machine in which the key waits until it is
   *     checked
   * @param running whether a backup that an administrator has asked for is still being made
   * @param machines the head office, and then each region that has a key ring
   */
  public record BackupsJson(
      Optional<String> recoveryKey,
      Optional<Instant> checkedAt,
      Optional<String> recoveryKeyFile,
      boolean running,
      List<MachineBackupJson> machines) {}

  /**
   * @param region absent for the head office
   * @param lastAt when the machine's last complete backup was stored
   * @param file the path of the last backup, on the coordinator's machine
   * @param keptAt where other machines keep copies of the backup: regions, {@code head office}, or
   *     a directory
   * @param reason why the state is not {@code SAFE}
   */
  public record MachineBackupJson(
      Optional<RegionId> region,
      BackupState state,
      Optional<Instant> lastAt,
      Optional<String> file,
      List<String> keptAt,
      Optional<String> reason) {
    /**
     * The head office's name in lists of machines. It contains a space, so it cannot equal a region
     * id.
     */
    public static final String HEAD_OFFICE = "head office";

    public MachineBackupJson pending() {
      return new MachineBackupJson(region, BackupState.PENDING, lastAt, file, keptAt, reason);
    }

    public String machine() {
      return region.map(RegionId::value).orElse(HEAD_OFFICE);
    }
  }

  /** Whether a machine's last backup is up to date, and has a copy on another machine. */
  public enum BackupState {
    /** The backup is current, and on another machine. */
    SAFE,
    /**
     * The machine's latest changes are still being backed up, or the backup is being sent to
     * another machine.
     */
    PENDING,
    /** The backup is current, but the cluster has no second machine to store a copy on. */
    LOCAL,
    /** The backup is current, but has not reached any of the other machines. */
    UNSENT,
    /** The machine has no backup, or its newest backup is too old or lacks recent changes. */
    OUTDATED,
    /** The last attempt to make or to keep a backup has failed. */
    FAILED,
    /** The site has pinned a recovery key that is not the cluster's. */
    OTHER_KEY,
    /** The cluster has no recovery key, so it makes no backups. */
    OFF
  }

  /**
   * @param recoveryKeys absent until the cluster has a recovery key
   * @param files the backup files, with each machine's newest backup first
   */
  public record BackupFilesJson(Optional<RecoveryKeys> recoveryKeys, List<BackupFileJson> files) {}

  /**
   * @param region absent for the head office
   * @param signer the registered public key of the site or head office that made the backup
   * @param inUse false for a key ring that the region has given up
   */
  public record BackupFileJson(
      String backupId,
      Optional<RegionId> region,
      Instant storedAt,
      long bytes,
      String signer,
      boolean inUse) {}

  /**
   * @param offset where to start reading the backup file, in bytes; by default 0
   */
  public record PieceQuery(Optional<Long> offset) {}

  /**
   * @param data up to 512 KiB of the encrypted file, in base64
   */
  public record BackupPieceJson(String data) {}

  /**
   * @param recoveryKeys the cluster's keys so far, and the new one
   * @param signer the private key with which the head office will sign its backups. It is derived
   *     from the new recovery key, but cannot decrypt backups
   */
  public record NewRecoveryKey(RecoveryKeys recoveryKeys, BackupSigner signer) {}

  /**
   * @param proof a signature made with the recovery key, which shows that the administrator has
   *     that key
   */
  public record RecoveryKeyProof(String proof) {}

  private BackupApi() {}
}
