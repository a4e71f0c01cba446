package io.sealift.operations.backup;

import io.sealift.runtime.file.StateFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The only recovery key that a site encrypts its key ring to. Only a command on the site's machine,
 * or this key's own signature, changes it. So a hostile head office cannot collect key rings.
 *
 * @param directory also has the backups of the head office
 */
public record PinnedRecoveryKey(Path directory) {
  public static PinnedRecoveryKey besideRing(Path keyRingDirectory) {
    return new PinnedRecoveryKey(keyRingDirectory.resolve("backups"));
  }

  private StateFile<PublicRecoveryKey> file() {
    return StateFile.shared(directory.resolve("recovery-key.pub"), PublicRecoveryKey.class);
  }

  /**
   * Empty until a key is pinned.
   *
   * @throws IOException also if the file is damaged, because that must not admit another key
   */
  public Optional<PublicRecoveryKey> read() throws IOException {
    return file().read();
  }

  /**
   * Pins this key without any check. Use it for commands that run on this machine; keys from the
   * head office must pass {@link #follow}.
   */
  public void pin(PublicRecoveryKey key) throws IOException {
    file().write(key);
  }

  /** Whether the offered chain of keys contains the pinned key, or no key is pinned yet. */
  public boolean admits(RecoveryKeys offered) throws IOException {
    return read().map(offered.all()::contains).orElse(true);
  }

  /**
   * Pins the cluster's current key, if {@link #admits} accepts the offered chain.
   *
   * @return whether the current key is now the pinned one
   */
  public boolean follow(RecoveryKeys offered) throws IOException {
    if (!admits(offered)) {
      return false;
    }
    if (!read().equals(Optional.of(offered.current()))) {
      pin(offered.current());
    }
    return true;
  }
}
