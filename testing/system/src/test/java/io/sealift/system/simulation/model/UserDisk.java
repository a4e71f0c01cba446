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
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A user's disk, with a few bytes at the start of some segments.
 *
 * @param marks the content of each segment that has data
 */
record UserDisk(long sizeBytes, NavigableMap<Integer, Long> marks) implements FileDisk.SparseFile {
  private static final long SEGMENT_BYTES = SnapshotGeometry.ofSize(1).segmentSizeBytes();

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
        marks.put(segment, random.nextLong(1, 3));
      }
    }
    if (simulation.chance(90)) {
      marks.put(last, random.nextLong(3, Long.MAX_VALUE));
    }
    return new UserDisk(last * SEGMENT_BYTES + 512L * random.nextInt(1, 64), marks);
  }

  FileDisk blocks() {
    return new FileDisk(this, SnapshotGeometry.ofSize(sizeBytes));
  }

  DiskDigest digest() {
    List<DiskHashes.Segment> segments = new ArrayList<>();
    try {
      for (int segment : marks.keySet()) {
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
    if (position % SEGMENT_BYTES == 0 && length > 0) {
      ByteBuffer.wrap(into)
          .putLong(offset, marks.getOrDefault((int) (position / SEGMENT_BYTES), 0L));
    }
  }

  @Override
  public long nextData(long position) {
    Integer segment = marks.ceilingKey((int) ((position + SEGMENT_BYTES - 1) / SEGMENT_BYTES));
    return segment == null ? sizeBytes : segment * SEGMENT_BYTES;
  }

  @Override
  public long endOfData(long position) {
    return position + Long.BYTES;
  }
}
