package io.sealift.delta;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.sealift.copy.SnapshotId;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Fingerprints of the pages of a disk. File systems align files to pages, so equal files have equal
 * pages, wherever they are on the disk.
 *
 * <p>Equal fingerprints do not prove equal pages. A block is proved by its tag.
 */
public final class Pages {
  /** Size of a page in bytes. Only the last page of a disk may be shorter. */
  public static final int BYTES = 4096;

  /** The fingerprint of a page of zeros. */
  public static final long ZERO = 0;

  private static final byte[] ZEROS = new byte[BYTES];

  private final Hasher64 hasher;

  /** Fingerprints with a secret seed, for a copy. Only agents with the data key know the seed. */
  public Pages(long seed) {
    this.hasher = Hashing.xxh3_64(seed);
  }

  /**
   * Fingerprints for the import or export of a snapshot. They need no secret: they cross only
   * encrypted, and their receiver gets the plain bytes anyway.
   */
  public Pages(SnapshotId snapshot) {
    byte[] id = snapshot.value().getBytes(StandardCharsets.US_ASCII);
    this.hasher = Hashing.xxh3_64(Hashing.xxh3_64().hashBytesToLong(id));
  }

  /** Returns the number of pages for this number of bytes. */
  public static int count(long bytes) {
    return Math.toIntExact((bytes + BYTES - 1) / BYTES);
  }

  /** Returns the fingerprint of the page that starts here. */
  public long fingerprint(byte[] plain, int offset, int end) {
    int length = Math.min(BYTES, end - offset);
    return Arrays.equals(plain, offset, offset + length, ZEROS, 0, length)
        ? ZERO
        : hasher.hashBytesToLong(plain, offset, length);
  }

  /** Returns the fingerprints of the first {@code length} bytes. */
  public long[] fingerprints(byte[] plain, int length) {
    long[] all = new long[count(length)];
    for (int page = 0; page < all.length; page++) {
      all[page] = fingerprint(plain, page * BYTES, length);
    }
    return all;
  }

  /** Returns the number of bytes in some pages of {@code end} bytes. */
  public static int length(BitSet pages, int end) {
    int last = pages.length() - 1;
    return last < 0 ? 0 : (pages.cardinality() - 1) * BYTES + Math.min(BYTES, end - last * BYTES);
  }

  /** Copies some pages of {@code plain}, one after the other. The arrays may be the same. */
  public static void gather(byte[] plain, int end, BitSet pages, byte[] target, int offset) {
    int to = offset;
    for (int page = pages.nextSetBit(0); page >= 0; page = pages.nextSetBit(page + 1)) {
      int bytes = Math.min(BYTES, end - page * BYTES);
      System.arraycopy(plain, page * BYTES, target, to, bytes);
      to += bytes;
    }
  }

  /** Copies pages that lie one after the other to their places in {@code plain}. */
  public static void scatter(byte[] some, int offset, BitSet pages, byte[] plain, int end) {
    int from = offset;
    for (int page = pages.nextSetBit(0); page >= 0; page = pages.nextSetBit(page + 1)) {
      int bytes = Math.min(BYTES, end - page * BYTES);
      System.arraycopy(some, from, plain, page * BYTES, bytes);
      from += bytes;
    }
  }
}
