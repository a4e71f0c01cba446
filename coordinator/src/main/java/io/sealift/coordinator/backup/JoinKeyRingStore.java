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
 * Temporarily stores key rings until a joining machine fetches them. Each ring is encrypted under a
 * key that appears only in that machine's {@code sealift join} command. The files expire and are
 * not backed up, so an old command in a shell's history is harmless.
 */
public record JoinKeyRingStore(Path directory) {
  /**
   * How long a key ring is kept: the join token's validity of one hour, plus time to repeat an
   * interrupted join.
   */
  private static final Duration RETENTION = Duration.ofHours(2);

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

  /**
   * Returns the encrypted key ring stored for this join token, or empty if there is none or {@link
   * #deleteExpired} has removed it.
   */
  public Optional<String> find(JoinToken token) {
    try {
      return fileOf(token).read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void deleteExpired(Instant now) throws IOException {
    for (Path file : Directories.list(directory)) {
      if (Instant.ofEpochMilli(file.toFile().lastModified()).plus(RETENTION).isBefore(now)) {
        Files.deleteIfExists(file);
      }
    }
  }

  private StateFile<String> fileOf(JoinToken token) {
    return StateFile.shared(directory.resolve(token.id()), String.class);
  }
}
