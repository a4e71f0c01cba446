package io.sealift.agent.envelope;

import io.sealift.model.SealId;
import io.sealift.model.SnapshotGeometry;
import java.nio.ByteBuffer;

/**
 * Binds every block of a snapshot cryptographically to the snapshot's {@link SealId} and to the
 * disk's geometry. A block sealed in one context does not open in another. So a disk cannot be
 * shortened, lengthened or divided differently.
 */
public record SealContext(SealId sealId, SnapshotGeometry geometry) {
  /**
   * The number of bytes that {@link #encodeGeometry} writes: disk size, block count and segment
   * size, each as a u64.
   */
  static final int GEOMETRY_LENGTH = 24;

  /** The number of bytes that {@link #encode} writes. */
  static final int LENGTH = SegmentFormat.SEAL_ID_LENGTH + Integer.BYTES + GEOMETRY_LENGTH;

  /**
   * Writes the parts of the geometry that the segment header does not contain: size, block count
   * and segment size of the disk.
   */
  void encodeGeometry(ByteBuffer out) {
    out.putLong(geometry.sizeBytes())
        .putLong(geometry.blockCount())
        .putLong(geometry.segmentSizeBytes());
  }

  /**
   * Serializes this context as input for key derivation: the data key's id padded with zeros, then
   * the disk's block size, total size, block count and segment size.
   */
  void encode(ByteBuffer out) {
    SegmentFormat.putSealId(out, sealId);
    out.putInt(geometry.blockSizeBytes());
    encodeGeometry(out);
  }
}
