package io.sealift.app.restore.part;

import io.sealift.client.report.FailureWithRemedy;
import io.sealift.coordinator.backup.HeadOfficeBackupSource;
import io.sealift.coordinator.backup.KeyRingBackupBundler;
import io.sealift.coordinator.backup.PublicRecoveryKeyFile;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.BackupContents;
import io.sealift.operations.backup.HeadOfficeBackupParts;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.Remedy;
import io.sealift.runtime.json.ForwardCompatibleJson;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/** A backup of the head office that was read to its end, and is neither damaged nor forged. */
public record VerifiedHeadOfficeBackup(
    Path file, SealedBackup sealed, RecoveryKey key, HeadOfficeBackupParts parts) {
  /**
   * Reads, decrypts and verifies a backup file.
   *
   * @throws IOException if the file is damaged, needs another key, or contains only a key ring
   */
  public static VerifiedHeadOfficeBackup of(Path file, RecoveryKey key) throws IOException {
    SealedBackup sealed = SealedBackup.read(file);
    Optional<RegionId> region = sealed.label().region();
    if (region.isPresent()) {
      throw new FailureWithRemedy.IoFailure(
          "%s: has only the key ring of region %s, and is no backup of the head office"
              .formatted(file, region.get()),
          Remedy.of(
              "to bring that region back",
              "region add",
              region.get(),
              "--replace",
              "--recovery-key",
              "KEYFILE"));
    }
    return new VerifiedHeadOfficeBackup(file, sealed, key, HeadOfficeBackupParts.of(sealed, key));
  }

  /**
   * Returns the backup's creation time, taken from its signed metadata. The time in the file's name
   * is not trusted.
   */
  public Instant createdAt() {
    return sealed.label().at();
  }

  public boolean has(String part) {
    return parts.parts().containsKey(part);
  }

  /** Returns the files of a part, or no files if the backup lacks the part. */
  public BackupContents part(String name) {
    return parts.parts().getOrDefault(name, new BackupContents(Map.of()));
  }

  public PublicRecoveryKeyFile recovery() throws IOException {
    return ForwardCompatibleJson.read(
        part(HeadOfficeBackupSource.PART).bytes(HeadOfficeBackupSource.RECOVERY),
        PublicRecoveryKeyFile.class);
  }

  /** Opens the records of the journal. */
  public InputStream openJournal() throws IOException {
    InputStream input = HeadOfficeBackupParts.open(sealed, key);
    HeadOfficeBackupParts.readFrom(input);
    return input;
  }

  /**
   * Returns the key ring's files from the named backup part, or empty if that part has no key ring.
   */
  public Optional<BackupContents> keyRing(String part) throws IOException {
    if (!part(part).files().containsKey(KeyRingBackupBundler.CURRENT)) {
      return Optional.empty();
    }
    SealedBackup ring =
        SealedBackup.read(part + " in " + file, part(part).bytes(KeyRingBackupBundler.CURRENT));
    // Accept the signer that the ring names: the head office verified it when it made this backup.
    return Optional.of(
        ForwardCompatibleJson.read(
            ring.content(recovery().keys().keyFor(ring::isFor, key), ring.signer()),
            BackupContents.class));
  }
}
