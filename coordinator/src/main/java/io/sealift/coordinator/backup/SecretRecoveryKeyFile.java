package io.sealift.coordinator.backup;

import io.sealift.coordinator.account.CoordinatorDataDirectory;
import io.sealift.runtime.file.AtomicFile;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import io.sealift.security.recovery.RecoveryKey;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/**
 * The private file in which a new recovery key waits until an administrator has shown a copy of it.
 * The key is durable in this file before its public half is saved, so no backup is ever encrypted
 * to a key that nobody can get. No backup contains the file.
 */
public record SecretRecoveryKeyFile(CoordinatorDataDirectory dataDirectory) {
  private Path path() {
    return dataDirectory.secretRecoveryFile();
  }

  /** Returns the file's absolute path, or empty if no key waits. */
  public Optional<Path> waiting() {
    return Optional.of(path().toAbsolutePath().normalize()).filter(Files::exists);
  }

  /**
   * Creates the cluster's first recovery key. Processes that share the directory agree on one key,
   * and a call after a crash continues with the key in the file. Does nothing if the directory
   * already has a key.
   */
  public void createFirst() throws IOException {
    if (Files.exists(dataDirectory.recoveryFile())) {
      return;
    }
    Directories.createMissingPrivate(dataDirectory.directory());
    AtomicFile.createPrivate(path(), content(RecoveryKey.generate()));
    RecoveryKey key = read().orElseThrow(() -> new IOException(path() + " is damaged"));
    PublicRecoveryKeyFile.of(key).create(dataDirectory);
    deleteUnlessCurrent();
  }

  /** Makes {@code key} the cluster's only recovery key, without the previous key's signature. */
  public void replace(RecoveryKey key) throws IOException {
    AtomicFile.writePrivate(path(), content(key));
    PublicRecoveryKeyFile.of(key).write(dataDirectory);
  }

  private static String content(RecoveryKey key) {
    return RecoveryKey.HEAD_OFFICE_LABEL + key.text() + "\n";
  }

  /** Deletes the file if the cluster uses another key, so that nobody takes the wrong one. */
  public void deleteUnlessCurrent() throws IOException {
    if (!read()
        .map(RecoveryKey::publicHalf)
        .equals(PublicRecoveryKeyFile.read(dataDirectory).map(file -> file.keys().current()))) {
      delete();
    }
  }

  /**
   * Deletes the key that an administrator has taken, and overwrites its blocks. A thief could
   * otherwise find it on the raw disk, and open the backups beside it without the TPM.
   */
  void erase() throws IOException {
    if (!Files.isRegularFile(path(), LinkOption.NOFOLLOW_LINKS) || !Files.isWritable(path())) {
      delete();
      return;
    }
    try (FileChannel blocks =
        FileChannel.open(path(), StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS)) {
      // The name goes first, so that a crash leaves no file that seems to have the key.
      delete();
      blocks.write(ByteBuffer.allocate(Math.toIntExact(blocks.size())));
      blocks.force(false);
    }
  }

  private void delete() throws IOException {
    if (Files.deleteIfExists(path())) {
      Directories.sync(dataDirectory.directory());
    }
  }

  /** Returns the waiting key, or empty if the file is missing or damaged. */
  public Optional<RecoveryKey> read() throws IOException {
    try {
      return RecoveryKey.findIn(
          new String(SymlinkSafeFile.readAllBytes(path()), StandardCharsets.UTF_8));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
