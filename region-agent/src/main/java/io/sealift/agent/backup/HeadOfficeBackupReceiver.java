package io.sealift.agent.backup;

import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.SiteMessage;
import io.sealift.security.recovery.PublicRecoveryKey;
import java.io.IOException;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/**
 * Receives backups of the head office piece by piece, and stores them at this site. Confined to one
 * thread.
 */
final class HeadOfficeBackupReceiver {
  private final BackupDirectory directory;
  private final InstantSource clock;
  private final InstantSource lowerBoundClock;
  private Optional<AgentMessage.HeldBackup> newestBackup = Optional.empty();
  private Optional<String> receivingId = Optional.empty();
  private byte[] file = new byte[0];
  private int receivedBytes;

  HeadOfficeBackupReceiver(
      BackupDirectory directory, InstantSource clock, InstantSource lowerBoundClock) {
    this.directory = directory;
    this.clock = clock;
    this.lowerBoundClock = lowerBoundClock;
  }

  /**
   * Appends the next piece of a backup, and ignores pieces out of order. The site's report tells
   * the sender where to resume.
   */
  void receive(SiteMessage.BackupPiece piece) {
    Optional<String> id = Optional.of(piece.backupId());
    if (piece.offset() == 0 && !id.equals(receivingId)) {
      startReceiving(id, piece.size());
    }
    byte[] data = Base64.getDecoder().decode(piece.data());
    if (id.equals(receivingId)
        && piece.offset() == receivedBytes
        && data.length <= file.length - receivedBytes) {
      System.arraycopy(data, 0, file, receivedBytes, data.length);
      receivedBytes += data.length;
    }
  }

  private void startReceiving(Optional<String> id, int size) {
    receivingId = id;
    file = new byte[size];
    receivedBytes = 0;
  }

  /**
   * Writes the received backup to disk once it is complete. If the write fails, the backup stays in
   * memory for the next call, so it need not be sent again.
   *
   * @param pinnedKey the recovery key that this site trusts; a backup for another key is refused
   * @param rescan whether to rescan the directory for the newest stored backup, even if none was
   *     just written
   */
  void update(Optional<PublicRecoveryKey> pinnedKey, boolean rescan) throws IOException {
    boolean isComplete = receivingId.isPresent() && receivedBytes == file.length;
    if (isComplete) {
      SealedBackup backup = SealedBackup.read("the received file", file);
      if (!isSignedByHeadOffice(backup, pinnedKey)) {
        throw new IOException("it does not belong to the pinned recovery key");
      }
      directory.pruneAround(
          lowerBoundClock.instant(), List.of(), () -> directory.add(backup, clock.instant()));
      startReceiving(Optional.empty(), 0);
    }
    if (isComplete || rescan) {
      newestBackup =
          directory.list().stream()
              .map(BackupDirectory.StoredBackup::backup)
              .filter(backup -> isSignedByHeadOffice(backup, pinnedKey))
              .findFirst()
              .map(backup ->
                  new AgentMessage.HeldBackup(backup.label().state(), backup.label().at()));
      directory.prune(lowerBoundClock.instant());
    }
  }

  private static boolean isSignedByHeadOffice(
      SealedBackup backup, Optional<PublicRecoveryKey> pinnedKey) {
    return pinnedKey.filter(key -> key.headOffice().equals(backup.signer())).isPresent();
  }

  Optional<AgentMessage.HeldBackup> newestBackup() {
    return newestBackup;
  }

  Optional<String> receivingId() {
    return receivingId;
  }

  int receivedBytes() {
    return receivedBytes;
  }
}
