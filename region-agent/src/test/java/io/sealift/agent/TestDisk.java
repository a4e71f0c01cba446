package io.sealift.agent;

import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.DiskHashes;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.SnapshotPlan;
import java.io.ByteArrayOutputStream;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;

/** A disk in memory, as a client sees it before an import. */
public final class TestDisk {
  private final SnapshotGeometry geometry;
  private final byte[] bytes;

  public TestDisk(SnapshotGeometry geometry, byte[] bytes) {
    this.geometry = geometry;
    this.bytes = bytes;
  }

  /** Random words, which become much smaller when they are compressed. */
  public static byte[] words(int length, long seed) {
    byte[] bytes = new byte[length];
    Random random = new Random(seed);
    for (int i = 0; i < length; i++) {
      bytes[i] = (byte) ('a' + random.nextInt(4));
    }
    return bytes;
  }

  public byte[] block(int segment, int block) {
    int start = Math.toIntExact(geometry.blockOffset(segment, block));
    return Arrays.copyOfRange(bytes, start, start + geometry.blockLength(segment, block));
  }

  /** The hashes of the segment's blocks with data. */
  public BlockHashes hashes(int segment) {
    BitSet data = new BitSet();
    for (int block = 0; block < geometry.blocksIn(segment); block++) {
      byte[] plain = block(segment, block);
      data.set(block, !Disk.isZero(plain, plain.length));
    }
    return hashes(segment, data);
  }

  public BlockHashes hashes(int segment, BitSet blocks) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    blocks.stream().forEach(n -> all.writeBytes(Hashes.newSha256().digest(block(segment, n))));
    return new BlockHashes(new BlockSet(geometry, segment, blocks), all.toByteArray());
  }

  public DiskHashes hashes() {
    return new DiskHashes(
        geometry,
        IntStream.range(0, geometry.segmentCount())
            .mapToObj(segment -> DiskHashes.Segment.of(hashes(segment)))
            .toList());
  }

  /** The plan of an import that may compress. */
  public SnapshotPlan plan(SnapshotId id) {
    return new SnapshotPlan(id, geometry, hashes().digest(), true, Optional.empty());
  }
}
