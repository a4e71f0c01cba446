package io.sealift.client;

import io.sealift.client.report.CommandFailure;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi;
import io.sealift.protocol.api.BackupApi.BackupFileJson;
import io.sealift.protocol.api.Remedy;
import io.sealift.security.recovery.RecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lists, downloads and decrypts the backups that a coordinator stores. Decryption with the recovery
 * key is local, so the key never leaves this process.
 *
 * @param files the stored backups; those of each machine are sorted newest first
 */
public record BackupDownloader(
    ApiClient client, RecoveryKey key, RecoveryKeys keys, List<BackupFileJson> files) {
  /**
   * Lists the coordinator's backups. Does not require the current recovery key, because a site's
   * last backup may be encrypted to an earlier key.
   *
   * @throws CommandFailure with {@code REFUSED} if the cluster has no recovery key
   */
  public static BackupDownloader of(ApiClient client, RecoveryKey key)
      throws IOException, InterruptedException, CommandFailure {
    BackupApi.BackupFilesJson listing = client.call(BackupApi.LIST_BACKUP_FILES);
    RecoveryKeys keys =
        listing
            .recoveryKeys()
            .orElseThrow(() ->
                CommandFailure.refused("the cluster has no recovery key, and so no backups")
                    .with(Remedy.of("to create one", "backup new-key")));
    return new BackupDownloader(client, key, keys, listing.files());
  }

  /**
   * Checks that the given recovery key is the cluster's current one.
   *
   * @throws CommandFailure with {@code REFUSED} if the key is foreign or was replaced
   */
  public BackupDownloader requireCurrentKey() throws CommandFailure {
    if (!keys.current().equals(key.publicHalf())) {
      throw CommandFailure.refused(
          "--recovery-key: %s; the cluster's key has the fingerprint %s"
              .formatted(
                  keys.all().contains(key.publicHalf())
                      ? "this key was replaced"
                      : "is not this cluster's key",
                  keys.current().fingerprint()));
    }
    return this;
  }

  /** Returns the backups of {@code region}, or those of the head office if it is empty. */
  public Stream<BackupFileJson> ofMachine(Optional<RegionId> region) {
    return files.stream().filter(file -> file.region().equals(region));
  }

  /**
   * Downloads a backup, verifies its signature, and writes the decrypted data to {@code content}.
   *
   * @throws IOException if the download fails, or the backup is damaged or forged
   */
  public SealedBackup.Label open(BackupFileJson file, OutputStream content)
      throws IOException, InterruptedException {
    String name = "the backup of " + ReadableTime.withSeconds(file.storedAt());
    // Download to a temporary file, because a backup may not fit into memory. It stays encrypted
    // there.
    Path tempFile = Files.createTempFile("sealift", ".backup");
    try {
      while (Files.size(tempFile) < file.bytes()) {
        var query = new BackupApi.PieceQuery(Optional.of(Files.size(tempFile)));
        byte[] chunk =
            Base64.getDecoder()
                .decode(client.call(BackupApi.GET_BACKUP_FILE.of(file.backupId()), query).data());
        if (chunk.length == 0) {
          break;
        }
        Files.write(tempFile, chunk, StandardOpenOption.APPEND);
      }
      SealedBackup backup = SealedBackup.read(name, tempFile);
      // Check that the backup belongs to the expected region, so that a restore cannot hand one
      // site's secrets to another site.
      if (!backup.label().region().equals(file.region())) {
        throw new IOException(name + ": belongs to another machine");
      }
      String signer = file.region().isPresent() ? file.signer() : key.publicHalf().headOffice();
      try (InputStream plaintext = backup.open(keys.keyFor(backup::isFor, key), signer)) {
        plaintext.transferTo(content);
      }
      return backup.label();
    } finally {
      Files.delete(tempFile);
    }
  }
}
