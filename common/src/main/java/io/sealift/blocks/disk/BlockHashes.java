package io.sealift.blocks.disk;

import io.sealift.model.SnapshotGeometry;
import io.sealift.model.digest.Hashes;
import io.sealift.protocol.message.MessageFormatException;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.BitSet;

/**
 * The blocks of one segment that hold data, with the SHA-256 of each. These are the leaves of the
 * disk's Merkle tree: the list is verified against {@link DiskHashes}, and each block against the
 * list. Immutable.
 *
 * <p>Hashes reveal whether a disk holds known data. So they must be encrypted in stores and on the
 * network, and must not be logged.
 */
public final class BlockHashes {
  /** The longest result of {@link #encode}, in bytes. */
  public static final int MAX_BYTES =
      SnapshotGeometry.MAX_BLOCKS_PER_SEGMENT * BlockHash.LENGTH
          + SnapshotGeometry.MAX_BLOCKS_PER_SEGMENT / Byte.SIZE;

  private static final byte[] LABEL = "sealift segment 1\n".getBytes(StandardCharsets.US_ASCII);

  private final BlockSet blocks;
  private final int[] numbers;
  private final byte[] hashes;

  /**
   * Creates the list of hashes for these blocks. The caller must not use the array again.
   *
   * @param hashes 32 bytes for each block, in ascending order of the blocks
   */
  public BlockHashes(BlockSet blocks, byte[] hashes) {
    if (hashes.length != blocks.count() * BlockHash.LENGTH) {
      throw new IllegalArgumentException("each block must have one hash");
    }
    this.blocks = blocks;
    this.numbers = blocks.numbers();
    this.hashes = hashes;
  }

  /**
   * Decodes a non-empty list of hashes, in the format of {@link #encode}.
   *
   * @throws MessageFormatException if the bitmap is malformed or empty, or if the number of hashes
   *     does not match it
   */
  public static BlockHashes decode(SnapshotGeometry geometry, int segment, byte[] encoded)
      throws MessageFormatException {
    ByteBuffer bytes = ByteBuffer.wrap(encoded);
    BlockSet blocks = BlockSet.decode(geometry, segment, bytes);
    if (bytes.remaining() != blocks.count() * BlockHash.LENGTH) {
      throw new MessageFormatException("each block must have one hash");
    }
    return new BlockHashes(blocks, Arrays.copyOfRange(encoded, bytes.position(), encoded.length));
  }

  /** Serializes this list: a bitmap of the blocks that hold data, followed by their hashes. */
  public byte[] encode() {
    byte[] bitmap = blocks.encode();
    return ByteBuffer.allocate(bitmap.length + hashes.length).put(bitmap).put(hashes).array();
  }

  public BlockSet blocks() {
    return blocks;
  }

  /** Returns the hash of a block that holds data. */
  public byte[] of(int block) {
    int index = Arrays.binarySearch(numbers, block);
    if (index < 0) {
      throw new IllegalArgumentException("block %d holds no data".formatted(block));
    }
    return Arrays.copyOfRange(hashes, index * BlockHash.LENGTH, (index + 1) * BlockHash.LENGTH);
  }

  /** Returns the blocks that have the same hash at the same place in the other list. */
  public BlockSet equalIn(BlockHashes other) {
    BitSet equal = new BitSet();
    for (int block : blocks.and(other.blocks.toBitSet()).numbers()) {
      equal.set(block, MessageDigest.isEqual(of(block), other.of(block)));
    }
    return blocks.and(equal);
  }

  /** Whether both objects list the same block numbers with the same hashes. */
  public boolean isSameAs(BlockHashes other) {
    return MessageDigest.isEqual(encode(), other.encode());
  }

  byte[] segmentHash() {
    MessageDigest sha256 = Hashes.newSha256();
    sha256.update(LABEL);
    return sha256.digest(encode());
  }
}
