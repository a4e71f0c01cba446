package io.sealift.model;

/**
 * Divides the bytes of a snapshot: disk → segments → blocks. Segment and block indexes count from
 * 0. The last segment and the last block may be shorter.
 *
 * <p>Example: 100 MiB with 1 MiB blocks and 64 MiB segments has 2 segments, of 64 and 36 blocks.
 *
 * @param sizeBytes the disk's nominal size, 1 byte to 32 TiB
 * @param blockSizeBytes a power of two, 4 KiB to 4 MiB
 * @param segmentSizeBytes a multiple of the block size, at most 4096 blocks
 */
public record SnapshotGeometry(long sizeBytes, int blockSizeBytes, long segmentSizeBytes) {
  public static final long MAX_SIZE_BYTES = 32L << 40;

  /** The most disks of an image: a system disk and 16 data disks, as in ECS. */
  public static final int MAX_DISKS = 17;

  /** The most blocks in one segment. This limits a segment's block table to 208 KiB. */
  public static final int MAX_BLOCKS_PER_SEGMENT = 4096;

  /** A segment with at most this much data costs more time in round trips than in work. */
  public static final long SMALL_SEGMENT_DATA_BYTES = 4 << 20;

  private static final int MIN_BLOCK_BYTES = 4 << 10;
  private static final int MAX_BLOCK_BYTES = 4 << 20;
  private static final int DEFAULT_BLOCK_BYTES = 512 << 10;
  private static final long DEFAULT_SEGMENT_BYTES = 64L << 20;
  private static final long MAX_DEFAULT_SEGMENTS = 32_768;

  public SnapshotGeometry {
    if (sizeBytes < 1 || sizeBytes > MAX_SIZE_BYTES) {
      throw new IllegalArgumentException("disk size must be 1 byte to 32 TiB: " + sizeBytes);
    }
    if (!isBlockSize(blockSizeBytes)) {
      throw new IllegalArgumentException(
          "block size must be a power of two from 4 KiB to 4 MiB: " + blockSizeBytes);
    }
    if (segmentSizeBytes < blockSizeBytes
        || segmentSizeBytes % blockSizeBytes != 0
        || segmentSizeBytes / blockSizeBytes > MAX_BLOCKS_PER_SEGMENT) {
      throw new IllegalArgumentException(
          "segment size must be 1 to %d blocks: %d"
              .formatted(MAX_BLOCKS_PER_SEGMENT, segmentSizeBytes));
    }
  }

  /**
   * Returns the default geometry for a disk, with blocks of 512 KiB. Segments have 64 MiB; this
   * size is doubled until there are at most 32,768 segments.
   */
  public static SnapshotGeometry ofSize(long sizeBytes) {
    long segmentBytes = DEFAULT_SEGMENT_BYTES;
    while (sizeBytes / segmentBytes >= MAX_DEFAULT_SEGMENTS) {
      segmentBytes *= 2;
    }
    return new SnapshotGeometry(sizeBytes, DEFAULT_BLOCK_BYTES, segmentBytes);
  }

  public static boolean isBlockSize(int bytes) {
    return bytes >= MIN_BLOCK_BYTES && bytes <= MAX_BLOCK_BYTES && Integer.bitCount(bytes) == 1;
  }

  public int segmentCount() {
    return Math.toIntExact(Math.ceilDiv(sizeBytes, segmentSizeBytes));
  }

  public long blockCount() {
    return Math.ceilDiv(sizeBytes, blockSizeBytes);
  }

  /**
   * Whether both disks have the same block and segment boundaries. Their total sizes may differ.
   */
  public boolean hasSameBlocksAs(SnapshotGeometry other) {
    return blockSizeBytes == other.blockSizeBytes && segmentSizeBytes == other.segmentSizeBytes;
  }

  /** Position of the segment on the disk, in bytes. */
  public long segmentOffset(int segment) {
    requireSegment(segment);
    return segment * segmentSizeBytes;
  }

  /** Length of the segment in bytes. The last segment may be shorter than the others. */
  public long segmentLength(int segment) {
    return Math.min(segmentSizeBytes, sizeBytes - segmentOffset(segment));
  }

  public int blocksIn(int segment) {
    return Math.toIntExact(Math.ceilDiv(segmentLength(segment), blockSizeBytes));
  }

  /** Index of the segment's first block, counted over the whole disk. */
  public long firstBlock(int segment) {
    return segmentOffset(segment) / blockSizeBytes;
  }

  /** Position of the block on the disk, in bytes. {@code block} is an index within the segment. */
  public long blockOffset(int segment, int block) {
    return segmentOffset(segment) + (long) block * blockSizeBytes;
  }

  /** Length of the block in bytes. {@code block} is an index within the segment. */
  public int blockLength(int segment, int block) {
    if (block < 0 || block >= blocksIn(segment)) {
      throw new IllegalArgumentException("no block %d in segment %d".formatted(block, segment));
    }
    return (int) Math.min(blockSizeBytes, segmentLength(segment) - (long) block * blockSizeBytes);
  }

  private void requireSegment(int segment) {
    if (segment < 0 || segment >= segmentCount()) {
      throw new IllegalArgumentException(
          "no segment %d in a disk of %d".formatted(segment, segmentCount()));
    }
  }
}
