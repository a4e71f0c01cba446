package io.sealift.blocks.disk;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;

/**
 * Compresses single blocks. A block's <em>frame</em> is the form in which it is stored and sent. If
 * it is shorter than the block, it is a zstd frame (RFC 8878). Otherwise it is the block itself.
 *
 * <p>Never compare frames: releases of zstd compress equal blocks differently.
 */
public final class BlockCompression {
  // At this zstd level, Linux images become 2.5 times smaller. Level 3 saves little more, and takes
  // 1.4 times as long.
  private static final int LEVEL = 1;

  private BlockCompression() {}

  /** The size of the array that {@link #compress} needs for a block of this size, in bytes. */
  public static int bufferBytes(int blockBytes) {
    return (int) Zstd.compressBound(blockBytes);
  }

  /**
   * Compresses a block into {@code frame}, and returns the compressed length. The caller may use
   * the result only if it is shorter than the block.
   */
  public static int compress(byte[] plain, int length, byte[] frame) {
    return (int) Zstd.compressByteArray(frame, 0, frame.length, plain, 0, length, LEVEL);
  }

  /**
   * Decompresses an authenticated zstd frame, writing at most {@code length} bytes. Returns false
   * unless it yields exactly that many. Trailing zstd frames are rejected, because a sender could
   * hide data in them.
   */
  public static boolean decompress(byte[] frame, int frameLength, byte[] plain, int length) {
    try {
      return Zstd.findFrameCompressedSize(frame, 0, frameLength) == frameLength
          && Zstd.decompressByteArray(plain, 0, length, frame, 0, frameLength) == length;
    } catch (ZstdException e) {
      return false;
    }
  }
}
