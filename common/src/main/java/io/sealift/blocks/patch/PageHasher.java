package io.sealift.blocks.patch;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Computes the fingerprint, a short hash, of each 4 KiB page of a disk. File systems align files to
 * pages, so equal files have equal pages, wherever they are on the disk.
 *
 * <p>Equal fingerprints do not prove equal pages. So each rebuilt block is still verified against
 * its hash. Safe for use by many threads.
 */
public final class PageHasher {
  /** Size of a page in bytes. Only the last page of a disk may be shorter. */
  public static final int PAGE_BYTES = 4096;

  /**
   * The length of a fingerprint or an anchor, in bytes. At this length, comparing two disks of 100
   * GiB yields about two collisions. Each collision only causes one block to be sent whole.
   */
  static final int FINGERPRINT_BYTES = 6;

  /** The placeholder fingerprint for a page that is all zeros, incomplete or unknown. */
  static final long NONE = 0;

  private static final byte[] ZEROS = new byte[PAGE_BYTES];

  private final Hasher64 hasher;

  PageHasher(long seed) {
    this.hasher = Hashing.xxh3_64(seed);
  }

  /** Returns a hasher with this seed. Both sides of a transfer must use the same seed. */
  public static PageHasher of(byte[] seed) {
    return new PageHasher(ByteBuffer.wrap(Hashes.newSha256().digest(seed)).getLong());
  }

  /**
   * Returns the hasher for importing a snapshot, seeded with the snapshot's id. A guessable seed is
   * acceptable, because the fingerprints are sent encrypted.
   */
  public static PageHasher of(SnapshotId snapshot) {
    return new PageHasher(snapshot.value().hashCode());
  }

  /** Returns the number of pages for this number of bytes. */
  static int pageCount(long bytes) {
    return Math.toIntExact(Math.ceilDiv(bytes, PAGE_BYTES));
  }

  /**
   * Returns the fingerprint of the {@value #PAGE_BYTES} bytes at {@code offset}, which need not be
   * page-aligned. Returns {@link #NONE} if they are all zero, or not within the array's first
   * {@code length} bytes.
   */
  long fingerprint(byte[] plain, int length, int offset) {
    if (offset < 0
        || offset > length - PAGE_BYTES
        || Arrays.equals(plain, offset, offset + PAGE_BYTES, ZEROS, 0, PAGE_BYTES)) {
      return NONE;
    }
    return Math.max(
        1, hash(plain, offset, PAGE_BYTES) >>> (Long.SIZE - FINGERPRINT_BYTES * Byte.SIZE));
  }

  static boolean isZero(byte[] plain, int length, int page) {
    int bytes = lengthOf(page, length);
    return Arrays.equals(plain, page * PAGE_BYTES, page * PAGE_BYTES + bytes, ZEROS, 0, bytes);
  }

  /**
   * Returns the size of the given page in a buffer of {@code length} bytes. Only the last page can
   * be short.
   */
  static int lengthOf(int page, int length) {
    return Math.min(PAGE_BYTES, length - page * PAGE_BYTES);
  }

  /** Hashes an arbitrary byte range, using the same seed as the page fingerprints. */
  long hash(byte[] plain, int from, int length) {
    return hasher.hashBytesToLong(plain, from, length);
  }
}
