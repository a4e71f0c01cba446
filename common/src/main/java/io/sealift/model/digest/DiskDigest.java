package io.sealift.model.digest;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonValue;
import io.sealift.model.Hex;
import io.sealift.model.release.NewerFormatDetector;
import java.util.HexFormat;

/**
 * A hash that identifies the plain bytes of one disk. It does not depend on the file format, the
 * region, the key or compression. {@code docs/dev/formats.md} defines it.
 *
 * @param value {@code sld1-} and 64 lower-case hexadecimal digits
 */
public record DiskDigest(@JsonValue String value) {
  private static final String PREFIX = "sld1-";

  @JsonCreator
  public DiskDigest {
    if (!value.startsWith(PREFIX) || !Hex.hasDigits(value.substring(PREFIX.length()), 64)) {
      NewerFormatDetector.rejectIfNewer(value, PREFIX);
      throw new IllegalArgumentException(
          "must be %s and 64 lower-case hexadecimal digits".formatted(PREFIX));
    }
  }

  /** Returns the digest with these 32 bytes. */
  public static DiskDigest of(byte[] sha256) {
    return new DiskDigest(PREFIX + HexFormat.of().formatHex(sha256));
  }

  byte[] bytes() {
    return HexFormat.of().parseHex(value, PREFIX.length(), value.length());
  }

  @Override
  public String toString() {
    return value;
  }
}
