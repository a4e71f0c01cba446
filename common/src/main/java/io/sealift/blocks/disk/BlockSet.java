package io.sealift.blocks.disk;

import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.BlockBitmap;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.HexFormat;

/** A set of block numbers within one segment of a disk. Immutable. */
public final class BlockSet {
  private final SnapshotGeometry geometry;
  private final int segment;
  private final BitSet numbers;

  /**
   * Creates a set from a copy of these block numbers, which count from the start of the segment.
   */
  public BlockSet(SnapshotGeometry geometry, int segment, BitSet numbers) {
    if (numbers.length() > geometry.blocksIn(segment)) {
      throw new IllegalArgumentException(
          "no block %d in segment %d".formatted(numbers.length() - 1, segment));
    }
    this.geometry = geometry;
    this.segment = segment;
    this.numbers = (BitSet) numbers.clone();
  }

  /**
   * Reads a {@link #bitmap}, which must name at least one block.
   *
   * @throws MessageFormatException if the bitmap is empty, or does not fit the segment
   */
  public static BlockSet parse(SnapshotGeometry geometry, int segment, String bitmap)
      throws MessageFormatException {
    return new BlockSet(geometry, segment, BlockBitmap.parse(bitmap, geometry.blocksIn(segment)));
  }

  /**
   * Decodes a non-empty set from the buffer's next bytes, in the format of {@link #encode}.
   *
   * @throws MessageFormatException if the bitmap is empty, or does not fit the segment
   */
  public static BlockSet decode(SnapshotGeometry geometry, int segment, ByteBuffer bytes)
      throws MessageFormatException {
    byte[] bitmap =
        new byte[Math.min(bytes.remaining(), BlockBitmap.bytesFor(geometry.blocksIn(segment)))];
    bytes.get(bitmap);
    return parse(geometry, segment, HexFormat.of().formatHex(bitmap));
  }

  /** Returns the bytes of the {@link #bitmap}. */
  public byte[] encode() {
    return HexFormat.of().parseHex(bitmap());
  }

  public SnapshotGeometry geometry() {
    return geometry;
  }

  public int segment() {
    return segment;
  }

  /** The numbers of the blocks, in ascending order. */
  public int[] numbers() {
    return numbers.stream().toArray();
  }

  public BitSet toBitSet() {
    return (BitSet) numbers.clone();
  }

  /** Returns the block numbers as a hexadecimal bitmap, in the format of {@link BlockBitmap}. */
  public String bitmap() {
    return BlockBitmap.format(numbers, geometry.blocksIn(segment));
  }

  public boolean isEmpty() {
    return numbers.isEmpty();
  }

  public int count() {
    return numbers.cardinality();
  }

  public boolean contains(int block) {
    return numbers.get(block);
  }

  /** The length of one block of the segment, in bytes. */
  public int length(int block) {
    return geometry.blockLength(segment, block);
  }

  public long bytes() {
    return numbers.stream().mapToLong(this::length).sum();
  }

  /** Returns the intersection with these block numbers. */
  public BlockSet and(BitSet others) {
    BitSet intersection = toBitSet();
    intersection.and(others);
    return new BlockSet(geometry, segment, intersection);
  }

  public BlockSet without(BitSet others) {
    BitSet difference = toBitSet();
    difference.andNot(others);
    return new BlockSet(geometry, segment, difference);
  }

  /**
   * Returns the leading blocks that fit into {@code maxBytes}. The result has at least one block,
   * unless this set is empty.
   */
  public BlockSet first(long maxBytes) {
    BitSet first = new BitSet();
    long bytes = 0;
    for (int block : numbers()) {
      bytes += length(block);
      if (!first.isEmpty() && bytes > maxBytes) {
        break;
      }
      first.set(block);
    }
    return new BlockSet(geometry, segment, first);
  }
}
