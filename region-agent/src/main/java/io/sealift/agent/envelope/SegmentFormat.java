package io.sealift.agent.envelope;

import io.sealift.blocks.disk.BlockSet;
import io.sealift.model.SealId;
import io.sealift.security.cipher.BlockHash;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The bytes of a segment file, version 2, the same on disk and on the wire. All numbers are
 * big-endian and unsigned.
 *
 * <pre>
 *    offset  length  field
 *         0       4  magic "SLSG"
 *         4       1  format version, 2
 *         5       1  suite, 1 = AES-256-GCM with HKDF-SHA256
 *         6       2  flags, 0
 *         8       4  block size in bytes
 *        12       4  segment number
 *        16       4  block count n, 1 to 4096
 *        20       4  reserved, 0
 *        24      40  seal id, ASCII, padded with zeros         (end of the header)
 *        64      32  salt
 *        96      32  key commitment
 *       128    52 n  encrypted block table, one entry per block, all zeros for a block of zeros:
 *                      0   4  length of the frame
 *                      4  16  GCM tag of the frame
 *                     20  32  SHA-256 of the plain block
 *  128+52 n      16  table tag                                 (end of the head)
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
  static final byte VERSION = 2;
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

  private SegmentFormat() {}

  /** Number of bytes before the first frame. */
  static int headLength(int blockCount) {
    return TABLE_OFFSET + blockCount * ENTRY_LENGTH + TAG_LENGTH;
  }

  /**
   * Returns the total length of a segment's frames after padding: {@code frameBytes} rounded up to
   * a multiple of the block size, and capped at the uncompressed size of the blocks.
   */
  static long paddedLength(BlockSet blocks, long frameBytes) {
    long step = blocks.geometry().blockSizeBytes();
    return Math.min(blocks.bytes(), Math.ceilDiv(frameBytes, step) * step);
  }

  /**
   * Writes the 64-byte header of a segment file. The header is part of every block's additional
   * authenticated data (AAD).
   */
  static void putHeader(ByteBuffer out, SealContext context, int segment) {
    out.putInt(MAGIC).put(VERSION).put(SUITE_AES_256_GCM_HKDF_SHA256).putShort((short) 0);
    out.putInt(context.geometry().blockSizeBytes());
    out.putInt(segment);
    out.putInt(context.geometry().blocksIn(segment));
    out.putInt(0);
    putSealId(out, context.sealId());
  }

  static void putSealId(ByteBuffer out, SealId sealId) {
    byte[] text = sealId.value().getBytes(StandardCharsets.US_ASCII);
    out.put(Arrays.copyOf(text, SEAL_ID_LENGTH));
  }
}
