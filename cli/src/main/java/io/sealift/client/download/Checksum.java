package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import io.sealift.client.report.ProgressDisplay;
import io.sealift.runtime.privilege.SymlinkSafeFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Optional;

/**
 * The SHA-256 or SHA-512 of a file.
 *
 * @param hex 64 or 128 hexadecimal digits; the length decides the algorithm
 */
public record Checksum(String hex) {
  private static final int SHA256_DIGITS = 64;

  public Checksum {
    hex = hex.toLowerCase(Locale.ROOT);
    if (!hex.matches("[0-9a-f]{64}|[0-9a-f]{128}")) {
      throw new IllegalArgumentException("a checksum has 64 or 128 hexadecimal digits");
    }
  }

  /** Reads {@code sha256:HEX} or {@code sha512:HEX}; empty for any other text. */
  public static Optional<Checksum> parse(String text) {
    return text.matches("(?i)sha256:[0-9a-f]{64}|sha512:[0-9a-f]{128}")
        ? Optional.of(new Checksum(text.substring(text.indexOf(':') + 1)))
        : Optional.empty();
  }

  /**
   * Finishes the hash computation of a {@link MessageDigest} from {@link #newDigest()}, and returns
   * the result as a checksum.
   */
  public static Checksum of(MessageDigest digest) {
    return new Checksum(HexFormat.of().formatHex(digest.digest()));
  }

  public MessageDigest newDigest() {
    return newDigest("SHA-" + bits());
  }

  static MessageDigest newDigest(String algorithm) {

    try {
      return MessageDigest.getInstance(algorithm);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Computes the checksum of a file or block device, using the same algorithm as this checksum. */
  public Checksum compute(Path file, ProgressDisplay display)
      throws IOException, InterruptedException {
    MessageDigest digest = newDigest();
    try (SymlinkSafeFile safeFile = SymlinkSafeFile.of(file);
        FileChannel channel = FileChannel.open(safeFile.path())) {
      long size = channel.size();
      ByteBuffer buffer = ByteBuffer.allocate(1 << 20);
      for (long bytesRead = 0; channel.read(buffer.clear()) >= 0; ) {
        bytesRead += buffer.position();
        digest.update(buffer.flip());
        display.report("checksum", "reading", bytesRead, size);
      }
    } catch (ClosedByInterruptException e) {
      throw new InterruptedException();
    }
    return of(digest);
  }

  /**
   * Refuses a file with another checksum.
   *
   * @param displayName the file's name for the message
   * @throws CommandFailure with {@code REFUSED} if the checksums differ
   */
  public void require(Checksum actual, String displayName) throws CommandFailure {
    if (!equals(actual)) {
      throw CommandFailure.refused(
          "%s has the wrong checksum: expected %s, found %s; nothing was imported"
              .formatted(displayName, this, actual));
    }
  }

  int bits() {
    return hex.length() == SHA256_DIGITS ? 256 : 512;
  }

  /** Formats the checksum like {@code sha256:HEX}, in lower case. */
  @Override
  public String toString() {
    return "sha" + bits() + ":" + hex;
  }
}
