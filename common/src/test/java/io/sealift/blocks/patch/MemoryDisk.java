package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureCode;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Random;

/** A small disk in memory, of which blocks can be damaged. */
public final class MemoryDisk implements FileDisk.SparseFile {
  public static final int PAGE = PageHasher.PAGE_BYTES;
  public static final int BLOCK = 4 * PAGE;
  public static final int SEGMENT = 16 * BLOCK;

  private final byte[] bytes;
  private final BitSet damaged = new BitSet();
  private final BitSet forged = new BitSet();
  private boolean isCompressed;
  private int storedReads;
  private SnapshotGeometry geometry;

  /** A disk of zeros. */
  public MemoryDisk(int sizeBytes) {
    bytes = new byte[sizeBytes];
    geometry = new SnapshotGeometry(sizeBytes, BLOCK, SEGMENT);
  }

  /** Writes bytes that cannot be compressed. The same seed gives the same bytes. */
  public MemoryDisk put(int offset, int length, long seed) {
    byte[] data = new byte[length];
    new Random(seed).nextBytes(data);
    System.arraycopy(data, 0, bytes, offset, length);
    return this;
  }

  /** Makes each read of a block fail. The number counts over the whole disk. */
  public MemoryDisk damage(int block) {
    damaged.set(block);
    return this;
  }

  public byte[] bytes() {
    return bytes;
  }

  public Disk disk() {
    return new FileDisk(this, geometry);
  }

  /** Gives the disk other blocks and segments. */
  public MemoryDisk divided(int blockBytes, long segmentBytes) {
    geometry = new SnapshotGeometry(bytes.length, blockBytes, segmentBytes);
    return this;
  }

  public SnapshotGeometry geometry() {
    return geometry;
  }

  /** Writes bytes of another disk. */
  public MemoryDisk copy(int offset, int length, MemoryDisk other, int from) {
    System.arraycopy(other.bytes, from, bytes, offset, length);
    return this;
  }

  /** A disk with the same bytes, but without damage or forgery. */
  public MemoryDisk twin() {
    return new MemoryDisk(bytes.length)
        .divided(geometry.blockSizeBytes(), geometry.segmentSizeBytes())
        .copy(0, bytes.length, this, 0);
  }

  /** The hashes of a segment, as they were before any damage or forgery. */
  public BlockHashes hashes(int segment) throws FailureException {
    return (damaged.isEmpty() ? this : twin()).disk().hashes(segment);
  }

  /** The list of all segments. */
  public DiskHashes list() throws FailureException {
    List<DiskHashes.Segment> segments = new ArrayList<>();
    for (int segment = 0; segment < geometry.segmentCount(); segment++) {
      segments.add(DiskHashes.Segment.of(hashes(segment)));
    }
    return new DiskHashes(geometry, segments);
  }

  /** Makes the {@link #stored} disk return other bytes for a block, under its true hash. */
  public MemoryDisk forge(int block) {
    forged.set(block);
    return this;
  }

  /** The disk as a store keeps it, with its hashes and with compressed blocks. */
  public Disk stored() {
    Disk plain = disk();
    return new Disk() {
      @Override
      public SnapshotGeometry geometry() {
        return plain.geometry();
      }

      @Override
      public long maxDataBytes() {
        return plain.maxDataBytes();
      }

      @Override
      public BlockSet dataBlocks(int segment) throws FailureException {
        return plain.dataBlocks(segment);
      }

      @Override
      public BlockHashes hashes(int segment) throws FailureException {
        return MemoryDisk.this.hashes(segment);
      }

      @Override
      public int read(int segment, int block, byte[] into) throws FailureException {
        storedReads++;
        int length = plain.read(segment, block, into);
        into[0] ^= (byte) (forged.get(block) ? 1 : 0);
        return length;
      }

      @Override
      public int readFrame(int segment, int block, byte[] into) throws FailureException {
        int length = read(segment, block, into);
        byte[] frame = new byte[BlockCompression.bufferBytes(length)];
        int shorter = isCompressed ? BlockCompression.compress(into, length, frame) : length;
        System.arraycopy(frame, 0, into, 0, shorter < length ? shorter : 0);
        return Math.min(shorter, length);
      }

      @Override
      public void close() {}
    };
  }

  /** Makes the {@link #stored} disk compress its blocks. */
  public MemoryDisk compressed() {
    isCompressed = true;
    return this;
  }

  /** How often a block of the {@link #stored} disk was read. */
  int storedReads() {
    return storedReads;
  }

  public DeltaBase asOlder() {
    return DeltaBase.of(stored());
  }

  @Override
  public long sizeBytes() {
    return bytes.length;
  }

  // The first page of a block stays readable, so the block still counts as data.
  @Override
  public void read(long position, byte[] into, int offset, int length) throws FailureException {
    if (length > PAGE && damaged.get((int) (position / geometry.blockSizeBytes()))) {
      throw new FailureException(FailureCode.SOURCE_CORRUPT, "damaged");
    }
    System.arraycopy(bytes, (int) Math.min(position, bytes.length), into, offset, length);
  }
}
