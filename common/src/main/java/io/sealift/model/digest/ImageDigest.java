package io.sealift.model.digest;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.model.Hex;
import io.sealift.model.release.NewerFormatDetector;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/**
 * A hash that identifies an image's content: the plain bytes of all its disks, in order. It is not
 * the SHA-256 of a file, so it has its own prefix. {@code docs/dev/formats.md} defines it.
 *
 * @param value {@code sl1-} and 64 lower-case hexadecimal digits
 */
public record ImageDigest(@JsonValue String value) {
  public static final String PREFIX = "sl1-";
  private static final byte[] LABEL = "sealift image 1\n".getBytes(StandardCharsets.US_ASCII);

  @JsonCreator
  public ImageDigest {
    if (!value.startsWith(PREFIX) || !Hex.hasDigits(value.substring(PREFIX.length()), 64)) {
      NewerFormatDetector.rejectIfNewer(value, PREFIX);
      throw new IllegalArgumentException(
          "must be %s and 64 lower-case hexadecimal digits".formatted(PREFIX));
    }
  }

  /** Returns the digest of an image with these disks, the system disk first. */
  public static ImageDigest of(List<DiskDigest> disks) {
    MessageDigest sha256 = Hashes.newSha256();
    sha256.update(LABEL);
    disks.forEach(disk -> sha256.update(disk.bytes()));
    return new ImageDigest(PREFIX + HexFormat.of().formatHex(sha256.digest()));
  }

  @Override
  public String toString() {
    return value;
  }
}
