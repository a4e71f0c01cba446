package io.sealift.client.download;

import io.sealift.client.report.CommandFailure;
import java.security.MessageDigest;

/**
 * Verifies a file's checksum from the bytes that its reader passes on, in order. Used by one thread
 * at a time.
 */
public final class ExpectedChecksum {
  private final Checksum checksum;
  private final String fileName;
  private final MessageDigest digest;

  /**
   * Starts the verification.
   *
   * @param fileName names the file in a refusal
   */
  public ExpectedChecksum(Checksum checksum, String fileName) {
    this.checksum = checksum;
    this.fileName = fileName;
    this.digest = checksum.newDigest();
  }

  public String fileName() {
    return fileName;
  }

  /** Adds the file's next {@code length} bytes. */
  public void update(byte[] bytes, int length) {
    digest.update(bytes, 0, length);
  }

  /**
   * Ends the verification after the file's last byte.
   *
   * @throws CommandFailure with {@code REFUSED} if the file has another checksum
   */
  public void require() throws CommandFailure {
    checksum.require(Checksum.of(digest), fileName);
  }
}
