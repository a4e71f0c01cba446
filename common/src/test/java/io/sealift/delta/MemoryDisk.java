package io.sealift.delta;

import io.sealift.copy.FailureCode;
import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.disk.Disk;
import io.sealift.disk.FileDisk;
import java.util.BitSet;
import java.util.Random;

/** A small disk in memory, of which blocks can be damaged. */
final class MemoryDisk implements FileDisk.Bytes {
  static final int PAGE = Pages.BYTES;
  static final int BLOCK = 4 * PAGE;
  static final int SEGMENT = 16 * BLOCK;

  private final byte[] bytes;
  private final BitSet damaged = new BitSet();

  /** A disk of zeros. */
  MemoryDisk(int sizeBytes) {
    bytes = new byte[sizeBytes];
  }

  /** Writes bytes that cannot be compressed. The same seed gives the same bytes. */
  MemoryDisk put(int offset, int length, long seed) {
    byte[] data = new byte[length];
    new Random(seed).nextBytes(data);
    System.arraycopy(data, 0, bytes, offset, length);
    return this;
  }

  /** Makes each read of a block fail. The number counts over the whole disk. */
  MemoryDisk damage(int block) {
    damaged.set(block);
    return this;
  }

  byte[] bytes() {
    return bytes;
  }

  Disk disk() {
    return new FileDisk(this, new SnapshotGeometry(bytes.length, BLOCK, SEGMENT));
  }

  OlderVersion asOlderThan(MemoryDisk newer) throws FailureException {
    return OlderVersion.open(
        "older", this::disk, newer.disk().geometry(), PageIndexes.ofBytes(1 << 20));
  }

  @Override
  public long sizeBytes() {
    return bytes.length;
  }

  // The first page of a block stays readable, so the block still counts as data.
  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    if (length > PAGE && damaged.get((int) (position / BLOCK))) {
      throw new FailureException(FailureCode.SOURCE_CORRUPT, "damaged");
    }
    System.arraycopy(bytes, (int) Math.min(position, bytes.length), into, offset, length);
  }
}
