package io.sealift.cli.command.region;

import io.sealift.client.BackupDownloader;
import io.sealift.client.report.CommandFailure;
import io.sealift.model.KeyRingId;
import io.sealift.model.ReadableTime;
import io.sealift.model.RegionId;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.api.BackupApi.BackupFileJson;
import io.sealift.protocol.api.SiteApi;
import io.sealift.security.recovery.RecoveryKey;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * A region's key ring from a backup, prepared for a machine that joins the region. It is
 * re-encrypted under a one-time key that appears only in the printed {@code sealift join} command,
 * so the recovery key never leaves the administrator's machine.
 *
 * @param file the re-encrypted key ring, in Base64
 */
record ReencryptedKeyRing(BackupFileJson source, KeyRingId ringId, RecoveryKey key, String file) {
  /**
   * Re-encrypts the region's newest key ring backup made no later than {@code at}. If {@code at} is
   * empty, prefers a backup of the key ring that the region currently uses.
   */
  static ReencryptedKeyRing of(BackupDownloader downloader, RegionId region, Optional<Instant> at)
      throws IOException, InterruptedException, CommandFailure {
    List<BackupFileJson> files =
        downloader
            .ofMachine(Optional.of(region))
            .filter(file -> !file.storedAt().isAfter(at.orElse(Instant.MAX)))
            .toList();
    BackupFileJson backup =
        files.stream()
            .filter(file -> file.inUse() || at.isPresent())
            .findFirst()
            .or(() -> files.stream().findFirst())
            .orElseThrow(() ->
                CommandFailure.notFound(
                    "the head office has no intact backup of region %s%s"
                        .formatted(
                            region,
                            at.map(time -> " up to " + ReadableTime.withSeconds(time))
                                .orElse("; to start it with new keys, leave out --recovery-key"))));
    ByteArrayOutputStream content = new ByteArrayOutputStream();
    SealedBackup.Label label;
    try {
      label = downloader.open(backup, content);
    } catch (IOException e) {
      // Decryption failed, so check whether the recovery key is wrong. Do not check this earlier,
      // because an outdated recovery key can still decrypt an older backup.
      var _ = downloader.requireCurrentKey();
      throw e;
    }
    RecoveryKey key = RecoveryKey.generate();
    byte[] file =
        SealedBackup.seal(label, key.publicHalf(), key.headOfficeSigner(), content.toByteArray());
    return new ReencryptedKeyRing(
        backup, new KeyRingId(label.series()), key, Base64.getEncoder().encodeToString(file));
  }

  /**
   * Appends the one-time key that decrypts this key ring to a join token. The joining machine never
   * sends this suffix to the coordinator.
   */
  SiteApi.JoinTokenJson addTo(SiteApi.JoinTokenJson token) {
    String text = token.token() + key.tokenSuffix();
    return new SiteApi.JoinTokenJson(
        token.region(),
        text,
        token.url(),
        token.command().replace(token.token(), text),
        token.expiresAt(),
        token.imagesOf());
  }
}
