package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.StateFile;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.BackupSigner;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;

/**
 * The coordinator's file with the public recovery keys. Its content cannot decrypt a backup.
 *
 * @param signer signs the head office's backups
 * @param checkedAt when an administrator first showed that they have the current key
 */
@RecordBuilder
public record PublicRecoveryKeyFile(
    RecoveryKeys keys, BackupSigner signer, Optional<Instant> checkedAt)
    implements PublicRecoveryKeyFileBuilder.With {
  public static PublicRecoveryKeyFile of(RecoveryKey key) {
    return new PublicRecoveryKeyFile(
        RecoveryKeys.of(key), key.headOfficeSigner(), Optional.empty());
  }

  /**
   * Reads the file from the coordinator's data directory. Returns empty until the cluster has a
   * recovery key.
   */
  public static Optional<PublicRecoveryKeyFile> read(CoordinatorDataDirectory dataDirectory)
      throws IOException {
    return StateFile.shared(dataDirectory.recoveryFile(), PublicRecoveryKeyFile.class).read();
  }

  /** Saves the file, unless it exists. */
  void create(CoordinatorDataDirectory dataDirectory) throws IOException {
    AtomicFile.createPrivate(
        dataDirectory.recoveryFile(), new String(StrictJson.bytes(this), StandardCharsets.UTF_8));
  }

  /** Saves the file. A running coordinator notices the change within seconds. */
  public void write(CoordinatorDataDirectory dataDirectory) throws IOException {
    StateFile.shared(dataDirectory.recoveryFile(), PublicRecoveryKeyFile.class).update(this);
  }
}
