package io.sealift.blocks.disk;

import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.ObjIntConsumer;

/**
 * The plain bytes of a disk, which can be read block by block and in any order. Reading damaged
 * data throws an exception, and never returns zeros. Used by one thread at a time.
 */
public interface Disk extends AutoCloseable {
  SnapshotGeometry geometry();

  /** Returns an upper bound for the size of all blocks that hold data. Reads no block. */
  long maxDataBytes();

  /**
   * Returns the blocks of a segment that hold data. All others are zeros.
   *
   * @throws FailureException as {@link #read} does
   */
  BlockSet dataBlocks(int segment) throws FailureException;

  /**
   * Reads any block of the disk into the start of the array, and returns its length.
   *
   * @throws FailureException for example with {@code SOURCE_CORRUPT} if a stored block is damaged,
   *     or with {@code FILE_REFUSED} if the user's file cannot be read
   */
  int read(int segment, int block, byte[] target) throws FailureException;

  /**
   * Reads a block in its stored, possibly {@linkplain BlockCompression compressed} form into the
   * start of the array, and returns its stored length.
   *
   * @throws FailureException as {@link #read} does
   */
  default int readFrame(int segment, int block, byte[] target) throws FailureException {
    return read(segment, block, target);
  }

  /**
   * Returns the hashes of a segment's blocks. If the disk does not store hashes, they are computed
   * by reading each block.
   *
   * @throws FailureException as {@link #read} does
   */
  default BlockHashes hashes(int segment) throws FailureException {
    return readHashes(segment, (plain, length) -> {});
  }

  /**
   * Reads the blocks of a segment, and returns their hashes. Also passes each block's bytes and
   * length to {@code reader}.
   *
   * @throws FailureException as {@link #read} does
   */
  default BlockHashes readHashes(int segment, ObjIntConsumer<byte[]> reader)
      throws FailureException {
    BlockSet blocks = dataBlocks(segment);
    ByteBuffer hashes = ByteBuffer.allocate(blocks.count() * BlockHash.LENGTH);
    byte[] plain = new byte[blocks.isEmpty() ? 0 : geometry().blockSizeBytes()];
    for (int block : blocks.numbers()) {
      int length = read(segment, block, plain);
      hashes.put(BlockHash.of(plain, length));
      reader.accept(plain, length);
    }
    Arrays.fill(plain, (byte) 0);
    return new BlockHashes(blocks, hashes.array());
  }

  /**
   * Returns those blocks of {@code newHashes} that might be reusable from this disk. By default,
   * these are the blocks at whose offset this disk holds any data. The caller must still check each
   * block against its hash.
   *
   * @throws FailureException as {@link #read} does
   */
  default BlockSet candidates(BlockHashes newHashes) throws FailureException {
    return newHashes.blocks().and(dataBlocks(newHashes.blocks().segment()).toBitSet());
  }

  /** Whether the first {@code length} bytes are all zero. */
  static boolean isZero(byte[] bytes, int length) {
    // All bytes are zero if the first one is zero, and each byte equals the next one.
    return length == 0 || (bytes[0] == 0 && Arrays.equals(bytes, 0, length - 1, bytes, 1, length));
  }

  @Override
  void close();
}
