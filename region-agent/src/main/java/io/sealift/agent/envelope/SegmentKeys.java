package io.sealift.agent.envelope;

import io.sealift.protocol.message.KeyMask;
import io.sealift.security.signature.Hmacs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The keys of one segment file. Each frame has its own key, so a newer version can get some frames
 * of the file without the others. A file of format 2 has one key for everything.
 */
final class SegmentKeys implements AutoCloseable {
  private final boolean hasOneKey;
  private final byte[] fileKey;
  private final byte[] commitment;

  /**
   * Derives the keys of a file.
   *
   * @param head has at least the file's header and salt
   * @param mask present if an older version has written the file
   */
  SegmentKeys(
      DataKey dataKey, SealContext context, int segment, byte[] head, Optional<KeyMask> mask) {
    this.hasOneKey = SegmentFormat.hasOneKey(head);
    this.fileKey =
        derive(
            dataKey, hasOneKey ? "sealift/1/segment" : "sealift/3/segment", context, segment, head);
    mask.ifPresent(bytes -> bytes.applyTo(fileKey));
    this.commitment =
        hasOneKey
            ? derive(dataKey, "sealift/1/commitment", context, segment, head)
            : Hmacs.hmacSha256(fileKey, "commitment");
  }

  private static byte[] derive(
      DataKey dataKey, String label, SealContext context, int segment, byte[] head) {
    ByteBuffer info = ByteBuffer.allocate(label.length() + SealContext.LENGTH + Integer.BYTES);
    context.encode(info.put(label.getBytes(StandardCharsets.US_ASCII)));
    return dataKey.derive(
        Arrays.copyOfRange(head, SegmentFormat.SALT_OFFSET, SegmentFormat.COMMITMENT_OFFSET),
        info.putInt(segment).array());
  }

  /** The key commitment, which proves that a file was sealed under these keys. Not a secret. */
  byte[] commitment() {
    return commitment;
  }

  /** Returns the key of the table, the padding and the recovery records. The caller wipes it. */
  byte[] headKey() {
    return subkey("head");
  }

  /** Returns the key of a block's frame. The caller wipes it. */
  byte[] frameKey(int block) {
    return subkey("frame " + block);
  }

  private byte[] subkey(String purpose) {
    return hasOneKey ? fileKey.clone() : Hmacs.hmacSha256(fileKey, purpose);
  }

  /** Returns the mask with which {@code other} becomes these keys. */
  KeyMask maskFor(SegmentKeys other) {
    return KeyMask.between(fileKey, other.fileKey);
  }

  @Override
  public void close() {
    Arrays.fill(fileKey, (byte) 0);
  }
}
