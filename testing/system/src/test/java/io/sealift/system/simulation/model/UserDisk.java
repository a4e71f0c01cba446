package io.sealift.system.simulation.model;

import io.sealift.blocks.disk.DiskHashes;
import io.sealift.blocks.disk.FileDisk;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.DiskDigest;
import io.sealift.system.simulation.runtime.Simulation;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A user's disk, with a few bytes at the start of some blocks.
 *
 * @param marks the content of each block that has data, by its index on the disk
 */
record UserDisk(long sizeBytes, NavigableMap<Integer, Long> marks) implements FileDisk.SparseFile {
  static final long BLOCK_BYTES = SnapshotGeometry.ofSize(1).blockSizeBytes();
  static final long SEGMENT_BYTES = SnapshotGeometry.ofSize(1).segmentSizeBytes();
  static final int SEGMENT_BLOCKS = (int) (SEGMENT_BYTES / BLOCK_BYTES);

  /**
   * Draws one to three segments. Only the last is unique, so that disks often share the others.
   *
   * @param largePercent the chance of more than one segment. Hashing their full blocks is the
   *     largest cost of a run
   */
  static UserDisk draw(Simulation simulation, int largePercent) {
    RandomGenerator random = simulation.random();
    int last = simulation.chance(largePercent) ? random.nextInt(1, 3) : 0;
    NavigableMap<Integer, Long> marks = new TreeMap<>();
    for (int segment = 0; segment < last; segment++) {
      if (simulation.chance(70)) {
        marks.put(segment * SEGMENT_BLOCKS, random.nextLong(1, 3));
      }
    }
    if (simulation.chance(90)) {
      marks.put(last * SEGMENT_BLOCKS, random.nextLong(3, Long.MAX_VALUE));
    }
    return new UserDisk(last * SEGMENT_BYTES + 512L * random.nextInt(1, 64), marks);
  }

  /** Returns the segments that have data. */
  List<Integer> segments() {
    return marks.keySet().stream().map(block -> block / SEGMENT_BLOCKS).distinct().toList();
  }

  Map<Integer, Long> marksIn(int segment) {
    return marks.subMap(segment * SEGMENT_BLOCKS, (segment + 1) * SEGMENT_BLOCKS);
  }

  /** Whether the disk has these bytes at the start of a block. */
  boolean has(byte[] block, long position) {
    byte[] wanted = new byte[(int) Math.min(BLOCK_BYTES, sizeBytes - position)];
    read(position, wanted, 0, wanted.length);
    return Arrays.equals(block, wanted);
  }

  FileDisk blocks() {
    return new FileDisk(this, SnapshotGeometry.ofSize(sizeBytes));
  }

  DiskDigest digest() {
    List<DiskHashes.Segment> segments = new ArrayList<>();
    try {
      for (int segment : segments()) {
        segments.add(DiskHashes.Segment.of(blocks().hashes(segment)));
      }
    } catch (FailureException e) {
      throw new AssertionError(e);
    }
    return new DiskHashes(blocks().geometry(), segments).digest();
  }

  @Override
  public void read(long position, byte[] into, int offset, int length) {
    Arrays.fill(into, offset, offset + length, (byte) 0);
    if (position % BLOCK_BYTES == 0 && length > 0) {
      ByteBuffer.wrap(into).putLong(offset, marks.getOrDefault((int) (position / BLOCK_BYTES), 0L));
    }
  }

  @Override
  public long nextData(long position) {
    Integer block = marks.ceilingKey((int) Math.ceilDiv(position, BLOCK_BYTES));
    return block == null ? sizeBytes : block * BLOCK_BYTES;
  }

  @Override
  public long endOfData(long position) {
    return position + Long.BYTES;
  }
}
