package io.sealift.protocol.message;

import io.sealift.model.Hex;
import io.sealift.model.SnapshotGeometry;
import io.sealift.model.SnapshotId;
import java.util.BitSet;
import java.util.Collection;
import java.util.Optional;

/**
 * A snapshot with a durable manifest.
 *
 * @param manifestDigest SHA-256 of the manifest file, 64 hexadecimal digits
 * @param dataSegments the segments that hold data, in the form of {@link BlockBitmap}; all others
 *     are zero and not stored
 * @param plainBytes number of plain bytes in the blocks that hold data
 * @param storedBytes total length of the snapshot's files, if it shared none of them
 * @param addedBytes present if it uses files of older versions: the space that storing it took
 */
public record CommittedSnapshot(
    SnapshotId snapshotId,
    String manifestDigest,
    String dataSegments,
    long plainBytes,
    long storedBytes,
    Optional<Long> addedBytes) {
  /**
   * The extra stored bytes that {@link #fits} tolerates for the manifest and the block tables. On a
   * tiny disk, these can be larger than the data.
   */
  private static final long OVERHEAD_BYTES = 16 << 20;

  public CommittedSnapshot {
    if (!Hex.hasDigits(manifestDigest, 64)) {
      throw new IllegalArgumentException("manifest digest must be 64 hexadecimal digits");
    }
    int digits = dataSegments.length();
    if (digits == 0 || digits % 2 != 0 || !Hex.hasDigits(dataSegments, digits)) {
      throw new IllegalArgumentException("data segments must be bytes in hexadecimal digits");
    }
    if (plainBytes < 0 || storedBytes < 1 || addedBytes.orElse(0L) < 0) {
      throw new IllegalArgumentException(
          "sizes out of range: %d bytes plain, %d stored".formatted(plainBytes, storedBytes));
    }
  }

  /** Describes a snapshot that uses no file of another one. */
  public CommittedSnapshot(
      SnapshotId snapshotId,
      String manifestDigest,
      String dataSegments,
      long plainBytes,
      long storedBytes) {
    this(snapshotId, manifestDigest, dataSegments, plainBytes, storedBytes, Optional.empty());
  }

  /**
   * Describes a committed snapshot from the receipts of its segments: which segments hold data, and
   * their total sizes.
   *
   * @param manifestBytes length of the manifest file
   */
  public static CommittedSnapshot of(
      SnapshotId snapshotId,
      SnapshotGeometry geometry,
      Collection<SegmentReceipt> segments,
      String manifestDigest,
      long manifestBytes) {
    BitSet segmentsWithData = new BitSet();
    long plainBytes = 0;
    long storedBytes = manifestBytes;
    for (SegmentReceipt receipt : segments) {
      segmentsWithData.set(receipt.segment());
      plainBytes += receipt.plainBytes();
      storedBytes += receipt.storedBytes();
    }
    return new CommittedSnapshot(
        snapshotId,
        manifestDigest,
        BlockBitmap.format(segmentsWithData, geometry.segmentCount()),
        plainBytes,
        storedBytes);
  }

  /** Returns this snapshot as one that uses files of older versions, and has added these bytes. */
  public CommittedSnapshot adding(long bytes) {
    return new CommittedSnapshot(
        snapshotId, manifestDigest, dataSegments, plainBytes, storedBytes, Optional.of(bytes));
  }

  /** Returns the space that storing the snapshot took, whether or not it shares files. */
  public long writtenBytes() {
    return addedBytes.orElse(storedBytes);
  }

  /** Returns the segments that hold data. */
  public BitSet segments() {
    return BlockBitmap.toBitSet(dataSegments);
  }

  /**
   * Whether the reported segments and sizes are plausible for a disk of this geometry. The values
   * come from an untrusted region, and determine tasks and space reservations in other regions.
   */
  public boolean fits(SnapshotGeometry geometry) {
    return dataSegments.length() == 2 * BlockBitmap.bytesFor(geometry.segmentCount())
        && segments().length() <= geometry.segmentCount()
        && plainBytes <= geometry.sizeBytes()
        && storedBytes <= 2 * geometry.sizeBytes() + OVERHEAD_BYTES
        && addedBytes.orElse(0L) <= 3 * geometry.sizeBytes() + OVERHEAD_BYTES;
  }

  public boolean hasData(int segment) {
    return segment >= 0
        && segment / 4 < dataSegments.length()
        && (Character.digit(dataSegments.charAt(segment / 4), 16) & (8 >> (segment % 4))) != 0;
  }
}
