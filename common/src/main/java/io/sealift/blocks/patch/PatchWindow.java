package io.sealift.blocks.patch;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SnapshotGeometry;
import io.sealift.protocol.message.MessageFormatException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A part of a patch that can be applied without the others, like a window of VCDIFF (RFC 3284). The
 * formats call it a <em>unit</em>. {@link PatchWindowHeader} describes its bytes.
 *
 * @param blocks the blocks that it produces
 */
@SuppressWarnings("ArrayRecordComponent") // Safe: equals and hashCode are never called.
public record PatchWindow(BlockSet blocks, byte[] bytes) {
  /**
   * The maximum number of plain bytes that one patch window produces: 16 blocks of the default
   * size.
   */
  public static final int MAX_PLAIN_BYTES = 8 << 20;

  /**
   * The maximum number of bytes of the older version that a patch window may use as its zstd
   * dictionary.
   */
  static final int MAX_DICTIONARY_BYTES = 6 << 20;

  /**
   * Encoded patch windows are padded to a multiple of this size, so that their lengths reveal less
   * about the content.
   */
  static final int PADDING = 4096;

  /**
   * The maximum number of bytes in a patch window that are not copied from the older version,
   * unless one block is larger. It is small, because an interrupted window must be sent again in
   * full.
   */
  private static final int MAX_NEW_BYTES = 2 << 20;

  /**
   * Extra space in a patch window: for the instructions, the list of dictionary pages, and zstd's
   * overhead on incompressible data.
   */
  private static final int OVERHEAD_BYTES = 192 << 10;

  /**
   * Returns the maximum number of new bytes in a patch window. New bytes are those not copied from
   * the older version.
   */
  static int maxNewBytes(SnapshotGeometry geometry) {
    return Math.max(MAX_NEW_BYTES, geometry.blockSizeBytes());
  }

  /** Returns the maximum encoded size of a patch window for a disk with this geometry, in bytes. */
  public static int maxBytes(SnapshotGeometry geometry) {
    return maxNewBytes(geometry) + OVERHEAD_BYTES;
  }

  /**
   * Serializes this patch window: a bitmap of the blocks that it produces, followed by the patch
   * data.
   */
  public byte[] encode() {
    byte[] bitmap = blocks.encode();
    return ByteBuffer.allocate(bitmap.length + bytes.length).put(bitmap).put(bytes).array();
  }

  /**
   * Reads the result of {@link #encode}.
   *
   * @throws MessageFormatException if the bitmap is empty, or does not fit the segment
   */
  public static PatchWindow decode(SnapshotGeometry geometry, int segment, byte[] encoded)
      throws MessageFormatException {
    ByteBuffer in = ByteBuffer.wrap(encoded);
    BlockSet blocks = BlockSet.decode(geometry, segment, in);
    return new PatchWindow(blocks, Arrays.copyOfRange(encoded, in.position(), encoded.length));
  }
}
