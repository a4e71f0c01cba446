package io.sealift.agent.backup;

import io.sealift.operations.backup.BackupDirectory;
import io.sealift.operations.backup.PublicRecoveryKey;
import io.sealift.operations.backup.SealedBackup;
import io.sealift.protocol.message.AgentMessage;
import io.sealift.protocol.view.ViewMessage;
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
  private final InstantSource certain;
  private Optional<AgentMessage.HeldBackup> newest = Optional.empty();
  private Optional<String> receiving = Optional.empty();
  private byte[] file = new byte[0];
  private int received;

  HeadOfficeBackupReceiver(BackupDirectory directory, InstantSource clock, InstantSource certain) {
    this.directory = directory;
    this.clock = clock;
    this.certain = certain;
  }

  /**
   * Appends the next piece of a backup, and ignores pieces out of order. The site's report tells
   * the sender where to resume.
   */
  void receive(ViewMessage.BackupPiece piece) {
    Optional<String> id = Optional.of(piece.backupId());
    if (piece.offset() == 0 && !id.equals(receiving)) {
      expect(id, piece.size());
    }
    byte[] data = Base64.getDecoder().decode(piece.data());
    if (id.equals(receiving)
        && piece.offset() == received
        && data.length <= file.length - received) {
      System.arraycopy(data, 0, file, received, data.length);
      received += data.length;
    }
  }

  private void expect(Optional<String> id, int size) {
    receiving = id;
    file = new byte[size];
    received = 0;
  }

  /**
   * Writes the received backup to disk once it is complete. If the write fails, the backup stays in
   * memory for the next call, so it need not be sent again.
   *
   * @param pinned the recovery key that this site trusts; a backup for another key is refused
   * @param look whether to rescan the directory for the newest stored backup, even if none was just
   *     written
   */
  void update(Optional<PublicRecoveryKey> pinned, boolean look) throws IOException {
    boolean isComplete = receiving.isPresent() && received == file.length;
    if (isComplete) {
      SealedBackup backup = SealedBackup.read("the received file", file);
      if (!isOfHeadOffice(backup, pinned)) {
        throw new IOException("it does not belong to the pinned recovery key");
      }
      directory.pruneAround(
          certain.instant(), List.of(), () -> directory.add(backup, clock.instant()));
      expect(Optional.empty(), 0);
    }
    if (isComplete || look) {
      newest =
          directory.list().stream()
              .map(BackupDirectory.StoredBackup::backup)
              .filter(backup -> isOfHeadOffice(backup, pinned))
              .findFirst()
              .map(
                  backup ->
                      new AgentMessage.HeldBackup(backup.label().state(), backup.label().at()));
      directory.prune(certain.instant());
    }
  }

  private static boolean isOfHeadOffice(SealedBackup backup, Optional<PublicRecoveryKey> pinned) {
    return pinned.filter(key -> key.headOffice().equals(backup.signer())).isPresent();
  }

  Optional<AgentMessage.HeldBackup> newest() {
    return newest;
  }

  Optional<String> receiving() {
    return receiving;
  }

  int receivedBytes() {
    return received;
  }
}
