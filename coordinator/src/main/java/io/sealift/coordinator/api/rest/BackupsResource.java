package io.sealift.coordinator.api.rest;

import io.sealift.coordinator.backup.ClusterBackupService;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.coordinator.http.Response;
import io.sealift.coordinator.http.RestCall;
import io.sealift.coordinator.http.Routes;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupFilesJson;
import io.sealift.protocol.api.BackupApi.BackupPieceJson;
import io.sealift.protocol.api.BackupApi.NewRecoveryKey;
import io.sealift.protocol.api.BackupApi.PieceQuery;
import io.sealift.protocol.api.BackupApi.RecoveryKeyProof;
import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.file.Directories;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.util.Base64;
import java.util.Collections;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The REST endpoints for backups and the recovery key. The secret recovery key itself is never
 * sent. Only for administrators.
 */
public record BackupsResource(ClusterBackupService backups) {
  private static final int CHUNK_BYTES = 512 << 10;

  public void addTo(Routes routes) {
    routes
        .get(BackupApi.GET_BACKUPS, this::getBackups)
        .post(BackupApi.CREATE_BACKUP, this::createBackup)
        .get(BackupApi.LIST_BACKUP_FILES, this::listBackupFiles)
        .get(BackupApi.GET_BACKUP_FILE, this::getBackupFile, PieceQuery.class)
        .post(BackupApi.SET_RECOVERY_KEY, this::setRecoveryKey)
        .post(BackupApi.NOTE_RECOVERY_KEY_CHECK, this::noteRecoveryKeyCheck);
  }

  /** Shows each machine's last complete backup, and whether it is on another machine. */
  private Response getBackups(RestCall call) {
    call.requireAdministrator();
    return Response.ok(backups.status());
  }

  /** Starts new backups of all machines. They have ended when {@code running} is false. */
  private CompletionStage<Response> createBackup(RestCall call) {
    call.requireAdministrator();
    call.requireNoBody();
    if (backups.recovery().isEmpty()) {
      throw noRecoveryKey();
    }
    backups.requestBackup();
    return CompletableFuture.completedFuture(Response.empty());
  }

  /** Lists the intact backups that this coordinator keeps. */
  private Response listBackupFiles(RestCall call) {
    call.requireAdministrator();
    return Response.ok(
        new BackupFilesJson(backups.recovery().map(PublicRecoveryKeyFile::keys), backups.files()));
  }

  /**
   * Returns a piece of an encrypted backup file in base64, starting at the byte {@code offset}.
   * Only for administrators.
   */
  private Response getBackupFile(RestCall call) {
    call.requireAdministrator();
    SealedBackup backup =
        backups
            .find(call.id("id", String::valueOf))
            .orElseThrow(() -> RefusedException.notFound("id", "there is no such backup"));
    long offset = call.query(PieceQuery.class).offset().orElse(0L);
    if (offset < 0 || offset >= backup.size()) {
      throw RefusedException.invalid("offset", "must be 0 to " + (backup.size() - 1));
    }
    try {
      return Response.ok(
          new BackupPieceJson(
              Base64.getEncoder().encodeToString(backup.readRange(offset, CHUNK_BYTES))));
    } catch (IOException e) {
      throw RefusedException.conflict("id", "cannot read the backup: " + Directories.reason(e));
    }
  }

  /**
   * Sets the cluster's public recovery key. A replacement key must be signed by the current key.
   * The request is idempotent.
   */
  private CompletionStage<Response> setRecoveryKey(RestCall call) {
    call.requireAdministrator();
    NewRecoveryKey body = call.body(NewRecoveryKey.class);
    RecoveryKeys keys = body.recoveryKeys();
    if (!body.signer().publicKey().equals(keys.current().headOffice())) {
      throw RefusedException.invalid("signer", "does not belong to the new recovery key");
    }
    call.audit().addValue("recoveryKey", keys.current().fingerprint());
    backups.changeRecovery(current -> {
      if (current.isPresent()
          && Collections.indexOfSubList(keys.all(), current.get().keys().all()) != 0) {
        throw RefusedException.conflict(
            "recoveryKeys", "the cluster's present recovery key has not signed the new one");
      }
      return current
          .filter(file -> file.keys().equals(keys))
          .orElse(new PublicRecoveryKeyFile(keys, body.signer(), Optional.empty()));
    });
    backups.requestBackup();
    return CompletableFuture.completedFuture(Response.empty());
  }

  /**
   * Records that an administrator has opened the backups with the recovery key. This clears the
   * warning that the key is untested, and deletes the coordinator's file with the key.
   */
  private CompletionStage<Response> noteRecoveryKeyCheck(RestCall call) {
    call.requireAdministrator();
    String proof = call.body(RecoveryKeyProof.class).proof();
    backups.changeRecovery(current -> {
      PublicRecoveryKeyFile file = current.orElseThrow(BackupsResource::noRecoveryKey);
      if (!file.keys().current().isProvenBy(proof)) {
        throw RefusedException.invalid("proof", "is not from the cluster's recovery key");
      }
      return file.withCheckedAt(file.checkedAt().or(() -> Optional.of(call.now())));
    });
    return CompletableFuture.completedFuture(Response.empty());
  }

  private static RefusedException noRecoveryKey() {
    return RefusedException.conflict("recoveryKey", "the cluster has none, so it makes no backups")
        .remedy("to create one", "backup new-key");
  }
}
