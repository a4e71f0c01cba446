package io.sealift.delta;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Bytes that cross a slow link, before they are encrypted. They have this form: the length of a
 * zstd frame, the frame, and zeros up to a multiple of {@value #PADDING} bytes. So the length of a
 * message says less about the content.
 */
final class CompressedBytes {
  // At this level, a core compresses about 250 MB/s, and images of Linux systems become 2.5 times
  // smaller.
  private static final int LEVEL = 3;
  private static final int PADDING = 4096;

  private CompressedBytes() {}

  /** The longest possible result of compressing this number of bytes. */
  static int maxLength(int length) {
    return (int) Zstd.compressBound(length) + Integer.BYTES + PADDING;
  }

  /** Compresses the first bytes of the array. */
  static byte[] pack(byte[] plain, int length) {
    int bound = (int) Zstd.compressBound(length);
    byte[] compressed = new byte[Integer.BYTES + bound];
    int size =
        (int) Zstd.compressByteArray(compressed, Integer.BYTES, bound, plain, 0, length, LEVEL);
    ByteBuffer.wrap(compressed).putInt(size);
    int end = Integer.BYTES + size;
    Arrays.fill(compressed, end, compressed.length, (byte) 0);
    return Arrays.copyOf(compressed, (end + PADDING - 1) / PADDING * PADDING);
  }

  /**
   * Fills the start of {@code plain}. Returns the number of bytes, or -1 if the message is
   * malformed or contains more.
   */
  static int unpack(byte[] message, byte[] plain) {
    ByteBuffer bytes = ByteBuffer.wrap(message);
    int length = bytes.remaining() < Integer.BYTES ? -1 : bytes.getInt();
    if (length < 0 || length > bytes.remaining()) {
      return -1;
    }
    try {
      return (int)
          Zstd.decompressByteArray(plain, 0, plain.length, message, bytes.position(), length);
    } catch (ZstdException e) {
      return -1;
    }
  }
}
