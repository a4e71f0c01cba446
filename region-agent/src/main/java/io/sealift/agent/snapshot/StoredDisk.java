package io.sealift.agent.snapshot;

import io.sealift.agent.envelope.EnvelopeException;
import io.sealift.agent.kms.KmsException;
import io.sealift.agent.store.StoreException;
import io.sealift.blocks.disk.BlockCompression;
import io.sealift.blocks.disk.BlockHashes;
import io.sealift.blocks.disk.BlockSet;
import io.sealift.blocks.disk.Disk;
import io.sealift.blocks.disk.VerifiedBlockBuffer;
import io.sealift.model.FailureException;
import io.sealift.model.SnapshotGeometry;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;

/**
 * A disk in this region's store. Reading a block checks its authentication tag; checking it against
 * the digest is left to the receiver.
 */
public final class StoredDisk implements Disk {
  /**
   * Opens the segment files for a {@link StoredDisk}, checks its key, and is told of failed reads.
   */
  interface Segments extends AutoCloseable {
    /**
     * Opens a segment. Empty if it holds no data.
     *
     * @throws StoreException with {@code SOURCE_GONE} if the snapshot was deleted, or {@code
     *     SOURCE_CORRUPT} if the segment's file is missing or damaged
     */
    Optional<StoredSegment> open(int segment) throws StoreException;

    /**
     * Checks that the disk's data key may still be used. Called before each read.
     *
     * @throws KmsException if the data key may no longer be used, for example with {@code
     *     KEY_DISABLED}
     */
    void confirmKey() throws KmsException;

    /** Reports a failed read of a segment, so that the segment can be checked for damage. */
    void reportFailure(int segment, StoreException cause);

    @Override
    void close();
  }

  private final SnapshotGeometry geometry;
  private final long dataBytes;
  private final Segments segments;
  private Optional<StoredSegment> currentSegment = Optional.empty();
  private int currentSegmentNumber = -1;
  private int lastFailedSegment = -1;

  /**
   * A reusable buffer for one stored block. A compressed block is decrypted here before it is
   * decompressed.
   */
  private byte[] buffer = {};

  StoredDisk(SnapshotGeometry geometry, long dataBytes, Segments segments) {
    this.geometry = geometry;
    this.dataBytes = dataBytes;
    this.segments = segments;
  }

  @Override
  public SnapshotGeometry geometry() {
    return geometry;
  }

  @Override
  public long maxDataBytes() {
    return dataBytes;
  }

  @Override
  public BlockSet dataBlocks(int segment) throws StoreException {
    return hashes(segment).blocks();
  }

  @Override
  public BlockHashes hashes(int segment) throws StoreException {
    try {
      return openSegment(segment)
          .map(stored -> stored.head().hashes())
          .orElseGet(
              () -> new BlockHashes(new BlockSet(geometry, segment, new BitSet()), new byte[0]));
    } catch (StoreException e) {
      throw reportFailure(segment, e);
    }
  }

  @Override
  public BlockSet candidates(BlockHashes requested) throws StoreException {
    return requested.equalIn(hashes(requested.blocks().segment()));
  }

  @Override
  public int read(int segment, int block, byte[] target) throws StoreException, KmsException {
    int length = geometry.blockLength(segment, block);
    int frameLength = readFrame(segment, block, target);
    if (frameLength < length) {
      System.arraycopy(target, 0, buffer, 0, frameLength);
      if (!BlockCompression.decompress(buffer, frameLength, target, length)) {
        throw reportFailure(
            segment,
            currentSegment
                .orElseThrow()
                .alteredException(block, new EnvelopeException("its frame is malformed")));
      }
    }
    return length;
  }

  @Override
  public int readFrame(int segment, int block, byte[] target) throws StoreException, KmsException {
    segments.confirmKey();
    int length = geometry.blockLength(segment, block);
    try {
      Optional<StoredSegment> stored = openSegment(segment);
      if (stored.isEmpty() || stored.get().head().storedLength(block) == 0) {
        Arrays.fill(target, 0, length, (byte) 0);
        return length;
      }
      buffer = buffer.length == 0 ? new byte[geometry.blockSizeBytes()] : buffer;
      return stored.get().openFrame(block, buffer, target);
    } catch (StoreException e) {
      throw reportFailure(segment, e);
    }
  }

  /**
   * Reads a non-zero block into {@code buffer}, and verifies it against its hash.
   *
   * @throws FailureException with {@code SOURCE_CORRUPT} unless the block matches its hash
   */
  public void check(int segment, int block, VerifiedBlockBuffer buffer) throws FailureException {
    if (!buffer.tryLoad(hashes(segment), block, target -> readFrame(segment, block, target))) {
      throw reportFailure(
          segment,
          currentSegment
              .orElseThrow()
              .alteredException(block, new EnvelopeException("it has another hash")));
    }
  }

  /**
   * Returns a segment that holds data, with all its files open. It stays usable until another
   * segment is read.
   *
   * @throws StoreException with {@code SOURCE_GONE} or {@code SOURCE_CORRUPT}
   */
  public Optional<StoredSegment> segment(int number) throws StoreException {
    try {
      Optional<StoredSegment> segment = openSegment(number);
      if (segment.isPresent()) {
        segment.get().requireBase();
      }
      return segment;
    } catch (StoreException e) {
      throw reportFailure(number, e);
    }
  }

  private StoreException reportFailure(int segment, StoreException cause) {
    if (segment != lastFailedSegment) {
      lastFailedSegment = segment;
      segments.reportFailure(segment, cause);
    }
    return cause;
  }

  private Optional<StoredSegment> openSegment(int number) throws StoreException {
    if (number != currentSegmentNumber) {
      closeSegment();
      currentSegment = segments.open(number);
      currentSegmentNumber = number;
    }
    return currentSegment;
  }

  private void closeSegment() {
    currentSegment.ifPresent(StoredSegment::close);
    currentSegment = Optional.empty();
    currentSegmentNumber = -1;
  }

  /** Wipes the disk's data key. */
  @Override
  public void close() {
    closeSegment();
    Arrays.fill(buffer, (byte) 0);
    segments.close();
  }
}
