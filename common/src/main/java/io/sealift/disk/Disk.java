package io.sealift.disk;

import io.sealift.copy.FailureException;
import io.sealift.copy.SnapshotGeometry;
import io.sealift.copy.StopSignal;
import io.sealift.signature.Hashes;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * The plain bytes of a disk, which can be read block by block and in any order. A disk fails on
 * damage, and never answers zeros for it. Used by one thread at a time.
 */
public interface Disk extends AutoCloseable {
  SnapshotGeometry geometry();

  /** At most this many bytes are in blocks with data. Reads no block. */
  long maxDataBytes();

  /** Returns the blocks of a segment that hold data. All others are zeros. */
  Blocks dataBlocks(int segment) throws FailureException;

  /** Reads any block of the disk into the start of the array, and returns its length. */
  int read(int segment, int block, byte[] into) throws FailureException;

  /** Passes some blocks to a writer, in ascending order. */
  default void copy(Blocks blocks, SegmentWriter writer, StopSignal stop) throws FailureException {
    byte[] plain = new byte[blocks.isEmpty() ? 0 : geometry().blockSizeBytes()];
    try {
      for (int block : blocks.numbers()) {
        stop.check();
        writer.write(block, plain, read(blocks.segment(), block, plain));
      }
    } finally {
      Arrays.fill(plain, (byte) 0);
    }
  }

  /**
   * Returns the SHA-256 of the blocks' {@link Blocks#bitmap} and their bytes, as 64 hexadecimal
   * digits. An import or export that continues compares its earlier segments by it.
   */
  default String digest(Blocks blocks, StopSignal stop) throws FailureException {
    MessageDigest digest = Hashes.newSha256();
    digest.update(blocks.bitmap().getBytes(StandardCharsets.US_ASCII));
    copy(blocks, (block, plain, length) -> digest.update(plain, 0, length), stop);
    return HexFormat.of().formatHex(digest.digest());
  }

  @Override
  void close();
}
