package io.sealift.coordinator.backup;

import io.sealift.protocol.api.RefusedException;
import io.sealift.runtime.file.Directories;
import io.sealift.runtime.file.StateFile;
import io.sealift.security.authority.JoinToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/**
 * Key rings that wait for a joining machine. Each is encrypted under a key that only its join line
 * has. They are in no backup and do not last, so an old line in a shell's history opens nothing.
 */
public record JoinKeyRingStore(Path directory) {
  /** How long a key ring is kept: the token's hour, plus time to repeat an interrupted join. */
  private static final Duration KEPT = Duration.ofHours(2);

  /**
   * Stores an encrypted key ring for the machine that redeems this token.
   *
   * @throws RefusedException with {@code CONFLICT} if the file cannot be written
   */
  public void put(JoinToken token, String keyRing) {
    try {
      fileOf(token).write(keyRing);
    } catch (IOException e) {
      throw RefusedException.conflict("keyRing", Directories.reason(e));
    }
  }

  /** Empty if the token has no key ring, or no longer has it. */
  public Optional<String> find(JoinToken token) {
    try {
      return fileOf(token).read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void expire(Instant now) throws IOException {
    for (Path file : Directories.list(directory)) {
      if (Instant.ofEpochMilli(file.toFile().lastModified()).plus(KEPT).isBefore(now)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private StateFile<String> fileOf(JoinToken token) {
    return StateFile.shared(directory.resolve(token.id()), String.class);
  }
}
