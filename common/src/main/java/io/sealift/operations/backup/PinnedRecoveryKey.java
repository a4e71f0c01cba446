package io.sealift.operations.backup;

import io.sealift.runtime.file.StateFile;
import io.sealift.security.recovery.PublicRecoveryKey;
import io.sealift.security.recovery.RecoveryKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The public recovery key that a site has pinned. The site encrypts its key ring backups only to
 * this key. Replacing the key requires a command on the site's machine, or a successor signed by
 * the pinned key. So a compromised head office cannot collect key rings.
 *
 * @param directory contains the pinned public key, and the site's copies of the head office's
 *     backups
 */
public record PinnedRecoveryKey(Path directory) {
  public static PinnedRecoveryKey besideRing(Path keyRingDirectory) {
    return new PinnedRecoveryKey(keyRingDirectory.resolve("backups"));
  }

  private StateFile<PublicRecoveryKey> file() {
    return StateFile.shared(directory.resolve("recovery-key.pub"), PublicRecoveryKey.class);
  }

  /**
   * Returns the public recovery key that this site has pinned, or empty if it has none yet.
   *
   * @throws IOException also if the file is damaged, because treating it as missing would let any
   *     other key be pinned
   */
  public Optional<PublicRecoveryKey> read() throws IOException {
    return file().read();
  }

  /**
   * Saves this key as the recovery key that this site trusts, without any check. Only for commands
   * that run on this machine; keys sent by the head office must go through {@link #follow}.
   */
  public void pin(PublicRecoveryKey key) throws IOException {
    file().write(key);
  }

  /**
   * Whether the head office's chain of recovery keys contains the pinned key, or no key is pinned
   * yet.
   */
  public boolean admits(RecoveryKeys offeredKeys) throws IOException {
    return read().map(offeredKeys.all()::contains).orElse(true);
  }

  /**
   * Pins the newest key of the head office's recovery key chain. Does nothing if a key is already
   * pinned and is not part of that chain.
   *
   * @return true if the chain's newest key is pinned now, false if the chain was rejected
   */
  public boolean follow(RecoveryKeys offeredKeys) throws IOException {
    if (!admits(offeredKeys)) {
      return false;
    }
    if (!read().equals(Optional.of(offeredKeys.current()))) {
      pin(offeredKeys.current());
    }
    return true;
  }
}
