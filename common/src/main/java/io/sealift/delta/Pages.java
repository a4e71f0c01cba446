package io.sealift.delta;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.sealift.copy.SnapshotId;
import java.util.Arrays;

/**
 * Fingerprints of the pages of a disk. File systems align files to pages, so equal files have equal
 * pages, wherever they are on the disk.
 *
 * <p>Equal fingerprints do not prove equal pages. A block is proved by its hash.
 *
 * @param seed secret for a copy: only agents with the data key know it
 */
public record Pages(long seed) {
  /** Size of a page in bytes. Only the last page of a disk may be shorter. */
  public static final int BYTES = 4096;

  /** The fingerprint of a page of zeros. */
  static final long ZERO = 0;

  private static final byte[] ZEROS = new byte[BYTES];

  /**
   * Fingerprints for the import or export of a snapshot. They need no secret: they cross only
   * encrypted, and their receiver gets the plain bytes anyway.
   */
  public static Pages of(SnapshotId snapshot) {
    return new Pages(snapshot.value().hashCode());
  }

  /** Returns the number of pages for this number of bytes. */
  static int count(long bytes) {
    return Math.toIntExact((bytes + BYTES - 1) / BYTES);
  }

  /** Returns the fingerprints of the first {@code length} bytes. */
  long[] fingerprints(byte[] plain, int length) {
    Hasher64 hasher = Hashing.xxh3_64(seed);
    long[] all = new long[count(length)];
    for (int page = 0; page < all.length; page++) {
      int from = page * BYTES;
      int bytes = Math.min(BYTES, length - from);
      all[page] =
          Arrays.equals(plain, from, from + bytes, ZEROS, 0, bytes)
              ? ZERO
              : hasher.hashBytesToLong(plain, from, bytes);
    }
    return all;
  }

  // Omits the seed, which must not be logged.
  @Override
  public String toString() {
    return "Pages[]";
  }
}
