package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SealId;
import io.sealift.security.cipher.AeadCipher;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The bytes of a segment file, version 3, the same on disk and on the wire. All numbers are
 * big-endian and unsigned.
 *
 * <pre>
 *    offset  length  field
 *         0       4  magic "SLSG"
 *         4       1  format version, 3
 *         5       1  suite, 1 = AES-256-GCM with HKDF-SHA256
 *         6       2  flags: 1 for an overlay, else 0
 *         8       4  block size in bytes
 *        12       4  segment number
 *        16       4  block count n, 1 to 4096
 *        20       4  reserved, 0
 *        24      40  zeros; version 2 has the seal id          (end of the header)
 *        64      32  salt
 *        96      32  key commitment
 *       128    52 n  encrypted block table, one entry per block, all zeros for a block of zeros:
 *                      0   4  length of the frame
 *                      4  16  GCM tag of the frame
 *                     20  32  SHA-256 of the plain block
 *                only in an overlay, as a part of the table:
 *              40 n  for each block in the base file, and else zeros:
 *                      0   8  offset of the frame in that file
 *                      8  32  key of the frame
 *                48  the attempt that wrote the base file, padded to 40; that file's length
 *                16  table tag                                 (end of the head)
 *                    encrypted frames, in order, without gaps
 *                    random padding
 * </pre>
 *
 * <p>The lengths of compressed blocks can identify a known file. So the table is encrypted, and the
 * padding hides their exact sum. {@code docs/dev/formats.md} describes the key derivations and the
 * authenticated data.
 */
final class SegmentFormat {
  static final int MAGIC = 0x534C5347;
  static final byte VERSION = 3;

  /**
   * The version of releases up to 0.3.0. It has one key for all frames, so nothing may share it.
   */
  static final byte ONE_KEY_VERSION = 2;

  static final int VERSION_OFFSET = 4;
  static final int FLAGS_OFFSET = 6;
  static final short OVERLAY_FLAG = 1;
  static final byte SUITE_AES_256_GCM_HKDF_SHA256 = 1;

  static final int HEADER_LENGTH = 64;
  static final int SEAL_ID_LENGTH = 40;
  static final int SALT_OFFSET = HEADER_LENGTH;
  static final int SALT_LENGTH = 32;
  static final int COMMITMENT_OFFSET = SALT_OFFSET + SALT_LENGTH;
  static final int COMMITMENT_LENGTH = 32;
  static final int TABLE_OFFSET = COMMITMENT_OFFSET + COMMITMENT_LENGTH;

  static final int TAG_LENGTH = 16;
  static final int ENTRY_TAG_OFFSET = Integer.BYTES;
  static final int ENTRY_HASH_OFFSET = ENTRY_TAG_OFFSET + TAG_LENGTH;
  static final int ENTRY_LENGTH = ENTRY_HASH_OFFSET + BlockHash.LENGTH;

  static final int BASE_ENTRY_LENGTH = Long.BYTES + AeadCipher.KEY_LENGTH;
  static final int ATTEMPT_LENGTH = 40;

  private SegmentFormat() {}

  /** Number of bytes before the first frame. */
  static int headLength(int blockCount, boolean isOverlay) {
    return TABLE_OFFSET + tableLength(blockCount, isOverlay) + TAG_LENGTH;
  }

  static int tableLength(int blockCount, boolean isOverlay) {
    return isOverlay
        ? baseEntryOffset(blockCount, blockCount) + ATTEMPT_LENGTH + Long.BYTES
        : blockCount * ENTRY_LENGTH;
  }

  /** Returns where an overlay's table has the place and the key of a frame of the base file. */
  static int baseEntryOffset(int blockCount, int block) {
    return blockCount * ENTRY_LENGTH + block * BASE_ENTRY_LENGTH;
  }

  static boolean isOverlay(byte[] header) {
    return ByteBuffer.wrap(header).getShort(FLAGS_OFFSET) == OVERLAY_FLAG;
  }

  static boolean hasOneKey(byte[] header) {
    return header[VERSION_OFFSET] == ONE_KEY_VERSION;
  }

  /**
   * Returns the total length of a segment's frames after padding: {@code frameBytes} rounded up to
   * a multiple of the block size, and capped at the uncompressed size of the blocks.
   */
  static long paddedLength(BlockSet blocks, long frameBytes) {
    long step = blocks.geometry().blockSizeBytes();
    return Math.min(blocks.bytes(), Math.ceilDiv(frameBytes, step) * step);
  }

  /** Returns the 64-byte header of a new file. */
  static byte[] header(SealContext context, int segment, boolean isOverlay) {
    return header(context, segment, VERSION, isOverlay ? OVERLAY_FLAG : 0);
  }

  /** Returns the header that a file with this start must have. */
  static byte[] expectedHeader(SealContext context, int segment, byte[] start) {
    return hasOneKey(start)
        ? header(context, segment, ONE_KEY_VERSION, 0)
        : header(context, segment, isOverlay(start));
  }

  private static byte[] header(SealContext context, int segment, byte version, int flags) {
    ByteBuffer out = ByteBuffer.allocate(HEADER_LENGTH);
    out.putInt(MAGIC).put(version).put(SUITE_AES_256_GCM_HKDF_SHA256).putShort((short) flags);
    out.putInt(context.geometry().blockSizeBytes());
    out.putInt(segment);
    out.putInt(context.geometry().blocksIn(segment));
    out.putInt(0);
    if (version == ONE_KEY_VERSION) {
      putSealId(out, context.sealId());
    }
    return out.array();
  }

  static void putSealId(ByteBuffer out, SealId sealId) {
    byte[] text = sealId.value().getBytes(StandardCharsets.US_ASCII);
    out.put(Arrays.copyOf(text, SEAL_ID_LENGTH));
  }
}
