package io.sealift.app;

import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.runtime.json.StrictJson;
import io.sealift.security.recovery.BackupSigner;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Writes backups as a coordinator does, but without a journal. */
public final class SavedHeadOffice {
  public static final RecoveryKey KEY = RecoveryKey.generate();

  private SavedHeadOffice() {}

  public static Path write(Path directory, Map<String, BackupContents> parts) throws IOException {
    return write(directory, parts, KEY.headOfficeSigner());
  }

  public static Path write(Path directory, Map<String, BackupContents> parts, BackupSigner signer)
      throws IOException {
    Map<String, BackupContents> all = new HashMap<>(parts);
    all.put(
        HeadOfficeBackupSource.PART,
        new BackupContents(
            Map.of(
                HeadOfficeBackupSource.RECOVERY, StrictJson.bytes(PublicRecoveryKeyFile.of(KEY)))));
    var label = new SealedBackup.Label(Optional.empty(), "begun-1", "0".repeat(32), Instant.now());
    BackupDirectory backups = new BackupDirectory(directory);
    backups.write(
        file ->
            SealedBackup.write(
                file,
                label,
                KEY.publicHalf(),
                signer,
                plain -> new HeadOfficeBackupParts(all).writeTo(plain, journal -> {})),
        label.at());
    return backups.files().get(0);
  }
}
